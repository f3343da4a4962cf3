//! Passwords, tokens and idle connections.

mod dialects;
mod expiry;
mod provider;
mod users;

use std::io::{Read, Write};
use std::net::TcpStream;

pub(super) use provider::Provider;

use super::fixture::{ADMIN, Secure};
use crate::harness::{TIMEOUT, finish, until};

#[test]
fn guesses_are_logged_and_throttled_while_a_known_password_works() {
    let Some(mut secure) = Secure::init("") else { return };
    secure.add_master("127.0.0.1", &[]);
    let (master, admin) =
        (&secure.masters[0], secure.login("admin", &secure.read(&format!("{ADMIN}/secret"))));
    until("the master", || (admin.get(master, "/state").0 == 200).then_some(()));
    let (client, next) = (secure.client(None), std::sync::atomic::AtomicU32::new(0));
    let guess = || {
        let number = next.fetch_add(1, std::sync::atomic::Ordering::Relaxed);
        let header = libprocess::http::basic_authorization("admin", &format!("guess-{number}"));
        client.with("authorization", header.to_str().unwrap()).get(master, "/state").0
    };
    until("a refusal", || {
        let statuses: Vec<u16> = std::thread::scope(|scope| {
            Vec::from_iter((0..40).map(|_| scope.spawn(guess)))
                .into_iter()
                .map(|it| it.join().unwrap())
                .collect()
        });
        assert!(statuses.iter().all(|status| matches!(status, 401 | 429)), "{statuses:?}");
        statuses.contains(&429).then_some(())
    });
    assert_eq!(admin.get(master, "/state").0, 200);
    let log = master.daemon.log();
    assert!(log.contains("failed login") && !log.contains("guess-"), "{log}");
}

#[test]
fn idle_connection_is_closed_but_those_of_agents_and_schedulers_stay() {
    let Some(mut secure) = Secure::init("") else { return };
    secure.add_master("127.0.0.1", &["--http_idle_timeout=1secs"]);
    secure.add_agent("127.0.0.1", &secure.masters[0].address.clone(), &["--http_idle_timeout=1secs"]);
    secure.until_agents(1);
    let stream = TcpStream::connect(&secure.masters[0].address).unwrap();
    stream.set_read_timeout(Some(TIMEOUT)).unwrap();
    let mut connector = openssl::ssl::SslConnector::builder(openssl::ssl::SslMethod::tls_client()).unwrap();
    connector.set_ca_file(secure.scratch.join("security/ca.pem")).unwrap();
    let mut stream = connector.build().connect("localhost", stream).unwrap();
    stream.write_all(b"GET /health HTTP/1.1\r\nHost: localhost\r\n\r\n").unwrap();
    let mut response = Vec::new();
    let ended = stream.read_to_end(&mut response);
    assert!(response.starts_with(b"HTTP/1.1 200"));
    assert!(
        !ended.is_err_and(|error| error.kind() == std::io::ErrorKind::WouldBlock),
        "the connection stays open"
    );

    secure.succeed("run --master MASTER", &["sleep 4"]);
    assert!(!secure.masters[0].daemon.log().contains("disconnected"), "{}", secure.masters[0].daemon.log());
}

#[test]
fn check_works_if_reading_needs_no_login_and_one_of_several_masters_is_down() {
    let Some(mut secure) = Secure::init("") else { return };
    let open = ["--no-authenticate_http_readonly"];
    secure.add_master("127.0.0.1", &open);
    secure.add_agent("127.0.0.1", &secure.masters[0].address.clone(), &open);
    secure.until_agents(1);
    let report = secure.run("security check", &[]).stdout;
    assert!(
        report.starts_with("http-read: ") && report.ends_with("daemons checked: 2, findings: 1\n"),
        "{report}"
    );

    let masters = format!("127.0.0.1:{},{}", mesos_testing::free_port(), secure.masters[0].address);
    let config = secure.read(&format!("{ADMIN}/config.toml")).replace("localhost:5050", &masters);
    secure.scratch.file(&format!("{ADMIN}/config.toml"), &config);
    for words in ["agents", "execute --name=task --command=true"] {
        let finished = finish(secure.command(words, &[]).env_remove("MESOS_MASTER"));
        assert_eq!(finished.code, Some(0), "{finished:?}");
    }
}
