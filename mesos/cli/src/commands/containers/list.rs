//! `mesos containers list`.

use std::time::Duration;

use mesos_api::ContentType;
use mesos_api::v1::ContainerId;
use serde_json::Value;
use stout::duration::format_approximate;

use super::find::{all, live_containers, name, states};
use crate::args::containers::ListContainers;
use crate::output::{plain, table};

pub(super) async fn list(args: &ListContainers) -> anyhow::Result<Vec<u8>> {
    let agent = super::agent(&args.on);
    if args.json {
        return Ok([agent.raw(&all(), ContentType::Json).await?, b"\n".to_vec()].concat());
    }
    let (containers, reported) = (live_containers(&agent).await?, states(&agent).await.unwrap_or_default());
    let rows: Vec<_> = containers
        .into_iter()
        .map(|container| {
            let id = container.container_id;
            let executor = container.executor_id.map(|id| plain(&id.value));
            let pid = container.container_status.and_then(|status| status.executor_pid);
            let [state, spent] = state_of(&reported, &id);
            [
                plain(&name(&id)),
                executor.unwrap_or_else(|| "-".to_owned()),
                pid.map_or_else(|| "-".to_owned(), |pid| pid.to_string()),
                state,
                spent,
            ]
        })
        .collect();
    Ok(table(["ID", "EXECUTOR", "PID", "STATE", "TIME IN STATES"], &rows).into_bytes())
}

/// Returns a container's current state and the time spent in each state so far.
fn state_of(reported: &[Value], id: &ContainerId) -> [String; 2] {
    let entry = reported.iter().find(|entry| {
        let reported = mesos_api::json::v0::from_value::<ContainerId>(&entry["container_id"]);
        reported.is_ok_and(|reported| reported == *id)
    });
    let Some(entry) = entry else { return ["-", "-"].map(str::to_owned) };
    let states = entry["states"].as_array().into_iter().flatten();
    let spent: Vec<String> = states
        .filter_map(|one| {
            let spent = Duration::try_from_secs_f64(one["secs"].as_f64()?).ok()?;
            Some(format!("{} {}", one["state"].as_str()?.to_lowercase(), format_approximate(spent)))
        })
        .collect();
    [plain(entry["state"].as_str().unwrap_or("-")), plain(&spent.join(", "))]
}
