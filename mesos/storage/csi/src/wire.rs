//! The gRPC transport for CSI calls.

use std::fmt;
use std::time::Duration;

use libprocess::Future;
use libprocess_grpc::{CallOptions, CallResult, Channel, Runtime};

/// The pending response to one attempt of a call.
pub(crate) type ResponseFuture<T> = Future<CallResult<T>>;

/// A supported CSI version.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Version {
    /// CSI 0.1, the version that Mesos 1.5 used.
    V0_1,
    /// CSI 0.2 and 0.3.
    V0_2,
    /// CSI 1.0 and later.
    V1,
}

impl fmt::Display for Version {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::V0_1 => "0.1",
            Self::V0_2 => "0.2",
            Self::V1 => "1",
        })
    }
}

/// The plugin service that a client connects to. In CSI 0.1, each service has its own probe call.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Service {
    /// The controller service, which manages volumes from any node.
    Controller,
    /// The node service, which stages and publishes volumes on this node.
    Node,
}

/// A connection to a plugin, with the CSI version in use.
#[derive(Debug, Clone)]
pub struct Wire {
    pub(crate) runtime: Runtime,
    pub(crate) channel: Channel,
    pub(crate) version: Version,
    pub(crate) service: Service,
    pub(crate) deadline: Duration,
}

impl Wire {
    pub(crate) fn unary<Req, Res>(&self, path: &'static str, request: Req) -> ResponseFuture<Res>
    where
        Req: prost::Message + 'static,
        Res: prost::Message + Default + 'static,
    {
        let options = CallOptions::default().deadline(self.deadline);
        self.runtime.call(&self.channel, path, request, options)
    }
}
