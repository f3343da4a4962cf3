//! The translation of a job's definition into a Mesos task.

use std::collections::BTreeMap;
use std::fmt::Write;

use mesos_api::v1::environment::{Variable, variable};
use mesos_api::v1::volume::source::{SandboxPath, sandbox_path};
use mesos_api::v1::{
    self, CommandInfo, ContainerInfo, DiscoveryInfo, DurationInfo, Environment, HealthCheck, Image,
    KillPolicy, Label, Labels, Port, Ports, TaskInfo, command_info, container_info, discovery_info,
    health_check, image, secret, value, volume,
};
use sha2::{Digest, Sha256};

use crate::run::Run;
use crate::spec::{Health, Interval, Secret, Source, Spec, Volume};
use crate::task::Task;

/// The labels by which a server without the log recognizes a task: the [`fingerprint`] of its definition, and the
/// time of its run.
pub(crate) const DEFINITION_LABEL: &str = "mesos.jobs.definition";
pub(crate) const RUN_TIME_LABEL: &str = "mesos.jobs.run_time";

/// The inputs of one task's description.
pub(crate) struct Launch<'a> {
    pub(crate) spec: &'a Spec,
    pub(crate) fingerprint: Option<&'a str>,
    pub(crate) index: u32,
    pub(crate) run: Option<&'a Run>,
    pub(crate) task: &'a Task,
    /// Whether the agent must pull the image even if it has a copy.
    pub(crate) pulls_image: bool,
}

pub(crate) fn port_variable(name: &str) -> String {
    format!("PORT_{}", name.to_ascii_uppercase().replace('-', "_"))
}

/// Returns the scalar resources of a task by name.
pub(crate) fn amounts(spec: &Spec) -> BTreeMap<String, f64> {
    let amounts = spec.resources.amounts().into_iter().filter(|(_, amount)| *amount > 0.0);
    amounts.map(|(name, amount)| (name.to_owned(), amount)).collect()
}

/// Returns a hash that is equal for definitions with the same tasks. A definition that contains a secret has none,
/// because a reader of the hash could test guesses against it.
pub(crate) fn fingerprint(spec: &Spec) -> Option<String> {
    let has_password = |uri: &String| mesos_api::redact::uri(uri) != uri.as_str();
    if spec.secrets.values().any(|secret| secret.value.is_some()) || spec.uris.iter().any(has_password) {
        return None;
    }
    let digest = Sha256::digest(crate::stored::encode(spec.task_settings()));
    let mut text = String::new();
    for byte in digest.iter().take(8) {
        let _ = write!(text, "{byte:02x}");
    }
    Some(text)
}

impl Launch<'_> {
    pub(crate) fn task_info(&self, resources: Vec<v1::Resource>) -> TaskInfo {
        let Self { spec, index, task, .. } = *self;
        TaskInfo {
            name: format!("{}.{index}", spec.name),
            task_id: task.id.as_str().into(),
            agent_id: task.agent.as_str().into(),
            resources,
            limits: limits(spec).collect(),
            command: Some(command(spec, environment(spec, index, self.run, task))),
            container: container(spec, self.pulls_image),
            health_check: spec.health.as_ref().map(|health| health_check(health, task)),
            kill_policy: Some(KillPolicy { grace_period: Some(duration(spec.kill_grace_period)) }),
            max_completion_time: spec.timeout.map(duration),
            discovery: discovery(spec, task),
            labels: self.labels(),
            ..TaskInfo::default()
        }
    }

    fn labels(&self) -> Option<Labels> {
        let label = |key: &str, value: String| Label { key: key.to_owned(), value: Some(value) };
        let mut labels = Vec::new();
        if let Some(fingerprint) = self.fingerprint {
            labels.push(label(DEFINITION_LABEL, fingerprint.to_owned()));
        }
        if let Some(run) = self.run {
            labels.push(label(RUN_TIME_LABEL, run.time.to_string()));
        }
        (!labels.is_empty()).then_some(Labels { labels })
    }
}

fn duration(interval: Interval) -> DurationInfo {
    DurationInfo { nanoseconds: interval.0.as_nanos().try_into().unwrap_or(i64::MAX) }
}

fn limits(spec: &Spec) -> impl Iterator<Item = (String, value::Scalar)> {
    let limits = [("cpus", spec.limits.cpus), ("mem", spec.limits.mem.map(|size| size.0.into()))];
    limits.into_iter().filter_map(|(name, limit)| Some((name.to_owned(), value::Scalar { value: limit? })))
}

fn command(spec: &Spec, environment: Environment) -> CommandInfo {
    let uris = spec.uris.iter().map(|uri| command_info::Uri { value: uri.clone(), ..Default::default() });
    CommandInfo {
        shell: Some(spec.command.is_some()),
        value: spec.command.as_ref().or(spec.args.first()).cloned(),
        arguments: spec.args.clone(),
        user: spec.user.clone(),
        uris: uris.collect(),
        environment: Some(environment),
    }
}

