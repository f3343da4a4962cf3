//! The form in which the log stores a job's definition. It is independent of the file format.
//!
//! Every version must be able to take over from a newer one, or refuse to. Two rules ensure that:
//!
//! * A key that format 1 lacks is written only if the job uses it.
//! * An unknown key is an error, because a server that ignored it would run other tasks than the job describes.
//!
//! The other parts of the state ignore unknown fields, so a new field there must be safe to lose.

use std::collections::BTreeMap;
use std::sync::Arc;

use mesos_job_api::spec::{
    self, Edition, ImageUser, Interval, Kind, Missed, Mode, Network, OnChange, Overlap, Parameter, Port,
    Promotion, Protocol, Size, Source, Spec, is_default,
};
use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

pub(crate) fn serialize<S: Serializer>(spec: &Arc<Spec>, serializer: S) -> Result<S::Ok, S::Error> {
    Definition::from(Spec::clone(spec)).serialize(serializer)
}

pub(crate) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Arc<Spec>, D::Error> {
    let spec = Spec::try_from(Definition::deserialize(deserializer)?).map_err(Error::custom)?;
    Ok(Arc::new(spec))
}

/// Returns the stored bytes of a definition.
pub(crate) fn encode(spec: Spec) -> Vec<u8> {
    serde_json::to_vec(&Definition::from(spec))
        .expect("a definition has only string keys and valid durations")
}

