//! The client transport for builds without TLS support.

use std::sync::Arc;

use hyper::Uri;
use hyper_util::rt::TokioIo;
use tokio::net::TcpStream;
use tower_service::Service;

use super::connector::{self, Error, HttpConnector};
use crate::http::AccessPolicy;

pub(super) type Stream = TokioIo<TcpStream>;

#[derive(Clone, Debug, Default)]
pub(super) struct Trust;

impl Trust {
    pub(super) fn policy(&self) -> Option<&Arc<dyn AccessPolicy>> {
        None
    }
}

pub(super) struct Secure;

impl Secure {
    pub(super) fn new(_trust: Trust) -> Self {
        Self
    }

    pub(super) async fn connect_by_policy(
        &self,
        mut http: HttpConnector,
        uri: Uri,
    ) -> Result<connector::Stream, Error> {
        Ok(Box::new(http.call(uri).await?))
    }

    pub(super) async fn connect(&self, _http: HttpConnector, _uri: Uri) -> Result<Stream, Error> {
        Err("https is not supported: libprocess was built without the feature `tls`".into())
    }
}

#[cfg(test)]
mod tests {
    use std::error::Error;

    use crate::http::{Client, HeaderMap, Method};

    #[tokio::test]
    async fn https_error_names_the_missing_feature() {
        let asked = Client::new().request(Method::GET, "https://127.0.0.1:1/", HeaderMap::new(), "").await;
        let error = asked.unwrap_err();
        let causes = std::iter::successors(Some(&error as &(dyn Error + 'static)), |error| (*error).source());
        let text: Vec<_> = causes.map(ToString::to_string).collect();
        assert!(text.iter().any(|cause| cause.contains("feature `tls`")), "{text:?}");
    }
}
