//! The CSI plugin client.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use libprocess::Node;
use libprocess_grpc::{CallOptions, Channel, Code, Runtime, Status};
use mesos_api::csi::v1::plugin_capability::{Type as CapabilityType, service, volume_expansion};
use mesos_api::csi::{v0_1, v1};
use tracing::{debug, info};

use crate::calls::Call;
use crate::error::{CallError, ConnectError};
use crate::legacy::v0_1::is_supported;
use crate::metrics::Metrics;
use crate::response::ValidateResponse;
use crate::retry::Retry;
use crate::wire::{Service, Version, Wire};

/// Options for a plugin client.
#[derive(Debug, Clone)]
pub struct PluginOptions {
    /// The timeout for each attempt of a call.
    pub deadline: Duration,
    /// The retry policy for failed calls.
    pub retry: Retry,
    /// The timeout for the plugin to start listening and become ready.
    pub start_max: Duration,
    /// The metrics in which calls are recorded.
    pub metrics: Metrics,
}

impl Default for PluginOptions {
    /// Returns options with one-minute timeouts for each attempt and for startup.
    fn default() -> Self {
        Self {
            deadline: Duration::from_mins(1),
            retry: Retry::default(),
            start_max: Duration::from_mins(1),
            metrics: Metrics::default(),
        }
    }
}

/// A client for one service of a plugin, for any supported CSI version. Clones share the connection.
///
/// The client reconnects if the plugin restarts.
#[derive(Debug, Clone)]
pub struct Plugin {
    node: Node,
    wire: Wire,
    options: PluginOptions,
    identity: Arc<Identity>,
    /// The number of consecutive attempts that timed out.
    missed: Arc<AtomicU32>,
}

/// The information that a plugin reports about itself.
#[derive(Debug, Default)]
struct Identity {
    info: v1::GetPluginInfoResponse,
    capabilities: Vec<v1::PluginCapability>,
}

/// The interval between probes of a plugin that is starting.
const PROBE_WAIT: Duration = Duration::from_millis(100);

/// The number of consecutive timeouts after which a plugin is considered hung, even if it responds to probes.
const MISSED_MAX: u32 = 3;

impl Plugin {
    /// Connects to a plugin, detects its CSI version and waits until it is ready.
    ///
    /// # Errors
    ///
    /// Fails if no plugin is ready at `endpoint` (`unix:///PATH` or `HOST:PORT`) within the startup timeout,
    /// if its version is unsupported, or if it reports an error.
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
        wire.version = match detect_version(&wire).await {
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
        match node.clock().timeout(options.start_max, plugin.wait_until_ready()).await {
            Some(Ok(identity)) => plugin.identity = Arc::new(identity),
            Some(Err(source)) => return Err(ConnectError::Probe { endpoint: endpoint.to_owned(), source }),
            None => return Err(silent("the plugin reports that it is not ready".to_owned())),
        }
        Ok(plugin)
    }

    /// Queries the plugin's identity and probes it until it is ready.
    async fn wait_until_ready(&self) -> Result<Identity, CallError> {
        let capabilities = self.call(v1::GetPluginCapabilitiesRequest::default()).await?.capabilities;
        let info = self.call(v1::GetPluginInfoRequest::default()).await?;
        while !self.call(v1::ProbeRequest::default()).await?.ready.unwrap_or(true) {
            let _ = self.node.clock().sleep(PROBE_WAIT).await;
        }
        Ok(Identity { info, capabilities })
    }

    /// Returns the name and version that the plugin reports.
    #[must_use]
    pub fn info(&self) -> &v1::GetPluginInfoResponse {
        &self.identity.info
    }

    /// Returns whether the plugin's volumes are accessible from only some nodes.
    #[must_use]
    pub fn has_accessibility_constraints(&self) -> bool {
        self.has_service(service::Type::VolumeAccessibilityConstraints)
    }

    /// Returns whether the plugin has a controller service. If it has none, no controller call may be made.
    #[must_use]
    pub fn has_controller_service(&self) -> bool {
        self.has_service(service::Type::ControllerService)
    }

    fn has_service(&self, wanted: service::Type) -> bool {
        self.identity.capabilities.iter().any(|capability| {
            matches!(&capability.r#type, Some(CapabilityType::Service(it)) if it.r#type() == wanted)
        })
    }

    /// Returns whether the plugin can expand a volume that is published.
    pub(crate) fn expands_online(&self) -> bool {
        self.identity.capabilities.iter().any(|capability| match &capability.r#type {
            Some(CapabilityType::VolumeExpansion(it)) => it.r#type() == volume_expansion::Type::Online,
            _ => false,
        })
    }

    /// Returns the CSI version that the plugin implements.
    #[must_use]
    pub fn version(&self) -> Version {
        self.wire.version
    }

