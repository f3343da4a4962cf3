//! The entries of `volumes`.

use serde::{Deserialize, Serialize};

use super::Size;

/// A directory that is mounted into the containers of an instance.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(try_from = "Table", into = "Table")]
pub struct Volume {
    /// The path in the container.
    pub path: String,
    /// Where the data is.
    pub source: Source,
    /// Whether it is mounted read-only.
    pub read_only: bool,
}

/// The origin of a volume's data.
#[derive(Clone, Debug, PartialEq)]
pub enum Source {
    /// A volume that the server creates for each instance, on the disk of its agent.
    Local {
        /// Its size.
        size: Size,
        /// Identifies the volume within its instance. Derived from the path by default.
        id: Option<String>,
    },
    /// An existing volume.
    Named {
        /// Its name, in which `{instance}` stands for the index.
        name: String,
    },
    /// A directory of the agent.
    HostPath {
        /// Its absolute path.
        path: String,
    },
    /// An empty directory that a task shares with its init steps and sidecars, and that ends with it.
    Temporary,
}

impl Volume {
    /// Returns whether the server creates the volume.
    pub fn is_local(&self) -> bool {
        matches!(self.source, Source::Local { .. })
    }

    /// Returns whether the volume is a resource of one agent.
    pub fn is_persistent(&self) -> bool {
        matches!(self.source, Source::Local { .. } | Source::Named { .. })
    }

    /// Returns whether it is mounted at an absolute path, and not in the sandbox.
    pub fn has_absolute_path(&self) -> bool {
        self.path.starts_with('/')
    }

    /// Returns the name of a persistent volume's directory in the sandbox. An absolute path is mounted from there.
    pub fn directory(&self) -> String {
        self.path.trim_matches('/').replace('/', ".")
    }

    /// Returns what identifies a local volume among those of its instance.
    pub fn local_id(&self) -> String {
        match &self.source {
            Source::Local { id: Some(id), .. } => id.clone(),
            _ => self.directory(),
        }
    }

    /// Returns the ID of an instance's volume in Mesos.
    pub fn persistence_id(&self, job: &str, index: u32) -> String {
        match &self.source {
            Source::Named { name } => name.replace("{instance}", &index.to_string()),
            _ => format!("{job}.{index}.{}", self.local_id()),
        }
    }

    /// Returns whether two volumes of one job would share a mount point or their data.
    pub(super) fn conflicts_with(&self, other: &Self) -> bool {
        if !self.is_persistent() || !other.is_persistent() {
            return self.path == other.path;
        }
        let has_same_data = match (&self.source, &other.source) {
            (Source::Named { name }, Source::Named { name: other_name }) => name == other_name,
            (Source::Local { .. }, Source::Local { .. }) => self.local_id() == other.local_id(),
            _ => false,
        };
        has_same_data || self.directory() == other.directory()
    }
}

/// A volume as the file has it.
#[derive(Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, expecting = "a table")]
struct Table {
    /// Where the volume appears: in the sandbox, or with an image at an absolute path.
    path: String,
    /// Selects a local volume for each instance, named `JOB.INSTANCE.ID`. It can grow, but its role is fixed.
    size: Option<Size>,
    /// With `size`: identifies the volume. Defaults to `path`, with `.` for each inner `/`.
    #[serde(skip_serializing_if = "Option::is_none")]
    id: Option<String>,
    /// Selects a volume from `mesos volumes create` in the job's role. `{instance}` in the name stands for
    /// the index.
    name: Option<String>,
    /// Selects a directory of the agent. This needs the `filesystem/linux` isolator.
    host_path: Option<String>,
    /// Selects an empty directory that a task shares with its init steps and sidecars, and that ends with it.
    #[serde(default, skip_serializing_if = "super::is_default")]
    temporary: bool,
    /// Whether the volume is mounted read-only. This needs the `filesystem/linux` isolator.
    #[serde(default)]
    read_only: bool,
}

impl TryFrom<Table> for Volume {
    type Error = &'static str;

    fn try_from(table: Table) -> Result<Self, Self::Error> {
        if table.id.is_some() && table.size.is_none() {
            return Err("'id' requires 'size'");
        }
        let source = match (table.size, table.name, table.host_path, table.temporary) {
            (Some(size), None, None, false) => Source::Local { size, id: table.id },
            (None, Some(name), None, false) => Source::Named { name },
            (None, None, Some(path), false) => Source::HostPath { path },
            (None, None, None, true) => Source::Temporary,
            _ => return Err("requires one of 'size', 'name', 'host_path' and 'temporary'"),
        };
        Ok(Self { path: table.path, source, read_only: table.read_only })
    }
}

impl From<Volume> for Table {
    fn from(Volume { path, source, read_only }: Volume) -> Self {
        let table =
            Self { path, size: None, id: None, name: None, host_path: None, temporary: false, read_only };
        match source {
            Source::Local { size, id } => Self { size: Some(size), id, ..table },
            Source::Named { name } => Self { name: Some(name), ..table },
            Source::HostPath { path } => Self { host_path: Some(path), ..table },
            Source::Temporary => Self { temporary: true, ..table },
        }
    }
}
