//! The translation of a job's definition into a Mesos task, or a task group.

mod checks;
mod container;
mod group;

use std::collections::BTreeMap;
use std::fmt::Write;

pub(crate) use container::sandbox_mount;
use mesos_api::oci;
use mesos_api::v1::environment::{Variable, variable};
use mesos_api::v1::offer::operation::LaunchGroup;
use mesos_api::v1::{
    self, CommandInfo, DiscoveryInfo, DurationInfo, Environment, KillPolicy, Labels, Port, Ports, TaskInfo,
    command_info, discovery_info, secret, value,
};
use mesos_job_api::spec::variables::Origin;
use mesos_job_api::spec::{Interval, Program, Secret, Spec};
use mesos_job_api::{Parameters, Run};
use mesos_task_options::TaskOptions;
use mesos_task_options::labels::{self, GRACEFUL_TIMEOUT_LABEL, IMAGE_DIGEST_LABEL, STOPS_FIRST_LABEL};
use sha2::{Digest, Sha256};

use crate::digests::ImageChoice;
use crate::fit::Shares;
use crate::header::Version;
use crate::task::Task;

/// The labels by which a server without the log recognizes a task: the [`fingerprint`] of its definition, the time and
/// the size of its run, and whether it has a group.
pub(crate) const DEFINITION_LABEL: &str = "mesos.jobs.definition";
pub(crate) const RUN_TIME_LABEL: &str = "mesos.jobs.run_time";
pub(crate) const RUN_COUNT_LABEL: &str = "mesos.jobs.run_count";
pub(crate) const GROUP_LABEL: &str = "mesos.jobs.group";
/// Has the [`Version::stamp`] of a run's task whose definition has no fingerprint.
pub(crate) const VERSION_STAMP_LABEL: &str = "mesos.jobs.version_stamp";
/// Marks a task whose run has set parameters. Their values are only in the log.
pub(crate) const RUN_PARAMETERS_LABEL: &str = "mesos.jobs.run_has_parameters";

/// A version, with what all its tasks derive from it.
pub(crate) struct Definition {
    pub(crate) version: Version,
    fingerprint: Option<String>,
    /// The jobs whose endpoints its files use.
    pub(crate) referenced_jobs: Vec<String>,
    files_use_secrets: bool,
}

impl Definition {
    pub(crate) fn new(version: Version) -> Self {
        let spec = &version.spec;
        Self {
            fingerprint: fingerprint(spec),
            referenced_jobs: spec.referenced_jobs(),
            files_use_secrets: spec.files_use_secrets(),
            version,
        }
    }
}

/// The inputs of one task's description.
pub(crate) struct Launch<'a> {
    pub(crate) definition: &'a Definition,
    pub(crate) framework_id: Option<&'a str>,
    pub(crate) index: u32,
    pub(crate) run: Option<&'a Run>,
    /// Set if the run was requested.
    pub(crate) parameters: Option<&'a Parameters>,
    pub(crate) task: &'a Task,
    pub(crate) images: ImageChoice<'a>,
}

/// What the master is asked to launch.
pub(crate) enum Workload {
    Task(Box<TaskInfo>),
    Group(Box<LaunchGroup>),
}

/// Returns the scalar resources that an instance holds once its init steps have ended, by name.
pub(crate) fn amounts(spec: &Spec) -> BTreeMap<String, f64> {
    let mut amounts = BTreeMap::new();
    for (name, amount) in spec.lasting_requests().flat_map(|requests| requests.amounts()) {
        if amount > 0.0 {
            *amounts.entry(name.to_owned()).or_default() += amount;
        }
    }
    amounts
}

/// Returns a hash that is equal for definitions with the same tasks. A definition that contains a secret has none,
/// because a reader of the hash could test guesses against it.
pub(crate) fn fingerprint(spec: &Spec) -> Option<String> {
    let settings = spec.task_settings();
    if settings.redacted() != settings {
        return None;
    }
    let digest = Sha256::digest(crate::stored::encode(settings));
    let mut text = String::new();
    for byte in digest.iter().take(8) {
        let _ = write!(text, "{byte:02x}");
    }
    Some(text)
}

