//! A custom network that implements only the required methods.

use std::net::SocketAddr;
use std::sync::{Arc, Mutex};

use libprocess::remote::{Network, Port};
use libprocess::{Node, Upid};

use crate::actors::Table;

#[derive(Default)]
struct Recorder(Mutex<Vec<(String, Vec<u8>)>>);

impl Network for Recorder {
    fn start(&self, _: Port) -> std::io::Result<()> {
        Ok(())
    }

    fn send(&self, _: &Upid, _: &Upid, name: &str, body: &[u8]) {
        self.0.lock().unwrap().push((name.to_owned(), body.to_owned()));
    }

    fn connect(&self, _: SocketAddr) {}

    fn reconnect(&self, _: SocketAddr) {}

    fn close(&self) {}
}

#[tokio::test]
async fn every_run_sends_the_same_bytes() {
    let record = async || {
        let network = Arc::new(Recorder::default());
        let builder = Node::builder().bind("10.0.0.1:1".parse().unwrap()).network(network.clone());
        let peer: Upid = "peer@10.0.0.2:1".parse().unwrap();
        let watcher = builder.start().await.unwrap().spawn(Table::default());
        watcher.ask(move |_, cx| drop(cx.monitor(&peer, |_, _, _| ()))).await.unwrap();
        network.0.lock().unwrap().clone()
    };
    let first = record().await;
    assert!(!first.is_empty());
    assert_eq!(first, record().await);
}
