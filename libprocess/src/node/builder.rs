//! Node configuration and startup.

use std::any::Any;
use std::convert::Infallible;
use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, UdpSocket};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU16, AtomicU64, Ordering};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::Duration;

use tokio::runtime::{Handle, RuntimeFlavor};
use tracing::warn;

use super::dead_letters::DeadLetters;
use super::table::Table;
use super::{Attachment, Inner, Node, WeakNode};
use crate::Clock;
use crate::address::Detector;
use crate::clock::is_time_paused;
use crate::group::Groups;
use crate::runtime::{Handlers, Runtime, Scheduler, Tasks, Threads};

/// How long the shutdown of the tokio runtime waits for blocking work. The work may be waiting for a tokio task that
/// is dropped only afterward, so this has a limit.
const BLOCKING_WORK_WAIT: Duration = Duration::from_secs(60);

/// The default of [`NodeBuilder::runtime_shutdown_timeout`].
const RUNTIME_SHUTDOWN_TIMEOUT: Duration = Duration::from_millis(500);

/// A builder for configuring and starting a [`Node`].
///
/// ```
/// # tokio::runtime::Runtime::new().unwrap().block_on(async {
/// let node = libprocess::Node::builder()
///     .bind("127.0.0.1:0".parse().unwrap())
///     .hostname("somewhere")
///     .start()
///     .await?;
/// assert_ne!(node.address().port(), 0);
/// # std::io::Result::Ok(()) }).unwrap();
/// ```
#[derive(Debug)]
#[must_use = "a builder does nothing until you call `start`"]
pub struct NodeBuilder {
    bind: SocketAddr,
    advertise_ip: Option<IpAddr>,
    advertise_port: Option<u16>,
    hostname: Option<String>,
    clock: Option<Clock>,
    scheduler: Option<CustomScheduler>,
    handlers: Handlers,
    tokio_time: bool,
    runtime_shutdown_timeout: Duration,
    local_only: bool,
    pub(super) dead_letters: DeadLetters,
    /// The settings of the attachments, one value of each type.
    #[cfg_attr(not(feature = "http"), allow(dead_code))]
    settings: Vec<Box<dyn Any + Send + Sync>>,
}

/// A wrapper that implements `Debug` for a custom scheduler.
struct CustomScheduler(Arc<dyn Scheduler>);

impl std::fmt::Debug for CustomScheduler {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("CustomScheduler")
    }
}

impl Default for NodeBuilder {
    fn default() -> Self {
        Self {
            bind: SocketAddr::from((Ipv4Addr::LOCALHOST, 0)),
            advertise_ip: None,
            advertise_port: None,
            hostname: None,
            clock: None,
            scheduler: None,
            handlers: Handlers::Async,
            tokio_time: false,
            runtime_shutdown_timeout: RUNTIME_SHUTDOWN_TIMEOUT,
            local_only: false,
            dead_letters: DeadLetters::default(),
            settings: Vec::new(),
        }
    }
}

impl NodeBuilder {
    /// Sets the address to listen on. The default is a free port on the loopback interface. Without the
    /// `http` feature nothing listens, and the address only identifies the node.
    ///
    /// Any other interface, or a wildcard such as `0.0.0.0`, needs [TLS](Self::tls) that rejects plaintext, an
    /// [access policy](Self::access_policy), or [`open_to_anyone`](Self::open_to_anyone).
    pub fn bind(mut self, address: SocketAddr) -> Self {
        self.bind = address;
        self
    }

    /// Sets the IP address to advertise to other nodes, if it differs from the bound one.
    pub fn advertise_ip(mut self, ip: IpAddr) -> Self {
        self.advertise_ip = Some(ip);
        self
    }

    /// Sets the port to advertise to other nodes, if it differs from the bound one.
    pub fn advertise_port(mut self, port: u16) -> Self {
        self.advertise_port = Some(port);
        self
    }

    /// Sets the hostname that is displayed to users and used in links. The default is the IP address.
    pub fn hostname(mut self, hostname: impl Into<String>) -> Self {
        self.hostname = Some(hostname.into());
        self
    }

    /// Sets the node's clock. The default is the system clock, which [follows](crate::guide::testing) `tokio::time::pause`.
    pub fn clock(mut self, clock: Clock) -> Self {
        self.clock = Some(clock);
        self
    }

