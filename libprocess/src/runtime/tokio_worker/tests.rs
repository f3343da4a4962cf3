use std::sync::mpsc;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};

use super::is_running;
use crate::{Node, NodeBuilder, Pid, Process};

struct Counter(u32);

impl Process for Counter {}

/// Runs a test in a task of a runtime with this many threads.
fn in_task<F: Future<Output = ()> + Send>(
    threads: usize,
    builder: NodeBuilder,
    test: impl FnOnce(Pid<Counter>) -> F + Send + 'static,
) {
    let runtime =
        tokio::runtime::Builder::new_multi_thread().worker_threads(threads).enable_all().build().unwrap();
    let task = runtime.spawn(async { test(builder.start().await.unwrap().spawn(Counter(0))).await });
    runtime.block_on(task).unwrap();
}

#[test]
fn actors_stay_on_the_pool_of_a_dedicated_node_and_of_a_single_threaded_runtime() {
    for (threads, builder) in [(2, Node::builder().dedicated_workers()), (1, Node::builder())] {
        in_task(threads, builder, |pid| async move {
            for _ in 0..100 {
                assert_eq!(pid.ask(|_, _| is_running()).await, Ok(false));
            }
        });
    }
}

struct Synchronous;

impl Process for Synchronous {
    const RUN_ON_CALLER_THREAD: bool = false;
}

#[test]
fn type_that_opts_out_stays_off_the_thread_of_an_actor_that_asks_it() {
    in_task(2, Node::builder(), |pid| async move {
        let other = pid.node().spawn(Synchronous);
        let mut asks_from_tokio = 0;
        while asks_from_tokio < 100 {
            let other = other.clone();
            let (on_tokio, asked) =
                pid.ask(move |_, _| (is_running(), other.ask(|_, _| is_running()))).await.unwrap();
            assert_eq!(asked.await, Ok(false));
            asks_from_tokio += u32::from(on_tokio);
        }
    });
}

#[test]
fn handler_that_blocks_a_tokio_thread_stalls_neither_replies_nor_sockets() {
    struct Blocker;
    impl Process for Blocker {}

    in_task(2, Node::builder(), |pid| async move {
        let (pid, listener) = (pid.node().spawn(Blocker), TcpListener::bind("127.0.0.1:0").await.unwrap());
        let mut was_on_tokio = false;
        while !was_on_tokio {
            while !pid.ask(|_, _| is_running()).await.unwrap() {}
            let (release, held) = mpsc::channel::<()>();
            let first = pid.ask(|_, _| ());
            let blocked = pid.ask(move |_, _| held.recv().is_err() && is_running());
            first.await.unwrap();
            let mut client = TcpStream::connect(listener.local_addr().unwrap()).await.unwrap();
            client.write_u8(7).await.unwrap();
            assert_eq!(listener.accept().await.unwrap().0.read_u8().await.unwrap(), 7);
            drop(release);
            was_on_tokio = blocked.await.unwrap();
        }
    });
}

#[test]
fn caller_that_blocks_its_thread_still_gets_replies() {
    in_task(2, Node::builder(), |pid| async move {
        while !pid.ask(|_, _| is_running()).await.unwrap() {}
        for number in 0..100 {
            assert_eq!(futures::executor::block_on(pid.ask(move |_, _| number)), Ok(number));
        }
    });
}

#[test]
fn async_handlers_are_exclusive_across_all_kinds_of_thread() {
    in_task(3, Node::builder(), |pid| async move {
        let other = pid.node().spawn(Counter(0));
        let mut clients = tokio::task::JoinSet::new();
        for _ in 0..1000 {
            let (pid, other) = (pid.clone(), other.clone());
            clients.spawn(async move {
                let increment = pid.ask_async(async move |counter, cx| {
                    let count = counter.0;
                    cx.spawn(async {}, |_, _, ()| ()).cancel();
                    tokio::task::yield_now().await;
                    counter.0 = other.ask(move |_, _| count + 1).await.unwrap();
                });
                increment.await.unwrap();
            });
        }
        clients.join_all().await;
        assert_eq!(pid.ask(|counter, _| counter.0).await, Ok(1000));
    });
}
