//! The `health` and `readiness` tables.

use std::collections::BTreeMap;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::{Interval, Program, Spec, is_default, values};

/// The `health` table.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields, expecting = "a table")]
pub struct Health {
    /// The name of a port. Without `path`, the check is a TCP connection to it.
    pub port: Option<String>,
    /// An HTTP path to request on that port.
    pub path: Option<String>,
    /// Whether that request uses HTTPS. The certificate is not verified.
    #[serde(skip_serializing_if = "is_default")]
    pub https: bool,
    /// The headers of that request. Values of headers such as `Authorization` are masked like secrets.
    #[serde(deserialize_with = "values::texts", skip_serializing_if = "is_default")]
    pub headers: BTreeMap<String, String>,
    /// A shell command, as an alternative to `port`.
    pub command: Option<String>,
    /// A program and its arguments, as another alternative. It needs no shell.
    #[serde(skip_serializing_if = "is_default")]
    pub args: Vec<String>,
    /// The time between checks.
    pub interval: Interval,
    /// The timeout of a check.
    pub timeout: Interval,
    /// How long failures are ignored after the start.
    pub grace_period: Interval,
    /// The number of consecutive failures after which the task is killed.
    pub failures: u32,
}

impl Default for Health {
    fn default() -> Self {
        let Readiness { port, path, https, headers, command, args, interval, timeout } = Readiness::default();
        let grace_period = Interval::seconds(30);
        Self { port, path, https, headers, command, args, interval, timeout, grace_period, failures: 3 }
    }
}

/// The `readiness` table. A task that fails this check leaves discovery, and keeps running.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields, expecting = "a table")]
pub struct Readiness {
    /// The name of a port. Without `path`, the check is a TCP connection to it.
    pub port: Option<String>,
    /// An HTTP path to request on that port.
    pub path: Option<String>,
    /// Whether that request uses HTTPS. The certificate is not verified.
    pub https: bool,
    /// The headers of that request. Values of headers such as `Authorization` are masked like secrets.
    #[serde(deserialize_with = "values::texts")]
    pub headers: BTreeMap<String, String>,
    /// A shell command, as an alternative to `port`.
    pub command: Option<String>,
    /// A program and its arguments, as another alternative. It needs no shell.
    #[serde(skip_serializing_if = "is_default")]
    pub args: Vec<String>,
    /// The time between checks.
    pub interval: Interval,
    /// The timeout of a check.
    pub timeout: Interval,
}

impl Default for Readiness {
    fn default() -> Self {
        Self {
            port: None,
            path: None,
            https: false,
            headers: BTreeMap::new(),
            command: None,
            args: Vec::new(),
            interval: Interval::seconds(2),
            timeout: Interval::seconds(5),
        }
    }
}

/// What both kinds of check have in common.
#[derive(Clone, Copy)]
pub struct Probe<'a> {
    /// The name of the port to connect to.
    pub port: &'a Option<String>,
    /// The path of an HTTP request.
    pub path: &'a Option<String>,
    /// Whether that request uses TLS.
    pub https: &'a bool,
    /// Its headers.
    pub headers: &'a BTreeMap<String, String>,
    /// A shell command.
    pub command: &'a Option<String>,
    /// A program and its arguments.
    pub args: &'a [String],
    /// The time between checks.
    pub interval: &'a Interval,
    /// The maximum duration of one check.
    pub timeout: &'a Interval,
}

impl Health {
    /// Returns what it checks, and how often.
    pub fn probe(&self) -> Probe<'_> {
        let Self { port, path, https, headers, command, args, interval, timeout, .. } = self;
        Probe { port, path, https, headers, command, args, interval, timeout }
    }
}

impl Readiness {
    /// Returns what it checks, and how often.
    pub fn probe(&self) -> Probe<'_> {
        let Self { port, path, https, headers, command, args, interval, timeout } = self;
        Probe { port, path, https, headers, command, args, interval, timeout }
    }
}

impl Spec {
    /// Returns each check with the name of its table.
    pub(crate) fn probes(&self) -> impl Iterator<Item = (&'static str, Probe<'_>)> {
        let health = self.health.iter().map(|check| ("health", check.probe()));
        health.chain(self.readiness.iter().map(|check| ("readiness", check.probe())))
    }

    /// Returns the time within which each check begins and ends once.
    pub fn check_time(&self) -> Duration {
        self.probes().map(|(_, probe)| probe.interval.0 + probe.timeout.0).max().unwrap_or_default()
    }

    /// Returns what a check with `args` runs.
    pub fn program_of_probe<'a>(&'a self, probe: Probe<'a>) -> Program<'a> {
        Program { command: None, args: probe.args, entrypoint_args: &[], ..self.program() }
    }
}