    /// Runs the node on a custom scheduler instead of the program's worker threads, for example in a
    /// simulation.
    pub fn scheduler(mut self, scheduler: Arc<dyn Scheduler>) -> Self {
        self.scheduler = Some(CustomScheduler(scheduler));
        self
    }

    /// Keeps all actors and tasks of the node on the [workers](crate::runtime), even slow ones, and lets them call
    /// `block_on`. It suits a program whose actors mostly talk to each other.
    pub fn dedicated_workers(mut self) -> Self {
        self.handlers = Handlers::Dedicated;
        self
    }

    /// Lets the node choose the threads, which is the default.
    #[doc(alias = "inline")]
    pub fn run_on_caller_thread(mut self) -> Self {
        self.handlers = Handlers::Async;
        self
    }

    /// Runs the actors as tokio tasks, so that a test on one thread handles events in the same order in every run. A
    /// node that starts while tokio's time is paused does so by default.
    #[doc(alias("start_paused", "pause"))]
    pub fn tokio_time(mut self) -> Self {
        self.tokio_time = true;
        self
    }

    /// Sets how long the shutdown of the tokio runtime waits for handlers and background tasks that are running at
    /// that moment. One that takes longer panics if it then uses a tokio timer. The default is half a second.
    /// [Blocking work](Node::run_blocking) gets at least a minute.
    pub fn runtime_shutdown_timeout(mut self, timeout: Duration) -> Self {
        self.runtime_shutdown_timeout = timeout;
        self
    }

    /// Makes the node open no socket. It serves no HTTP, other nodes appear to be unreachable, and its address
    /// only identifies it.
    #[doc(alias("offline", "no_socket"))]
    pub fn local_only(mut self) -> Self {
        self.local_only = true;
        self
    }

    /// Returns the settings of an attachment.
    #[cfg(feature = "http")]
    pub(crate) fn settings<S: Any + Default + Send + Sync>(&mut self) -> &mut S {
        if !self.settings.iter().any(|settings| settings.is::<S>()) {
            self.settings.push(Box::new(S::default()));
        }
        self.settings.iter_mut().find_map(|settings| settings.downcast_mut()).expect("they have been added")
    }

    #[cfg(feature = "http")]
    pub(crate) fn is_local_only(&self) -> bool {
        self.local_only
    }

    /// Returns the address to bind. A node that opens no socket needs a port nonetheless.
    pub(crate) fn address(&self) -> SocketAddr {
        let needs_port = self.bind.port() == 0 && (self.local_only || cfg!(not(feature = "http")));
        if needs_port { SocketAddr::new(self.bind.ip(), placeholder_port()) } else { self.bind }
    }

    fn threads(&mut self, tokio: &Handle) -> io::Result<Threads> {
        if self.tokio_time && (self.clock.is_some() || self.scheduler.is_some()) {
            let reason =
                "cannot start a node with both `tokio_time` and a `clock` or `scheduler`: remove one";
            return Err(io::Error::new(io::ErrorKind::InvalidInput, reason));
        }
        Ok(match self.scheduler.take() {
            Some(CustomScheduler(scheduler)) => Threads::Custom(scheduler),
            None if self.tokio_time || (self.clock.is_none() && is_time_paused(tokio)) => Threads::Tokio,
            None => Threads::Pool,
        })
    }

