//! Runs programs on a pseudoterminal that the test controls.

use std::fs::File;
use std::io::{Read, Write};
use std::os::fd::OwnedFd;
use std::process::{Child, Command, ExitStatus};
use std::sync::{Arc, Mutex};
use std::thread;

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use rustix::pty::{OpenptFlags, grantpt, ioctl_tiocgptpeer, openpt, unlockpt};
use rustix::termios::{LocalModes, Winsize, tcgetattr, tcsetwinsize};

use super::wait::until;

/// A pseudoterminal and the program running on it.
pub(crate) struct Terminal {
    master: File,
    /// Kept open so that the terminal outlives the program.
    slave: OwnedFd,
    shown: Arc<Mutex<String>>,
    /// Number of bytes of `shown` that were already matched.
    seen: usize,
    child: Child,
}

impl Terminal {
    /// Starts a command that acquires the controlling terminal, such as [`super::mesos_in_a_session`].
    pub(crate) fn start(mut command: Command, rows: u16, columns: u16) -> Self {
        let flags = OpenptFlags::RDWR | OpenptFlags::NOCTTY | OpenptFlags::CLOEXEC;
        let master = openpt(flags).expect("a terminal");
        grantpt(&master).and_then(|()| unlockpt(&master)).expect("failed to unlock the terminal");
        let slave = ioctl_tiocgptpeer(&master, flags).expect("failed to open the terminal's peer");
        resize(&master, rows, columns);
        let side = || slave.try_clone().expect("a copy of a descriptor");
        let child = command.stdin(side()).stdout(side()).stderr(side()).spawn();
        let child = child.unwrap_or_else(|error| panic!("failed to start {command:?}: {error}"));
        let master = File::from(master);
        let shown = Arc::new(Mutex::new(String::new()));
        let (mut screen, text) = (master.try_clone().expect("a copy"), Arc::clone(&shown));
        thread::spawn(move || {
            let mut buffer = [0; 4096];
            while let Ok(count @ 1..) = screen.read(&mut buffer) {
                text.lock()
                    .expect("the lock is poisoned")
                    .push_str(&String::from_utf8_lossy(&buffer[..count]));
            }
        });
        Self { master, slave, shown, seen: 0, child }
    }

    pub(crate) fn type_in(&mut self, text: &str) {
        self.master.write_all(text.as_bytes()).expect("failed to write to the terminal");
    }

    pub(crate) fn resize(&self, rows: u16, columns: u16) {
        resize(&self.master, rows, columns);
    }

    /// Waits until `text` appears after the previous match.
    #[track_caller]
    pub(crate) fn until_shown(&mut self, text: &str) {
        let (shown, seen) = (Arc::clone(&self.shown), self.seen);
        self.seen = until(&format!("{text:?} on the terminal"), || {
            let shown = shown.lock().expect("the lock is poisoned");
            shown[seen..].find(text).map(|at| seen + at + text.len())
        });
    }

    /// Waits until `text` appears after the previous match, and returns everything up to its end.
    #[track_caller]
    pub(crate) fn read_through(&mut self, text: &str) -> String {
        let from = self.seen;
        self.until_shown(text);
        self.shown.lock().expect("the lock is poisoned")[from..self.seen].replace("\r\n", "\n")
    }

    /// Waits for the program to succeed, and returns what it printed after the previous match.
    #[track_caller]
    pub(crate) fn output(mut self) -> String {
        const END: &str = "<end of output>";
        assert!(self.wait().success(), "the program failed");
        // The marker arrives after everything that the program wrote.
        rustix::io::write(&self.slave, END.as_bytes()).expect("failed to write to the terminal");
        self.read_through(END).replace(END, "")
    }

    /// Returns whether echo and canonical mode are on, as a shell expects.
    pub(crate) fn is_cooked(&self) -> bool {
        let modes = tcgetattr(&self.slave).expect("failed to read the terminal modes").local_modes;
        modes.contains(LocalModes::ECHO | LocalModes::ICANON)
    }

    /// Sends a signal to the program, which is a child of the spawned wrapper.
    pub(crate) fn signal(&self, signal: Signal) {
        let children = format!("/proc/{0}/task/{0}/children", self.child.id());
        let children = std::fs::read_to_string(children).unwrap_or_default();
        let pid = children.split_whitespace().next().and_then(|pid| pid.parse().ok());
        let pid = pid.unwrap_or(self.child.id() as i32);
        kill(Pid::from_raw(pid), signal).expect("failed to signal the child");
    }

    #[track_caller]
    pub(crate) fn wait(&mut self) -> ExitStatus {
        until("a program to exit", || self.child.try_wait().expect("failed to wait for the child"))
    }
}

impl Drop for Terminal {
    fn drop(&mut self) {
        if std::thread::panicking() {
            eprintln!(
                "the terminal shows:\n{}",
                self.shown.lock().map(|text| text.clone()).unwrap_or_default()
            );
        }
        // It may have exited already.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

fn resize(terminal: impl std::os::fd::AsFd, rows: u16, columns: u16) {
    let size = Winsize { ws_row: rows, ws_col: columns, ws_xpixel: 0, ws_ypixel: 0 };
    tcsetwinsize(terminal, size).expect("failed to resize the terminal");
}
