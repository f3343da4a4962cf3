//! Downloads through mock proxies.

use std::io::copy;

use super::*;

pub(super) async fn fetch_with(variable: &str, proxy: &str, mut plan: FetchPlan) -> Result<(), String> {
    plan.proxies = Proxies::new([(variable.to_owned(), proxy.to_owned())]);
    fetch(&plan, None, |_| {}).await.map_err(|error| chain(&error))
}

fn relay(client: &mut TcpStream, mut server: TcpStream) {
    let (mut from, mut to) = (client.try_clone().unwrap(), server.try_clone().unwrap());
    thread::spawn(move || copy(&mut from, &mut to).and_then(|_| to.shutdown(std::net::Shutdown::Write)));
    let _ = copy(&mut server, client).and_then(|_| client.shutdown(std::net::Shutdown::Write));
}

/// Starts a proxy that accepts CONNECT from the user `me`.
pub(super) fn tunneling_proxy() -> SocketAddr {
    let is_login = |(name, value): (&str, &str)| {
        name.eq_ignore_ascii_case("proxy-authorization") && value == "Basic bWU6c2VjcmV0"
    };
    serve_heads(move |head, stream| match head.strip_prefix("CONNECT ") {
        Some(rest) if head.lines().filter_map(|line| line.split_once(": ")).any(is_login) => {
            let server = TcpStream::connect(rest.split(' ').next().unwrap()).unwrap();
            stream.write_all(b"HTTP/1.0 200 Connection established\r\n\r\n").unwrap();
            relay(stream, server);
        }
        _ => respond_with(stream, "407 Proxy Authentication Required", "", b""),
    })
}

/// Starts a SOCKS5 proxy that connects to the requested port on 127.0.0.1, for the name `files.invalid`.
pub(super) fn socks_proxy() -> SocketAddr {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap();
    let serve_client = |mut client: TcpStream| {
        let mut request = [0; 20];
        client.read_exact(&mut request[..3]).and_then(|()| client.write_all(&[5, 0])).unwrap();
        client.read_exact(&mut request).unwrap();
        assert_eq!(&request[5..18], b"files.invalid");
        let server = TcpStream::connect(("127.0.0.1", u16::from_be_bytes([request[18], request[19]])));
        client.write_all(&[5, 0, 0, 1, 0, 0, 0, 0, 0, 0]).unwrap();
        relay(&mut client, server.unwrap());
    };
    thread::spawn(move || {
        listener.incoming().flatten().for_each(|client| drop(thread::spawn(move || serve_client(client))))
    });
    address
}

#[tokio::test]
async fn http_proxy_gets_the_request_that_curl_sends() {
    let proxy = serve_heads(|head, stream| {
        let is_compared =
            |line: &&str| ["GET ", "Proxy-Auth", "Auth"].iter().any(|start| line.starts_with(start));
        let mut lines: Vec<_> = head.lines().filter(is_compared).collect();
        lines.sort_unstable();
        respond_with(stream, "200 OK", "", lines.join("\n").as_bytes());
    });
    let proxy = format!("me:p%3Ass@{proxy}");
    for (variable, url) in [
        ("http_proxy", "http://files.invalid/a/../f?x=1#y"),
        ("all_proxy", "http://you:s%40cret@files.invalid:81/f"),
        ("http_proxy", "http://token@files.invalid/f"),
    ] {
        let sandbox = Sandbox::new();
        fetch_with(variable, &proxy, sandbox.plan(vec![uri(url)])).await.unwrap();
        let curl =
            std::process::Command::new("curl").args(["-qs", url]).env_clear().env(variable, &proxy).output();
        let Ok(curl) = curl else { return mesos_testing::skip("needs curl") };
        assert_eq!(sandbox.read("f"), String::from_utf8_lossy(&curl.stdout), "{url}");
    }
    let sandbox = Sandbox::new();
    fetch_with("ftp_proxy", &proxy, sandbox.plan(vec![uri("ftp://files.invalid/f")])).await.unwrap();
    assert!(sandbox.read("f").starts_with("GET ftp://files.invalid/f HTTP/1.1"));
}

#[tokio::test]
async fn socks_proxy_resolves_the_name() {
    let port = serve(|path, stream| respond_with(stream, "200 OK", "", path.as_bytes())).port();
    let sandbox = Sandbox::new();
    let plan = sandbox.plan(vec![uri(format!("http://files.invalid:{port}/f"))]);
    fetch_with("all_proxy", &format!("socks5h://{}", socks_proxy()), plan).await.unwrap();
    assert_eq!(sandbox.read("f"), "/f");
}

#[tokio::test]
async fn refusal_of_a_tunnel_is_reported() {
    let sandbox = Sandbox::new();
    let plan = sandbox.plan(vec![uri("https://files.invalid/f")]);
    let error =
        fetch_with("https_proxy", &format!("me:wrong@{}", tunneling_proxy()), plan).await.unwrap_err();
    assert!(error.contains("the request to files.invalid through the proxy 127.0.0.1:"), "{error}");
    assert!(error.ends_with("proxy authorization required") && !error.contains("wrong"), "{error}");
}
