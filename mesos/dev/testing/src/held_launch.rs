//! Pauses a container launch just before its command would run.

use std::fs::{self, File};
use std::io::{Read, Write};
use std::path::Path;
use std::time::Duration;

use crate::LAUNCH;

/// A container's parent process, blocked on reading its launch description after the agent has finished its
/// part of the launch.
#[derive(Debug)]
pub struct HeldLaunch {
    description: Vec<u8>,
    /// The pipe from which the parent reads the description.
    pipe: File,
}

impl HeldLaunch {
    /// Returns arguments that make `/bin/sh` a launch helper that pauses the first container in
    /// `runtime_dir`. The shell replaces the description with a named pipe, then executes this program.
    ///
    /// # Panics
    ///
    /// Panics if the path of the current executable is unavailable.
    #[must_use]
    pub fn helper_arguments(runtime_dir: &Path) -> Vec<String> {
        let program =
            std::env::current_exe().expect("failed to find the current executable").display().to_string();
        let script = format!(
            "for file in {}/containers/*/launch_info; do mv $file $file.held; mkfifo $file; done; exec \"$0\" \"$@\"",
            runtime_dir.display()
        );
        vec!["-c".into(), script, program, LAUNCH.to_owned()]
    }

    /// Waits until the agent has signaled the parent to proceed. If `arrives` is false the signal is
    /// discarded, as if the agent had been killed before sending it.
    ///
    /// # Panics
    ///
    /// Panics if the helper was not started with [`helper_arguments`](Self::helper_arguments).
    #[must_use]
    pub fn wait(runtime_dir: &Path, arrives: bool) -> Self {
        let (directory, pid) = loop {
            let mut containers = fs::read_dir(runtime_dir.join("containers")).into_iter().flatten().flatten();
            let directory = containers.next().map(|entry| entry.path());
            match directory.and_then(|it| fs::read_to_string(it.join("pid")).ok().map(|pid| (it, pid))) {
                Some(found) => break found,
                None => std::thread::sleep(Duration::from_millis(5)),
            }
        };
        let hold = || {
            let place = directory.join("launch_info");
            let pipe = File::options().write(true).open(&place)?;
            fs::rename(place.with_extension("held"), &place)?;
            let mut input = File::options().read(true).write(true).open(format!("/proc/{pid}/fd/0"))?;
            let mut go = [0];
            input.read_exact(&mut go)?;
            if arrives {
                input.write_all(&go)?;
            }
            std::io::Result::Ok(Self { description: fs::read(place)?, pipe })
        };
        hold().expect("the parent is not waiting on the pipe")
    }

    /// Lets the parent proceed.
    pub fn release(mut self) {
        // It may have been killed.
        let _ = self.pipe.write_all(&self.description);
    }
}
