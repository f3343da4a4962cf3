//! A daemon that runs from its own binary, and helpers that wait for it.

use std::fs::File;
use std::net::{TcpListener, TcpStream};
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use serde_json::Value;

use crate::client::{Client, Request};
use crate::usage;

const POLL_INTERVAL: Duration = Duration::from_millis(50);
const TIMEOUT: Duration = Duration::from_secs(900);

/// A process that is killed when this handle is dropped.
#[derive(Debug)]
pub struct Daemon(Child);

impl Daemon {
    /// Starts a command, and appends its output to `log`.
    pub fn start(command: &mut Command, log: &Path) -> Self {
        let log = File::options().create(true).append(true).open(log).expect("failed to open the log");
        let copy = log.try_clone().expect("failed to open the log");
        Self(command.stdin(Stdio::null()).stdout(copy).stderr(log).spawn().expect("failed to start a daemon"))
    }

    /// Returns the process ID.
    pub fn pid(&self) -> u32 {
        self.0.id()
    }

    /// Returns the CPU time so far.
    pub fn cpu(&self) -> Duration {
        usage::cpu(self.pid()).expect("the daemon has exited")
    }

    /// Kills the process and waits for it.
    pub fn kill(&mut self) {
        // Errors only mean that the process has already exited.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

impl Drop for Daemon {
    fn drop(&mut self) {
        self.kill();
    }
}

/// Returns a port that is free on loopback.
pub fn free_port() -> u16 {
    let listener = TcpListener::bind("127.0.0.1:0").and_then(|listener| listener.local_addr());
    listener.expect("failed to bind a port").port()
}

/// Polls a condition.
///
/// # Panics
///
/// Panics after 15 minutes.
pub fn until(what: &str, mut condition: impl FnMut() -> bool) {
    let began = Instant::now();
    while !condition() {
        assert!(began.elapsed() < TIMEOUT, "timed out waiting for {what}");
        std::thread::sleep(POLL_INTERVAL);
    }
}

/// Returns the JSON document at `path` of the server at `address`.
pub fn get(address: &str, path: &str) -> Value {
    let body = Client::connect(address).fetch(&Request::get(path));
    serde_json::from_slice(&body).expect("the response is not valid JSON")
}

/// Waits until a master or agent listens and a metric has this value.
pub fn until_metric(address: &str, name: &str, value: f64) {
    until(address, || TcpStream::connect(address).is_ok());
    until(name, || get(address, "/metrics/snapshot")[name].as_f64() == Some(value));
}
