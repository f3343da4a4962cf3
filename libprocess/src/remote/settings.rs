//! Builder settings for remote messaging.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use super::{CustomNetwork, Duplex, Faults, Network, Remote, Transport};
use crate::http::AccessPolicy;
use crate::tls::Tls;
use crate::{Clock, NodeBuilder};

/// The remote messaging settings of a [`NodeBuilder`].
#[derive(Default)]
pub(crate) struct Settings {
    network: Option<Arc<dyn Network>>,
    faults: Option<Faults>,
    pub(super) is_simplex: bool,
    pub(super) heartbeat_timeout: Option<Duration>,
}

impl Settings {
    /// Returns whether a custom network replaces the sockets.
    pub(crate) fn has_network(&self) -> bool {
        self.network.is_some()
    }

    /// Creates the node's transport on the current tokio runtime.
    pub(crate) fn open(
        self,
        tls: Option<Tls>,
        policy: Option<Arc<dyn AccessPolicy>>,
        clock: &Clock,
        local_only: bool,
    ) -> Remote {
        let transport = match self.network {
            Some(network) => Transport::Custom(Arc::new(CustomNetwork::new(network))),
            None => {
                let duplex = (!self.is_simplex).then(|| Duplex::new(self.heartbeat_timeout));
                Transport::sockets(tls, policy, duplex, local_only)
            }
        };
        Remote::new(transport, self.faults.map(|faults| (faults, clock.clone())))
    }
}

impl NodeBuilder {
    pub(super) fn remote(&mut self) -> &mut Settings {
        self.settings()
    }

    /// Sets a custom network that carries messages and links instead of sockets, for simulation. The node's
    /// address is the one that it would [bind](NodeBuilder::bind) to, but it does not listen there, so it
    /// serves no HTTP and does not use TLS.
    #[cfg_attr(docsrs, doc(cfg(feature = "remote")))]
    pub fn network(mut self, network: Arc<dyn Network>) -> Self {
        self.remote().network = Some(network);
        self
    }

    /// Enables fault injection for messages to and from other nodes, for tests.
    #[cfg_attr(docsrs, doc(cfg(feature = "remote")))]
    pub fn faults(mut self, faults: &Faults) -> Self {
        self.remote().faults = Some(faults.clone());
        self
    }
}

impl fmt::Debug for Settings {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let network = self.network.as_ref().map(|_| "own");
        f.debug_struct("Settings")
            .field("network", &network)
            .field("faults", &self.faults)
            .field("is_simplex", &self.is_simplex)
            .finish()
    }
}