fn discovery(spec: &Spec, task: &Task) -> Option<DiscoveryInfo> {
    if task.ports.is_empty() {
        return None;
    }
    let ports = task.ports.iter().map(|(name, number)| Port {
        number: (*number).into(),
        name: Some(name.clone()),
        ..Port::default()
    });
    Some(DiscoveryInfo {
        visibility: discovery_info::Visibility::Cluster.into(),
        name: Some(spec.name.clone()),
        ports: Some(Ports { ports: ports.collect() }),
        ..DiscoveryInfo::default()
    })
}

fn environment(spec: &Spec, index: u32, run: Option<&Run>, task: &Task) -> Environment {
    let mut own =
        vec![("NAME", spec.name.clone()), ("INSTANCE", index.to_string()), ("IP", task.address.clone())];
    if let Some(run) = run {
        own.extend([
            ("COUNT", run.count.to_string()),
            ("RUN", run.number.to_string()),
            ("RUN_TIME", run.time.to_string()),
        ]);
    }
    let own = own.into_iter().map(|(name, value)| (format!("MESOS_JOB_{name}"), value));
    let ports = task.ports.iter().map(|(name, number)| (port_variable(name), number.to_string()));
    let plain = own.chain(ports).chain(spec.env.clone()).map(|(name, value)| Variable {
        name,
        value: Some(value),
        ..Variable::default()
    });
    Environment { variables: plain.chain(spec.secrets.clone().into_iter().map(secret_variable)).collect() }
}

fn secret_variable((name, Secret { value, reference, key }): (String, Secret)) -> Variable {
    let secret = v1::Secret {
        r#type: Some(if value.is_some() { secret::Type::Value } else { secret::Type::Reference }.into()),
        value: value.map(|text| secret::Value { data: text.into() }),
        reference: reference.map(|name| secret::Reference { name, key }),
    };
    Variable { name, r#type: Some(variable::Type::Secret.into()), value: None, secret: Some(secret) }
}

fn mount(volume: &Volume, container_path: String) -> v1::Volume {
    let mode = if volume.read_only { volume::Mode::Ro } else { volume::Mode::Rw };
    v1::Volume { mode: mode.into(), container_path, ..v1::Volume::default() }
}

/// Returns the mount of a persistent volume, which Mesos allows only in the sandbox.
pub(crate) fn sandbox_mount(volume: &Volume) -> v1::Volume {
    mount(volume, volume.directory())
}

/// Returns the mount that a volume needs in the container's description, if any.
fn container_mount(volume: &Volume) -> Option<v1::Volume> {
    let mut mounted = mount(volume, volume.path.clone());
    match &volume.source {
        Source::HostPath { path } => mounted.host_path = Some(path.clone()),
        Source::Local { .. } | Source::Named { .. } if volume.has_absolute_path() => {
            let origin =
                SandboxPath { r#type: Some(sandbox_path::Type::Self_.into()), path: volume.directory() };
            mounted.source = Some(volume::Source {
                r#type: Some(volume::source::Type::SandboxPath.into()),
                sandbox_path: Some(origin),
                ..volume::Source::default()
            });
        }
        Source::Local { .. } | Source::Named { .. } => return None,
    }
    Some(mounted)
}

fn container(spec: &Spec, pulls_image: bool) -> Option<ContainerInfo> {
    let volumes: Vec<_> = spec.volumes.iter().filter_map(container_mount).collect();
    let image = spec.image.clone().map(|name| Image {
        r#type: image::Type::Docker.into(),
        docker: Some(image::Docker { name, ..Default::default() }),
        cached: pulls_image.then_some(false),
        ..Image::default()
    });
    (image.is_some() || !volumes.is_empty()).then(|| ContainerInfo {
        r#type: container_info::Type::Mesos.into(),
        mesos: Some(container_info::MesosInfo { image }),
        volumes,
        ..ContainerInfo::default()
    })
}

fn health_check(health: &Health, task: &Task) -> HealthCheck {
    let mut check = HealthCheck {
        delay_seconds: Some(0.0),
        interval_seconds: Some(health.interval.0.as_secs_f64()),
        timeout_seconds: Some(health.timeout.0.as_secs_f64()),
        grace_period_seconds: Some(health.grace_period.0.as_secs_f64()),
        consecutive_failures: Some(health.failures),
        ..HealthCheck::default()
    };
    match health.port.as_ref().and_then(|name| task.ports.get(name)).map(|port| u32::from(*port)) {
        Some(port) if health.path.is_some() => {
            check.set_type(health_check::Type::Http);
            check.http =
                Some(health_check::HttpCheckInfo { port, path: health.path.clone(), ..Default::default() });
        }
        Some(port) => {
            check.set_type(health_check::Type::Tcp);
            check.tcp = Some(health_check::TcpCheckInfo { port, ..Default::default() });
        }
        None => {
            check.set_type(health_check::Type::Command);
            check.command = Some(CommandInfo { value: health.command.clone(), ..CommandInfo::default() });
        }
    }
    check
}
