//! Waits for a change to complete and to become visible to the next command.

use std::time::Duration;

use anyhow::{Context as _, anyhow};
use mesos_api::ext::v1::{StorageCall, StorageResponse};
use mesos_api::v1::Resource;
use mesos_api::v1::master::response::get_agents::Agent;

use super::inventory::Located;
use crate::api::{Api, RequestError};
use crate::args::volumes::Change;
use crate::commands::agent_name::agents;

/// The first and the longest interval between polls.
const POLL_INTERVAL_MIN: Duration = Duration::from_millis(20);
const POLL_INTERVAL_MAX: Duration = Duration::from_secs(2);

const MAY_COMPLETE: &str = "the operation may still complete; check with 'mesos volumes' or its --snapshots";

/// Runs an operation with the operation timeout. `action` completes the phrase "cannot ...".
pub(super) async fn perform<T>(
    args: &Change,
    action: &str,
    operation: impl Future<Output = anyhow::Result<T>>,
) -> anyhow::Result<T> {
    let Ok(result) = tokio::time::timeout(args.operation_timeout, operation).await else {
        let timeout = stout::duration::format(args.operation_timeout);
        return Err(anyhow!(
            "timed out after {timeout} (--operation-timeout) waiting to {action}: {MAY_COMPLETE}"
        ));
    };
    result.map_err(|error| match error.downcast_ref() {
        Some(RequestError::NoResponse(_)) => {
            anyhow!("lost the connection while waiting to {action} ({error:#}): {MAY_COMPLETE}")
        }
        _ => error.context(format!("cannot {action}")),
    })
}

/// Sends a call to the storage provider at a location, and waits for the response without a timeout.
pub(super) async fn call_provider<T>(
    master: &Api,
    at: Located<'_, T>,
    call: StorageCall,
) -> anyhow::Result<StorageResponse> {
    let provider = at.provider_name().context("it does not belong to a storage provider")?;
    let call = StorageCall { provider: Some(provider.to_owned()), ..call };
    master.agent(at.agent)?.without_timeout().call_storage(&call).await
}

/// Waits until the agent's resources on the master satisfy a condition.
pub(super) async fn until_master_shows(master: &Api, agent: &Agent, condition: impl Fn(&[Resource]) -> bool) {
    let is_shown = |it: &Agent| it.agent_info.id == agent.agent_info.id && condition(&it.total_resources);
    // The change has been made, so a master failover is not a failure.
    poll(async || agents(master).await.is_ok_and(|all| all.iter().any(is_shown)).then_some(())).await;
}

/// Calls `attempt` with exponential backoff until it returns a value.
pub(super) async fn poll<T>(attempt: impl AsyncFn() -> Option<T>) -> T {
    let mut interval = POLL_INTERVAL_MIN;
    loop {
        if let Some(value) = attempt().await {
            return value;
        }
        tokio::time::sleep(interval).await;
        interval = (interval * 3 / 2).min(POLL_INTERVAL_MAX);
    }
}
