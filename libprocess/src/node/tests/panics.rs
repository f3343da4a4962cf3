//! Tests of panics in destructors and in `Display` implementations.

use std::fmt;
use std::sync::mpsc;

use crate::{Context, Failure, Node, Process, Promise};

/// Panics when it is dropped.
struct Bomb;

impl Drop for Bomb {
    fn drop(&mut self) {
        panic!("on purpose, in a destructor");
    }
}

#[derive(Debug)]
struct PanicsInDisplay;

impl std::error::Error for PanicsInDisplay {}

impl fmt::Display for PanicsInDisplay {
    fn fmt(&self, _: &mut fmt::Formatter<'_>) -> fmt::Result {
        panic!("on purpose, in an error")
    }
}

/// An actor that can own values that panic on drop.
#[derive(Default)]
struct Holder(Vec<Bomb>);

impl Process for Holder {}

#[tokio::test]
async fn exit_is_reported_despite_panics_in_owned_values() {
    type Hold = fn(&mut Holder, &mut Context<Holder>);
    let cases: &[Hold] = &[
        |_holder, cx| {
            let bomb = Bomb;
            cx.install_raw("m", move |_holder, _cx, _from, _body| _ = &bomb);
        },
        |_holder, cx| {
            let (bomb, other) = (Bomb, cx.node().spawn(Holder::default()).upid().clone());
            cx.monitor(&other, move |_holder, _cx, _exit| drop(bomb));
        },
        #[cfg(feature = "http")]
        |_holder, cx| {
            let bomb = Bomb;
            cx.route("r", "", move |_holder, _cx, _request| {
                let _ = &bomb;
                crate::http::Response::ok()
            });
        },
        |_holder, cx| cx.fail(Failure::from(PanicsInDisplay)),
    ];
    let node = Node::builder().start().await.unwrap();
    for hold in cases {
        let holder = node.spawn_as("holder", Holder::default()).expect("the id is free again");
        let (promise, exit) = Promise::pair();
        let whom = holder.upid().clone();
        let watcher = node.spawn(Holder::default());
        let watch = watcher.ask(move |_holder, cx| _ = cx.monitor(&whom, |_, _, exit| promise.set(exit)));
        watch.await.unwrap();
        holder.tell(*hold);
        holder.terminate_after_queued();
        holder.wait().await.unwrap();
        let exit = exit.await.unwrap().to_string();
        assert!(
            ["terminated", "an error whose Display implementation panicked"]
                .iter()
                .any(|told| exit.contains(told)),
            "{exit}"
        );
    }
    node.shutdown().await;
}

#[tokio::test]
async fn panic_in_the_process_destructor_is_reported_as_the_exit_reason() {
    let node = Node::builder().start().await.unwrap();
    let holder = node.spawn_as("holder", Holder::default()).unwrap();
    holder.tell(|holder, _cx| holder.0.push(Bomb));
    holder.terminate_after_queued();
    assert_eq!(holder.exit().await.unwrap().to_string(), "it panicked: in its destructor");
    node.spawn_as("holder", Holder::default()).expect("the id is free again");
}

#[tokio::test]
async fn future_that_panics_on_drop_does_not_abort_shutdown() {
    let node = Node::builder().start().await.unwrap();
    let (runs, running) = mpsc::channel();
    let never = node.run(async move {
        let _bomb = Bomb;
        runs.send(()).unwrap();
        std::future::pending::<()>().await;
    });
    running.recv().unwrap();
    node.shutdown().await;
    assert!(never.await.is_err());
}