/// Declares the stored form of a table whose fields have the same types in the file, and the conversions. A new
/// field of the file does not compile until it is listed here.
macro_rules! table {
    ($name:ident { $($(#[$attribute:meta])* $field:ident: $type:ty),* $(,)? }) => {
        #[derive(PartialEq, Serialize, Deserialize)]
        #[serde(deny_unknown_fields)]
        struct $name {
            $($(#[$attribute])* $field: $type),*
        }

        impl From<spec::$name> for $name {
            fn from(spec::$name { $($field),* }: spec::$name) -> Self {
                Self { $($field),* }
            }
        }

        impl From<$name> for spec::$name {
            fn from($name { $($field),* }: $name) -> Self {
                Self { $($field),* }
            }
        }
    };
}

table!(Requests { cpus: f64, mem: Size, disk: Size, gpus: u16 });
table!(Limits { cpus: Option<f64>, mem: Option<Size> });
table!(Secret { value: Option<String>, reference: Option<String>, key: Option<String> });
table!(Schedule {
    cron: String,
    time_zone: Option<String>,
    overlap: Overlap,
    missed: Missed,
    #[serde(default, skip_serializing_if = "is_default")]
    every: Option<Interval>,
});
table!(Placement { attributes: BTreeMap<String, String>, spread: Option<String>, max_per_agent: Option<u32> });
table!(Health {
    port: Option<String>,
    path: Option<String>,
    command: Option<String>,
    interval: Interval,
    timeout: Interval,
    grace_period: Interval,
    failures: u32,
    #[serde(default, skip_serializing_if = "is_default")]
    https: bool,
    #[serde(default, skip_serializing_if = "is_default")]
    headers: BTreeMap<String, String>,
    #[serde(default, skip_serializing_if = "is_default")]
    args: Vec<String>,
});
table!(Readiness {
    port: Option<String>,
    path: Option<String>,
    https: bool,
    headers: BTreeMap<String, String>,
    command: Option<String>,
    interval: Interval,
    timeout: Interval,
    #[serde(default, skip_serializing_if = "is_default")]
    args: Vec<String>,
});
table!(Restart {
    retries: Option<u32>,
    delay: Interval,
    max_delay: Interval,
    #[serde(skip_serializing_if = "Option::is_none")]
    unreachable_delay: Option<Interval>,
});
table!(Update {
    parallel: Option<u32>,
    min_healthy: Option<u32>,
    healthy_for: Interval,
    drain_delay: Interval,
    max_failures: u32,
    timeout: Interval,
    auto_rollback: bool,
    #[serde(default, skip_serializing_if = "is_default")]
    canaries: u32,
    #[serde(default, skip_serializing_if = "is_default")]
    promote: Promotion,
    #[serde(default, skip_serializing_if = "is_default")]
    stop_first: bool,
});

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Definition {
    name: String,
    kind: Kind,
    count: u32,
    command: Option<String>,
    args: Vec<String>,
    image: Option<String>,
    user: Option<String>,
    role: String,
    uris: Vec<String>,
    timeout: Option<Interval>,
    kill_grace_period: Interval,
    resources: Requests,
    limits: Limits,
    env: BTreeMap<String, String>,
    secrets: BTreeMap<String, Secret>,
    ports: BTreeMap<String, u16>,
    volumes: Vec<Volume>,
    health: Option<Health>,
    placement: Placement,
    restart: Restart,
    update: Update,
    schedule: Option<Schedule>,
    #[serde(default, skip_serializing_if = "is_default")]
    manual: bool,
    #[serde(default, skip_serializing_if = "is_default")]
    entrypoint_args: Vec<String>,
    #[serde(default, skip_serializing_if = "is_default")]
    expand: bool,
    /// The defaults of the parameters.
    #[serde(default, skip_serializing_if = "is_default")]
    parameters: BTreeMap<String, Option<String>>,
    #[serde(default, skip_serializing_if = "is_default")]
    network: Network,
    #[serde(default, skip_serializing_if = "is_default")]
    port_mappings: BTreeMap<String, PortMapping>,
    #[serde(default, skip_serializing_if = "is_default")]
    files: Vec<File>,
    #[serde(default, skip_serializing_if = "is_default")]
    init: Vec<Member>,
    #[serde(default, skip_serializing_if = "is_default")]
    sidecars: Vec<Member>,
    #[serde(default, skip_serializing_if = "is_default")]
    readiness: Option<Readiness>,
    #[serde(default, skip_serializing_if = "is_default")]
    priority: i32,
    #[serde(default, skip_serializing_if = "is_default")]
    edition: Edition,
    #[serde(default, skip_serializing_if = "is_default")]
    image_credentials: Option<String>,
    #[serde(default, skip_serializing_if = "is_default")]
    image_user: Option<ImageUser>,
    #[serde(default, skip_serializing_if = "is_default")]
    stop_signal: Option<String>,
    #[serde(default, skip_serializing_if = "is_default")]
    working_dir: Option<String>,
}

/// What a port has besides its number on the agent.
#[derive(Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct PortMapping {
    container: Option<u16>,
    protocol: Protocol,
}

#[derive(PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    path: String,
    template: Option<String>,
    on_change: OnChange,
    #[serde(default, skip_serializing_if = "is_default")]
    on_edit: OnChange,
    #[serde(default, skip_serializing_if = "is_default")]
    literal: bool,
    #[serde(default, skip_serializing_if = "is_default")]
    mode: Option<Mode>,
    /// Derived from the template. It is part of the fingerprint in the labels of running tasks.
    #[serde(default, skip_serializing_if = "is_default")]
    has_newer_syntax: bool,
}

#[derive(PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Member {
    name: String,
    image: Option<String>,
    command: Option<String>,
    args: Vec<String>,
    entrypoint_args: Vec<String>,
    env: BTreeMap<String, String>,
    resources: Requests,
    #[serde(default, skip_serializing_if = "is_default")]
    restart_alone: bool,
    #[serde(default, skip_serializing_if = "is_default")]
    stop_signal: Option<String>,
    #[serde(default, skip_serializing_if = "is_default")]
    working_dir: Option<String>,
}

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Volume {
    path: String,
    size: Option<Size>,
    name: Option<String>,
    host_path: Option<String>,
    read_only: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    id: Option<String>,
    /// The absolute path of a persistent volume, which format 1 must not read as `path`.
    #[serde(skip_serializing_if = "Option::is_none")]
    image_path: Option<String>,
    #[serde(default, skip_serializing_if = "is_default")]
    temporary: bool,
}

impl From<Spec> for Definition {
    fn from(spec: Spec) -> Self {
        let mapping = |port: &Port| PortMapping { container: port.container, protocol: port.protocol };
        let mappings = spec.ports.iter().map(|(name, port)| (name.clone(), mapping(port)));
        Self {
            name: spec.name,
            kind: spec.kind,
            count: spec.count,
            command: spec.command,
            args: spec.args,
            image: spec.image,
            user: spec.user,
            role: spec.role,
            uris: spec.uris,
            timeout: spec.timeout,
            kill_grace_period: spec.kill_grace_period,
            resources: spec.resources.into(),
            limits: spec.limits.into(),
            env: spec.env,
            secrets: spec.secrets.into_iter().map(|(name, secret)| (name, secret.into())).collect(),
            ports: spec.ports.iter().map(|(name, port)| (name.clone(), port.host)).collect(),
            volumes: spec.volumes.into_iter().map(Into::into).collect(),
            health: spec.health.map(Into::into),
            placement: spec.placement.into(),
            restart: spec.restart.into(),
            update: spec.update.into(),
            schedule: spec.schedule.map(Into::into),
            manual: spec.manual,
            entrypoint_args: spec.entrypoint_args,
            expand: spec.expand,
            parameters: spec
                .parameters
                .into_iter()
                .map(|(name, parameter)| (name, parameter.default))
                .collect(),
            network: spec.network,
            port_mappings: mappings.filter(|(_, mapping)| !is_default(mapping)).collect(),
            files: spec.files.into_iter().map(Into::into).collect(),
            init: spec.init.into_iter().map(Into::into).collect(),
            sidecars: spec.sidecars.into_iter().map(Into::into).collect(),
            readiness: spec.readiness.map(Into::into),
            priority: spec.priority,
            edition: spec.edition,
            image_credentials: spec.image_credentials,
            image_user: spec.image_user,
            stop_signal: spec.stop_signal,
            working_dir: spec.working_dir,
        }
    }
}

impl TryFrom<Definition> for Spec {
    type Error = &'static str;

    fn try_from(stored: Definition) -> Result<Self, Self::Error> {
        let port = |(name, host): (String, u16)| {
            let PortMapping { container, protocol } =
                stored.port_mappings.get(&name).copied().unwrap_or_default();
            (name, Port { host, container, protocol })
        };
        Ok(Self {
            name: stored.name,
            kind: stored.kind,
            count: stored.count,
            // It applies only to the request that carries the file.
            keep_count: false,
            command: stored.command,
            args: stored.args,
            image: stored.image,
            user: stored.user,
            role: stored.role,
            uris: stored.uris,
            timeout: stored.timeout,
            kill_grace_period: stored.kill_grace_period,
            resources: stored.resources.into(),
            limits: stored.limits.into(),
            env: stored.env,
            secrets: stored.secrets.into_iter().map(|(name, secret)| (name, secret.into())).collect(),
            ports: stored.ports.into_iter().map(port).collect(),
            volumes: stored.volumes.into_iter().map(TryInto::try_into).collect::<Result<_, _>>()?,
            health: stored.health.map(Into::into),
            placement: stored.placement.into(),
            restart: stored.restart.into(),
            update: stored.update.into(),
            schedule: stored.schedule.map(Into::into),
            manual: stored.manual,
            entrypoint_args: stored.entrypoint_args,
            expand: stored.expand,
            parameters: stored
                .parameters
                .into_iter()
                .map(|(name, default)| (name, Parameter { default }))
                .collect(),
            network: stored.network,
            files: stored.files.into_iter().map(Into::into).collect(),
            init: stored.init.into_iter().map(Into::into).collect(),
            sidecars: stored.sidecars.into_iter().map(Into::into).collect(),
            readiness: stored.readiness.map(Into::into),
            priority: stored.priority,
            edition: stored.edition,
            image_credentials: stored.image_credentials,
            image_user: stored.image_user,
            stop_signal: stored.stop_signal,
            working_dir: stored.working_dir,
        })
    }
}

impl From<spec::File> for File {
    fn from(file: spec::File) -> Self {
        let has_newer_syntax = file.has_newer_syntax();
        let spec::File { path, template, on_change, on_edit, literal, mode, source: _ } = file;
        Self { path, template, on_change, on_edit, literal, mode, has_newer_syntax }
    }
}

impl From<File> for spec::File {
    fn from(stored: File) -> Self {
        let File { path, template, on_change, on_edit, literal, mode, has_newer_syntax: _ } = stored;
        Self { path, template, on_change, on_edit, literal, mode, source: None }
    }
}

impl From<spec::Member> for Member {
    fn from(member: spec::Member) -> Self {
        let spec::Member {
            name,
            image,
            command,
            args,
            entrypoint_args,
            env,
            resources,
            restart_alone,
            stop_signal,
            working_dir,
        } = member;
        Self {
            name,
            image,
            command,
            args,
            entrypoint_args,
            env,
            resources: resources.into(),
            restart_alone,
            stop_signal,
            working_dir,
        }
    }
}

impl From<Member> for spec::Member {
    fn from(stored: Member) -> Self {
        let Member {
            name,
            image,
            command,
            args,
            entrypoint_args,
            env,
            resources,
            restart_alone,
            stop_signal,
            working_dir,
        } = stored;
        Self {
            name,
            image,
            command,
            args,
            entrypoint_args,
            env,
            resources: resources.into(),
            restart_alone,
            stop_signal,
            working_dir,
        }
    }
}

impl From<spec::Volume> for Volume {
    fn from(volume: spec::Volume) -> Self {
        let mut stored = Self {
            path: volume.path.clone(),
            size: None,
            name: None,
            host_path: None,
            read_only: volume.read_only,
            id: None,
            image_path: None,
            temporary: false,
        };
        if volume.is_persistent() && volume.has_absolute_path() {
            stored.path = volume.directory();
            stored.image_path = Some(volume.path);
        }
        match volume.source {
            Source::Local { size, id } => Self { size: Some(size), id, ..stored },
            Source::Named { name } => Self { name: Some(name), ..stored },
            Source::HostPath { path } => Self { host_path: Some(path), ..stored },
            Source::Temporary => Self { temporary: true, ..stored },
        }
    }
}

impl TryFrom<Volume> for spec::Volume {
    type Error = &'static str;

    fn try_from(stored: Volume) -> Result<Self, Self::Error> {
        let source = match (stored.size, stored.name, stored.host_path) {
            (Some(size), None, None) => Source::Local { size, id: stored.id },
            (None, Some(name), None) => Source::Named { name },
            (None, None, Some(path)) => Source::HostPath { path },
            (None, None, None) if stored.temporary => Source::Temporary,
            _ => return Err("a stored volume does not have exactly one source"),
        };
        Ok(Self { path: stored.image_path.unwrap_or(stored.path), source, read_only: stored.read_only })
    }
}
