//! `mesos job plan`. A framework sees only offers, so the capacity comes from the operator API.

use anyhow::{Result, bail};
use mesos_api::ext::v1 as ext;
use mesos_api::v1::master::Call;
use mesos_jobs::spec::{Difference, Kind};
use mesos_jobs::view::{Plan, format_time};
use mesos_jobs::{Capacity, Spec};
use mesos_resources::roles::is_strict_subrole;
use serde_json::{Value, json};
use stout::Time;

use super::client::Client;
use crate::api::Api;
use crate::args::job::File;
use crate::output::{line, plain};

pub(super) async fn plan(args: &File) -> Result<()> {
    let (text, spec) = super::file::read(&args.file)?;
    let plan: Plan = Client::new(&args.server).await?.post("plan", &text).await?;
    let master = Api::master(&args.server.master).await?;
    let agents = master.call_master(Call::get_agents()).await?.get_agents.unwrap_or_default().agents;
    let (mut total, free) = (Capacity::total(&spec, &agents), Capacity::free(&spec, &agents));
    limit_by_quota(&master, &spec, &mut total).await;
    // The instances of a run can take turns.
    let fits = total.instances >= if spec.kind == Kind::Service { spec.count } else { 1 };
    if args.server.json {
        line(
            &json!({ "plan": plan, "fits": fits, "total_capacity": total, "free_capacity": free })
                .to_string(),
        )?;
    } else {
        describe(&plan, &spec).iter().try_for_each(|text| line(&plain(text)))?;
        match &free.shortage {
            _ if !fits => {}
            Some(shortage) if free.instances < plan.start => line(&plain(&format!(
                "it fits, but there is capacity for only {} more now: {shortage}",
                free.instances
            )))?,
            Some(_) if free.instances == 0 && plan.replace > 0 && spec.kind == Kind::Service => {
                line("it fits only if old tasks stop first, which update.min_healthy must allow")?;
            }
            _ => line("it fits")?,
        }
    }
    if !fits {
        let shortage = plain(&total.shortage.unwrap_or_default());
        bail!(
            "the job can never fit on these agents, which have capacity for {} of {} instances: {shortage}",
            total.instances,
            spec.count
        );
    }
    Ok(())
}

async fn limit_by_quota(master: &Api, spec: &Spec, capacity: &mut Capacity) {
    let call = ext::Call::get_quota();
    // Apache Mesos does not have this call.
    let quotas =
        master.call_extension(&call).await.ok().and_then(|it| it.get_quota).unwrap_or_default().quota_configs;
    for quota in quotas.iter().filter(|it| it.role == spec.role || is_strict_subrole(&spec.role, &it.role)) {
        for (name, amount) in spec.resources.amounts().into_iter().filter(|(_, amount)| *amount > 0.0) {
            let allowed =
                quota.limits.iter().find(|it| it.name == name).map(|it| (it.value / amount + 1e-9) as u32);
            if let Some(instances) = allowed.filter(|allowed| *allowed < capacity.instances) {
                *capacity = Capacity {
                    instances,
                    shortage: Some(format!("the quota of role '{}' limits {name}", quota.role)),
                };
            }
        }
    }
}

fn describe(plan: &Plan, spec: &Spec) -> Vec<String> {
    let mut lines = vec![match plan.version {
        None => format!("create job {}", spec.name),
        Some(version) if plan.differences.is_empty() => {
            format!("job {} is unchanged at version {version}", spec.name)
        }
        Some(version) => format!("update job {} from version {version}", spec.name),
    }];
    lines.extend(plan.differences.iter().map(|Difference { field, old, new }| {
        match (old, new, plan.version) {
            (Value::Null, ..) | (.., None) => format!("  + {field} = {new}"),
            (_, Value::Null, _) => format!("  - {field} = {old}"),
            _ => format!("  ~ {field} = {old} -> {new}"),
        }
    }));
    let now = Time::from(std::time::SystemTime::now()).as_secs();
    lines.push(match spec.schedule.as_ref().and_then(|schedule| schedule.next(now)) {
        Some(next) => format!("next run: {}", format_time(next, spec)),
        None => {
            format!("instances: {} to start, {} to replace, {} to stop", plan.start, plan.replace, plan.stop)
        }
    });
    lines
}
