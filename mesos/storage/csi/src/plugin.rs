//! Talking to a plugin.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use libprocess::Node;
use libprocess_grpc::{CallOptions, Channel, Code, Runtime, Status};
use mesos_api::csi::{v0_1, v1};
use tracing::{debug, info};

use crate::answer::Answer;
use crate::calls::Call;
use crate::error::{CallError, ConnectError};
use crate::metrics::Metrics;
use crate::older::v0_1::is_supported;
use crate::retry::Retry;
use crate::wire::{Service, Version, Wire};

/// How one talks to a plugin.
#[derive(Debug, Clone)]
pub struct PluginOptions {
    /// How long a try of a call may take.
    pub deadline: Duration,
    /// When a call that failed is made again.
    pub retry: Retry,
    /// How long a plugin may take to listen and to get ready.
    pub start_max: Duration,
    /// Where calls are counted.
    pub metrics: Metrics,
}

impl Default for PluginOptions {
    /// A minute for each try, and for the start.
    fn default() -> Self {
        Self {
            deadline: Duration::from_mins(1),
            retry: Retry::default(),
            start_max: Duration::from_mins(1),
            metrics: Metrics::default(),
        }
    }
}

/// One service of a plugin, whatever version of CSI it speaks. Clones share the connection.
///
/// It connects anew when the plugin was restarted.
#[derive(Debug, Clone)]
pub struct Plugin {
    node: Node,
    wire: Wire,
    options: PluginOptions,
    identity: Arc<Identity>,
    /// How many tries in a row have had no answer by their deadline.
    missed: Arc<AtomicU32>,
}

/// What a plugin says about itself.
#[derive(Debug, Default)]
struct Identity {
    info: v1::GetPluginInfoResponse,
    capabilities: Vec<v1::PluginCapability>,
}

/// The wait between two looks at a plugin that is starting.
const PROBE_WAIT: Duration = Duration::from_millis(100);

/// A plugin that lets so many tries in a row pass their deadline hangs, whatever it says to probes.
const MISSED_MAX: u32 = 3;

impl Plugin {
    /// Connects to a plugin, finds out which version it speaks, and waits until it is ready.
    ///
    /// # Errors
    ///
    /// When nobody listens at `endpoint` (`unix:///PATH` or `HOST:PORT`) in time, the version is not known, or the
    /// plugin says that it fails.
    pub async fn connect(
        node: &Node,
        endpoint: &str,
        service: Service,
        options: PluginOptions,
    ) -> Result<Self, ConnectError> {
        let channel = Channel::new(endpoint)?;
        let silent = |reason| ConnectError::Silent {
            endpoint: endpoint.to_owned(),
            patience: options.start_max,
            reason,
        };
        let mut wire = Wire {
            runtime: Runtime::new(node),
            channel,
            version: Version::V1,
            service,
            deadline: options.start_max,
        };
        wire.version = match spoken(&wire).await {
            Ok(Some(version)) => version,
            Ok(None) => return Err(ConnectError::Version { endpoint: endpoint.to_owned() }),
            Err(status) => return Err(silent(status.message().to_owned())),
        };
        info!(endpoint, version = %wire.version, "connected to a CSI plugin");
        wire.deadline = options.deadline;
        let mut plugin = Self {
            node: node.clone(),
            wire,
            options: options.clone(),
            identity: Arc::default(),
            missed: Arc::default(),
        };
        match node.clock().timeout(options.start_max, plugin.get_ready()).await {
            Some(Ok(identity)) => plugin.identity = Arc::new(identity),
            Some(Err(source)) => return Err(ConnectError::Probe { endpoint: endpoint.to_owned(), source }),
            None => return Err(silent("it says that it is not ready".to_owned())),
        }
        Ok(plugin)
    }

    /// Asks who it is, and waits until it is ready.
    async fn get_ready(&self) -> Result<Identity, CallError> {
        let capabilities = self.call(v1::GetPluginCapabilitiesRequest::default()).await?.capabilities;
        let info = self.call(v1::GetPluginInfoRequest::default()).await?;
        while !self.call(v1::ProbeRequest::default()).await?.ready.unwrap_or(true) {
            let _ = self.node.clock().sleep(PROBE_WAIT).await;
        }
        Ok(Identity { info, capabilities })
    }

    /// The plugin's name and version, as it says.
    #[must_use]
    pub fn info(&self) -> &v1::GetPluginInfoResponse {
        &self.identity.info
    }

