//! Tests against servers that are not masters or that misbehave.

use std::io::{Read, Write};
use std::net::{TcpListener, TcpStream};
use std::thread;

use super::call;
use crate::harness::{Cluster, Finished, Scratch};

/// Starts a server that calls `serve` for each connection until the tests exit, and returns its address.
fn server(serve: impl Fn(TcpStream, &str) + Send + 'static) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a free port");
    let address = listener.local_addr().expect("a listener has an address").to_string();
    let own = address.clone();
    thread::spawn(move || {
        for stream in listener.incoming() {
            serve(stream.expect("a connection"), &own);
        }
    });
    address
}

/// Starts a server that sends the same response to every request.
fn responding(response: &'static str) -> String {
    server(move |mut stream, own| {
        let _ = stream.read(&mut [0; 65536]);
        // Otherwise the client could reuse the connection while it is being closed.
        let response = response.replacen("\r\n", "\r\nConnection: close\r\n", 1);
        let _ = stream.write_all(response.replace("OWN", own).as_bytes());
    })
}

/// Starts a server that sends `response` and then stalls with the connection open.
pub(super) fn stalling(response: &'static str) -> String {
    server(move |mut stream, _| {
        let _ = stream.read(&mut [0; 65536]);
        let _ = stream.write_all(response.as_bytes());
        std::mem::forget(stream);
    })
}

#[track_caller]
fn check(done: &Finished, parts: &[&str]) {
    assert_eq!((done.code, done.stdout.as_str()), (Some(1), ""), "{}", done.stderr);
    for part in parts {
        assert!(done.stderr.contains(part), "{part}: {}", done.stderr);
    }
    assert!(!done.stderr.contains('\x1b') && !done.stderr.contains("panicked"), "{}", done.stderr);
}

#[test]
fn command_waits_for_a_leader() {
    let cluster = Cluster::local(1);
    let response = |status: &str, body: &str| {
        format!("HTTP/1.1 {status}\r\nConnection: close\r\nContent-Length: {}\r\n\r\n{body}", body.len())
    };
    let redirect = |to: &str| response(&format!("307 Temporary Redirect\r\nLocation: //{to}/api/v1"), "");
    let responses = [
        response("200 OK", ""),
        response("503 Service Unavailable", "No leader elected"),
        redirect(&format!("127.0.0.1:{}", mesos_testing::free_port())),
        response("503 Service Unavailable", "Master has not finished recovery"),
    ];
    let responses = responses.into_iter().chain(std::iter::repeat(redirect(cluster.master())));
    let responses = std::sync::Mutex::new(responses);
    let address = server(move |mut stream, _| {
        let _ = stream.read(&mut [0; 65536]);
        let _ = stream.write_all(responses.lock().unwrap().next().unwrap().as_bytes());
        let _ = stream.read_to_end(&mut Vec::new());
    });
    let done = call(&cluster.scratch, &["agents", "--json", "--master", &address]);
    assert!(done.code == Some(0) && done.stdout.contains("GET_AGENTS"), "{done:?}");
}

/// The error names the flag, the address and the cause.
#[test]
fn server_that_is_not_a_master_is_diagnosed() {
    let scratch = Scratch::new();
    for (address, found) in [
        ("127.0.0.1:1".to_owned(), "cannot reach"),
        (stalling(""), "--timeout"),
        (stalling("HTTP/1.1 200 OK\r\nContent-Length: 1000\r\n\r\nabc"), "stalled in mid-response"),
        (responding("HTTP/1.1 200 OK\r\nContent-Length: 1000\r\n\r\nabc"), "truncated response"),
        (responding("HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nhello"), "valid Mesos master response"),
        (responding("SSH-2.0-OpenSSH_9.9\r\n"), "did not respond"),
        (responding("HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\n\r\n"), "404"),
        (responding("HTTP/1.1 503 Service Unavailable\r\nContent-Length: 7\r\n\r\na\x1b[31mb"), "503"),
        (responding("HTTP/1.1 307 Temporary Redirect\r\nContent-Length: 0\r\n\r\n"), "is not the leader"),
        (
            responding(
                "HTTP/1.1 307 Temporary Redirect\r\nLocation: //OWN/api/v1\r\nContent-Length: 0\r\n\r\n",
            ),
            "too many redirects",
        ),
    ] {
        let done = call(&scratch, &["tasks", "--timeout", "300ms", "--master", &address]);
        check(&done, &["--master", &address, found]);
    }
}

#[test]
fn error_keeps_its_line_breaks_but_no_other_control_characters() {
    let scratch = Scratch::new();
    let address = responding("HTTP/1.1 403 Forbidden\r\nContent-Length: 14\r\n\r\none\r\ntwo\x1b[2J\r\n");
    for command in [&["tasks"][..], &["run", "true"], &["execute", "--name=a", "--command=true"]] {
        let done = call(&scratch, &[command, &["--master", &address]].concat());
        check(&done, &["403 Forbidden: one\n  two\u{fffd}[2J\n"]);
    }
}

#[test]
fn run_times_out_when_it_cannot_subscribe() {
    let scratch = Scratch::new();
    for (address, found) in [
        ("127.0.0.1:1".to_owned(), "Connection refused"),
        (stalling(""), "no response"),
        (responding("HTTP/1.1 503 Service Unavailable\r\nContent-Length: 0\r\n\r\n"), "503"),
        ("nohost.invalid:5050".to_owned(), "failed to lookup address"),
    ] {
        let done = call(&scratch, &["run", "--timeout", "700ms", "--master", &address, "true"]);
        check(&done, &["--master", &address, "--timeout", found]);
    }
}

#[test]
fn commands_follow_a_redirect_to_the_leader() {
    let cluster = crate::harness::shared();
    let leader = cluster.master().to_owned();
    let other = server(move |mut stream, _| {
        let _ = stream.read(&mut [0; 65536]);
        let head = format!("HTTP/1.1 307 Temporary Redirect\r\nLocation: //{leader}/api/v1\r\n");
        let head = format!("{head}Connection: close\r\nContent-Length: 0\r\n\r\n");
        let _ = stream.write_all(head.as_bytes());
    });
    for address in [other.clone(), format!("http://{other}/")] {
        let agents = call(&cluster.scratch, &["agents", "--master", &address]);
        assert_eq!((agents.code, agents.stdout.lines().count()), (Some(0), 3), "{}", agents.stderr);
        let run = call(&cluster.scratch, &["run", "--master", &address, "echo led"]);
        assert_eq!((run.code, run.stdout.as_str()), (Some(0), "led\n"), "{}", run.stderr);
    }
}

#[test]
fn drain_takes_only_a_refusal_for_a_master_that_cannot_list_absent_agents() {
    for (status, code) in [(400, 0), (404, 0), (408, 1), (429, 1), (500, 1)] {
        let master = server(move |mut stream, _| {
            let mut request = [0; 65536];
            let _ = stream.read(&mut request);
            let status = if request.starts_with(b"POST /api/ext/") { status } else { 200 };
            let _ = write!(stream, "HTTP/1.1 {status} X\r\nConnection: close\r\nContent-Length: 0\r\n\r\n");
            // Closing with an unread body would reset the connection.
            let _ = std::io::copy(&mut stream, &mut std::io::sink());
        });
        let arguments = ["maintenance", "drain", "a", "--force", "--gone", "--wait", "--master", &master];
        let done = call(&Scratch::new(), &arguments);
        assert_eq!(done.code, Some(code), "{status}: {done:?}");
    }
}
