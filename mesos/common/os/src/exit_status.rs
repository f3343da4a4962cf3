//! Exit statuses, and their encoding in the Mesos API.

use std::fmt;

use crate::Signal;

/// The way that a process terminated.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ExitStatus {
    /// It exited with this code, which has 8 bits on Linux and 32 on Windows.
    Exited(u32),
    /// A signal terminated it.
    Signaled {
        /// The signal's number.
        number: i32,
        /// Whether it dumped core.
        core_dumped: bool,
    },
}

impl ExitStatus {
    /// Decodes a wait status, as `waitpid` and [`ExitStatus::wait_status`] return it.
    pub fn from_wait_status(status: i32) -> Self {
        match status {
            0..=0xffff if status & 0x7f != 0 => {
                Self::Signaled { number: status & 0x7f, core_dumped: status & 0x80 != 0 }
            }
            0..=0xff_ffff if status & 0xff == 0 => Self::Exited(status.cast_unsigned() >> 8),
            _ => Self::Exited(status.cast_unsigned()),
        }
    }

    /// Encodes the status as `waitpid` does. An exit code above 65,535, such as a Windows exception, is not shifted.
    pub fn wait_status(self) -> i32 {
        match self {
            Self::Exited(code @ 0..=0xffff) => code.cast_signed() << 8,
            Self::Exited(code) => code.cast_signed(),
            Self::Signaled { number, core_dumped } => number | i32::from(core_dumped) << 7,
        }
    }

    /// Returns the exit code, or 128 + N for signal N as in a shell.
    pub fn shell_code(self) -> i32 {
        match self {
            Self::Exited(code) => code.cast_signed(),
            Self::Signaled { number, .. } => 128 + number,
        }
    }
}

impl From<Signal> for ExitStatus {
    fn from(signal: Signal) -> Self {
        Self::Signaled { number: signal.number(), core_dumped: false }
    }
}

impl fmt::Display for ExitStatus {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::Exited(code @ 0..=0xffff) => write!(f, "exited with status {code}"),
            Self::Exited(code) => write!(f, "exited with status {code} ({code:#010X})"),
            Self::Signaled { number, core_dumped } => {
                let name =
                    Signal::new(number).map_or_else(|| number.to_string(), |it| it.description().to_owned());
                write!(f, "terminated with signal {name}{}", if core_dumped { " (core dumped)" } else { "" })
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn windows_exit_codes_survive_the_encoding() {
        for code in [0, 1, 255, 256, 3010, 65_535, 100_001, 0x8007_0005, 0xC000_0005, 0xE043_4352, u32::MAX] {
            let status = ExitStatus::Exited(code);
            assert_eq!(ExitStatus::from_wait_status(status.wait_status()), status);
            assert_eq!(status.wait_status() == 0, code == 0);
        }
        assert_eq!(ExitStatus::Exited(3).wait_status(), 3 << 8);
        assert_eq!(ExitStatus::Exited(0xC000_0005).to_string(), "exited with status 3221225477 (0xC0000005)");
    }
}
