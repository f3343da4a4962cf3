//! Windows. The items are documented in `unix.rs`.

use std::fs::File;
use std::io;
use std::path::Path;
use std::process::Command;

use tokio::process::Child;

use crate::subprocess::{KILL, TERMINATE};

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
    // The user's store includes the machine's.
    let Ok(store) = schannel::cert_store::CertStore::open_current_user("ROOT") else { return };
    let for_servers = store.certs().filter(|certificate| match certificate.valid_uses() {
        // The extended key usage `serverAuth`.
        Ok(schannel::cert_context::ValidUses::Oids(uses)) => {
            uses.iter().any(|oid| oid == "1.3.6.1.5.5.7.3.1")
        }
        uses => uses.is_ok(),
    });
    for certificate in for_servers.filter_map(|it| openssl::x509::X509::from_der(it.to_der()).ok()) {
        let _ = tls.cert_store_mut().add_cert(certificate);
    }
}

#[cfg(feature = "http")]
pub(crate) async fn connect_unix(_: &Path) -> io::Result<tokio::net::TcpStream> {
    Err(io::Error::new(io::ErrorKind::Unsupported, "Unix sockets are not supported on Windows"))
}
