//! The threads on which handlers run, and handlers that panic or block.

use std::time::Duration;

use libprocess::http::Response;
use libprocess::{Context, Node, Pid, Process};

use super::support::Raw;

/// Responds with the name of the thread that runs the handler.
struct Responder;

impl Process for Responder {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        let thread = |_: &mut Self, _: &mut Context<Self>, _| {
            Response::text(std::thread::current().name().unwrap_or("none"))
        };
        cx.route("where", "", thread);
        cx.route("panic", "", |_, _, _| -> Response { panic!("on purpose") });
    }
}

async fn start() -> (Node, Pid<Responder>) {
    let node = Node::builder().start().await.unwrap();
    let teller = node.spawn_as("teller", Responder).unwrap();
    teller.ask(|_, _| ()).await.unwrap();
    (node, teller)
}

async fn text(node: &Node, path: &str) -> (u16, String) {
    Raw::to(node.address()).await.get(&format!("/teller/{path}"), "X: y").await
}

#[tokio::test(flavor = "multi_thread")]
async fn routes_run_on_a_worker() {
    let (node, _teller) = start().await;
    let (status, thread) = text(&node, "where").await;
    assert!(status == 200 && thread.starts_with("worker-"), "{status} {thread}");
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn panic_terminates_the_process_but_not_the_connection() {
    let (node, teller) = start().await;
    assert_eq!(text(&node, "panic").await, (500, "the process terminated before it responded".to_owned()));
    teller.wait().await.unwrap();
    assert_eq!(text(&node, "where").await.0, 404);
    node.shutdown().await;
}

/// The clients use blocking sockets, because using tokio would wake its threads.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn handler_that_blocks_a_tokio_thread_does_not_delay_other_requests() {
    use std::io::{Read, Write};
    let (node, teller) = start().await;
    let meeting = std::sync::Arc::new(std::sync::Barrier::new(2));
    let theirs = std::sync::Arc::clone(&meeting);
    let blocks = move |_request| {
        theirs.wait();
        theirs.wait();
        Response::ok()
    };
    teller.ask(|_, cx| cx.serve("blocks", "", blocks)).await.unwrap();
    let connect = || std::net::TcpStream::connect(node.address()).unwrap();
    let ask = |mut stream: &std::net::TcpStream, path| {
        stream.write_all(format!("GET /teller/{path} HTTP/1.1\r\nHost: h\r\n\r\n").as_bytes()).unwrap();
    };
    let first = connect();
    ask(&first, "blocks");
    meeting.wait();
    let mut second = connect();
    second.set_read_timeout(Some(Duration::from_secs(30))).unwrap();
    ask(&second, "where");
    let responded = second.read_exact(&mut [0]);
    meeting.wait();
    responded.expect("the second request completes while the first is blocked");
    node.shutdown().await;
}
