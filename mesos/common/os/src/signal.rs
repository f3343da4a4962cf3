//! Signals as the Mesos API numbers them.

use std::fmt;
use std::str::FromStr;

/// The names of the signals from 1 upward, with the descriptions of `strsignal`.
const SIGNALS: [(&str, &str); 31] = [
    ("HUP", "Hangup"),
    ("INT", "Interrupt"),
    ("QUIT", "Quit"),
    ("ILL", "Illegal instruction"),
    ("TRAP", "Trace/breakpoint trap"),
    ("ABRT", "Aborted"),
    ("BUS", "Bus error"),
    ("FPE", "Floating point exception"),
    ("KILL", "Killed"),
    ("USR1", "User defined signal 1"),
    ("SEGV", "Segmentation fault"),
    ("USR2", "User defined signal 2"),
    ("PIPE", "Broken pipe"),
    ("ALRM", "Alarm clock"),
    ("TERM", "Terminated"),
    ("STKFLT", "Stack fault"),
    ("CHLD", "Child exited"),
    ("CONT", "Continued"),
    ("STOP", "Stopped (signal)"),
    ("TSTP", "Stopped"),
    ("TTIN", "Stopped (tty input)"),
    ("TTOU", "Stopped (tty output)"),
    ("URG", "Urgent I/O condition"),
    ("XCPU", "CPU time limit exceeded"),
    ("XFSZ", "File size limit exceeded"),
    ("VTALRM", "Virtual timer expired"),
    ("PROF", "Profiling timer expired"),
    ("WINCH", "Window changed"),
    ("IO", "I/O possible"),
    ("PWR", "Power failure"),
    ("SYS", "Bad system call"),
];

/// A signal for a container, with its Linux number on every system.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Signal(u8);

impl Signal {
    /// Interrupts a process. Ctrl-C on Windows.
    pub const SIGINT: Self = Self(2);
    /// Kills a process.
    pub const SIGKILL: Self = Self(9);
    /// Asks a process to exit. Ctrl-C on Windows.
    pub const SIGTERM: Self = Self(15);

    /// Returns the signal with this number, if there is one.
    pub fn new(number: i32) -> Option<Self> {
        u8::try_from(number)
            .ok()
            .filter(|number| (1..=SIGNALS.len()).contains(&usize::from(*number)))
            .map(Self)
    }

    /// Returns the signal's number.
    pub fn number(self) -> i32 {
        self.0.into()
    }

    /// Returns the signal's description, such as `Killed`.
    pub fn description(self) -> &'static str {
        SIGNALS[usize::from(self.0) - 1].1
    }
}

impl fmt::Display for Signal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "SIG{}", SIGNALS[usize::from(self.0) - 1].0)
    }
}

impl FromStr for Signal {
    type Err = String;

    /// Parses a number, or a name in any case and with or without `SIG`.
    fn from_str(text: &str) -> Result<Self, String> {
        let name = text.to_ascii_uppercase();
        let name = name.trim_prefix("SIG");
        let named = (1..).zip(SIGNALS).find(|(_, (known, _))| *known == name).map(|(number, _)| number);
        named.or(text.parse().ok()).and_then(Self::new).ok_or_else(|| format!("unknown signal '{text}'"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn signal_parses_by_name_or_number() {
        for text in ["TERM", "sigterm", "15"] {
            assert_eq!(text.parse(), Ok(Signal::SIGTERM));
        }
        for text in ["0", "32", "-9", "NOTHING"] {
            assert!(text.parse::<Signal>().is_err(), "{text}");
        }
    }
}
