//! The job servers that a login knows.

use std::path::Path;
use std::time::Duration;

use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use mesos_authority::Joined;

use super::renewal;
use crate::address::Address;
use crate::api::Api;
use crate::args::Master;
use crate::config::Config;

const PROBE_TIMEOUT: Duration = Duration::from_secs(2);

/// Returns the job servers that have joined the cluster, if `master` is that of the user's login.
pub(crate) async fn of_login(master: &Master) -> Vec<Address> {
    let config = Config::load().unwrap_or_default();
    let is_own = |configured: &str| configured.parse().as_ref() == Ok(&master.master);
    let Some(directory) = config.login_dir.as_deref().filter(|_| config.master().is_some_and(is_own)) else {
        return Vec::new();
    };
    let mut known = stored(directory);
    if let Some(index) = first_to_respond(&known).await {
        known.swap(0, index);
        return known;
    }
    // They may have joined or moved since the last renewal.
    renewal::renew_early(directory).await;
    stored(directory)
}

fn stored(directory: &Path) -> Vec<Address> {
    let joined = Joined::read(directory).ok().flatten();
    joined.iter().flat_map(|it| &it.job_servers).filter_map(|address| address.parse().ok()).collect()
}

async fn first_to_respond(servers: &[Address]) -> Option<usize> {
    let probe = async |(index, address): (usize, &Address)| {
        let api = Api::new("job server", "", address.clone(), PROBE_TIMEOUT);
        api.probe(&address.url("/jobs/health")).await.map(|_| index)
    };
    let probes: FuturesUnordered<_> = servers.iter().enumerate().map(probe).collect();
    probes.filter_map(std::future::ready).next().await
}
