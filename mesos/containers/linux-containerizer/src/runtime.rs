//! The layout of container state in `--runtime_dir`.
//!
//! `containers/<id>/` holds a container's files, and `containers/<child>/` those of the containers
//! nested in it:
//!
//! | file | written by | contents |
//! |---|---|---|
//! | `config` | agent | the state needed for recovery: [`Record`] |
//! | `launch_info` | agent | the helper's launch description: [`Spec`](crate::helper::Spec) |
//! | `pid` | agent | the helper's pid |
//! | `start_time` | agent | the helper's start time, to detect pid reuse |
//! | `download` | helper | the progress of the URI that is being fetched |
//! | `command_pid` | helper | the command's pid |
//! | `message` | helper | why the command could not be started |
//! | `stdin` | helper | the command's standard input or terminal, if clients can attach |
//! | `switchboard` | helper | the socket for attaching to the input and output |
//! | `status` | helper | [`Progress`]: created before the command starts, then overwritten with its wait status |
//! | `termination` | agent | the termination of a nested or standalone container |

use std::collections::BTreeSet;
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use mesos_api::v1;
use mesos_containerizer_api::{Id, Limits};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::isolation::Placement;
use crate::{ContainerClass, Termination, Volume};

/// Far larger than any of these files, unless it contains a huge environment.
const FILE_SIZE_MAX: u64 = 64 << 20;

/// The runtime directory of all containers.
#[derive(Debug, Clone)]
pub(crate) struct RuntimeDir {
    path: PathBuf,
}

impl RuntimeDir {
    pub(crate) fn new(path: &Path) -> Self {
        // Make the path absolute, because helpers have a different working directory.
        Self { path: std::path::absolute(path).unwrap_or_else(|_| path.to_owned()) }
    }

    /// Returns the name of the abstract socket that serves process lists. It is the same after a restart.
    pub(crate) fn process_list_socket(&self) -> String {
        format!("mesos-processes-{:08x}", crc32fast::hash(self.path.as_os_str().as_encoded_bytes()))
    }

    pub(crate) fn container(&self, id: &Id) -> ContainerDir {
        let mut path = self.path.clone();
        for name in id.names() {
            path.push("containers");
            path.push(name);
        }
        ContainerDir { path }
    }

    /// Returns the IDs of all containers that have a directory, parents first.
    pub(crate) fn list(&self) -> io::Result<Vec<Id>> {
        let mut found = Vec::new();
        let mut waiting = vec![(self.path.clone(), Vec::new())];
        while let Some((path, names)) = waiting.pop() {
            let entries = match std::fs::read_dir(path.join("containers")) {
                Ok(entries) => entries,
                Err(error) if error.kind() == io::ErrorKind::NotFound => continue,
                Err(error) => return Err(error),
            };
            for entry in entries {
                let entry = entry?;
                let Ok(name) = entry.file_name().into_string() else { continue };
                let mut names: Vec<String> = names.clone();
                names.push(name);
                // Skip entries that are not valid container IDs.
                let Some(id) = Id::from_names(names.clone()) else { continue };
                if entry.file_type()?.is_dir() {
                    found.push(id);
                    waiting.push((entry.path(), names));
                }
            }
        }
        found.sort();
        Ok(found)
    }
}

/// Returns whether `runtime_dir` has the state of a container whose sandbox is in `work_dir`. Blocks the calling thread.
#[must_use]
pub fn has_containers_in(runtime_dir: &Path, work_dir: &Path) -> bool {
    let (runtime, Ok(work_dir)) = (RuntimeDir::new(runtime_dir), work_dir.canonicalize()) else {
        return false;
    };
    let record = |id: &Id| runtime.container(id).read_json::<Record>(ContainerDir::CONFIG).ok()?;
    runtime.list().unwrap_or_default().iter().filter_map(record).any(|it| it.directory.starts_with(&work_dir))
}

/// The runtime directory of one container.
#[derive(Debug, Clone)]
pub(crate) struct ContainerDir {
    path: PathBuf,
}

impl ContainerDir {
    pub(crate) const CONFIG: &'static str = "config";
    pub(crate) const LAUNCH_INFO: &'static str = "launch_info";
    pub(crate) const PID: &'static str = "pid";
    pub(crate) const START_TIME: &'static str = "start_time";
    pub(crate) const COMMAND_PID: &'static str = "command_pid";
    pub(crate) const DOWNLOAD: &'static str = "download";
    pub(crate) const MESSAGE: &'static str = "message";
    pub(crate) const STATUS: &'static str = "status";
    pub(crate) const TERMINATION: &'static str = "termination";
    pub(crate) const STDIN: &'static str = "stdin";
    pub(crate) const SWITCHBOARD: &'static str = "switchboard";

