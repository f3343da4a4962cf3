//! The line that stands for lost output.

use std::fmt::Display;
use std::io::{self, ErrorKind, Write};

/// The limit on the characters of a cause.
const CAUSE_CHARS_MAX: usize = 200;

/// An upper limit on the length of a marker.
pub(super) const MARKER_BYTES_MAX: u64 = 1024;

/// The output that a log has lost since its last marker.
#[derive(Default)]
pub(super) struct Gap {
    /// The number of bytes, and the cause of the first loss.
    lost: Option<(u64, String)>,
    /// The rest of a marker of which only a part fitted.
    unfinished: Vec<u8>,
    /// Whether the last byte written is not a line break.
    is_within_line: bool,
}

impl Gap {
    pub(super) fn is_open(&self) -> bool {
        self.lost.is_some() || !self.unfinished.is_empty()
    }

    pub(super) fn widen(&mut self, bytes: u64, cause: &dyn Display) {
        let first = || (0, cause.to_string().chars().take(CAUSE_CHARS_MAX).collect());
        let (lost, _) = self.lost.get_or_insert_with(first);
        *lost = lost.saturating_add(bytes);
    }

    /// Notes that the file has been emptied.
    pub(super) fn start_line(&mut self) {
        self.is_within_line = false;
    }

    /// Like [`Write::write_all`], but also returns how much was written.
    pub(super) fn write(&mut self, file: &mut impl Write, bytes: &[u8]) -> (usize, io::Result<()>) {
        let mut written = 0;
        while written < bytes.len() {
            match file.write(&bytes[written..]) {
                Ok(0) => return (written, Err(ErrorKind::WriteZero.into())),
                Ok(count) => {
                    written += count;
                    self.is_within_line = bytes[written - 1] != b'\n';
                }
                Err(error) if error.kind() == ErrorKind::Interrupted => {}
                Err(error) => return (written, Err(error)),
            }
        }
        (written, Ok(()))
    }

    /// Closes the gap with a marker on a line of its own. Returns how much was written.
    pub(super) fn mark(&mut self, file: &mut impl Write) -> (usize, io::Result<()>) {
        let rest = std::mem::take(&mut self.unfinished);
        let (finished, result) = self.write(file, &rest);
        self.unfinished = rest[finished..].to_vec();
        let Some((bytes, cause)) = self.lost.as_ref().filter(|_| result.is_ok()) else {
            return (finished, result);
        };
        let line_break = if self.is_within_line { "\n" } else { "" };
        let marker =
            format!("{line_break}[mesos: {bytes} bytes of output were lost: {cause}]\n").into_bytes();
        let (written, result) = self.write(file, &marker);
        // Until a part of the marker is written, its number can still grow.
        if written > 0 {
            self.lost = None;
            self.unfinished = marker[written..].to_vec();
        }
        (finished + written, result)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Marks the gap in a file with this much free space, and returns what was written.
    fn mark(gap: &mut Gap, free: usize) -> String {
        let mut space = vec![0; free];
        let (written, _) = gap.mark(&mut space.as_mut_slice());
        String::from_utf8(space[..written].to_vec()).unwrap()
    }

    #[test]
    fn one_line_of_its_own_counts_all_losses() {
        let mut gap = Gap::default();
        assert_eq!(gap.write(&mut [0; 2].as_mut_slice(), b"line\n").0, 2);
        gap.widen(3, &"disk full");
        assert_eq!(mark(&mut gap, 0), "");
        gap.widen(4, &"still full");
        assert_eq!(mark(&mut gap, 99), "\n[mesos: 7 bytes of output were lost: disk full]\n");
        assert!(!gap.is_open());
        assert_eq!(mark(&mut gap, 99), "");
    }

    #[test]
    fn marker_that_fits_in_part_is_completed() {
        let mut gap = Gap::default();
        gap.widen(1, &"a");
        let start = mark(&mut gap, 12);
        gap.widen(2, &"b");
        let both = "[mesos: 1 bytes of output were lost: a]\n[mesos: 2 bytes of output were lost: b]\n";
        assert_eq!(start + &mark(&mut gap, 99), both);
    }
}
