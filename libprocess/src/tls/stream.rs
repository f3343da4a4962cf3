//! TLS handshakes and peer certificate checks.

use std::io;
use std::net::{IpAddr, SocketAddr};
use std::pin::Pin;
use std::time::Duration;

use libprocess_stout::host_check;
use openssl::ssl::{self, Ssl, SslRef};
use openssl::x509::X509Ref;
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_openssl::SslStream;

use super::Tls;
use crate::http::Certificate;

/// The handshake timeout. This is real time, because the peer does not follow the node's clock.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(10);

/// The first byte of a TLS connection: the content type of a handshake record.
const HANDSHAKE_RECORD: u8 = 0x16;

/// An accepted connection.
pub(crate) enum Accepted {
    Plain(TcpStream),
    Secure(SslStream<TcpStream>),
}

impl Tls {
    /// Detects whether the client uses TLS, if the caller or the settings allow plain text, and performs the handshake.
    pub(crate) async fn accept(
        &self,
        stream: TcpStream,
        from: IpAddr,
        allows_plain: bool,
    ) -> io::Result<Accepted> {
        // No timeout here: a peer that only links may send nothing for a long time.
        if (allows_plain || self.settings().support_downgrade) && !begins_with_handshake(&stream).await? {
            return Ok(Accepted::Plain(stream));
        }
        let accepting = async {
            let ssl = Ssl::new(self.acceptor().context())?;
            let mut stream = SslStream::new(ssl, stream)?;
            Pin::new(&mut stream).accept().await.map_err(io::Error::other)?;
            self.check_client(&stream, from)?;
            Ok(Accepted::Secure(stream))
        };
        timeout(HANDSHAKE_TIMEOUT, accepting).await.unwrap_or_else(|_| Err(handshake_timed_out()))
    }

    /// If client certificates are required and IP address verification is enabled, checks that the
    /// certificate matches the client's address.
    fn check_client(&self, stream: &SslStream<TcpStream>, from: IpAddr) -> io::Result<()> {
        if !(self.settings().require_cert && self.settings().verify_ip_address) {
            return Ok(());
        }
        let certificate = stream.ssl().peer_certificate();
        if certificate.is_some_and(|certificate| is_for(&certificate, from)) {
            return Ok(());
        }
        Err(io::Error::other(format!("the client certificate is not valid for {from}")))
    }

    /// Performs the handshake with the node at `address`.
    #[cfg_attr(not(feature = "remote"), allow(dead_code))] // The HTTP client uses a different stream type.
    pub(crate) async fn connect(
        &self,
        stream: TcpStream,
        address: SocketAddr,
    ) -> io::Result<SslStream<TcpStream>> {
        let connecting = async {
            let by_address = self.settings().verify_ip_address;
            let (ssl, subject) = self.to_host(&address.ip().to_string(), by_address).await?;
            let mut stream = SslStream::new(ssl, stream)?;
            let connected = Pin::new(&mut stream).connect().await;
            subject.check(stream.ssl(), connected).await?;
            Ok(stream)
        };
        timeout(HANDSHAKE_TIMEOUT, connecting).await.unwrap_or_else(|_| Err(handshake_timed_out()))
    }

    /// Returns the session for a handshake with `host`, and the identity that its certificate must match: its
    /// name or, if `by_address` is set, its address.
    pub(crate) async fn to_host(&self, host: &str, by_address: bool) -> io::Result<(Ssl, Subject)> {
        let verifies = self.settings().verify_cert;
        match host.parse::<IpAddr>() {
            Ok(ip) if verifies && by_address => Ok((self.session(host)?, Subject::Address(ip))),
            // Nodes are identified by address, but certificates are issued for names.
            Ok(ip) if verifies => Ok((self.verifying_session(&name_of(ip).await)?, Subject::Checked)),
            _ if verifies => Ok((self.verifying_session(host)?, Subject::Checked)),
            _ => Ok((self.session(host)?, Subject::Checked)),
        }
    }

    /// Returns a client session that announces a host name. SNI does not allow an address.
    fn session(&self, host: &str) -> io::Result<Ssl> {
        let mut ssl = Ssl::new(&self.connector())?;
        if host.parse::<IpAddr>().is_err() {
            ssl.set_hostname(host)?;
        }
        Ok(ssl)
    }

    /// Like [`session`](Self::session), and its handshake fails unless the certificate is for `host`.
    fn verifying_session(&self, host: &str) -> io::Result<Ssl> {
        let mut ssl = self.session(host)?;
        let revoked = self.with_current(|current| current.revoked.clone());
        host_check::require(&mut ssl, host, revoked.verifier())?;
        Ok(ssl)
    }
}

/// Returns the reverse DNS name of an address, or the address itself if it has none.
async fn name_of(ip: IpAddr) -> String {
    let name = crate::run_blocking(move || dns_lookup::lookup_addr(&ip)).await;
    name.ok().and_then(Result::ok).unwrap_or_else(|| ip.to_string())
}

/// The identity that a server's certificate must match.
pub(crate) enum Subject {
    /// OpenSSL performs the check.
    Checked,
    /// This address, or its reverse DNS name.
    Address(IpAddr),
}

impl Subject {
    /// Returns an error if the handshake failed or the presented certificate does not match.
    pub(crate) async fn check(&self, ssl: &SslRef, connected: Result<(), ssl::Error>) -> io::Result<()> {
        connected.map_err(|error| match ssl.verify_result() {
            verified if verified.as_raw() != 0 => io::Error::other(format!(
                "server certificate verification failed: {}",
                verified.error_string()
            )),
            _ => io::Error::other(error),
        })?;
        let Self::Address(ip) = self else { return Ok(()) };
        let certificate =
            ssl.peer_certificate().ok_or_else(|| io::Error::other("the server presented no certificate"))?;
        if is_for(&certificate, *ip) {
            return Ok(());
        }
        let name = name_of(*ip).await;
        if host_check::is_for_name(&certificate, &name) {
            return Ok(());
        }
        Err(io::Error::other(format!("the server certificate is valid for neither {ip} nor {name}")))
    }
}

async fn begins_with_handshake(stream: &TcpStream) -> io::Result<bool> {
    let mut first = [0];
    Ok(stream.peek(&mut first).await? == 1 && first[0] == HANDSHAKE_RECORD)
}

/// Returns whether a certificate lists an IP address.
fn is_for(certificate: &X509Ref, ip: IpAddr) -> bool {
    Certificate::of(certificate).addresses.contains(&ip)
}

fn handshake_timed_out() -> io::Error {
    io::Error::new(io::ErrorKind::TimedOut, "the TLS handshake timed out")
}