    pub(crate) fn at(path: impl Into<PathBuf>) -> Self {
        Self { path: path.into() }
    }

    pub(crate) fn path(&self) -> &Path {
        &self.path
    }

    pub(crate) fn file(&self, name: &str) -> PathBuf {
        self.path.join(name)
    }

    /// Creates the directory, accessible only to the agent's user because it stores environment variables.
    pub(crate) fn create(&self) -> io::Result<()> {
        use std::os::unix::fs::DirBuilderExt;
        std::fs::DirBuilder::new().recursive(true).mode(0o700).create(&self.path)
    }

    pub(crate) fn remove(&self) -> io::Result<()> {
        stout::fs::remove_dir(&self.path)
    }

    pub(crate) fn write(&self, name: &str, text: &str) -> io::Result<()> {
        stout::fs::write_atomic(self.file(name), text.as_bytes())
    }

    /// Reads a file as text. Returns `None` if it is missing or empty.
    pub(crate) fn read(&self, name: &str) -> io::Result<Option<String>> {
        match stout::fs::read_text(self.file(name), FILE_SIZE_MAX) {
            Ok(text) => Ok((!text.is_empty()).then_some(text)),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
            Err(error) => Err(error),
        }
    }

    /// Reads a file as a number. Returns `None` if it is missing or empty.
    pub(crate) fn read_number<T: std::str::FromStr>(&self, name: &str) -> io::Result<Option<T>> {
        let Some(text) = self.read(name)? else { return Ok(None) };
        let invalid = || invalid(&self.file(name), "expected a number");
        text.trim().parse().map(Some).map_err(|_| invalid())
    }

    pub(crate) fn write_json<T: Serialize>(&self, name: &str, value: &T) -> io::Result<()> {
        let text = serde_json::to_string(value).map_err(io::Error::other)?;
        self.write(name, &text)
    }

    pub(crate) fn read_json<T: DeserializeOwned>(&self, name: &str) -> io::Result<Option<T>> {
        let Some(text) = self.read(name)? else { return Ok(None) };
        let value =
            serde_json::from_str(&text).map_err(|error| invalid(&self.file(name), &error.to_string()))?;
        Ok(Some(value))
    }
}

fn invalid(path: &Path, problem: &str) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, format!("failed to read {}: {problem}", path.display()))
}

/// The progress of a container's command, as recorded in the `status` file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Progress {
    /// The agent never released the helper, so the command did not start.
    NotBegun,
    /// The command may have run.
    Begun,
    /// The command exited with this wait status.
    Exited(i32),
}

impl Progress {
    /// All values have the same length, so that the final write needs no additional disk space.
    const LENGTH: usize = 11;

    pub(crate) fn status(self) -> Option<i32> {
        match self {
            Progress::Exited(status) => Some(status),
            Progress::NotBegun | Progress::Begun => None,
        }
    }
}

impl ContainerDir {
    /// Checkpoints that the command is about to start.
    pub(crate) fn begin(&self) -> io::Result<()> {
        self.write(Self::STATUS, &format!("{:<1$}\n", "begun", Progress::LENGTH))
    }

    /// Checkpoints the wait status by overwriting the file that [`begin`](Self::begin) created, which works
    /// even if the disk has filled up.
    pub(crate) fn end(&self, status: i32) -> io::Result<()> {
        let text = format!("{status:<0$}\n", Progress::LENGTH);
        match std::fs::OpenOptions::new().write(true).open(self.file(Self::STATUS)) {
            Ok(mut file) => file.write_all(text.as_bytes()).and_then(|()| file.sync_data()),
            Err(error) if error.kind() == io::ErrorKind::NotFound => self.write(Self::STATUS, &text),
            Err(error) => Err(error),
        }
    }

    /// Apache Mesos writes a `pid` file too, but no start time, and no JSON in `config`.
    pub(crate) fn is_from_apache_mesos(&self) -> bool {
        let has_record = matches!(self.read_json::<Record>(Self::CONFIG), Ok(Some(_)));
        self.file(Self::PID).exists() && !self.file(Self::START_TIME).exists() && !has_record
    }

    pub(crate) fn progress(&self) -> io::Result<Progress> {
        let text = self.read(Self::STATUS)?;
        Ok(match text.as_deref().map(str::trim).map(str::parse) {
            // Older helpers wrote no initial status, but did write the command's pid.
            None if self.file(Self::COMMAND_PID).exists() || self.is_from_apache_mesos() => Progress::Begun,
            None => Progress::NotBegun,
            Some(Ok(status)) => Progress::Exited(status),
            Some(Err(_)) => Progress::Begun,
        })
    }
}

