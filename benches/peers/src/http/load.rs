//! Load generators that expect a fixed response, which keeps parsing cheap.

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::task::JoinSet;

pub(super) const ACTOR: &str = "site";
pub(super) const PATH: &str = "hello";
pub(super) const BODY: &str = "hello";

/// Sends `requests` sequential requests on each of `connections` connections.
pub(super) async fn run(address: &str, connections: u64, requests: u64) {
    let mut clients = JoinSet::new();
    for _ in 0..connections {
        clients.spawn(client(address.to_owned(), requests));
    }
    // Propagates panics.
    clients.join_all().await;
}

async fn client(address: String, requests: u64) {
    let request = format!("GET /{ACTOR}/{PATH} HTTP/1.1\r\nHost: {address}\r\n\r\n");
    let mut stream = TcpStream::connect(&address).await.expect("failed to connect to the server");
    stream.set_nodelay(true).expect("failed to set TCP_NODELAY");
    let mut buffer = vec![0; 4096];
    // Every response has the same length as the first.
    let mut length = None;
    for _ in 0..requests {
        stream.write_all(request.as_bytes()).await.expect("failed to send the request");
        let mut read = 0;
        while length.map_or(!buffer[..read].ends_with(BODY.as_bytes()), |length| read < length) {
            let count = stream.read(&mut buffer[read..]).await.expect("failed to read the response");
            assert_ne!(count, 0, "the server closed the connection");
            read += count;
        }
        let response = &buffer[..read];
        assert!(response.starts_with(b"HTTP/1.1 200 OK\r\n") && response.ends_with(BODY.as_bytes()));
        assert_eq!(*length.get_or_insert(read), read, "the response length changed");
    }
}
