//! The `GET_HISTORY` call, which returns past samples of the master's metrics.

use libprocess::Pid;
use mesos_api::ext::v1::response::GetHistory;
use mesos_api::ext::v1::response::get_history::Sample;

use crate::gate::{self, Rejection};
use crate::process::MasterProcess;

/// Returns all retained metric samples.
pub(super) async fn samples(master: &Pid<MasterProcess>) -> Result<GetHistory, Rejection> {
    let history = gate::ask(master, |master, _cx| master.history.clone()).await?;
    let Some(history) = history else { return Ok(GetHistory::default()) };
    // If the history actor has just terminated, return no samples.
    let samples = history.samples().await.unwrap_or_default();
    let samples =
        samples.into_iter().map(|sample| Sample { at: sample.at.as_secs_f64(), values: sample.values });
    Ok(GetHistory {
        names: history.names().iter().map(|name| (*name).to_owned()).collect(),
        samples: samples.collect(),
    })
}
