//! Fetcher configuration from the flags.

use std::path::{Path, PathBuf};

use libprocess::Node;
use mesos_fetcher::{Cache, FetchOptions};

use crate::error::{StartError, invalid};
use crate::flags::AgentFlags;

/// Returns the fetcher options and the cache, after clearing the cache directory.
pub(crate) async fn prepare(node: &Node, flags: &AgentFlags) -> Result<(FetchOptions, Cache), StartError> {
    let directory = flags.fetcher_cache_dir.as_deref().and_then(absolute);
    let directory = directory.unwrap_or_else(|| absolute(&flags.work_dir).unwrap_or_default().join("fetch"));
    let cache = Cache { directory, size_max: flags.fetcher_cache_size.0 };
    let options = options(flags);
    let prepared = node.run_blocking(move || {
        if let Some(file) = &options.ca_file {
            std::fs::read(file).map_err(unusable("fetcher_ca_file", file))?;
        }
        cache.clear().map_err(unusable("fetcher_cache_dir", &cache.directory))?;
        Ok((options, cache))
    });
    prepared.await.map_err(invalid("fetcher_cache_dir"))?
}

fn options(flags: &AgentFlags) -> FetchOptions {
    FetchOptions {
        frameworks_home: absolute(Path::new(&flags.frameworks_home)),
        stall_timeout: flags.fetcher_stall_timeout,
        ca_file: flags.fetcher_ca_file.as_deref().and_then(absolute),
        verify_tls: flags.fetcher_verify_tls,
        hadoop_home: absolute(Path::new(&flags.hadoop_home)),
        hadoop_timeout: flags.fetcher_hadoop_timeout,
    }
}

/// Makes a path absolute, because the fetcher's working directory is a sandbox. Returns `None` for an empty
/// path.
fn absolute(path: &Path) -> Option<PathBuf> {
    std::path::absolute(path).ok()
}

fn unusable(flag: &'static str, path: &Path) -> impl Fn(std::io::Error) -> StartError {
    move |error| invalid(flag)(format!("cannot use '{}': {error}", path.display()))
}
