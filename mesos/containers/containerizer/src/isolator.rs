//! What keeps a container to itself, in one respect each: the trait, and the table of all there are.

mod cgroups;
mod debts;
mod disk;
mod docker;
mod filesystem;
mod gpu;
mod kept;
mod linux;
pub(crate) mod module;
mod namespaces;
mod network;
mod posix;
mod secrets;
mod table;
mod volumes;

use std::error::Error;
use std::pin::Pin;

use mesos_api::v1::{ContainerStatus, ResourceStatistics};

use crate::helper::Spec;
use crate::id::Id;
use crate::isolation::IsolationOptions;
use crate::launch_info::LaunchInfo;
use crate::runtime::{ContainerDir, Record, RuntimeDir};
use crate::usage::Processes;
use crate::{ContainerConfig, Termination};

pub(crate) use cgroups::built_in;
pub(crate) use table::{Creation, ISOLATORS};

/// Why an isolator could not do something.
pub(crate) type Problem = Box<dyn Error + Send + Sync>;

/// What a container has gone beyond, once it does; `None` when there is nothing to watch any more.
pub(crate) type Limited = Pin<Box<dyn Future<Output = Option<Termination>> + Send>>;

/// A container as isolators know it.
#[derive(Debug, Clone)]
pub(crate) struct Subject {
    pub(crate) id: Id,
    /// What is kept about it.
    pub(crate) directory: ContainerDir,
    /// What is kept about the root container that it is in; its own for one that is none.
    pub(crate) root: ContainerDir,
    pub(crate) record: Record,
}

impl Subject {
    pub(crate) fn new(runtime: &RuntimeDir, id: &Id, record: Record) -> Self {
        Self { id: id.clone(), directory: runtime.container(id), root: runtime.container(&id.root()), record }
    }
}

/// A container that is being made.
pub(crate) struct Launch<'a> {
    pub(crate) subject: &'a Subject,
    pub(crate) config: &'a ContainerConfig,
    /// The container that it is in.
    pub(crate) parent: Option<&'a Subject>,
}

impl Launch<'_> {
    /// How the container was started that this one looks into, if it is a debug container.
    pub(crate) fn looked_into(&self) -> std::io::Result<Option<Spec>> {
        match self.parent.filter(|_| self.subject.record.debug) {
            Some(parent) => parent.directory.read_json(ContainerDir::LAUNCH_INFO),
            None => Ok(None),
        }
    }
}

/// Keeps containers within their bounds in one respect, and measures them in it.
///
/// The names are those of Mesos, but for `isolate`: a container's first process moves itself into what was prepared
/// for it, before anything of its command can run, so nobody has to do it from outside.
///
/// All methods may block. Those about one container are called one after another, those about several at the same
/// time. What must outlive the agent is in the kernel, or in the container's directory.
pub(crate) trait Isolator: Send + Sync {
    /// Takes up containers of before the agent's restart, parents first.
    fn recover(&self, _subjects: &[Subject]) -> Result<(), Problem> {
        Ok(())
    }

    /// Makes ready what the container needs, and says what its first process must do.
    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), Problem>;

    /// What tells when the container goes beyond its bounds. Called once for each that is launched or recovered.
    fn watch(&self, _subject: &Subject) -> Option<Limited> {
        None
    }

    /// What the container has gone beyond up to now. Asked when it has ended, as that can be quicker than the watch.
    fn limitation(&self, _subject: &Subject) -> Option<Termination> {
        None
    }

    /// Makes its bounds those that its record says.
    fn update(&self, _subject: &Subject) -> Result<(), Problem> {
        Ok(())
    }

    /// Adds what it measures.
    fn usage(
        &self,
        _subject: &Subject,
        _processes: &Processes,
        _statistics: &mut ResourceStatistics,
    ) -> Result<(), Problem> {
        Ok(())
    }

    /// Adds what it knows about the container.
    fn status(&self, _subject: &Subject, _status: &mut ContainerStatus) -> Result<(), Problem> {
        Ok(())
    }

    /// Leaves nothing of the container behind, whose processes have ended. Nothing was prepared is as good.
    fn cleanup(&self, _subject: &Subject) -> Result<(), Problem> {
        Ok(())
    }

    /// Tries again what `cleanup` could not do. Called after recovery and from time to time, beside all other methods.
    fn tidy(&self, _runtime: &RuntimeDir) -> Result<(), Problem> {
        Ok(())
    }
}

/// Makes an isolator, or says what the machine lacks and what to do about it.
pub(crate) type Create = fn(&IsolationOptions) -> Result<Box<dyn Isolator>, Problem>;
