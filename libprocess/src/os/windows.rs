//! Windows. The items are documented in `unix.rs`.

use std::fs::File;
use std::io;
use std::path::Path;
use std::process::Command;

use tokio::process::Child;

/// The numbers of `SIGKILL` and `SIGTERM`.
const KILL: i32 = 9;
const TERMINATE: i32 = 15;

/// Here the option would let two listeners share a port.
pub(crate) const REUSE_ADDRESS: bool = false;

/// Returns the fixed limit on the handles of a process.
pub(crate) fn open_files_max() -> usize {
    1 << 24
}

pub(crate) fn is_out_of_files(error: &io::Error) -> bool {
    const ERROR_TOO_MANY_OPEN_FILES: i32 = 4;
    error.raw_os_error() == Some(ERROR_TOO_MANY_OPEN_FILES)
}

pub(crate) fn open_nonblocking(path: &Path) -> io::Result<File> {
    File::open(path)
}

pub(crate) fn start_group(_command: &mut Command) -> io::Result<()> {
    Err(io::Error::new(io::ErrorKind::Unsupported, "process groups cannot be signaled on Windows"))
}

pub(crate) fn signal(child: &mut Child, _group: bool, signal: i32) -> io::Result<bool> {
    match signal {
        KILL | TERMINATE => child.start_kill().map(|()| true),
        _ => Err(io::Error::new(io::ErrorKind::Unsupported, "Windows supports only KILL and TERMINATE")),
    }
}

#[cfg(feature = "tls")]
pub(crate) fn add_root_certificates(tls: &mut openssl::ssl::SslContextBuilder) {
    for der in libprocess_stout::certificates::trusted_roots() {
        let _ = openssl::x509::X509::from_der(&der).and_then(|root| tls.cert_store_mut().add_cert(root));
    }
}

#[cfg(feature = "http")]
pub(crate) async fn connect_unix(_: &Path) -> io::Result<tokio::net::TcpStream> {
    Err(io::Error::new(io::ErrorKind::Unsupported, "Unix sockets are not supported on Windows"))
}

// OpenSSL 4 takes its entropy from this system library, and openssl-sys does not link it.
#[allow(unsafe_code)]
#[link(name = "bcrypt")]
unsafe extern "system" {}

// In this crate's own tests, GNU ld sees that library before OpenSSL and drops it. A generated import comes last.
#[cfg(test)]
#[allow(unsafe_code, dead_code)]
#[link(name = "bcrypt", kind = "raw-dylib")]
unsafe extern "system" {
    fn BCryptGenRandom(algorithm: *mut std::ffi::c_void, buffer: *mut u8, length: u32, flags: u32) -> i32;
}

/// Windows has no cheap way to see the state of another thread.
pub(crate) struct ThreadProbe;

impl ThreadProbe {
    pub(crate) fn current() -> Self {
        Self
    }

    pub(crate) fn is_asleep(&self) -> bool {
        true
    }
}

/// Windows counts the CPU time of a thread too coarsely, and no thread is ever found computing.
pub(crate) fn thread_time() -> std::time::Duration {
    std::time::Duration::ZERO
}

/// The performance counter behind `Instant` counts a suspend.
pub(crate) fn uptime() -> std::time::Duration {
    static ORIGIN: std::sync::LazyLock<std::time::Instant> =
        std::sync::LazyLock::new(std::time::Instant::now);
    ORIGIN.elapsed()
}
