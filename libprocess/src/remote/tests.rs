use super::peer::{PENDING_BYTES_MAX, Peer, Stage};

#[test]
fn disconnected_peer_queues_nothing_after_the_dropped_message() {
    let mut peer = Peer::default();
    assert!((0..4).all(|_| !peer.push(vec![0; PENDING_BYTES_MAX / 4])));
    assert!(peer.push(b"x".to_vec()));
    assert!(peer.queue.is_empty());
    assert!(!peer.push(b"y".to_vec()));
    assert!(peer.queue.is_empty());
    assert_eq!(peer.stage, Stage::Aborted);
}

#[test]
fn segment_counts_toward_the_limit_until_written() {
    let mut peer = Peer::default();
    assert!(!peer.push(vec![0; PENDING_BYTES_MAX]));
    let segment = peer.queue.take().unwrap();
    assert!(peer.push(b"x".to_vec()), "the segment being written counts toward the limit");
    let mut peer = Peer::default();
    assert!(!peer.push(segment));
    let segment = peer.queue.take().unwrap();
    peer.queue.recycle(segment);
    assert!(!peer.push(b"x".to_vec()));
}

#[cfg(unix)]
#[tokio::test]
async fn outgoing_connections_use_the_same_keepalive_as_the_server() {
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let stream = super::task::connect(listener.local_addr().unwrap()).await.unwrap();
    let socket = socket2::SockRef::from(&stream);
    assert_eq!(socket.tcp_keepalive_time().unwrap(), crate::http::KEEPALIVE_TIME);
    assert_eq!(socket.tcp_keepalive_interval().unwrap(), std::time::Duration::from_secs(10));
}
