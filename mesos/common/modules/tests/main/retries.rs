//! Tests of calls whose connection to the module breaks.

use std::net::SocketAddr;

use libprocess::Node;
use libprocess_grpc::Server;
use mesos_modules::{Extensions, ModuleFlags, ModuleServer, SecretResolverServer};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};

use super::{Vault, all, listed, load, resolved};

/// The name of the secret whose requests break the connection.
const FATAL: &str = "fatal";

/// Forwards connections to `server`, but closes the first `breaks` of them when they request [`FATAL`].
async fn proxy(listener: TcpListener, server: SocketAddr, breaks: usize) {
    for number in 0.. {
        let (mut client, _) = listener.accept().await.unwrap();
        let mut server = TcpStream::connect(server).await.unwrap();
        let ((mut requests, mut to_client), (mut responses, mut to_server)) =
            (client.split(), server.split());
        let forward = async {
            let mut buffer = vec![0; 4096];
            while let Ok(length @ 1..) = requests.read(&mut buffer).await {
                let data = &buffer[..length];
                if number < breaks && String::from_utf8_lossy(data).contains(FATAL) {
                    return;
                }
                to_server.write_all(data).await.unwrap();
            }
        };
        tokio::select! {
            () = forward => {}
            _ = tokio::io::copy(&mut responses, &mut to_client) => {}
        }
    }
}

async fn with_module(breaks: usize, deadline: &str, test: impl AsyncFnOnce(&Extensions)) {
    let node = Node::builder().start().await.unwrap();
    let server =
        Server::builder().add_service(ModuleServer::new(Vault)).add_service(SecretResolverServer::new(Vault));
    let server = server.bind(([127, 0, 0, 1], 0).into(), &node).await.unwrap();
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let endpoint = listener.local_addr().unwrap().to_string();
    let proxy = tokio::spawn(proxy(listener, server.address().unwrap(), breaks));
    let listed = all(listed("safe", &[("endpoint", &endpoint), ("deadline", deadline)]));
    let flags = ModuleFlags { listed, secret_resolver: Some("safe".into()), ..ModuleFlags::default() };
    test(&load(&node, &flags).await.unwrap()).await;
    proxy.abort();
    server.shutdown().await;
    node.shutdown().await;
}

#[tokio::test]
async fn call_is_repeated_each_time_its_connection_breaks() {
    with_module(4, "1hrs", async |module| {
        assert_eq!(resolved(module, FATAL).await.unwrap(), FATAL.as_bytes())
    })
    .await;
}

#[tokio::test]
async fn retries_end_at_the_deadline() {
    with_module(usize::MAX, "200ms", async |module| {
        let error = resolved(module, FATAL).await.unwrap_err();
        assert!(error.contains("the connection was lost") || error.contains("deadline"), "{error}");
    })
    .await;
}

#[tokio::test]
async fn unavailable_response_does_not_wait_for_the_deadline() {
    with_module(0, "1hrs", async |module| {
        assert!(resolved(module, "sealed").await.unwrap_err().ends_with("the vault is sealed"));
    })
    .await;
}
