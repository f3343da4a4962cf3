//! Copying of local files.

use std::fs::File;
use std::io;
use std::path::Path;
use std::time::Duration;

use crate::error::ItemError;
use crate::fetch::blocking;
use crate::progress::unless_stalled;

/// Copies a file and its mode, clearing the setuid, setgid and sticky bits. The source may be on a network file
/// system, so the copy can stall. Its thread then stays blocked.
pub(crate) async fn copy(from: &Path, to: &Path, stall_timeout: Duration) -> Result<(), ItemError> {
    let paths = (from.to_owned(), to.to_owned());
    let copied = unless_stalled(blocking(move || copy_file(&paths.0, &paths.1)), to, stall_timeout).await;
    let copied = copied.unwrap_or_else(|| {
        Err(io::Error::new(io::ErrorKind::TimedOut, format!("the copy stalled for {stall_timeout:?}")))
    });
    copied.map_err(|source| ItemError::Copy { from: from.to_owned(), to: to.to_owned(), source })
}

fn copy_file(from: &Path, to: &Path) -> io::Result<()> {
    // Check before opening, because opening a FIFO blocks until it has a writer.
    if !from.metadata()?.is_file() {
        return Err(io::Error::new(io::ErrorKind::InvalidInput, "not a regular file"));
    }
    let mut source = File::open(from)?;
    let mode = mesos_os::mode(&source.metadata()?) & 0o777;
    let mut target = mesos_os::create_file(to, 0o600)?;
    io::copy(&mut source, &mut target)?;
    mesos_os::set_file_mode(&target, mode | 0o400)
}
