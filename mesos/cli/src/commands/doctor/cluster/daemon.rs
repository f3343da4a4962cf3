//! Queries one master, agent or job server.

use std::net::IpAddr;
use std::time::{SystemTime, UNIX_EPOCH};

use anyhow::Context as _;
use libprocess::http::Method;
use mesos_auth::Role;
use mesos_daemon::security::findings::Daemon as Settings;
use serde::Deserialize;

use super::targets::{Target, client};
use crate::address::Address;
use crate::api::Api;
use crate::args::Doctor;
use crate::commands::doctor::{Fact, reason, within};
use crate::commands::security::check::{daemon_kind, examine_as};

/// The number of requests that [`examine_as`] sends.
const SECURITY_REQUESTS: u32 = 5;

/// The facts about one daemon.
pub(crate) struct Daemon {
    pub(crate) role: Role,
    /// The subject of its findings.
    pub(crate) name: String,
    /// The IP address that it advertises, or `None` if it was named on the command line.
    pub(crate) ip: Option<IpAddr>,
    pub(crate) route: Route,
    /// `None` if it could not be reached at any address.
    pub(crate) observation: Option<Observation>,
}

/// Whether a daemon's address works from this machine.
pub(crate) enum Route {
    Works,
    /// It is a loopback address, and the cluster has other machines than this one.
    Loopback,
    Fails(String),
}

/// A daemon's responses.
pub(crate) struct Observation {
    pub(crate) clock: Fact<ClockOffset>,
    pub(crate) version: Fact<Version>,
    pub(crate) is_unsupported_release: bool,
    pub(crate) settings: Fact<Settings>,
    pub(crate) metrics: Fact<Metrics>,
    /// The default isolation that an agent's host cannot enforce, and why.
    pub(crate) unenforced: Option<String>,
}

/// The limits of how far a system clock is ahead of this machine's, in seconds. The interval covers the
/// round-trip time and the resolution of the `Date` header.
#[derive(Clone, Copy)]
pub(crate) struct ClockOffset {
    pub(crate) min: f64,
    pub(crate) max: f64,
}

/// The response of `/version`.
#[derive(Deserialize)]
pub(crate) struct Version {
    pub(crate) version: String,
    pub(crate) release: Option<String>,
    pub(crate) git_sha: Option<String>,
    pub(crate) build_date: Option<String>,
}

/// The relevant part of `/metrics/snapshot`. Each daemon has only some of these.
#[derive(Deserialize)]
pub(crate) struct Metrics {
    #[serde(rename = "process/clock_offset_secs")]
    pub(crate) clock_offset_secs: Option<f64>,
    #[serde(rename = "process/open_files_max")]
    pub(crate) open_files_max: Option<f64>,
    #[serde(rename = "process/work_dir_total_bytes")]
    pub(crate) work_dir_total_bytes: Option<f64>,
    #[serde(rename = "process/work_dir_free_bytes")]
    pub(crate) work_dir_free_bytes: Option<f64>,
    #[serde(rename = "process/work_dir_total_inodes", default)]
    pub(crate) work_dir_total_inodes: f64,
    #[serde(rename = "process/work_dir_free_inodes", default)]
    pub(crate) work_dir_free_inodes: f64,
    #[serde(rename = "registrar/log/recovered")]
    pub(crate) log_recovered: Option<f64>,
    #[serde(rename = "registrar/log/last_position")]
    pub(crate) last_position: Option<f64>,
    #[serde(rename = "registrar/log/learned_position")]
    pub(crate) learned_position: Option<f64>,
    #[serde(rename = "master/slaves_unreachable")]
    pub(crate) unreachable_agents: Option<f64>,
    #[serde(rename = "slave/registered")]
    pub(crate) registered: Option<f64>,
    #[serde(rename = "bridge/broken_ports", default)]
    pub(crate) broken_ports: f64,
    #[serde(rename = "dns/consecutive_forward_failures", default)]
    pub(crate) dns_failures: f64,
    #[serde(rename = "dns/stale_zones", default)]
    pub(crate) stale_zones: f64,
}

