//! Pseudoterminal support for containers.

use std::fs::File;
use std::io;
use std::os::fd::{AsFd, OwnedFd};
use std::os::unix::ffi::OsStringExt;
use std::path::{Path, PathBuf};

use nix::fcntl::OFlag;
use nix::sys::stat::Mode;
use nix::unistd::{Gid, Uid};
use rustix::process::ioctl_tiocsctty;
use rustix::pty::{OpenptFlags, grantpt, ioctl_tiocgptpeer, openpt, ptsname, unlockpt};
use rustix::termios::{Winsize, tcsetwinsize};

use crate::{WindowSize, sandbox};

/// A newly allocated pseudoterminal, as held by the supervisor.
pub(crate) struct Terminal {
    /// The master side. Writes are terminal input, and reads return terminal output.
    pub(crate) master: OwnedFd,
    /// The slave side. While it is open, reads from the master block instead of failing.
    pub(crate) slave: OwnedFd,
    /// The path of the slave device.
    pub(crate) path: PathBuf,
}

impl Terminal {
    /// Allocates a terminal and changes its owner to `owner`, if given.
    pub(crate) fn open(owner: Option<(Uid, Gid)>, size: Option<WindowSize>) -> io::Result<Self> {
        let flags = OpenptFlags::RDWR | OpenptFlags::NOCTTY | OpenptFlags::CLOEXEC;
        let master = openpt(flags)?;
        grantpt(&master)?;
        unlockpt(&master)?;
        let slave = ioctl_tiocgptpeer(&master, flags)?;
        sandbox::set_owner(&slave, owner)?;
        if let Some(size) = size {
            resize(&master, size)?;
        }
        let path = std::ffi::OsString::from_vec(ptsname(&master, Vec::new())?.into_bytes());
        Ok(Self { master, slave, path: path.into() })
    }
}

/// Resizes a terminal, which sends SIGWINCH to its processes.
pub(crate) fn resize(terminal: impl AsFd, size: WindowSize) -> io::Result<()> {
    let size = Winsize { ws_row: size.rows, ws_col: size.columns, ws_xpixel: 0, ws_ypixel: 0 };
    Ok(tcsetwinsize(terminal, size)?)
}

/// Opens a terminal without making it the controlling terminal.
pub(crate) fn open(path: &Path) -> io::Result<File> {
    let flags = OFlag::O_RDWR | OFlag::O_NOCTTY | OFlag::O_CLOEXEC;
    Ok(File::from(nix::fcntl::open(path, flags, Mode::empty())?))
}

/// Makes a terminal the controlling terminal of the session that this process leads.
pub(crate) fn take_control(terminal: &File) -> io::Result<()> {
    Ok(ioctl_tiocsctty(terminal)?)
}

#[cfg(test)]
mod tests {
    use std::io::{Read, Write};

    use mesos_api::v1::TtyInfo;
    use rustix::termios::tcgetwinsize;

    use super::*;

    #[test]
    fn input_written_to_the_master_is_read_from_the_slave() {
        let size = WindowSize { rows: 30, columns: 100 };
        let terminal = Terminal::open(None, Some(size)).unwrap();
        assert!(terminal.path.starts_with("/dev/pts"));
        let (mut master, mut slave) = (File::from(terminal.master), File::from(terminal.slave));
        master.write_all(b"typed\n").unwrap();
        let mut line = [0; 6];
        slave.read_exact(&mut line).unwrap();
        assert_eq!(&line, b"typed\n");
        let actual = tcgetwinsize(&slave).unwrap();
        assert_eq!((actual.ws_row, actual.ws_col), (30, 100));
    }

    #[test]
    fn oversized_window_is_clamped() {
        let size = mesos_api::v1::tty_info::WindowSize { rows: 24, columns: 1 << 20 };
        let info = TtyInfo { window_size: Some(size) };
        assert_eq!(WindowSize::of(&info), Some(WindowSize { rows: 24, columns: u16::MAX }));
        assert_eq!(WindowSize::of(&TtyInfo::default()), None);
    }
}
