//! `mesos maintenance`.

mod absent;
mod drain;
mod lock;
mod machines;
mod protection;

use std::time::{Duration, SystemTime};

use mesos_api::ContentType;
use mesos_api::ext::v1 as ext;
use mesos_api::v1::allocator::inverse_offer_status::Status;
use mesos_api::v1::maintenance::Schedule;
use mesos_api::v1::master::call::{StartMaintenance, StopMaintenance};
use mesos_api::v1::master::{Call, Response};
use mesos_api::v1::{DurationInfo, MachineId, TimeInfo, Unavailability};
use stout::duration::format_approximate;

use super::list::list;
use super::show;
use crate::api::Api;
use crate::args::maintenance::{Machines, Maintenance, Plan};
use crate::args::{List, Master};
use crate::output::{NONE, plain, print};
use machines::find;

pub(super) async fn maintenance(command: Maintenance) -> anyhow::Result<()> {
    match command {
        Maintenance::Status(args) => show(args.watch, || status(&args.what)).await,
        Maintenance::Schedule(args) => show(args.watch, || schedule(&args.what)).await,
        Maintenance::Plan(args) => plan(args).await,
        Maintenance::Cancel(args) => replan(args, None).await,
        Maintenance::Start(args) => {
            change(args, |machines| Call::start_maintenance(StartMaintenance { machines })).await
        }
        Maintenance::Stop(args) => {
            change(args, |machines| Call::stop_maintenance(StopMaintenance { machines })).await
        }
        Maintenance::Drain(args) => drain::drain(args).await,
        Maintenance::Deactivate(args) => drain::deactivate(args).await,
        Maintenance::Reactivate(args) => drain::reactivate(args).await,
    }
}

async fn status(args: &List) -> anyhow::Result<Vec<u8>> {
    let header = ["HOSTNAME", "IP", "STATE", "FRAMEWORKS"];
    let text = list(args, Call::get_maintenance_status(), header, |response: Response| {
        let status = response.get_maintenance_status.unwrap_or_default().status;
        let row = |machine: &MachineId, state: &str, frameworks| {
            [plain(machine.hostname()), plain(machine.ip()), state.to_owned(), frameworks]
        };
        let draining = status.draining_machines.iter().map(|one| {
            let responses = one.statuses.iter().map(|one| match one.status() {
                Status::Accept => format!("{} accepted", one.framework_id),
                Status::Decline => format!("{} declined", one.framework_id),
                Status::Unknown => format!("{} has not responded", one.framework_id),
            });
            let responses: Vec<String> = responses.collect();
            row(
                &one.id,
                "draining",
                if responses.is_empty() { NONE.to_owned() } else { plain(&responses.join(", ")) },
            )
        });
        let down = status.down_machines.iter().map(|machine| row(machine, "down", NONE.to_owned()));
        draining.chain(down).collect()
    });
    text.await
}

async fn schedule(args: &List) -> anyhow::Result<Vec<u8>> {
    let header = ["HOSTNAME", "IP", "BEGINS", "FOR"];
    let text = list(args, Call::get_maintenance_schedule(), header, |response: Response| {
        let windows = response.get_maintenance_schedule.unwrap_or_default().schedule.windows;
        let rows = windows.iter().flat_map(|window| {
            let begins = when(window.unavailability.start.nanoseconds, now());
            let length = window.unavailability.duration.as_ref().map(|length| length.nanoseconds);
            let length = length.and_then(|length| u64::try_from(length).ok());
            let length = length
                .map_or_else(|| "ever".to_owned(), |length| format_approximate(Duration::from_nanos(length)));
            window.machine_ids.iter().map(move |machine| {
                [plain(machine.hostname()), plain(machine.ip()), begins.clone(), length.clone()]
            })
        });
        rows.collect()
    });
    text.await
}

async fn plan(args: Plan) -> anyhow::Result<()> {
    let start = TimeInfo { nanoseconds: now().saturating_add(nanoseconds(args.begins_in)) };
    let duration = args.lasts.map(|lasts| DurationInfo { nanoseconds: nanoseconds(lasts) });
    replan(args.what, Some(Unavailability { start, duration })).await
}

/// Updates the schedule for these machines. The master applies the change, because the schedule may be
/// modified concurrently and this client may not see all of it.
async fn replan(args: Machines, unavailability: Option<Unavailability>) -> anyhow::Result<()> {
    let (master, planned) = planned(&args.master).await?;
    let machine_ids = resolve_machines(&master, &args.machines, &planned).await?;
    let plan_maintenance = Some(ext::call::PlanMaintenance { machine_ids, unavailability });
    let kind = Some(ext::call::Type::PlanMaintenance as i32);
    let call = ext::Call { r#type: kind, plan_maintenance, ..Default::default() };
    master.raw_extension(&call, ContentType::Protobuf).await?;
    print(&schedule(&List { master: args.master, json: false }).await?)
}

/// Returns a client for the master and its maintenance schedule.
async fn planned(args: &Master) -> anyhow::Result<(Api, Schedule)> {
    let master = Api::master(args).await?;
    let response = master.call_master(Call::get_maintenance_schedule()).await?;
    Ok((master, response.get_maintenance_schedule.unwrap_or_default().schedule))
}

async fn resolve_machines(
    master: &Api,
    names: &[String],
    planned: &Schedule,
) -> anyhow::Result<Vec<MachineId>> {
    let agents = master.call_master(Call::get_agents()).await?.get_agents.unwrap_or_default().agents;
    names.iter().map(|name| find(name, &agents, planned)).collect()
}

/// Sends a call for the given machines, then prints the maintenance status of all machines.
async fn change(args: Machines, call: impl FnOnce(Vec<MachineId>) -> Call) -> anyhow::Result<()> {
    let (master, planned) = planned(&args.master).await?;
    let machines = resolve_machines(&master, &args.machines, &planned).await?;
    master.raw(&call(machines), ContentType::Protobuf).await?;
    print(&status(&List { master: args.master, json: false }).await?)
}

/// Returns the current time in nanoseconds since the Unix epoch, as used by the API.
fn now() -> i64 {
    nanoseconds(SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default())
}

/// Converts a duration to the API's nanoseconds, saturating on overflow.
fn nanoseconds(duration: Duration) -> i64 {
    i64::try_from(duration.as_nanos()).unwrap_or(i64::MAX)
}

/// Formats a time relative to `now`.
fn when(time: i64, now: i64) -> String {
    let difference = format_approximate(Duration::from_nanos(time.abs_diff(now)));
    if time > now { format!("in {difference}") } else { format!("{difference} ago") }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_are_formatted_relative_to_now() {
        assert_eq!(when(90_000_000_000, 0), "in 1mins 30secs");
        assert_eq!(when(0, 3_600_000_000_000), "1hrs ago");
    }
}
