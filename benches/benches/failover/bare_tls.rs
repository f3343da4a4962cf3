//! The cheapest safe server for mutual TLS: blocking OpenSSL with TLS 1.3, X25519 and no session tickets.

use std::io::{Read, Write};
use std::net::{SocketAddr, TcpListener};
use std::path::Path;
use std::thread::JoinHandle;
use std::time::Duration;

use nix::time::{ClockId, clock_gettime};
use openssl::error::ErrorStack;
use openssl::ssl::{SslAcceptor, SslFiletype, SslMethod, SslMode, SslSessionCacheMode, SslVerifyMode};

fn acceptor(bundle: &Path) -> Result<SslAcceptor, ErrorStack> {
    let mut builder = SslAcceptor::mozilla_modern_v5(SslMethod::tls_server())?;
    builder.set_certificate_chain_file(bundle.join("cert.pem"))?;
    builder.set_private_key_file(bundle.join("key.pem"), SslFiletype::PEM)?;
    builder.set_ca_file(bundle.join("ca.pem"))?;
    builder.set_verify(SslVerifyMode::PEER | SslVerifyMode::FAIL_IF_NO_PEER_CERT);
    builder.set_groups_list("X25519")?;
    builder.set_mode(SslMode::NO_AUTO_CHAIN);
    builder.set_session_cache_mode(SslSessionCacheMode::OFF);
    builder.set_num_tickets(0)?;
    Ok(builder.build())
}

/// Answers one request on each of `count` connections. The thread returns its CPU time.
pub(crate) fn serve(bundle: &Path, count: usize) -> (SocketAddr, JoinHandle<Duration>) {
    let acceptor = acceptor(bundle).expect("an invalid bundle");
    let listener = TcpListener::bind("127.0.0.1:0").expect("failed to listen on loopback");
    let address = listener.local_addr().expect("the listener has no address");
    let server = std::thread::spawn(move || {
        for stream in listener.incoming().take(count) {
            let stream = stream.expect("failed to accept a connection");
            stream.set_nodelay(true).expect("failed to set TCP_NODELAY");
            let mut stream = acceptor.accept(stream).expect("the handshake has failed");
            let _request = stream.read(&mut [0; 1024]).expect("no request");
            stream.write_all(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n").expect("failed to respond");
        }
        clock_gettime(ClockId::CLOCK_THREAD_CPUTIME_ID).expect("no CPU clock").into()
    });
    (address, server)
}
