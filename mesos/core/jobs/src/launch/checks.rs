//! The health check and the readiness check of a task.

use mesos_api::v1::{CheckInfo, CommandInfo, HealthCheck, check_info, health_check};
use mesos_job_api::spec::Probe;
use mesos_task_options::{HttpOptions, TaskOptions};

use super::Launch;

/// What a check does.
enum Method {
    Http { port: u32, path: Option<String> },
    Tcp { port: u32 },
    Command(CommandInfo),
}

impl Launch<'_> {
    /// A check runs in the task's network, so it uses the port that the task listens on.
    fn method(&self, probe: Probe<'_>) -> Method {
        let own_port = |name: &String| Some(self.spec().own_port(name, *self.task.ports.get(name)?));
        match probe.port.as_ref().and_then(own_port).map(u32::from) {
            Some(port) if probe.path.is_some() => Method::Http { port, path: probe.path.clone() },
            Some(port) => Method::Tcp { port },
            None if !probe.args.is_empty() => {
                let program = self.command(self.spec().program_of_probe(probe)).unwrap_or_default();
                let CommandInfo { shell, value, arguments, .. } = program;
                Method::Command(CommandInfo { shell, value, arguments, ..CommandInfo::default() })
            }
            None => Method::Command(CommandInfo { value: probe.command.clone(), ..CommandInfo::default() }),
        }
    }

    pub(super) fn health_check(&self) -> Option<HealthCheck> {
        let health = self.spec().health.as_ref()?;
        let mut check = HealthCheck {
            delay_seconds: Some(0.0),
            interval_seconds: Some(health.interval.0.as_secs_f64()),
            timeout_seconds: Some(health.timeout.0.as_secs_f64()),
            grace_period_seconds: Some(health.grace_period.0.as_secs_f64()),
            consecutive_failures: Some(health.failures),
            ..HealthCheck::default()
        };
        match self.method(health.probe()) {
            Method::Http { port, path } => {
                let scheme = health.https.then(|| "https".to_owned());
                check.set_type(health_check::Type::Http);
                check.http = Some(health_check::HttpCheckInfo { port, path, scheme, ..Default::default() });
            }
            Method::Tcp { port } => {
                check.set_type(health_check::Type::Tcp);
                check.tcp = Some(health_check::TcpCheckInfo { port, ..Default::default() });
            }
            Method::Command(command) => {
                check.set_type(health_check::Type::Command);
                check.command = Some(command);
            }
        }
        Some(check)
    }

    pub(super) fn readiness_check(&self) -> Option<CheckInfo> {
        let readiness = self.spec().readiness.as_ref()?;
        let mut check = CheckInfo {
            delay_seconds: Some(0.0),
            interval_seconds: Some(readiness.interval.0.as_secs_f64()),
            timeout_seconds: Some(readiness.timeout.0.as_secs_f64()),
            ..CheckInfo::default()
        };
        match self.method(readiness.probe()) {
            Method::Http { port, path } => {
                check.set_type(check_info::Type::Http);
                check.http = Some(check_info::Http { port, path });
            }
            Method::Tcp { port } => {
                check.set_type(check_info::Type::Tcp);
                check.tcp = Some(check_info::Tcp { port });
            }
            Method::Command(command) => {
                check.set_type(check_info::Type::Command);
                check.command = Some(check_info::Command { command });
            }
        }
        Some(check)
    }

    /// Returns the parts of the checks that Mesos' messages cannot express.
    pub(super) fn options(&self) -> TaskOptions {
        let of = |probe: Probe<'_>| HttpOptions { https: *probe.https, headers: probe.headers.clone() };
        let spec = self.spec();
        TaskOptions {
            health_check: spec.health.as_ref().map(|it| of(it.probe())).unwrap_or_default(),
            check: spec.readiness.as_ref().map(|it| of(it.probe())).unwrap_or_default(),
            group: None,
        }
    }
}
