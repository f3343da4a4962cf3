//! Replaces the TLS backend in builds without the feature `tls`.

use std::convert::Infallible;

use tokio::net::TcpStream;

use super::Tls;
use crate::connector::Stream;

const DISABLED: &str = "libprocess-grpc was built without TLS: enable its Cargo feature `tls`";

#[derive(Clone)]
pub(crate) struct TlsConnector(Infallible);

impl TlsConnector {
    pub(crate) async fn connect(&self, _host: &str, _stream: TcpStream) -> Result<Stream, String> {
        match self.0 {}
    }
}

#[derive(Clone)]
pub(crate) struct TlsAcceptor(Infallible);

impl TlsAcceptor {
    pub(crate) async fn accept(&self, _stream: TcpStream) -> Result<Stream, String> {
        match self.0 {}
    }
}

impl Tls {
    pub(crate) fn connector(&self) -> Result<TlsConnector, String> {
        Err(DISABLED.to_owned())
    }

    pub(crate) fn acceptor(&self) -> Result<TlsAcceptor, String> {
        Err(DISABLED.to_owned())
    }
}
