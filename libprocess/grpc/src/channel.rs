//! Client channels.

use std::convert::Infallible;
use std::fmt;
use std::path::Path;
use std::sync::{Arc, OnceLock};

use tonic::Status;
use tonic::metadata::MetadataMap;
use tonic::transport::Endpoint;

use crate::connector::Connector;
use crate::error::ChannelError;
use crate::interceptor::{CallInterceptor, Intercept, Transport};
use crate::options::CallOptions;
use crate::readiness::Readiness;
use crate::target::Target;
use crate::tls::{Tls, TlsConnector};

/// A channel to a gRPC server. It connects lazily on first use and reconnects with exponential backoff when
/// the connection is lost. Cloning is cheap, and clones share the connection.
#[derive(Clone)]
pub struct Channel {
    inner: Arc<Inner>,
    interceptors: Arc<[Intercept]>,
}

struct Inner {
    target: Target,
    endpoint: Endpoint,
    tls: Option<TlsConnector>,
    readiness: Readiness,
    /// Created by the first call, because it requires a tokio runtime.
    transport: OnceLock<tonic::transport::Channel>,
}

impl Channel {
    /// Creates a channel to `host:port`, `http://host:port`, `https://host:port` (verified against the
    /// system's CA certificates), `unix:path` or `unix:///path`.
    ///
    /// # Errors
    ///
    /// Returns an error if `target` has none of these forms.
    pub fn new(target: &str) -> Result<Self, ChannelError> {
        let target = Target::parse(target)?;
        let tls = matches!(target, Target::Tcp { tls: true, .. }).then(Tls::new);
        Self::to(target, tls)
    }

    /// Creates a TLS channel to `host:port` or `https://host:port`.
    ///
    /// # Errors
    ///
    /// Returns an error if `target` has neither form, or if the files in `tls` cannot be loaded.
    pub fn secure(target: &str, tls: Tls) -> Result<Self, ChannelError> {
        let invalid =
            |reason: &str| ChannelError::Target { target: target.to_owned(), reason: reason.to_owned() };
        if target.starts_with("http://") {
            return Err(invalid("TLS cannot be used with an http:// address"));
        }
        match Target::parse(target)? {
            Target::Tcp { host, port, .. } => Self::to(Target::Tcp { host, port, tls: true }, Some(tls)),
            Target::Unix(_) => Err(invalid("TLS is not supported on Unix sockets")),
        }
    }

    /// Creates a channel to a Unix socket, which does not have to exist yet.
    #[must_use]
    pub fn unix(path: impl AsRef<Path>) -> Self {
        // A Unix socket has no host, but servers require one.
        Self::over(Target::unix(path.as_ref()), Endpoint::from_static("http://localhost"), None)
    }

    fn to(target: Target, tls: Option<Tls>) -> Result<Self, ChannelError> {
        let origin = target.origin();
        let endpoint = Endpoint::from_shared(origin.clone())
            .map_err(|error| ChannelError::Target { target: origin, reason: error.to_string() })?;
        let tls = tls.as_ref().map(Tls::connector).transpose().map_err(ChannelError::Tls)?;
        Ok(Self::over(target, endpoint, tls))
    }

    fn over(target: Target, endpoint: Endpoint, tls: Option<TlsConnector>) -> Self {
        let (readiness, transport) = (Readiness::new(), OnceLock::new());
        let inner = Inner { target, endpoint, tls, readiness, transport };
        Self { inner: Arc::new(inner), interceptors: Arc::default() }
    }

    /// Adds an interceptor that runs on the metadata of every call, after any existing interceptors. It can
    /// add metadata, or reject the call by returning a status.
    #[must_use]
    pub fn with_interceptor(
        mut self,
        f: impl Fn(&mut MetadataMap) -> Result<(), Status> + Send + Sync + 'static,
    ) -> Self {
        let new: Intercept = Arc::new(f);
        self.interceptors = self.interceptors.iter().cloned().chain([new]).collect();
        self
    }

    /// Returns the transport for generated clients. Must be called within a tokio runtime.
    pub(crate) fn transport(&self, options: CallOptions) -> Transport {
        let inner = &self.inner;
        let transport = inner.transport.get_or_init(|| {
            let connector = Connector {
                target: inner.target.clone(),
                tls: inner.tls.clone(),
                readiness: inner.readiness.clone(),
            };
            let connect = tower::service_fn(move |_| {
                let connector = connector.clone();
                async move { Ok::<_, Infallible>(connector.connect().await) }
            });
            inner.endpoint.connect_with_connector_lazy(connect)
        });
        let interceptor = CallInterceptor {
            interceptors: Arc::clone(&self.interceptors),
            metadata: options.metadata,
            deadline: options.deadline,
        };
        Transport::new(transport.clone(), interceptor)
    }

    pub(crate) fn readiness(&self) -> &Readiness {
        &self.inner.readiness
    }
}

impl fmt::Debug for Channel {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Channel").field("target", &self.inner.target).finish_non_exhaustive()
    }
}