    /// Completes when the plugin is hung: it has not responded to a probe within `timeout`, or three
    /// consecutive attempts of other calls have timed out. A plugin that reports itself as unhealthy is not
    /// considered hung.
    pub async fn wait_until_hung(&self, timeout: Duration) {
        self.missed.store(0, Ordering::Relaxed);
        // Require two missed probes, because one may time out when this process itself is stalled.
        let wire = Wire { deadline: timeout / 2, ..self.wire.clone() };
        let mut silent = 0;
        while silent < 2 && self.missed.load(Ordering::Relaxed) < MISSED_MAX {
            let _ = self.node.clock().sleep(timeout / 6).await;
            let started = self.node.now();
            let is_healthy = matches!(v1::ProbeRequest::default().send(&wire).await, Ok(Ok(_)));
            silent = if is_healthy || self.node.now() - started < wire.deadline { 0 } else { silent + 1 };
        }
    }

    /// Makes a call, retrying according to the [retry policy](PluginOptions::retry).
    ///
    /// # Errors
    ///
    /// Fails if the plugin returns an error or an invalid response, or if the call times out.
    ///
    /// # Cancel safety
    ///
    /// Dropping the future cancels the call. The plugin may or may not have executed it.
    pub async fn call<C: Call>(&self, call: C) -> Result<C::Response, CallError> {
        self.call_with(call, self.options.retry).await
    }

    /// Like [`call`](Self::call), but with the given retry policy.
    ///
    /// # Errors
    ///
    /// See [`call`](Self::call).
    pub async fn call_with<C: Call>(&self, call: C, retry: Retry) -> Result<C::Response, CallError> {
        self.call_checked(call, retry, ValidateResponse::check).await
    }

    /// Returns the policy that [`call`](Self::call) uses.
    pub(crate) fn retry(&self) -> Retry {
        self.options.retry
    }

    /// Makes a call whose response is validated by `check`.
    pub(crate) async fn call_checked<C: Call>(
        &self,
        call: C,
        retry: Retry,
        check: fn(&C::Response) -> Result<(), String>,
    ) -> Result<C::Response, CallError> {
        let mut tries = 0;
        loop {
            tries += 1;
            let counted = self.options.metrics.begin(C::NAME);
            let started = self.node.now();
            let sent = call.clone().send(&self.wire).await;
            let response =
                sent.map_err(|error| CallError::Ended { call: C::NAME, reason: error.to_string() })?;
            let is_missed = response.is_err() && self.node.now() - started >= self.wire.deadline;
            if !is_missed {
                self.missed.store(0, Ordering::Relaxed);
            }
            let status = match response {
                Ok(response) => {
                    let checked = check(&response);
                    counted.end(checked.is_ok());
                    return match checked {
                        Ok(()) => Ok(response),
                        Err(reason) => Err(CallError::Answer { call: C::NAME, reason }),
                    };
                }
                // Servers differ in the status code that they return for a call that exceeds its deadline.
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
            // Do not log the request or the response, which may contain secrets.
            debug!(call = C::NAME, code = ?status.code(), ?wait, "CSI call failed; retrying");
            let _ = self.node.clock().sleep(wait).await;
        }
    }
}

fn failed<C: Call>(status: &Status, tries: u32) -> CallError {
    // Plugins often include the output of a program.
    let message = status.message().split_whitespace().collect::<Vec<_>>().join(" ");
    CallError::Status { call: C::NAME, code: status.code(), message, tries }
}

/// Waits for the plugin to listen and returns the newest CSI version that it implements, or `None` if it
/// implements no supported version.
async fn detect_version(wire: &Wire) -> Result<Option<Version>, Status> {
    for (version, path) in
        [(Version::V1, "/csi.v1.Identity/Probe"), (Version::V0_2, "/csi.v0.Identity/Probe")]
    {
        let response = wire.unary::<_, v1::ProbeResponse>(path, v1::ProbeRequest::default());
        match response.await.map_err(|error| Status::unavailable(error.to_string()))? {
            Err(status) if status.code() == Code::Unimplemented => {}
            // The plugin is unreachable.
            Err(status) if matches!(status.code(), Code::Unavailable | Code::DeadlineExceeded) => {
                return Err(status);
            }
            // Any other response means that the plugin implements the call.
            _ => return Ok(Some(version)),
        }
    }
    let options = CallOptions::default().deadline(wire.deadline);
    let request = v0_1::GetSupportedVersionsRequest::default();
    let response = wire.runtime.call(&wire.channel, "/csi.Identity/GetSupportedVersions", request, options);
    match response.await.map_err(|error| Status::unavailable(error.to_string()))? {
        Ok(response) => Ok(is_supported(&response).then_some(Version::V0_1)),
        Err(status) if status.code() == Code::Unimplemented => Ok(None),
        Err(status) => Err(status),
    }
}