impl Launch<'_> {
    fn spec(&self) -> &Spec {
        &self.definition.version.spec
    }

    pub(crate) fn workload(&self, shares: Shares) -> Workload {
        if self.spec().is_group() {
            return Workload::Group(Box::new(self.group(shares)));
        }
        let mut task = self.main_task(shares.task);
        self.ask_for_digests(&mut task.labels);
        let options = self.options();
        // Any options make the executor report the exit code.
        if options != TaskOptions::default() || self.parameters.is_some() {
            options.add_to(&mut task);
        }
        Workload::Task(Box::new(task))
    }

    fn main_task(&self, resources: Vec<v1::Resource>) -> TaskInfo {
        let spec = self.spec();
        TaskInfo {
            name: format!("{}.{}", spec.name, self.index),
            task_id: self.task.id.as_str().into(),
            limits: limits(spec).collect(),
            health_check: self.health_check(),
            check: self.readiness_check(),
            max_completion_time: spec.timeout.map(duration),
            discovery: discovery(spec, self.task),
            labels: self.labels(),
            ..self.task_of(spec.program(), resources)
        }
    }

    /// Returns what all tasks of an instance have in common.
    fn task_of(&self, program: Program<'_>, resources: Vec<v1::Resource>) -> TaskInfo {
        TaskInfo {
            agent_id: self.task.agent.as_str().into(),
            resources,
            command: self.command(program),
            container: self.container(program),
            kill_policy: Some(KillPolicy { grace_period: Some(duration(self.spec().kill_grace_period)) }),
            ..TaskInfo::default()
        }
    }

    fn labels(&self) -> Option<Labels> {
        let mut all = None;
        if let Some(fingerprint) = &self.definition.fingerprint {
            labels::add(&mut all, DEFINITION_LABEL, fingerprint);
        }
        if let Some(run) = self.run {
            labels::add(&mut all, RUN_TIME_LABEL, &run.time.to_string());
            labels::add(&mut all, RUN_COUNT_LABEL, &run.count.to_string());
            if self.definition.fingerprint.is_none() {
                labels::add(&mut all, VERSION_STAMP_LABEL, &self.definition.version.stamp());
            }
        }
        if self.parameters.is_some_and(|parameters| !parameters.is_empty()) {
            labels::add(&mut all, RUN_PARAMETERS_LABEL, "true");
        }
        if self.spec().update.stop_first {
            labels::add(&mut all, STOPS_FIRST_LABEL, "true");
        }
        if self.spec().timeout.is_some() {
            labels::add(&mut all, GRACEFUL_TIMEOUT_LABEL, "true");
        }
        all
    }

    fn ask_for_digests(&self, of_executor: &mut Option<Labels>) {
        if self.task.resolves_images {
            labels::add(of_executor, IMAGE_DIGEST_LABEL, "requested");
        }
    }

    /// Admission has expanded the longest possible values. Should this fail anyway, the master rejects the task.
    fn command(&self, program: Program<'_>) -> Option<CommandInfo> {
        let Self { index, run, parameters, task, .. } = *self;
        let spec = self.spec();
        let origin = Origin { index, run, parameters, address: &task.address, ports: &task.ports };
        let expanded = spec.expand(program, &origin).ok()?;
        let executable = expanded.arguments.first().filter(|_| !program.args.is_empty());
        let plain = expanded.variables.into_iter().map(|(name, value)| Variable {
            name,
            value: Some(value),
            ..Variable::default()
        });
        let secrets = spec.secrets.iter().map(|(name, secret)| secret_variable(name.clone(), secret));
        // A member with an image of its own is another program, which has no use for the job's archives.
        let uris = spec.uris.iter().filter(|_| program.image == spec.image.as_ref());
        // A definition from before that prefix was reserved must not select a user with it.
        let variables =
            plain.chain(secrets).filter(|variable| !variable.name.starts_with(oci::VARIABLE_PREFIX));
        let mut command = CommandInfo {
            shell: Some(program.command.is_some()),
            value: program.command.or(executable).cloned(),
            arguments: expanded.arguments,
            user: spec.user.clone(),
            uris: uris.map(|uri| command_info::Uri { value: uri.clone(), ..Default::default() }).collect(),
            environment: Some(Environment { variables: variables.collect() }),
        };
        match spec.process_options(program) {
            Some(options) => options.add_to(&mut command),
            None if spec.is_group() => command.inherit_hook_variables(),
            None => {}
        }
        Some(command)
    }
}

fn duration(interval: Interval) -> DurationInfo {
    DurationInfo { nanoseconds: interval.0.as_nanos().try_into().unwrap_or(i64::MAX) }
}

fn limits(spec: &Spec) -> impl Iterator<Item = (String, value::Scalar)> {
    let limits = [("cpus", spec.limits.cpus), ("mem", spec.limits.mem.map(|size| size.0.into()))];
    limits.into_iter().filter_map(|(name, limit)| Some((name.to_owned(), value::Scalar { value: limit? })))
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

fn secret_variable(name: String, secret: &Secret) -> Variable {
    Variable {
        name,
        r#type: Some(variable::Type::Secret.into()),
        value: None,
        secret: Some(wire_secret(secret.clone())),
    }
}

fn wire_secret(Secret { value, reference, key }: Secret) -> v1::Secret {
    v1::Secret {
        r#type: Some(if value.is_some() { secret::Type::Value } else { secret::Type::Reference }.into()),
        value: value.map(|text| secret::Value { data: text.into() }),
        reference: reference.map(|name| secret::Reference { name, key }),
    }
}
