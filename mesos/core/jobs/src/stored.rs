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

use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::spec::{self, Interval, Kind, Missed, Overlap, Size, Source, Spec};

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
        #[derive(Serialize, Deserialize)]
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
table!(Schedule { cron: String, time_zone: Option<String>, overlap: Overlap, missed: Missed });
table!(Placement { attributes: BTreeMap<String, String>, spread: Option<String>, max_per_agent: Option<u32> });
table!(Health {
    port: Option<String>,
    path: Option<String>,
    command: Option<String>,
    interval: Interval,
    timeout: Interval,
    grace_period: Interval,
    failures: u32,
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
}

impl From<Spec> for Definition {
    fn from(spec: Spec) -> Self {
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
            ports: spec.ports,
            volumes: spec.volumes.into_iter().map(Into::into).collect(),
            health: spec.health.map(Into::into),
            placement: spec.placement.into(),
            restart: spec.restart.into(),
            update: spec.update.into(),
            schedule: spec.schedule.map(Into::into),
        }
    }
}

impl TryFrom<Definition> for Spec {
    type Error = &'static str;

    fn try_from(stored: Definition) -> Result<Self, Self::Error> {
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
            ports: stored.ports,
            volumes: stored.volumes.into_iter().map(TryInto::try_into).collect::<Result<_, _>>()?,
            health: stored.health.map(Into::into),
            placement: stored.placement.into(),
            restart: stored.restart.into(),
            update: stored.update.into(),
            schedule: stored.schedule.map(Into::into),
        })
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
        };
        if volume.is_persistent() && volume.has_absolute_path() {
            stored.path = volume.directory();
            stored.image_path = Some(volume.path);
        }
        match volume.source {
            Source::Local { size, id } => Self { size: Some(size), id, ..stored },
            Source::Named { name } => Self { name: Some(name), ..stored },
            Source::HostPath { path } => Self { host_path: Some(path), ..stored },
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
            _ => return Err("a stored volume does not have exactly one source"),
        };
        Ok(Self { path: stored.image_path.unwrap_or(stored.path), source, read_only: stored.read_only })
    }
}
