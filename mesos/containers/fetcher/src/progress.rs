//! The progress of a fetch, which is measured by the size of its output file.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use tokio::time::{Instant, sleep};

use crate::fetch::blocking;

const MEASURE_INTERVAL: Duration = Duration::from_millis(500);

/// What the Hadoop client appends to the name of a file until it is complete.
const HADOOP_SUFFIX: &str = "._COPYING_";

/// A report of [`fetch`](crate::fetch()).
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Event {
    /// A line for the task's log.
    Log(String),
    /// The state of a URI that takes some time.
    Progress(Download),
}

/// A URI that is being fetched.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Download {
    /// The URI without its credentials.
    pub uri: String,
    /// How much of the file is in the sandbox.
    pub received_bytes: u64,
    /// The size of the file, if its source has announced it.
    pub size_bytes: Option<u64>,
}

/// Receives the size of a file from its source.
pub(crate) type Size = OnceLock<u64>;

/// Runs `work`, which writes `path`, and reports its progress.
pub(crate) async fn report_while<T>(
    work: impl Future<Output = T>,
    uri: &str,
    path: &Path,
    size: &Size,
    report: &mut impl FnMut(Event),
) -> T {
    let reporting = async {
        loop {
            sleep(MEASURE_INTERVAL).await;
            let received_bytes = measure(path).await;
            let size_bytes = size.get().copied();
            report(Event::Progress(Download { uri: uri.to_owned(), received_bytes, size_bytes }));
        }
    };
    tokio::select! {
        output = work => output,
        never = reporting => never,
    }
}

/// Runs `work`, which writes `path`. Returns `None` if the size of that has not changed for `timeout`.
pub(crate) async fn unless_stalled<T>(
    work: impl Future<Output = T>,
    path: &Path,
    timeout: Duration,
) -> Option<T> {
    let stalled = async {
        let (mut size, mut since) = (0, Instant::now());
        while since.elapsed() < timeout {
            sleep(MEASURE_INTERVAL.min(timeout)).await;
            let current = measure(path).await;
            if current != size {
                (size, since) = (current, Instant::now());
            }
        }
    };
    tokio::select! {
        output = work => Some(output),
        () = stalled => None,
    }
}

/// Returns the size of a file, or of the files in a directory, which the Hadoop client can also copy.
async fn measure(path: &Path) -> u64 {
    let mut partial = OsString::from(path);
    partial.push(HADOOP_SUFFIX);
    let mut waiting = vec![path.to_owned(), PathBuf::from(partial)];
    blocking(move || {
        let mut bytes = 0_u64;
        while let Some(path) = waiting.pop() {
            match path.symlink_metadata() {
                Ok(metadata) if metadata.is_dir() => {
                    waiting.extend(path.read_dir().into_iter().flatten().flatten().map(|entry| entry.path()));
                }
                Ok(metadata) => bytes = bytes.saturating_add(metadata.len()),
                Err(_) => {}
            }
        }
        bytes
    })
    .await
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECOND: Duration = Duration::from_secs(1);

    /// Adds a byte to the file each second, and then takes `idle` to finish.
    async fn write_slowly(path: &Path, bytes: usize, idle: Duration) {
        for length in 1..=bytes {
            std::fs::write(path, vec![0; length]).unwrap();
            sleep(SECOND).await;
        }
        sleep(idle).await;
    }

    #[tokio::test(start_paused = true)]
    async fn only_work_without_progress_is_stalled() {
        for (idle, expected) in [(SECOND, Some(())), (10 * SECOND, None)] {
            let directory = tempfile::tempdir().unwrap();
            let partial = directory.path().join("file._COPYING_");
            let work = write_slowly(&partial, 20, idle);
            assert_eq!(unless_stalled(work, &directory.path().join("file"), 5 * SECOND).await, expected);
        }
    }

    #[tokio::test(start_paused = true)]
    async fn progress_has_the_received_and_the_announced_size() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("file");
        let mut last = None;
        let mut report = |event| last = Some(event);
        report_while(write_slowly(&path, 3, SECOND), "u", &path, &Size::from(9), &mut report).await;
        let expected = Download { uri: "u".into(), received_bytes: 3, size_bytes: Some(9) };
        assert_eq!(last, Some(Event::Progress(expected)));
    }
}
