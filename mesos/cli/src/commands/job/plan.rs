//! `mesos job plan`.

mod fit;

use std::io::IsTerminal;

use anyhow::{Result, bail};
use mesos_job_api::Spec;
use mesos_job_api::spec::{Difference, Kind, Problem};
use mesos_job_api::view::{Plan, format_time};
use serde_json::{Value, json};
use stout::Time;

use super::client::Client;
use super::file::JobFile;
use super::{diff, files};
use crate::api::Api;
use crate::args::job::File;
use crate::output::{line, note, plain};
use fit::Fit;

/// The number of a schedule's next times that are shown.
const NEXT_RUNS: usize = 3;

pub(super) async fn plan(args: &File) -> Result<()> {
    let files = files::read_all(&args.paths)?;
    let client = Client::new(&args.server).await?;
    let has_several = files.len() > 1;
    let mut errors = Vec::new();
    for file in files {
        let job = format!("job {}", file.spec.name);
        let failure = plan_one(&client, args, file).await.err();
        errors.extend(failure.map(|error| if has_several { error.context(job) } else { error }));
    }
    files::fail_with_all(errors)
}

async fn plan_one(client: &Client, args: &File, file: JobFile) -> Result<()> {
    let mut plan = client.plan(&file, args.change_volumes.into()).await?;
    let JobFile { mut spec, origin, .. } = file;
    let status = match plan.version {
        Some(_) => client.status(&spec.name).await.ok(),
        None => None,
    };
    let master = Api::master(&args.server.master).await?;
    if spec.kind == Kind::System {
        let running = status.as_ref().map_or(0, |status| status.summary.count);
        let count = fit::count_matching_agents(&master, &spec).await?;
        plan.start = count.saturating_sub(running);
        plan.replace = plan.replace.min(count);
        plan.stop = running.saturating_sub(count);
        plan.count = Some(count);
    }
    spec.count = plan.count.unwrap_or(spec.count);
    spec.user = plan.user.clone().or(spec.user);
    let fit = Fit::of(&master, &spec, status.and_then(|status| status.framework_id).as_deref()).await?;
    let obstacle = fit.obstacle(&spec, plan.version.is_some());
    let now = Time::from(std::time::SystemTime::now()).as_secs();
    let next_runs: Vec<_> =
        spec.schedule.iter().flat_map(|schedule| schedule.upcoming(now).take(NEXT_RUNS)).collect();
    for warning in &plan.warnings {
        note(&plain(&format!("warning: {warning}")));
    }
    if args.server.json {
        let report = json!({
            "plan": plan,
            "fits": obstacle.is_none(),
            "total_capacity": fit.total,
            "free_capacity": fit.free,
            "not_checked": fit.unchecked,
            "next_runs": next_runs,
        });
        line(&report.to_string())?;
    } else {
        let mut lines = describe(&plan, &spec, &next_runs);
        if obstacle.is_none() {
            lines.push(verdict(&plan, &spec, &fit));
            lines.extend(fit.unchecked.iter().map(|item| format!("not checked: whether {item}")));
        }
        if !plan.edition_2_changes.is_empty() {
            lines.push("with edition = 2:".to_owned());
            lines.extend(plan.edition_2_changes.iter().map(|change| format!("  {change}")));
        }
        for text in lines {
            line(&plain(&text))?;
        }
    }
    let Some(obstacle) = obstacle else { return Ok(()) };
    let is_unavailable = |number: u16| Some(number) == fit.total.unavailable_port;
    match spec.ports.iter().find(|(_, port)| is_unavailable(port.host)) {
        Some((name, _)) => Err(origin.locate(&Problem {
            field: format!("ports.{name}"),
            template_line: None,
            text: obstacle,
        })),
        None => bail!(plain(&obstacle)),
    }
}

fn verdict(plan: &Plan, spec: &Spec, fit: &Fit) -> String {
    let replaces_tasks = plan.replace > 0 && spec.kind.is_service();
    match (&fit.free.shortage, &fit.after_update.shortage) {
        _ if spec.count == 0 && spec.kind == Kind::System => "no agent matches at the moment".to_owned(),
        (Some(shortage), _) if fit.free.instances < plan.start && !spec.is_stateful() => {
            format!("it fits, but there is capacity for only {} more now: {shortage}", fit.free.instances)
        }
        (_, Some(shortage)) if replaces_tasks || plan.start > 0 => {
            let instances = fit.after_update.instances;
            format!(
                "it fits, but there is capacity for only {instances} of {} instances now: {shortage}",
                spec.count
            )
        }
        (Some(_), _) if replaces_tasks && fit.free.instances == 0 && spec.kind == Kind::Service => {
            "it fits only if old tasks stop first, which update.min_healthy must allow".to_owned()
        }
        _ => "it fits the agents' resources and attributes".to_owned(),
    }
}

fn describe(plan: &Plan, spec: &Spec, next_runs: &[i64]) -> Vec<String> {
    let mut lines = vec![match plan.version {
        None => format!("create job {}", spec.name),
        Some(version) if plan.differences.is_empty() => {
            format!("job {} is unchanged at version {version}", spec.name)
        }
        Some(version) => format!("update job {} from version {version}", spec.name),
    }];
    for difference in &plan.differences {
        let old = plan.version.map_or(Value::Null, |_| difference.old.clone());
        let difference = Difference { old, ..difference.clone() };
        // Scripts read one line for each field.
        match std::io::stdout().is_terminal() {
            true => lines.extend(diff::describe(&difference)),
            false => lines.push(diff::in_one_line(&difference)),
        }
    }
    lines.extend(next_runs.iter().map(|time| format!("next run: {}", format_time(*time, spec))));
    if spec.manual {
        lines.push(format!("it runs only on request: 'mesos job run {}'", spec.name));
    } else if next_runs.is_empty() {
        lines.push(format!(
            "instances: {} to start, {} to replace, {} to stop",
            plan.start, plan.replace, plan.stop
        ));
    }
    if plan.edit > 0 {
        lines.push(format!("files: edited in {} running instances", plan.edit));
    }
    if plan.replace + plan.edit > 0 && spec.update.canaries > 0 {
        lines.push(format!("canaries: {} before the others", spec.update.canaries.min(spec.count)));
    }
    lines
}
