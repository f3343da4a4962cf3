//! Tests of connecting, reconnecting and binding.

use libprocess_grpc::{CallOptions, Channel, Code, Runtime};

use crate::support::World;

#[tokio::test]
async fn call_waits_for_a_server_that_starts_later() {
    let world = World::new().await;
    let (runtime, channel) = (Runtime::new(&world.node), Channel::unix(world.socket()));
    let options = CallOptions::default().without_deadline();
    let waiting = runtime.healthy(&channel, "", options);
    // A fail-fast call reports that no server is listening.
    let failed = runtime.healthy(&channel, "", CallOptions::default().fail_fast()).await.unwrap();
    assert_eq!(failed.unwrap_err().code(), Code::Unavailable);
    let server = world.server().bind_unix(world.socket(), &world.node).await.unwrap();
    assert!(waiting.await.unwrap().unwrap());
    server.shutdown().await;
    world.node.shutdown().await;
}

#[tokio::test]
async fn channel_reconnects_after_server_restart() {
    let world = World::new().await;
    let server = world.server().bind("127.0.0.1:0".parse().unwrap(), &world.node).await.unwrap();
    let address = server.address().unwrap();
    let (runtime, channel) = (Runtime::new(&world.node), Channel::new(&address.to_string()).unwrap());
    let options = || CallOptions::default().without_deadline();
    assert!(runtime.healthy(&channel, "", options()).await.unwrap().unwrap());
    server.shutdown().await;
    let server = world.server().bind(address, &world.node).await.unwrap();
    assert!(runtime.healthy(&channel, "", options()).await.unwrap().unwrap());
    server.shutdown().await;
    world.node.shutdown().await;
}

#[tokio::test]
async fn stale_socket_is_replaced_and_live_socket_is_not() {
    let world = World::new().await;
    // It never listens, because the child process of another test could inherit a listener and keep it open.
    tokio::net::UnixSocket::new_stream().unwrap().bind(world.socket()).unwrap();
    assert!(world.socket().exists());
    let server = world.server().bind_unix(world.socket(), &world.node).await.unwrap();
    let second = world.server().bind_unix(world.socket(), &world.node).await.unwrap_err().to_string();
    assert!(second.contains("grpc.sock: Address"), "{second}");
    let (runtime, channel) = (Runtime::new(&world.node), Channel::unix(world.socket()));
    assert!(runtime.healthy(&channel, "", CallOptions::default()).await.unwrap().unwrap());
    server.shutdown().await;
    world.node.shutdown().await;
}

#[tokio::test]
async fn address_in_use_is_reported() {
    let world = World::new().await;
    let server = world.server().bind("127.0.0.1:0".parse().unwrap(), &world.node).await.unwrap();
    let address = server.address().unwrap();
    let error = world.server().bind(address, &world.node).await.unwrap_err().to_string();
    assert!(error.starts_with(&format!("failed to listen for gRPC on {address}: ")), "{error}");
    server.shutdown().await;
    world.node.shutdown().await;
}

#[tokio::test]
async fn regular_file_at_socket_path_is_not_replaced() {
    let world = World::new().await;
    std::fs::write(world.socket(), "precious").unwrap();
    let error = world.server().bind_unix(world.socket(), &world.node).await.unwrap_err().to_string();
    assert!(error.contains("grpc.sock: Address"), "{error}");
    assert_eq!(std::fs::read(world.socket()).unwrap(), b"precious");
    world.node.shutdown().await;
}

#[tokio::test]
async fn fail_fast_call_skips_the_backoff() {
    let world = World::new().await;
    let (runtime, channel) = (Runtime::new(&world.node), Channel::unix(world.socket()));
    // After this many attempts, the backoff exceeds the deadline.
    for _ in 0..10 {
        let failed = runtime.healthy(&channel, "", CallOptions::default().fail_fast()).await.unwrap();
        assert_eq!(failed.unwrap_err().code(), Code::Unavailable);
    }
    world.node.shutdown().await;
}
