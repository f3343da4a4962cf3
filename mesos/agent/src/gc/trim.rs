//! Reduces the sandboxes of ended runs to the end of their output. All functions block.

use std::fs;
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::path::Path;

use tracing::warn;

use crate::os::{HeldDirectory, open_unlinked, remove_sandbox};

/// The depth of a sandbox in `slaves`: `AGENT/frameworks/FRAMEWORK/executors/EXECUTOR/runs/CONTAINER`.
const RUN_DEPTH: usize = 7;

/// The deepest nested container whose output is kept.
const NESTING_MAX: usize = 4;

const OUTPUT: [&str; 4] = ["stdout", "stderr", "stdout.1", "stderr.1"];

/// How much of each output file is kept.
const TAIL_BYTES: u64 = 256 << 10;

/// More than the line that replaces the rest, so that a file is cut only once.
const MARKER_BYTES_MAX: u64 = 256;

/// Trims each sandbox at or below `path`, which is in `agents`. Logs failures.
pub(super) fn runs_below(agents: &Path, path: &Path) {
    let Ok(depth) = path.strip_prefix(agents).map(|rest| rest.components().count()) else { return };
    if depth < RUN_DEPTH {
        let entries = fs::read_dir(path).into_iter().flatten().flatten();
        let directories = entries.filter(|entry| entry.file_type().is_ok_and(|kind| kind.is_dir()));
        return directories.for_each(|entry| runs_below(agents, &entry.path()));
    }
    match sandbox(path, 0) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => {
            warn!(path = %path.display(), %error, "failed to free the space of a sandbox");
        }
        _ => {}
    }
}

fn sandbox(path: &Path, nesting: usize) -> io::Result<()> {
    each_entry(path, |entry, kind| match entry.file_name().and_then(|name| name.to_str()) {
        Some(name) if kind.is_file() && OUTPUT.contains(&name) => keep_tail(entry),
        Some("containers") if kind.is_dir() && nesting < NESTING_MAX => {
            each_entry(
                entry,
                |entry, kind| if kind.is_dir() { sandbox(entry, nesting + 1) } else { remove(entry, kind) },
            )
        }
        // The links through which the output of a group's tasks is found.
        Some("tasks") if kind.is_dir() => {
            each_entry(entry, |entry, kind| if kind.is_symlink() { Ok(()) } else { remove(entry, kind) })
        }
        _ => remove(entry, kind),
    })
}

/// Visits all entries of a directory that is not a link, and returns the first error.
fn each_entry(directory: &Path, visit: impl Fn(&Path, fs::FileType) -> io::Result<()>) -> io::Result<()> {
    let held = HeldDirectory::open(directory)?;
    let mut outcome = Ok(());
    for entry in fs::read_dir(held.path())? {
        outcome = outcome.and(entry.and_then(|entry| visit(&entry.path(), entry.file_type()?)));
    }
    outcome
}

fn remove(path: &Path, kind: fs::FileType) -> io::Result<()> {
    if kind.is_dir() || kind.is_symlink() { remove_sandbox(path) } else { stout::fs::remove_file(path) }
}

/// Cuts a file in place, which needs no free block.
fn keep_tail(path: &Path) -> io::Result<()> {
    let Some(mut file) = open_unlinked(path)? else { return stout::fs::remove_file(path) };
    let length = file.metadata()?.len();
    if length <= TAIL_BYTES + MARKER_BYTES_MAX {
        return Ok(());
    }
    let mut tail = Vec::new();
    file.seek(SeekFrom::Start(length - TAIL_BYTES))?;
    (&file).take(TAIL_BYTES).read_to_end(&mut tail)?;
    let first_line = tail.iter().position(|byte| *byte == b'\n').map_or(0, |end| end + 1);
    let tail = if first_line < tail.len() { &tail[first_line..] } else { &tail[..] };
    let lost = length - tail.len() as u64;
    let marker = format!("[mesos: {lost} bytes of output were lost: the disk was nearly full]\n");
    file.rewind()?;
    file.write_all(&[marker.as_bytes(), tail].concat())?;
    file.set_len((marker.len() + tail.len()) as u64)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_end_of_the_output_remains() {
        let (agents, volume) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
        let run = agents.path().join("S/frameworks/F/executors/E/runs/C");
        let nested = run.join("containers/N");
        fs::create_dir_all(nested.join("cache")).unwrap();
        let lines: String = (0..100_000).map(|number| format!("{number}\n")).collect();
        for (path, text) in
            [(run.join("stderr"), "short"), (run.join("core"), ""), (nested.join("stdout"), &lines)]
        {
            fs::write(path, text).unwrap();
        }
        fs::write(volume.path().join("rows"), "").unwrap();
        mesos_os::create_alias(volume.path(), &run.join("data")).unwrap();

        runs_below(agents.path(), &agents.path().join("S"));
        runs_below(agents.path(), &run);
        assert_eq!(fs::read_dir(&run).unwrap().count(), 2);
        assert_eq!(fs::read_dir(&nested).unwrap().count(), 1);
        assert_eq!(fs::read_to_string(run.join("stderr")).unwrap(), "short");
        assert!(volume.path().join("rows").exists());
        let cut = fs::read_to_string(nested.join("stdout")).unwrap();
        let (marker, rest) = cut.split_once('\n').unwrap();
        assert!(lines.ends_with(&format!("\n{rest}")) && rest.len() > 250_000);
        assert!(
            marker.starts_with(&format!("[mesos: {} bytes of output were lost", lines.len() - rest.len()))
        );
    }
}