/// The checkpointed state that a restarted agent needs to recover a container.
#[derive(Debug, Clone, PartialEq, Default, Serialize, Deserialize)]
pub(crate) struct Record {
    pub(crate) directory: PathBuf,
    pub(crate) user: Option<String>,
    pub(crate) debug: bool,
    pub(crate) standalone: bool,
    /// Whether clients can attach to its input and output.
    #[serde(default)]
    pub(crate) attachable: bool,
    #[serde(default)]
    pub(crate) resources: Resources,
    #[serde(default)]
    pub(crate) volumes: BTreeSet<Volume>,
    /// Its root filesystem, if different from the host's.
    #[serde(default)]
    pub(crate) rootfs: Option<PathBuf>,
    /// Whether it is a nested container with its own resources, or a descendant of one.
    #[serde(default)]
    pub(crate) bounded_apart: bool,
    /// The hard limits, where they differ from the resources.
    #[serde(default)]
    pub(crate) limits: Limits,
    /// Whether its command is a proxy process for a container in an external runtime.
    #[serde(default)]
    pub(crate) stand_in: bool,
    /// Whether it, or the container that it debugs, has an image.
    #[serde(default)]
    pub(crate) has_image: bool,
    /// The cgroups of its root container.
    #[serde(default)]
    pub(crate) placement: Placement,
    /// Whether the owners of its volumes are left to a process with `ProcessOptions`.
    #[serde(default)]
    pub(crate) keeps_volume_owners: bool,
    /// Whether it was launched by a release that enforces disk sizes by default.
    #[serde(default)]
    pub(crate) has_enforced_size: bool,
}

impl Record {
    /// Returns whether the container's resources mark a volume as read-only, which is possible for shared
    /// volumes.
    pub(crate) fn is_read_only(&self, volume: &Volume) -> bool {
        let mut given = self.resources.iter().filter_map(|resource| resource.disk.as_ref()?.volume.as_ref());
        given.any(|given| {
            Path::new(&given.container_path) == volume.path && given.mode() == v1::volume::Mode::Ro
        })
    }

    /// Returns the container's read-only volumes.
    pub(crate) fn read_only_volumes(&self) -> impl Iterator<Item = &Volume> {
        self.volumes.iter().filter(|volume| self.is_read_only(volume))
    }

    pub(crate) fn class(&self) -> ContainerClass {
        if self.debug { ContainerClass::Debug } else { ContainerClass::Default }
    }
}

/// The resources allocated to a container.
#[derive(Debug, Clone, PartialEq, Default)]
pub(crate) struct Resources(Vec<v1::Resource>);

impl From<Vec<v1::Resource>> for Resources {
    fn from(resources: Vec<v1::Resource>) -> Self {
        Self(resources)
    }
}

impl Serialize for Resources {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(self.0.iter().map(mesos_api::json::to_value))
    }
}

impl<'de> Deserialize<'de> for Resources {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let values = Vec::<serde_json::Value>::deserialize(deserializer)?;
        let resources = values.iter().map(mesos_api::json::from_value).collect::<Result<_, _>>();
        resources.map(Self).map_err(serde::de::Error::custom)
    }
}

impl Resources {
    pub(crate) fn iter(&self) -> impl Iterator<Item = &v1::Resource> {
        self.0.iter()
    }

    /// Returns whether any resource with this name is revocable.
    pub(crate) fn has_revocable(&self, name: &str) -> bool {
        self.0.iter().any(|resource| resource.name == name && resource.revocable.is_some())
    }

    /// Returns whether these have more of any scalar resource than `other`.
    pub(crate) fn exceed(&self, other: &Self) -> bool {
        self.iter().any(|resource| self.thousandths(&resource.name) > other.thousandths(&resource.name))
    }

    /// Returns the sum of a scalar resource, in the precision of Mesos.
    fn thousandths(&self, name: &str) -> f64 {
        let scalars = self.iter().filter(|it| it.name == name).filter_map(|it| it.scalar.as_ref());
        scalars.map(|scalar| (scalar.value * 1000.0).round()).sum()
    }

    pub(crate) fn limits(&self) -> Limits {
        Limits::of(&self.0)
    }
}

/// A [`Termination`] as stored in the `termination` file.
#[derive(Debug, Clone, PartialEq, Default, Serialize, Deserialize)]
pub(crate) struct TerminationRecord {
    status: Option<i32>,
    state: Option<i32>,
    reason: Option<i32>,
    message: Option<String>,
    #[serde(default)]
    never_ran: bool,
    #[serde(default)]
    limited_resources: Vec<serde_json::Value>,
}

