//! The standard input of a command that clients can attach to.

use std::fs::{File, Metadata};
use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use mesos_linux::mounts::{Missing, PathHandle, Tree, isolate_mount_propagation};
use mesos_linux::namespaces::Namespace;
use nix::unistd::{dup2_stderr, dup2_stdin, dup2_stdout};

use super::{HelperError, Spec, confine};
use crate::launch_info::LaunchInfo;
use crate::runtime::ContainerDir;
use crate::terminal;

/// The pipe or terminal prepared for the command. Most containers have none.
pub(super) struct Stdin(Option<Connection>);

struct Connection {
    file: File,
    path: PathBuf,
    is_terminal: bool,
}

impl Stdin {
    /// Opens the pipe or terminal. The supervisor holds it open until then.
    pub(super) fn open(directory: &ContainerDir, spec: &Spec) -> Result<Self, HelperError> {
        let Some(switchboard) = &spec.switchboard else { return Ok(Self(None)) };
        let place = directory.file(ContainerDir::STDIN);
        let is_terminal = switchboard.terminal;
        let opened = if is_terminal { terminal::open(&place) } else { File::open(&place) };
        let file = opened.map_err(HelperError::setup(format!("open {}", place.display())))?;
        Ok(Self(Some(Connection { file, path: place, is_terminal })))
    }

    /// Returns a mount of the terminal for a process with `ProcessOptions`, whose `/dev/pts` lacks it.
    pub(super) fn console(&self, info: &LaunchInfo) -> Option<Tree> {
        let connection = self.0.as_ref().filter(|it| it.is_terminal && info.process.is_some())?;
        Tree::of(&PathHandle::at(&connection.path).ok()?).ok()
    }

    /// Opens the terminal again as the container's `/dev/console`, so that programs can find its name. It also works
    /// without one.
    pub(super) fn through_console(mut self, console: Option<Tree>) -> Self {
        if let Some((connection, console)) = self.0.as_mut().zip(console)
            && let Ok(reopened) = open_console(console)
            && reopened.metadata().ok().map(identity) == connection.file.metadata().ok().map(identity)
        {
            connection.file = reopened;
        }
        self
    }

    /// Makes the terminal, if any, the controlling terminal of this process's new session.
    pub(super) fn take_control(&self) -> Result<(), HelperError> {
        match &self.0 {
            Some(Connection { file, is_terminal: true, .. }) => {
                terminal::take_control(file).map_err(HelperError::setup("set the controlling terminal"))
            }
            _ => Ok(()),
        }
    }

    /// Redirects standard input. A terminal also replaces standard output and standard error.
    pub(super) fn connect(self) -> Result<(), HelperError> {
        let Some(Connection { file, is_terminal, .. }) = self.0 else { return Ok(()) };
        let connect = || -> io::Result<()> {
            dup2_stdin(&file)?;
            if is_terminal {
                dup2_stdout(&file)?;
                dup2_stderr(&file)?;
            }
            Ok(())
        };
        connect().map_err(HelperError::setup("redirect standard input"))
    }
}

fn identity(file: Metadata) -> (u64, u64) {
    (file.dev(), file.ino())
}

fn open_console(console: Tree) -> io::Result<File> {
    // A debug container shares its target's mounts until here.
    Namespace::Mount.create().and_then(|()| isolate_mount_propagation()).map_err(io::Error::other)?;
    let path = Path::new("/dev/console");
    console.attach(&confine::in_root(path, Missing::MakeFile)?, false)?;
    terminal::open(path)
}
