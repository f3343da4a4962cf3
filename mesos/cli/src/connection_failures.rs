//! Client for `/master/connection-failures`: the peers that reach the master, but that it cannot connect to.

use anyhow::Context as _;
use libprocess::http::{HeaderMap, Method};
use serde::Deserialize;

use crate::api::{Api, NotFound};

const PATH: &str = "/master/connection-failures";

/// A peer, usually an agent, that the master cannot connect to. All text is untrusted.
#[derive(Clone, Debug, Deserialize)]
pub(crate) struct ConnectionFailure {
    pub(crate) pid: String,
    /// The address that the peer advertises.
    pub(crate) address: String,
    pub(crate) hostname: Option<String>,
    /// The time of the first failure, in seconds since the epoch.
    pub(crate) since: f64,
    pub(crate) reason: String,
    pub(crate) fix: String,
}

#[derive(Deserialize)]
struct Response {
    failures: Vec<ConnectionFailure>,
}

/// Returns the connection failures of the leading master. A master without the endpoint has none.
pub(crate) async fn fetch(master: &Api) -> anyhow::Result<Vec<ConnectionFailure>> {
    let sent = master.identified().send_to_leader(Method::GET, PATH, &HeaderMap::new(), &[]).await;
    let (leader, response) = match sent {
        Err(error) if error.is::<NotFound>() => return Ok(Vec::new()),
        sent => sent?,
    };
    let response: Response = serde_json::from_slice(&leader.read(response).await?)
        .with_context(|| format!("the response of {} is invalid", leader.url(PATH)))?;
    Ok(response.failures)
}