    /// Creates the node at the address that has been bound, with the attachments that `attach` returns.
    pub(crate) fn build(
        mut self,
        bound: SocketAddr,
        attach: impl FnOnce(&Clock) -> Vec<Box<dyn Attachment>>,
    ) -> io::Result<Node> {
        let runtime = Handle::current();
        let threads = self.threads(&runtime)?;
        let ip = self
            .advertise_ip
            .unwrap_or_else(|| if self.local_only { bound.ip() } else { reachable(bound.ip()) });
        let clock = self.clock.unwrap_or_else(|| match (&threads, runtime.runtime_flavor()) {
            // Only such a runtime can pause its time.
            (Threads::Pool | Threads::Tokio, RuntimeFlavor::CurrentThread) => {
                Clock::of_tokio(runtime.clone())
            }
            _ => Clock::system(),
        });
        clock.start_driver()?;
        let dead_letters = self.dead_letters;
        #[cfg(feature = "metrics")]
        let metrics = crate::metrics::Metrics::new(clock.clone());
        #[cfg(feature = "metrics")]
        let dead_letters = dead_letters.with_metric(&metrics);
        let (member, group) = mpsc::channel();
        let (blocking_member, blocking_group) = mpsc::channel();
        let blocking_member = Arc::new(blocking_member);
        let inner = Inner {
            address: SocketAddr::new(ip, self.advertise_port.unwrap_or(bound.port())),
            hostname: self.hostname.unwrap_or_else(|| ip.to_string()),
            #[cfg(feature = "metrics")]
            metrics,
            tracks: clock.counts_work(),
            attachments: attach(&clock),
            clock,
            runtime: Arc::new(Runtime::new(runtime.clone(), threads, self.handlers)?),
            tasks: Tasks::new(member),
            processes: Table::default(),
            groups: Groups::default(),
            dead_letters,
            drain: Default::default(),
            store_hold: Default::default(),
            managers: Default::default(),
            deadlocks: Detector::default(),
            numbers: AtomicU64::new(0),
            abandoned: AtomicBool::new(false),
            essential_failure: Default::default(),
            blocking_member: Arc::downgrade(&blocking_member),
        };
        let node = Node { inner: Arc::new(inner) };
        node.inner.runtime.watch(node.downgrade().0);
        let group = (!node.inner.runtime.is_own()).then_some(group);
        let blocking = group.is_some().then_some((blocking_member, blocking_group));
        let guard =
            RuntimeGuard { node: node.downgrade(), group, blocking, timeout: self.runtime_shutdown_timeout };
        runtime.spawn(async move {
            let _guard = guard;
            std::future::pending::<()>().await;
        });
        Ok(node)
    }
}

/// Returns a port for a node that does not listen, so that processes on different nodes have distinct PIDs.
fn placeholder_port() -> u16 {
    static NODES: AtomicU16 = AtomicU16::new(0);
    NODES.fetch_add(1, Ordering::Relaxed).saturating_add(1)
}

/// A guard that is dropped with the tokio runtime. It stops the node and waits for its actors and tasks.
///
/// tokio drops its tasks before it stops its timer driver, and a timer that is polled after that panics.
struct RuntimeGuard {
    node: WeakNode,
    /// The wait group. `None` with a custom scheduler, which may need the waiting thread to run anything.
    group: Option<mpsc::Receiver<Infallible>>,
    /// The wait group of blocking work, with the member that keeps it open.
    blocking: Option<(Arc<mpsc::Sender<Infallible>>, mpsc::Receiver<Infallible>)>,
    timeout: Duration,
}

impl Drop for RuntimeGuard {
    fn drop(&mut self) {
        if let Some(node) = self.node.upgrade() {
            node.abandon();
        }
        // A worker can still be polling a task of a node that has been dropped.
        if let Some(group) = &self.group
            && group.recv_timeout(self.timeout) == Err(RecvTimeoutError::Timeout)
        {
            warn!(timeout = ?self.timeout, "stopping tokio while a handler or background task is running");
        }
        if let Some((member, group)) = self.blocking.take() {
            drop(member);
            if group.recv_timeout(self.timeout.max(BLOCKING_WORK_WAIT)) == Err(RecvTimeoutError::Timeout) {
                warn!("stopping tokio while blocking work is running");
            }
        }
    }
}

/// Returns the address to advertise for a node bound to `ip`. For a wildcard address, that is the machine's
/// default source address.
fn reachable(ip: IpAddr) -> IpAddr {
    if !ip.is_unspecified() {
        return ip;
    }
    let (far, near): (IpAddr, IpAddr) = match ip {
        IpAddr::V4(_) => (Ipv4Addr::new(192, 0, 2, 1).into(), Ipv4Addr::LOCALHOST.into()),
        IpAddr::V6(_) => (Ipv6Addr::new(0x2001, 0xdb8, 0, 0, 0, 0, 0, 1).into(), Ipv6Addr::LOCALHOST.into()),
    };
    // Connecting a datagram socket sends nothing; it only chooses a route.
    let routed = UdpSocket::bind((ip, 0)).and_then(|socket| {
        socket.connect((far, 9))?;
        Ok(socket.local_addr()?.ip())
    });
    routed.unwrap_or(near)
}
