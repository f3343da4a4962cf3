//! Nodes with IPv6 addresses or behind NAT.

use std::net::SocketAddr;

use libprocess::{Node, Pid};
use tokio::net::{TcpListener, TcpStream};

use super::support::{Recorder, node, until};

/// Checks a message in each direction, a link, and its exit notification.
async fn check_both_ways(here: Node, there: Node) {
    let sender = here.spawn(Recorder::default());
    let responder = there.spawn(Recorder::default());
    let to = responder.upid().clone();
    sender
        .ask(move |_recorder, cx| {
            cx.link(&to);
            cx.send_raw(&to, "ask", b"hi".to_vec());
        })
        .await
        .unwrap();
    until(&sender, |recorder| recorder.notes.iter().any(|(_, body)| body == b"hi")).await;
    let from = sender.ask(|recorder, _cx| recorder.notes[0].0.clone()).await.unwrap();
    assert_eq!(&from, responder.upid());
    there.shutdown().await;
    until(&sender, |recorder| !recorder.exits.is_empty()).await;
    assert_eq!(sender.ask(|recorder, _cx| recorder.exits.clone()).await.unwrap(), [from]);
}

#[tokio::test]
async fn nodes_communicate_over_ipv6() {
    if std::net::TcpListener::bind("[::1]:0").is_err() {
        libprocess_stout::testing::skip("this machine has no IPv6");
        return;
    }
    let start = |bind: &str| Node::builder().bind(bind.parse().unwrap()).start();
    let (here, there) = (start("[::1]:0").await.unwrap(), start("[::1]:0").await.unwrap());
    assert!(here.address().is_ipv6());
    check_both_ways(here, there).await;
    let (here, there) = (start("127.0.0.1:0").await.unwrap(), start("[::1]:0").await.unwrap());
    check_both_ways(here, there).await;
}

#[tokio::test]
async fn node_bound_to_the_ipv6_wildcard_advertises_a_specific_address() {
    let Ok(node) = Node::builder().bind("[::]:0".parse().unwrap()).open_to_anyone().start().await else {
        libprocess_stout::testing::skip("this machine has no IPv6");
        return;
    };
    assert!(node.address().is_ipv6());
    assert!(!node.address().ip().is_unspecified());
}

/// Forwards the connections accepted by `listener` to another address.
async fn forward(listener: TcpListener, to: SocketAddr) {
    while let Ok((mut near, _)) = listener.accept().await {
        tokio::spawn(async move {
            let mut far = TcpStream::connect(to).await?;
            tokio::io::copy_bidirectional(&mut near, &mut far).await
        });
    }
}

/// Other nodes know neither the address nor the port on which the node listens.
#[tokio::test]
async fn node_behind_nat_is_reachable_at_its_advertised_address() {
    let outside = TcpListener::bind("127.0.0.3:0").await.unwrap();
    let known = outside.local_addr().unwrap();
    // No other test listens on this address, so the port stays free.
    let inside = std::net::TcpListener::bind("127.0.0.2:0").unwrap().local_addr().unwrap();
    let start = || async {
        let node = Node::builder().bind(inside).advertise_ip(known.ip()).advertise_port(known.port());
        node.start().await.unwrap()
    };
    tokio::spawn(forward(outside, inside));
    let hidden = start().await;
    assert_eq!(hidden.address(), known);
    check_both_ways(hidden.clone(), node().await).await;

    // Messages to itself are delivered locally.
    let (one, two) = (hidden.spawn(Recorder::default()), hidden.spawn(Recorder::default()));
    let to: Pid<Recorder> = two.clone();
    one.tell(move |_recorder, cx| cx.send_raw(to.upid(), "note", b"x".to_vec()));
    until(&two, |recorder| recorder.notes.len() == 1).await;
    hidden.shutdown().await;

    check_both_ways(node().await, start().await).await;
}
