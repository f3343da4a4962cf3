//! Commands that stand in for a container which somebody else runs, such as a Docker engine.

use std::fs::File;
use std::io;

use mesos_api::v1::ContainerStatus;

use crate::Termination;
use crate::isolator::{Isolator, Launch, Problem, Subject};
use crate::launch_info::LaunchInfo;
use crate::runtime::{ContainerDir, TerminationRecord};

/// Tells a stand-in its runtime directory.
const DIRECTORY: &str = "MESOS_STAND_IN_DIRECTORY";

const INSTRUCTIONS: &str = "stand_in_instructions";
const STATUS: &str = "stand_in_status";
const LIMITATION: &str = "stand_in_limitation";

/// How a [stand-in](crate::ContainerConfig::stand_in) speaks with the containerizer: by files, so that the agent may
/// be away, and so that no status update waits for whoever runs the container.
#[derive(Debug, Clone)]
pub struct StandIn(ContainerDir);

impl StandIn {
    /// That of this process; `None` if it was not launched as one.
    pub fn from_env() -> Option<Self> {
        std::env::var_os(DIRECTORY).map(|path| Self(ContainerDir::at(path)))
    }

    /// What it was launched with.
    ///
    /// # Errors
    ///
    /// The file cannot be read.
    pub fn instructions(&self) -> io::Result<String> {
        Ok(self.0.read(INSTRUCTIONS)?.unwrap_or_default())
    }

    /// Makes updates of the container wait until the result is dropped. An agent updates a container before it hands
    /// a task over, so an executor that is quicker than its stand-in gets none while its status is not known.
    ///
    /// # Errors
    ///
    /// The file cannot be locked.
    pub fn hold_updates(&self) -> io::Result<File> {
        let file = File::open(self.0.file(INSTRUCTIONS))?;
        file.lock()?;
        Ok(file)
    }

    /// Tells the networks of the container.
    ///
    /// # Errors
    ///
    /// The file cannot be written.
    pub fn tell_status(&self, status: &ContainerStatus) -> io::Result<()> {
        self.0.write(STATUS, &mesos_api::json::to_string(status))
    }

    /// Tells which of its bounds the container has gone beyond.
    ///
    /// # Errors
    ///
    /// The file cannot be written.
    pub fn tell_limitation(&self, limitation: &Termination) -> io::Result<()> {
        self.0.write_json(LIMITATION, &TerminationRecord::from(limitation))
    }

    /// Tells why the container could not be launched, for its [`Termination`].
    ///
    /// # Errors
    ///
    /// The file cannot be written.
    pub fn tell_launch_failure(&self, problem: &str) -> io::Result<()> {
        self.0.write(ContainerDir::MESSAGE, problem)
    }
}

/// The other end: what a stand-in has in the place of all isolators.
pub(crate) struct Counterpart;

impl Isolator for Counterpart {
    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), Problem> {
        let directory = &launch.subject.directory;
        info.environment.insert(DIRECTORY.to_owned(), directory.path().display().to_string());
        Ok(directory.write(INSTRUCTIONS, launch.config.stand_in.as_deref().unwrap_or_default())?)
    }

    fn limitation(&self, subject: &Subject) -> Option<Termination> {
        subject.directory.read_json::<TerminationRecord>(LIMITATION).ok()?.map(Termination::from)
    }

    fn update(&self, subject: &Subject) -> Result<(), Problem> {
        // Without the file the container has just ended, and there is nobody to wait for.
        drop(StandIn(subject.directory.clone()).hold_updates());
        Ok(())
    }

    fn status(&self, subject: &Subject, status: &mut ContainerStatus) -> Result<(), Problem> {
        if let Some(text) = subject.directory.read(STATUS)? {
            status.network_infos = mesos_api::json::from_str::<ContainerStatus>(&text)?.network_infos;
        }
        Ok(())
    }
}