impl Daemon {
    pub(super) async fn gather(target: &Target, args: &Doctor) -> Self {
        let observe = async |address: &Address| {
            Observation::gather(target.role, &client(daemon_kind(target.role), address, args)).await
        };
        let (route, mut observation) = match &target.address {
            None => (Route::Loopback, None),
            Some(address) => match observe(address).await {
                Ok(observation) => (Route::Works, Some(observation)),
                Err(reason) => (Route::Fails(reason), None),
            },
        };
        if let (None, Some(fallback)) = (&observation, &target.fallback) {
            observation = observe(fallback).await.ok();
        }
        Self { role: target.role, name: target.name.clone(), ip: target.ip, route, observation }
    }

    pub(crate) fn metrics(&self) -> Option<&Metrics> {
        self.observation.as_ref()?.metrics.as_ref().ok()
    }

    pub(crate) fn settings(&self) -> Option<&Settings> {
        self.observation.as_ref()?.settings.as_ref().ok()
    }

    /// Returns the value of a flag, if it is set and the flags could be read.
    pub(crate) fn flag(&self, name: &str) -> Option<&str> {
        self.settings()?.flags.get(name)?.as_str()
    }

    pub(crate) fn learned_position(&self) -> Option<f64> {
        self.metrics()?.learned_position
    }
}

impl Observation {
    /// Fails if the daemon does not respond at all.
    async fn gather(role: Role, api: &Api) -> Fact<Self> {
        let timeout = api.response_timeout();
        let health = api.url("/health");
        // Any status of `/health` shows that the address works, while only `/version` returns a cause.
        let (status, version) = tokio::join!(api.probe(&health), within(timeout, clock_and_version(api)));
        let (clock, version) = match (status, version.map_err(reason)) {
            (_, Ok(both)) => both,
            (Some(_), Err(reason)) => (Err(reason.clone()), Err(reason)),
            (None, Err(reason)) => return Err(reason),
        };
        let (settings, metrics) = tokio::join!(
            within(timeout.saturating_mul(SECURITY_REQUESTS), examine_as(role, api)),
            within(timeout, metrics(api))
        );
        let unenforced = match role {
            Role::Agent if settings.is_ok() => within(timeout, unenforced(api)).await.ok().flatten(),
            _ => None,
        };
        let lacks_release = version.as_ref().is_ok_and(|it| it.release.is_none());
        let is_unsupported_release = lacks_release && crate::release::is_unsupported(api).await;
        Ok(Self {
            clock,
            version,
            is_unsupported_release,
            settings: settings.map_err(reason),
            metrics: metrics.map_err(reason),
            unenforced,
        })
    }
}

async fn clock_and_version(api: &Api) -> anyhow::Result<(Fact<ClockOffset>, Fact<Version>)> {
    let sent = seconds(SystemTime::now());
    let response = api.get("/version").await?;
    let received = seconds(SystemTime::now());
    // The header has the system clock, unlike the timestamps in a daemon's responses.
    let date = response.header("date").and_then(|date| httpdate::parse_http_date(date).ok()).map(seconds);
    let clock = date.map(|date| ClockOffset { min: date - received, max: date + 1.0 - sent });
    let clock = clock.ok_or_else(|| "the response has no valid Date header".to_owned());
    let version = serde_json::from_slice(&api.read(response).await?);
    Ok((clock, version.map_err(|_| "the response of /version is invalid".to_owned())))
}

async fn metrics(api: &Api) -> anyhow::Result<Metrics> {
    let body = api.endpoint(Method::GET, "/metrics/snapshot").await?;
    serde_json::from_slice(&body).context("the response of /metrics/snapshot is invalid")
}

async fn unenforced(api: &Api) -> anyhow::Result<Option<String>> {
    let body = api.identified().endpoint(Method::GET, "/flags").await?;
    let response: serde_json::Value = serde_json::from_slice(&body)?;
    Ok(response["unenforced"].as_str().map(str::to_owned))
}

fn seconds(time: SystemTime) -> f64 {
    time.duration_since(UNIX_EPOCH).unwrap_or_default().as_secs_f64()
}
