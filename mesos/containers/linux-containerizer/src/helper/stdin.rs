//! The standard input of a command that clients can attach to.

use std::fs::File;
use std::io;

use nix::unistd::{dup2_stderr, dup2_stdin, dup2_stdout};

use super::{HelperError, Spec};
use crate::runtime::ContainerDir;
use crate::terminal;

/// The pipe or terminal prepared for the command. Most containers have none.
pub(super) struct Stdin(Option<Connection>);

struct Connection {
    file: File,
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
        Ok(Self(Some(Connection { file, is_terminal })))
    }

    /// Makes the terminal, if any, the controlling terminal of this process's new session.
    pub(super) fn take_control(&self) -> Result<(), HelperError> {
        match &self.0 {
            Some(Connection { file, is_terminal: true }) => {
                terminal::take_control(file).map_err(HelperError::setup("set the controlling terminal"))
            }
            _ => Ok(()),
        }
    }

    /// Redirects standard input. A terminal also replaces standard output and standard error.
    pub(super) fn connect(self) -> Result<(), HelperError> {
        let Some(Connection { file, is_terminal }) = self.0 else { return Ok(()) };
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
