//! Converts a Chronos job to a scheduled or batch job.

mod interval;
mod rules;

use std::collections::HashSet;

use serde_json::{Value, json};

pub(crate) use self::rules::RULES;
use crate::environment::{self, Environment};
use crate::job_file::{JobFile, SECONDS_MAX, duration};
use crate::node::Node;
use crate::report::is_empty;
use crate::task::{self, Resources, Zero};
use crate::{Error, docker, placement, references, volumes};

const DEFAULT_RESOURCES: Resources = Resources { cpus: 0.1, mem: 128, disk: 256 };
/// The default of Chronos' `--failure_retry`.
const RETRY_DELAY: &str = "1m";

/// What starts a job.
enum Trigger {
    Schedule(Value),
    /// Applying the file starts one run.
    Once,
    /// Only `mesos job run` starts a run.
    Manual,
}

pub(crate) fn convert(job: &Node<'_>, file: &mut JobFile) -> Result<(), Error> {
    match trigger(job)? {
        Trigger::Schedule(schedule) => {
            file.set("kind", "scheduled");
            file.set("schedule", schedule);
        }
        Trigger::Once => file.set("kind", "batch"),
        Trigger::Manual => {
            file.set("kind", "batch");
            file.set("manual", true);
        }
    }
    let container = job.get("container")?;
    task::copy_image(&container.get("image")?, file)?;
    command(job, file)?;
    task::copy_text(&job.get("runAsUser")?, "user", file)?;
    task::uris(job, file)?;
    docker::convert(&container, &job.get("runAsUser")?, &container.get("parameters")?, file)?;
    let requests = task::resources(job, DEFAULT_RESOURCES, Zero::Default, file)?;
    if volumes::convert(&container, file)? {
        return Err(container.get("volumes")?.invalid("no persistent volume in a Chronos job"));
    }
    network(&container, file)?;
    placement::convert(job, file)?;

    let timeout = job.get("maxCompletionTime")?;
    if let Some(seconds @ 1..) = timeout.integer()? {
        file.set("timeout", duration(timeout.clamp(seconds, 1, SECONDS_MAX)));
    }
    let retries = job.get("retries")?.integer()?.unwrap_or(2);
    if retries > 0 {
        file.set("restart", json!({ "retries": retries, "delay": RETRY_DELAY }));
    }
    references::check(job, &["command", "arguments", "environmentVariables", "fetch", "uris"])?;
    variables(job, requests, file)
}

fn trigger(job: &Node<'_>) -> Result<Trigger, Error> {
    let disabled = job.get("disabled")?;
    let is_disabled = disabled.flag()? == Some(true);
    if is_disabled {
        disabled.report("the job starts only through `mesos job run`");
    }
    let parents = job.get("parents")?;
    if !is_empty(parents.value) {
        parents.report("jobs have no dependencies; start it with `mesos job run` after its parents");
        return Ok(Trigger::Manual);
    }
    let field = job.get("schedule")?;
    let Some(text) = field.text()? else {
        return Ok(if is_disabled || parents.is_present() { Trigger::Manual } else { Trigger::Once });
    };
    let zone_field = job.get("scheduleTimeZone")?;
    let zone = zone_field.text()?;
    let seconds = interval::fixed_period(text).filter(|seconds| *seconds <= SECONDS_MAX);
    let reason = match interval::to_cron(text, zone) {
        Ok(cron) if is_disabled => format!("the job is disabled; to enable it, schedule it with {cron}"),
        Ok(cron) => {
            field.report("the start date is dropped: runs begin once the job is applied");
            if cron.differs_at_dst {
                zone_field.report("runs keep their local time when daylight saving time begins or ends");
            }
            let mut table = json!({ "cron": cron.expression });
            if let Some(zone) = cron.zone {
                table["time_zone"] = zone.into();
            }
            return schedule(job, table).map(Trigger::Schedule);
        }
        Err(_) if !is_disabled && seconds.is_some() => {
            field.report(
                "keeps its period, but runs are at multiples of it since 1970, and not from the start time",
            );
            return schedule(job, json!({ "every": seconds.map(duration) })).map(Trigger::Schedule);
        }
        Err(problem) => format!("{problem}; start the job with `mesos job run`, or write a schedule.cron"),
    };
    field.report(reason);
    if zone.is_some() {
        zone_field.report("the job has no schedule");
    }
    Ok(Trigger::Manual)
}

