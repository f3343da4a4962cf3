//! The fetch stage, which downloads URIs as the container's user.

use std::fs::File;
use std::io::{self, Read, Write};
use std::os::fd::{AsFd, OwnedFd};
use std::os::unix::fs::FileExt;
use std::os::unix::net::UnixStream;
use std::path::Path;
use std::process::{ExitCode, Stdio};

use mesos_api::v1::CommandInfo;
use mesos_fetcher::{CacheLink, Download, Event, FetchPlan, fetch};
use nix::sys::signal::SigSet;
use nix::unistd::fchdir;

use super::init::exit_with_parent;
use super::user::User;
use super::{FETCH, HelperError, PROGRAM, Spec, stage};
use crate::runtime::ContainerDir;
use crate::sandbox::open_directory;

/// Longer failure messages are truncated.
const ERROR_SIZE_MAX: u64 = 64 * 1024;

/// Fetches in a child process that uses the host's filesystem and network, and waits for it. The current
/// process still has the agent's privileges and serves the cache over the child's standard input.
pub(super) fn fetch_in_child(directory: &ContainerDir, spec: &Spec) -> Result<(), HelperError> {
    let (server, client) = UnixStream::pair().map_err(HelperError::RunFetcher)?;
    let mut child = stage(Path::new(PROGRAM), FETCH, directory)
        .stdin(OwnedFd::from(client))
        .stdout(Stdio::piped())
        .spawn()
        .map_err(HelperError::RunFetcher)?;
    serve_cache(spec, server);
    let mut problem = Vec::new();
    if let Some(stdout) = child.stdout.take() {
        stdout.take(ERROR_SIZE_MAX).read_to_end(&mut problem).map_err(HelperError::RunFetcher)?;
    }
    let status = child.wait().map_err(HelperError::RunFetcher)?;
    match (problem.is_empty(), status.success()) {
        (true, true) => Ok(()),
        (true, false) => Err(HelperError::FetcherExited(status)),
        (false, _) => Err(HelperError::Fetch(String::from_utf8_lossy(&problem).into_owned())),
    }
}

fn serve_cache(spec: &Spec, stream: UnixStream) {
    let Some(cache) = &spec.fetcher_cache else { return };
    if let Err(error) = cache.serve(stream, &spec.cache_owner) {
        eprintln!("Continuing without the fetcher cache in {}: {error}", cache.directory.display());
    }
}

/// Runs the fetch stage. Writes the reason for a failure to standard output.
pub(super) fn main(directory: &ContainerDir) -> ExitCode {
    match run(directory) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            let _ = io::stdout().write_all(stout::error::chain(&error).as_bytes());
            ExitCode::FAILURE
        }
    }
}

fn run(directory: &ContainerDir) -> Result<(), HelperError> {
    SigSet::all().thread_unblock().map_err(HelperError::system_call("unblock signals"))?;
    let spec = Spec::read(directory)?;
    let command = spec.command()?;
    // The owner of the parent sandbox can replace this directory at any time.
    let entered = open_directory(&spec.sandbox).and_then(|sandbox| Ok(fchdir(sandbox)?));
    entered.map_err(|source| HelperError::EnterSandbox { path: spec.sandbox.clone(), source })?;
    // The user has no access to this directory. The fetch does not depend on the file.
    let progress = File::create(directory.file(ContainerDir::DOWNLOAD)).ok();
    User::of_fetcher(spec.user.as_deref(), spec.workload_isolation())?.assume(None)?;
    exit_with_parent()?;
    fetch_uris(&spec, &command, progress.as_ref())
}

fn fetch_uris(spec: &Spec, command: &CommandInfo, progress: Option<&File>) -> Result<(), HelperError> {
    let plan =
        FetchPlan { options: spec.fetcher.clone(), ..FetchPlan::new(command.uris.clone(), Path::new(".")) };
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let runtime = runtime.map_err(HelperError::RunFetcher)?;
    let cache = io::stdin().as_fd().try_clone_to_owned().ok().map(|input| CacheLink::new(input.into()));
    let fetched = runtime.block_on(fetch(&plan, cache, |event| match (event, progress) {
        (Event::Log(line), _) => eprintln!("{line}"),
        (Event::Progress(download), Some(file)) => drop(write_progress(file, &download)),
        (Event::Progress(_), None) => {}
    }));
    // A stalled copy leaves a blocked thread.
    runtime.shutdown_background();
    fetched.map_err(|error| HelperError::Fetch(error.cause_first()))
}

fn write_progress(file: &File, download: &Download) -> io::Result<()> {
    let text = serde_json::to_vec(download)?;
    file.write_all_at(&text, 0)?;
    file.set_len(text.len() as u64)
}
