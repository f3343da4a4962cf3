//! The subordinate IDs that the administrator has given to a user.

use std::fs;
use std::io::{self, Write};
use std::ops::Range;
use std::process::{Child, Command, Stdio};

use nix::unistd::User;

/// The IDs that images use besides root: 1 to 65535.
const IDS_MIN: u64 = 65_535;

/// The most ranges that are used. The kernel takes a map of one page.
const RANGES_MAX: usize = 100;

/// The reason why a user namespace has only root.
#[derive(Debug, thiserror::Error)]
pub enum NoSubordinateIds {
    /// The user has too few, or none.
    #[error("the user has {count} subordinate IDs: add a range of 65536 to {file}")]
    TooFew {
        /// Their number.
        count: u64,
        /// The file that lists them.
        file: &'static str,
    },
    /// The programs that map them are missing or have refused.
    #[error("the programs of the package uidmap failed to map the user's subordinate IDs: {0}")]
    Mapper(io::Error),
}

/// A process that writes the maps of its parent. The setuid programs that do so work only outside the namespace.
pub(super) struct Mapper(Child);

impl Mapper {
    /// Must be called before the process enters the namespace.
    pub(super) fn start(user: u32, group: u32) -> Result<Self, NoSubordinateIds> {
        let name = User::from_uid(user.into()).ok().flatten().map_or(user.to_string(), |found| found.name);
        let map = |own, options: &[&str], file: &'static str| {
            let ranges = from_getsubids(options, &name)
                .unwrap_or_else(|| from_file(&fs::read_to_string(file).unwrap_or_default(), &name, user));
            map_arguments(own, ranges).map_err(|count| NoSubordinateIds::TooFew { count, file })
        };
        let (users, groups) = (map(user, &[], "/etc/subuid")?, map(group, &["-g"], "/etc/subgid")?);
        let pid = std::process::id();
        let script = format!("read -r line && newgidmap {pid} {groups} && newuidmap {pid} {users}");
        let mut command = Command::new("/bin/sh");
        command.args(["-c", &script]).stdin(Stdio::piped()).stderr(Stdio::piped());
        command.spawn().map(Self).map_err(NoSubordinateIds::Mapper)
    }

    /// Must be called after the process has entered the namespace.
    pub(super) fn write_maps(mut self) -> Result<(), NoSubordinateIds> {
        // Its exit status shows whether it has read the line.
        let _ = self.0.stdin.take().map(|mut input| input.write_all(b"\n"));
        let output = self.0.wait_with_output().map_err(NoSubordinateIds::Mapper)?;
        if output.status.success() {
            return Ok(());
        }
        let reason = String::from_utf8_lossy(&output.stderr).lines().next().map(str::to_owned);
        Err(NoSubordinateIds::Mapper(io::Error::other(reason.unwrap_or_else(|| output.status.to_string()))))
    }
}

/// Asks the source that `nsswitch.conf` selects, such as SSSD. Older systems lack the program.
fn from_getsubids(options: &[&str], name: &str) -> Option<Vec<Range<u64>>> {
    let output = Command::new("getsubids").args(options).arg(name).output().ok()?;
    output.status.success().then(|| from_listing(&String::from_utf8_lossy(&output.stdout)))
}

/// Parses lines of the form `INDEX: NAME START COUNT`.
fn from_listing(listing: &str) -> Vec<Range<u64>> {
    let parse = |line: &str| {
        let [.., start, count] = line.split_whitespace().collect::<Vec<_>>()[..] else { return None };
        range(start, count)
    };
    listing.lines().filter_map(parse).collect()
}

/// Parses subuid(5) or subgid(5).
fn from_file(file: &str, name: &str, user: u32) -> Vec<Range<u64>> {
    let parse = |line: &str| {
        let [owner, start, count] = line.trim().split(':').collect::<Vec<_>>()[..] else { return None };
        range(start, count).filter(|_| owner == name || owner.parse() == Ok(user))
    };
    file.lines().filter_map(parse).collect()
}

fn range(start: &str, count: &str) -> Option<Range<u64>> {
    let start: u32 = start.parse().ok()?;
    Some(start.into()..start.checked_add(count.parse().ok()?)?.into())
}

/// Returns the arguments of `newuidmap` or `newgidmap` that map root to `own` and the following IDs to the
/// ranges, or else the number of IDs if that is too small.
fn map_arguments(own: u32, mut ranges: Vec<Range<u64>>) -> Result<String, u64> {
    // A range that suffices by itself comes first, so that files keep their owners when others are added.
    ranges.sort_by_key(|range| range.end - range.start < IDS_MIN);
    let mut used = Vec::from([Range { start: u64::from(own), end: u64::from(own) + 1 }]);
    let (mut arguments, mut count) = (vec![format!("0 {own} 1")], 0);
    for range in ranges.into_iter().filter(|range| !range.is_empty()).take(RANGES_MAX) {
        // The kernel refuses a map with overlaps.
        if used.iter().all(|other| range.end <= other.start || other.end <= range.start) {
            arguments.push(format!("{} {} {}", count + 1, range.start, range.end - range.start));
            count += range.end - range.start;
            used.push(range);
        }
    }
    if count < IDS_MIN { Err(count) } else { Ok(arguments.join(" ")) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_ranges_of_a_user_are_mapped() {
        for (file, expected) in [
            ("# comment\nbob:1:65536\n7:200000:65536\r\n", Ok("0 7 1 1 200000 65536")),
            ("ann:100000:40000\nann:200000:40000", Ok("0 7 1 1 100000 40000 40001 200000 40000")),
            ("ann:50:10\nann:100000:65536", Ok("0 7 1 1 100000 65536 65537 50 10")),
            ("ann:100000:65536\n7:100000:65536\nann:7:1\nann:9:0", Ok("0 7 1 1 100000 65536")),
            ("ann:100000:40000\nann:4294967295:65536\nann:x:1", Err(40000)),
            ("", Err(0)),
        ] {
            assert_eq!(map_arguments(7, from_file(file, "ann", 7)), expected.map(str::to_owned), "{file}");
        }
    }

    #[test]
    fn listing_of_getsubids_is_parsed() {
        assert_eq!(from_listing("0: ann 100 10\n1: ann lee 300 20\n\n"), [100..110, 300..320]);
    }
}
