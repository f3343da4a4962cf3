//! Calls a module as the daemons would, for `mesos module test`.

mod services;

use std::time::Duration;

use libprocess::Node;
use stout::flags::nearest;

use crate::program::exits_without_input;
use crate::remote::{ConnectionConfig, Location, Remote};

/// The services that a module can list in its response to `GetInfo`.
pub const SERVICES: &[&str] = &[
    "Allocator",
    "Authenticator",
    "Authorizer",
    "ContainerLogger",
    "DiskProfileAdaptor",
    "Hook",
    "Isolator",
    "ObjectAuthorizer",
    "QosController",
    "ResourceEstimator",
    "SecretResolver",
];

/// How long a program may take to exit, in addition to its startup time.
const EXIT_TIMEOUT: Duration = Duration::from_secs(5);

/// The outcome of one check.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Verdict {
    /// The behavior is correct.
    Passed,
    /// The module does not implement an optional method.
    Skipped,
    /// A daemon can use the module, but an operator would notice the problem.
    Warning,
    /// A daemon would reject the module or its response.
    Failed,
}

/// The result of one check.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Finding {
    /// What was checked, such as `Hook.DecorateTask`.
    pub subject: String,
    /// The outcome.
    pub verdict: Verdict,
    /// What the module did.
    pub text: String,
}

impl Finding {
    fn new(subject: impl Into<String>, verdict: Verdict, text: impl Into<String>) -> Self {
        Self { subject: subject.into(), verdict, text: text.into() }
    }
}

/// Starts or connects to a module with the parameters of `--modules`, and calls each of its services with sample
/// requests.
pub async fn module(node: &Node, name: &str, parameters: &[(String, String)]) -> Vec<Finding> {
    let failed = |text: String| vec![Finding::new("Startup", Verdict::Failed, text)];
    let config = match ConnectionConfig::read(name, parameters) {
        Ok(Some(config)) => config,
        Ok(None) => return vec![Finding::new("Startup", Verdict::Skipped, "it is a built-in module")],
        Err(error) => return failed(error.to_string()),
    };
    // A module that fails open would hide the reason.
    let parameters: Vec<_> = parameters.iter().filter(|(key, _)| key != "on_failure").cloned().collect();
    let started = node.now();
    let remote = match Remote::connect(node, name, &parameters).await {
        Ok(Some(remote)) => remote,
        Ok(None) => return Vec::new(),
        Err(error) => return failed(error.to_string()),
    };
    let startup_time = node.now() - started;
    let info = remote.info.clone().unwrap_or_default();
    let mut findings = vec![match info.services.is_empty() {
        true => Finding::new("Module.GetInfo", Verdict::Failed, "'services' is empty"),
        false => Finding::new("Module.GetInfo", Verdict::Passed, format!("{} {}", info.name, info.version)),
    }];
    findings.push(match remote.has_health_service {
        true => Finding::new("Health.Check", Verdict::Passed, "SERVING"),
        false => Finding::new("Health.Check", Verdict::Skipped, "not implemented"),
    });
    for service in &info.services {
        findings.extend(check_service(&remote, service, config.on_failure).await);
    }
    drop(remote);
    if let Location::Command(command, parameters) = config.location {
        let exits = exits_without_input(node, command, &parameters, 2 * startup_time + EXIT_TIMEOUT).await;
        let text =
            "it keeps running when its standard input closes, so it would outlive a daemon that crashes";
        findings.push(match exits {
            Ok(true) => Finding::new("Shutdown", Verdict::Passed, "it exits when its standard input closes"),
            Ok(false) => Finding::new("Shutdown", Verdict::Warning, text),
            Err(error) => Finding::new("Shutdown", Verdict::Failed, error.to_string()),
        });
    }
    findings
}

async fn check_service(remote: &Remote, service: &str, on_failure: crate::OnFailure) -> Vec<Finding> {
    if !SERVICES.contains(&service) {
        let hint = nearest(service, SERVICES.iter().copied()).map_or_else(
            || format!("the services are {}", SERVICES.join(", ")),
            |known| format!("did you mean {known}?"),
        );
        return vec![Finding::new(service, Verdict::Failed, format!("unknown service: {hint}"))];
    }
    let mut findings = services::call(remote, service).await;
    if findings.iter().all(|finding| finding.verdict == Verdict::Skipped) {
        let text = "GetInfo lists this service, but all of its methods return UNIMPLEMENTED";
        findings = vec![Finding::new(service, Verdict::Failed, text)];
    }
    let must_fail_closed = ["Authenticator", "Authorizer", "ObjectAuthorizer"].contains(&service);
    if must_fail_closed && on_failure == crate::OnFailure::Open {
        findings.push(Finding::new(
            service,
            Verdict::Failed,
            "'on_failure' must be 'closed' for this service",
        ));
    }
    findings
}
