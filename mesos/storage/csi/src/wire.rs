//! How a request leaves.

use std::fmt;
use std::time::Duration;

use libprocess::Future;
use libprocess_grpc::{CallOptions, CallResult, Channel, Runtime, Status};

/// The answer to one try of a call.
pub(crate) type Sent<T> = Future<CallResult<T>>;

/// The versions of CSI that are spoken.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Version {
    /// 0.1, which Mesos 1.5 spoke.
    V0_1,
    /// 0.2 and 0.3.
    V0_2,
    /// 1.0 and all that came later.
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

/// The part of a plugin that one talks to. In version 0.1 each has a probe of its own.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Service {
    /// What is done with volumes from anywhere.
    Controller,
    /// What is done with them on this machine.
    Node,
}

/// The way to one plugin, and the version that is spoken on it.
#[derive(Debug, Clone)]
pub struct Wire {
    pub(crate) runtime: Runtime,
    pub(crate) channel: Channel,
    pub(crate) version: Version,
    pub(crate) service: Service,
    pub(crate) deadline: Duration,
}

impl Wire {
    pub(crate) fn version(&self) -> Version {
        self.version
    }

    pub(crate) fn service(&self) -> Service {
        self.service
    }

    pub(crate) fn unary<Req, Res>(&self, path: &'static str, request: Req) -> Sent<Res>
    where
        Req: prost::Message + 'static,
        Res: prost::Message + Default + 'static,
    {
        let options = CallOptions::default().deadline(self.deadline);
        self.runtime.call(&self.channel, path, request, options)
    }

    /// What is answered when the plugin's version has no such call, without asking it.
    pub(crate) fn absent<T: Send + 'static>(&self, call: &str) -> Sent<T> {
        Future::ready(Err(Status::unimplemented(format!("CSI {} has no {call}", self.version))))
    }
}