    /// Whether its volumes can be reached from some machines only.
    #[must_use]
    pub fn has_accessibility_constraints(&self) -> bool {
        use v1::plugin_capability::{Type, service};
        self.identity.capabilities.iter().any(|capability| match &capability.r#type {
            Some(Type::Service(it)) => it.r#type() == service::Type::VolumeAccessibilityConstraints,
            _ => false,
        })
    }

    /// The version of CSI that the plugin speaks.
    #[must_use]
    pub fn version(&self) -> Version {
        self.wire.version
    }

    /// Ready when the plugin hangs: it has answered no probe for `patience`, or three tries of other calls in a row have passed
    /// their deadline. One that says that it is not well does not hang.
    pub async fn hangs(&self, patience: Duration) {
        self.missed.store(0, Ordering::Relaxed);
        // Two probes, since one may be missed because this process itself was held up.
        let wire = Wire { deadline: patience / 2, ..self.wire.clone() };
        let mut silent = 0;
        while silent < 2 && self.missed.load(Ordering::Relaxed) < MISSED_MAX {
            let _ = self.node.clock().sleep(patience / 6).await;
            let asked = self.node.now();
            let is_well = matches!(v1::ProbeRequest::default().send(&wire).await, Ok(Ok(_)));
            silent = if is_well || self.node.now() - asked < wire.deadline { 0 } else { silent + 1 };
        }
    }

    /// Makes a call, and repeats it as the [options](PluginOptions::retry) say.
    ///
    /// # Errors
    ///
    /// When the plugin refuses, does not answer in time, or answers nonsense.
    ///
    /// # Cancel safety
    ///
    /// Dropping the future cancels the call. What the plugin did meanwhile is not known then.
    pub async fn call<C: Call>(&self, call: C) -> Result<C::Response, CallError> {
        self.call_with(call, self.options.retry).await
    }

    /// Like [`call`](Self::call), with another rule for repeating it.
    ///
    /// # Errors
    ///
    /// As [`call`](Self::call).
    pub async fn call_with<C: Call>(&self, call: C, retry: Retry) -> Result<C::Response, CallError> {
        let mut tries = 0;
        loop {
            tries += 1;
            let counted = self.options.metrics.begin(C::NAME);
            let asked = self.node.now();
            let sent = call.clone().send(&self.wire).await;
            let answer =
                sent.map_err(|error| CallError::Ended { call: C::NAME, reason: error.to_string() })?;
            let is_missed = answer.is_err() && self.node.now() - asked >= self.wire.deadline;
            if !is_missed {
                self.missed.store(0, Ordering::Relaxed);
            }
            let status = match answer {
                Ok(answer) => {
                    let checked = answer.check();
                    counted.end(checked.is_ok());
                    return match checked {
                        Ok(()) => Ok(answer),
                        Err(reason) => Err(CallError::Answer { call: C::NAME, reason }),
                    };
                }
                // Servers have different codes for a call that they have given up at its deadline.
                Err(status) if is_missed => {
                    self.missed.fetch_add(1, Ordering::Relaxed);
                    Status::deadline_exceeded(status.message())
                }
                Err(status) => status,
            };
            counted.end(false);
            let Some(wait) = retry.after(status.code(), tries, rand::random()) else {
                return Err(failed::<C>(&status, tries));
            };
            // Neither the request nor the answer: there may be secrets in them.
            debug!(call = C::NAME, code = ?status.code(), ?wait, "a call to a CSI plugin is to be repeated");
            let _ = self.node.clock().sleep(wait).await;
        }
    }
}

fn failed<C: Call>(status: &Status, tries: u32) -> CallError {
    CallError::Status { call: C::NAME, code: status.code(), message: status.message().to_owned(), tries }
}

/// The newest version that a plugin knows, once it listens; `None` if it knows none of ours.
async fn spoken(wire: &Wire) -> Result<Option<Version>, Status> {
    for (version, path) in
        [(Version::V1, "/csi.v1.Identity/Probe"), (Version::V0_2, "/csi.v0.Identity/Probe")]
    {
        let answer = wire.unary::<_, v1::ProbeResponse>(path, v1::ProbeRequest::default());
        match answer.await.map_err(|error| Status::unavailable(error.to_string()))? {
            Err(status) if status.code() == Code::Unimplemented => {}
            // Nobody is there at all.
            Err(status) if matches!(status.code(), Code::Unavailable | Code::DeadlineExceeded) => {
                return Err(status);
            }
            // Any other answer is one of somebody who knows the call.
            _ => return Ok(Some(version)),
        }
    }
    let options = CallOptions::default().deadline(wire.deadline);
    let request = v0_1::GetSupportedVersionsRequest::default();
    let answer = wire.runtime.call(&wire.channel, "/csi.Identity/GetSupportedVersions", request, options);
    match answer.await.map_err(|error| Status::unavailable(error.to_string()))? {
        Ok(answer) => Ok(is_supported(&answer).then_some(Version::V0_1)),
        Err(status) if status.code() == Code::Unimplemented => Ok(None),
        Err(status) => Err(status),
    }
}