fn schedule(job: &Node<'_>, mut table: Value) -> Result<Value, Error> {
    let concurrent = job.get("concurrent")?;
    if concurrent.flag()? == Some(true) {
        table["overlap"] = "allow".into();
        concurrent.report("at most ten runs are active at once");
    }
    Ok(table)
}

fn command(job: &Node<'_>, file: &mut JobFile) -> Result<(), Error> {
    let field = job.get("command")?;
    let command = field.text()?;

    let is_url = |text: &str| ["http://", "https://", "ftp://"].iter().any(|it| text.starts_with(it));
    if command.is_some_and(is_url) {
        field.report("a URL is not downloaded and run; add it to uris, and run the file in command");
    }
    if job.get("shell")?.flag()?.unwrap_or(true) {
        return task::copy_text(&field, "command", file);
    }

    let arguments = job.get("arguments")?;
    let mut words = arguments.literals()?;
    let engine = job.value["container"]["type"].as_str().unwrap_or("DOCKER");
    // Docker passes the command to the entrypoint. Mesos executes it, with the arguments as its whole argv.
    if file.has("image") && (command.is_none() || engine.eq_ignore_ascii_case("DOCKER")) {
        words.splice(..0, command.map(str::to_owned));
        environment::set_arguments("entrypoint_args", &words, file);
    } else if let Some(program) = command {
        if let Some(first) = arguments.items()?.first() {
            words.remove(0);
            if first.value != program {
                first.report("Mesos passed this as the program's name (argv[0]), which is now the command");
            }
        }
        words.insert(0, program.to_owned());
        environment::set_arguments("args", &words, file);
    }
    Ok(())
}

fn network(container: &Node<'_>, file: &mut JobFile) -> Result<(), Error> {
    let field = container.get("network")?;
    let mode = field.text()?.unwrap_or("HOST");
    if mode != "HOST" {
        file.set("network", "bridge");
    }
    if mode != "HOST" && mode != "BRIDGE" {
        field.report("became network = \"bridge\", the only private network");
    }
    Ok(())
}

fn variables(job: &Node<'_>, requests: Resources, file: &mut JobFile) -> Result<(), Error> {
    let variables = Environment::new(HashSet::new(), file);
    // In Chronos, the job's own variables do not override these.
    let amounts = [("CPU", requests.cpus), ("MEM", requests.mem.into()), ("DISK", requests.disk.into())];
    variables.provide_amounts("CHRONOS_", &amounts, file);
    for (name, key) in [("CHRONOS_JOB_NAME", "name"), ("CHRONOS_JOB_OWNER", "owner")] {
        let value = job.value[key].as_str().filter(|value| !value.contains('\0'));
        variables.provide(name, &environment::escape(value.unwrap_or_default()), file);
    }
    if job.value.to_string().contains("CHRONOS_JOB_RUN_") {
        job.get("command")?.note(
            "CHRONOS_JOB_RUN_TIME and _ATTEMPT are not set; MESOS_JOB_RUN_TIME has the time in seconds",
        );
    }
    variables.provide("HOST", "${MESOS_JOB_IP}", file);
    for entry in job.get("environmentVariables")?.items()? {
        let name = entry.get("name")?.literal()?;
        if variables.accept(&name, &entry, file) {
            file.set_in("env", &name, environment::escape(&entry.get("value")?.literal()?));
        }
    }
    Ok(())
}
