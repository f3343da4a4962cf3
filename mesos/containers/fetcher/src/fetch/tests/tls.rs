//! Downloads from a mock HTTPS server.

use std::io::{BufRead, BufReader};

use openssl::ssl::{SslAcceptor, SslFiletype, SslMethod};

use super::proxies::{fetch_with, tunneling_proxy};
use super::*;

/// Starts a server for 127.0.0.1 that responds with the request line. It writes its certificate to `directory`.
fn serve_with_tls(directory: &Path) -> u16 {
    mesos_testing::make_certificate(directory);
    let mut acceptor = SslAcceptor::mozilla_intermediate_v5(SslMethod::tls_server()).unwrap();
    acceptor.set_certificate_chain_file(directory.join("ca.crt")).unwrap();
    acceptor.set_private_key_file(directory.join("key.pem"), SslFiletype::PEM).unwrap();
    let acceptor = acceptor.build();
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let port = listener.local_addr().unwrap().port();
    thread::spawn(move || {
        for mut stream in listener.incoming().flatten().filter_map(|stream| acceptor.accept(stream).ok()) {
            let lines = BufReader::new(&mut stream).lines().map_while(Result::ok);
            let head: Vec<_> = lines.take_while(|line| !line.is_empty()).collect();
            let Some(body) = head.first() else { continue };
            let _ = write!(stream, "HTTP/1.1 200 OK\r\nContent-Length: {}\r\n\r\n{body}", body.len());
        }
    });
    port
}

#[tokio::test]
async fn server_and_proxy_must_have_a_trusted_certificate() {
    let directory = TempDir::new().unwrap();
    let port = serve_with_tls(directory.path());
    let (server, other_name) = (format!("https://127.0.0.1:{port}"), format!("https://localhost:{port}"));
    let tunnel = format!("me:secret@{}", tunneling_proxy());
    for (url, proxy, ca_file, verify_tls, expected) in [
        (&*server, "", Some("ca.crt"), true, "GET /f "),
        (&server, &tunnel, Some("ca.crt"), true, "GET /f "),
        (&server, "", None, true, "certificate verify failed"),
        (&other_name, "", Some("ca.crt"), true, "certificate verify failed"),
        (&other_name, "", Some("missing"), false, "GET /f "),
        (&server, "", Some("missing"), true, "missing: No such file"),
        (&server, "", Some("key.pem"), true, "key.pem: it contains no PEM certificate"),
        ("http://files.invalid", &server, Some("ca.crt"), true, "GET http://files.invalid/f "),
        ("http://files.invalid", &server, None, true, "certificate verify failed"),
        ("ftp://me:secret@files.invalid", &server, Some("ca.crt"), true, "GET ftp://files.invalid/f "),
        ("ftp://files.invalid", &server, None, true, "certificate verify failed"),
    ] {
        let sandbox = Sandbox::new();
        let mut plan = sandbox.plan(vec![uri(format!("{url}/f"))]);
        plan.options.ca_file = ca_file.map(|name| directory.path().join(name));
        plan.options.verify_tls = verify_tls;
        let outcome =
            fetch_with("all_proxy", proxy, plan).await.map_or_else(|error| error, |()| sandbox.read("f"));
        assert!(outcome.contains(expected), "{url} through '{proxy}': {outcome}");
    }
}

#[tokio::test]
async fn plain_http_does_not_read_the_ca_file() {
    let address = serve(|_, stream| respond_with(stream, "200 OK", "", b""));
    let sandbox = Sandbox::new();
    let mut plan = sandbox.plan(vec![uri(format!("http://{address}/f"))]);
    plan.options.ca_file = Some("/no/such/file".into());
    fetch(&plan, None, |_| {}).await.unwrap();
}