impl From<&Termination> for TerminationRecord {
    fn from(termination: &Termination) -> Self {
        Self {
            status: termination.status,
            state: termination.state.map(|state| state as i32),
            reason: termination.reason.map(|reason| reason as i32),
            message: termination.message.clone(),
            never_ran: termination.never_ran,
            limited_resources: termination.limited_resources.iter().map(mesos_api::json::to_value).collect(),
        }
    }
}

impl From<TerminationRecord> for Termination {
    fn from(record: TerminationRecord) -> Self {
        let resources = record.limited_resources.iter();
        Self {
            status: record.status,
            state: record.state.and_then(|state| state.try_into().ok()),
            reason: record.reason.and_then(|reason| reason.try_into().ok()),
            message: record.message,
            never_ran: record.never_ran,
            limited_resources: resources
                .filter_map(|value| mesos_api::json::from_value(value).ok())
                .collect(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn scalar(name: &str, value: f64) -> v1::Resource {
        v1::Resource {
            name: name.to_owned(),
            r#type: v1::value::Type::Scalar as i32,
            scalar: Some(v1::value::Scalar { value }),
            ..Default::default()
        }
    }

    #[test]
    fn nested_containers_are_stored_inside_and_listed_after_their_parents() {
        let directory = tempfile::tempdir().unwrap();
        let runtime = RuntimeDir::new(directory.path());
        assert_eq!(runtime.list().unwrap(), []);
        let id =
            |names: &[&str]| Id::from_names(names.iter().map(|name| (*name).to_owned()).collect()).unwrap();
        for names in [&["b"][..], &["a", "c"], &["a"]] {
            runtime.container(&id(names)).create().unwrap();
        }
        std::fs::create_dir(directory.path().join("containers/not.ours")).unwrap();
        let nested = runtime.container(&id(&["a", "c"]));
        assert_eq!(nested.path(), directory.path().join("containers/a/containers/c"));
        assert_eq!(runtime.list().unwrap(), [id(&["a"]), id(&["a", "c"]), id(&["b"])]);
    }

    #[test]
    fn checkpoint_files_round_trip() {
        let directory = tempfile::tempdir().unwrap();
        let container = ContainerDir::at(directory.path());
        assert_eq!(container.read_number::<u32>(ContainerDir::PID).unwrap(), None);
        container.write(ContainerDir::PID, "42\n").unwrap();
        assert_eq!(container.read_number::<u32>(ContainerDir::PID).unwrap(), Some(42));
        container.write(ContainerDir::PID, "x").unwrap();
        let error = container.read_number::<u32>(ContainerDir::PID).unwrap_err().to_string();
        assert!(error.ends_with("/pid: expected a number"), "{error}");

        let termination = Termination {
            status: Some(9),
            state: Some(v1::TaskState::TaskFailed),
            reason: Some(v1::task_status::Reason::ContainerLimitationMemory),
            message: Some("too much".into()),
            never_ran: true,
            limited_resources: Vec::new(),
        };
        container.write_json(ContainerDir::TERMINATION, &TerminationRecord::from(&termination)).unwrap();
        let record: TerminationRecord = container.read_json(ContainerDir::TERMINATION).unwrap().unwrap();
        assert_eq!(Termination::from(record), termination);
    }

    #[test]
    fn progress_is_recorded_at_each_step() {
        let directory = tempfile::tempdir().unwrap();
        let container = ContainerDir::at(directory.path());
        assert_eq!(container.progress().unwrap(), Progress::NotBegun);
        container.begin().unwrap();
        let length = || std::fs::metadata(container.file(ContainerDir::STATUS)).unwrap().len();
        let begun = length();
        assert_eq!(container.progress().unwrap(), Progress::Begun);
        for status in [0, 3 << 8, i32::MIN] {
            container.end(status).unwrap();
            assert_eq!(container.progress().unwrap(), Progress::Exited(status));
            assert_eq!(length(), begun);
        }
    }

    #[test]
    fn limits_are_sums_over_reservations() {
        let resources = Resources(vec![scalar("cpus", 0.5), scalar("mem", 32.0), scalar("cpus", 1.0)]);
        assert_eq!(resources.limits(), Limits { cpus: Some(1.5), mem_bytes: Some(32 << 20) });
        assert_eq!(Resources::default().limits(), Limits::default());
        let text = serde_json::to_string(&resources).unwrap();
        assert_eq!(serde_json::from_str::<Resources>(&text).unwrap(), resources);
    }
}
