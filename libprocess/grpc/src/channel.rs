//! Client channels.

use std::convert::Infallible;
use std::fmt;
use std::path::Path;
use std::sync::{Arc, OnceLock};

use libprocess_stout::error::chain;
use tonic::Status;
use tonic::metadata::MetadataMap;
use tonic::transport::Endpoint;
use tracing::warn;

use crate::connector::Connector;
use crate::error::ChannelError;
use crate::interceptor::{CallInterceptor, Intercept, Transport};
use crate::keepalive::{self, Keepalive};
use crate::options::CallOptions;
use crate::readiness::Readiness;
use crate::target::Target;
use crate::tls::{Tls, TlsConnector};

/// A channel to a gRPC server. It connects lazily on first use and reconnects with exponential backoff when
/// the connection is lost. Cloning is cheap, and clones share the connection.
///
/// TCP keepalive notices a silent connection within a minute. [`Channel::configure`] changes that, and
/// [`Channel::from`] takes any channel of tonic, such as one that balances over several servers.
#[derive(Clone)]
pub struct Channel {
    inner: Arc<Inner>,
    interceptors: Arc<[Intercept]>,
}

struct Inner {
    source: Source,
    readiness: Readiness,
}

enum Source {
    Own(Box<Own>),
    Tonic(tonic::transport::Channel),
    InMemory(tonic::transport::Channel),
}

struct Own {
    target: Target,
    endpoint: Endpoint,
    tls: Option<TlsConnector>,
    /// Created by the first call, because it requires a tokio runtime.
    transport: OnceLock<tonic::transport::Channel>,
}

impl Own {
    fn connect_lazily(&self, readiness: &Readiness) -> tonic::transport::Channel {
        let endpoint = &self.endpoint;
        let (interval, probes) =
            (endpoint.get_tcp_keepalive_interval(), endpoint.get_tcp_keepalive_retries());
        let connector = Connector {
            target: self.target.clone(),
            tls: self.tls.clone(),
            readiness: readiness.clone(),
            nodelay: endpoint.get_tcp_nodelay(),
            keepalive: endpoint.get_tcp_keepalive().map(|idle| Keepalive::new(idle, interval, probes)),
        };
        endpoint.connect_with_connector_lazy(tower::service_fn(move |_| {
            let connector = connector.clone();
            async move { Ok::<_, Infallible>(connector.connect().await) }
        }))
    }
}

impl Inner {
    fn new(source: Source) -> Arc<Self> {
        Arc::new(Self { source, readiness: Readiness::new() })
    }

    fn own(target: Target, endpoint: Endpoint, tls: Option<TlsConnector>) -> Arc<Self> {
        Self::new(Source::Own(Box::new(Own { target, endpoint, tls, transport: OnceLock::new() })))
    }
}

/// Such a channel connects as tonic does, so its calls do not wait for a server that is down.
impl From<tonic::transport::Channel> for Channel {
    fn from(channel: tonic::transport::Channel) -> Self {
        Self { inner: Inner::new(Source::Tonic(channel)), interceptors: Arc::default() }
    }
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

    pub(crate) fn in_memory(channel: tonic::transport::Channel) -> Self {
        Self { inner: Inner::new(Source::InMemory(channel)), interceptors: Arc::default() }
    }

    fn to(target: Target, tls: Option<Tls>) -> Result<Self, ChannelError> {
        let origin = target.origin();
        let endpoint = Endpoint::from_shared(origin.clone())
            .map_err(|error| ChannelError::Target { target: origin, reason: chain(&error) })?;
        let tls = tls.as_ref().map(Tls::connector).transpose().map_err(ChannelError::Tls)?;
        Ok(Self::over(target, endpoint, tls))
    }

    fn over(target: Target, endpoint: Endpoint, tls: Option<TlsConnector>) -> Self {
        let endpoint = endpoint.tcp_keepalive(Some(keepalive::IDLE));
        Self { inner: Inner::own(target, endpoint, tls), interceptors: Arc::default() }
    }

    /// Returns a channel with a connection of its own, and with changed settings of tonic's endpoint, such as HTTP/2
    /// pings, TCP keepalive, limits, window sizes and the user agent. `local_address` and tonic's TLS settings do not
    /// apply. For those, configure a channel of tonic, and pass that to [`Channel::from`].
    ///
    /// ```
    /// # use std::time::Duration;
    /// // Pings also notice a silent peer behind a proxy, but servers may refuse frequent ones.
    /// let channel = libprocess_grpc::Channel::new("localhost:50051")?
    ///     .configure(|endpoint| endpoint.http2_keep_alive_interval(Duration::from_secs(300)));
    /// # Ok::<(), libprocess_grpc::ChannelError>(())
    /// ```
    #[must_use]
    pub fn configure(mut self, f: impl FnOnce(Endpoint) -> Endpoint) -> Self {
        match &self.inner.source {
            Source::Own(own) => {
                self.inner = Inner::own(own.target.clone(), f(own.endpoint.clone()), own.tls.clone())
            }
            Source::Tonic(_) | Source::InMemory(_) => {
                warn!("cannot configure a channel that tonic has already created")
            }
        }
        self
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
        let transport = match &self.inner.source {
            Source::Own(own) => own.transport.get_or_init(|| own.connect_lazily(&self.inner.readiness)),
            Source::Tonic(channel) | Source::InMemory(channel) => channel,
        };
        let interceptor = CallInterceptor {
            interceptors: Arc::clone(&self.interceptors),
            metadata: options.metadata,
            deadline: options.deadline,
            is_in_memory: matches!(self.inner.source, Source::InMemory(_)),
        };
        Transport::new(transport.clone(), interceptor)
    }

    pub(crate) fn readiness(&self) -> &Readiness {
        &self.inner.readiness
    }
}

impl fmt::Debug for Channel {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut channel = f.debug_struct("Channel");
        if let Source::Own(own) = &self.inner.source {
            channel.field("target", &own.target);
        }
        channel.finish_non_exhaustive()
    }
}
