//! A container whose launch stands still just before its command may run.

use std::fs::{self, File};
use std::io::{Read, Write};
use std::path::Path;
use std::time::Duration;

use crate::LAUNCH;

/// The parent of a container, which waits for its description while its agent has done all that it has to.
#[derive(Debug)]
pub struct HeldLaunch {
    description: Vec<u8>,
    /// Where the parent reads that.
    pipe: File,
}

impl HeldLaunch {
    /// The arguments with which `/bin/sh` is a helper that holds the first container in a runtime directory: it puts a pipe
    /// in the place of the description, and turns into this program.
    ///
    /// # Panics
    ///
    /// This program has no path.
    #[must_use]
    pub fn helper_arguments(runtime_dir: &Path) -> Vec<String> {
        let program = std::env::current_exe().expect("this program has a path").display().to_string();
        let script = format!(
            "for file in {}/containers/*/launch_info; do mv $file $file.held; mkfifo $file; done; exec \"$0\" \"$@\"",
            runtime_dir.display()
        );
        vec!["-c".into(), script, program, LAUNCH.to_owned()]
    }

    /// Waits until the agent has told the parent to go on. Unless that `arrives`, it is as if the agent had been killed
    /// before.
    ///
    /// # Panics
    ///
    /// The helper is another one.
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
        hold().expect("the parent waits at the pipe")
    }

    /// Lets the parent go on.
    pub fn release(mut self) {
        // It may have been killed.
        let _ = self.pipe.write_all(&self.description);
    }
}
