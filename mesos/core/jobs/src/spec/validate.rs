//! The rules of a job file beyond its types.

use std::collections::BTreeSet;

use serde_json::json;

use super::diff::leaves;
use super::{Health, INSTANCES_MAX, Kind, Schedule, Spec, Update, Volume};

/// The maximum length of a name, and the maximum number of ports or volumes.
const LENGTH_MAX: usize = 63;
const NAME: &str = "expected a letter or digit, then up to 62 letters, digits, '-' and '_'";
const POSITIVE: &str = "must be greater than 0";

/// A field's path, and what is wrong with it.
pub(crate) type Problem = (String, String);

pub(super) fn require(holds: bool, field: &str, problem: &str) -> Result<(), Problem> {
    if holds { Ok(()) } else { Err((field.to_owned(), problem.to_owned())) }
}

fn is_name(text: &str) -> bool {
    text.len() <= LENGTH_MAX
        && text.starts_with(|first: char| first.is_ascii_alphanumeric())
        && text.chars().all(|it| it.is_ascii_alphanumeric() || "-_".contains(it))
}

impl Spec {
    pub(crate) fn validate(&self) -> Result<(), Problem> {
        require(!self.name.is_empty(), "name", "is required")?;
        require(is_name(&self.name), "name", NAME)?;
        require(self.count <= INSTANCES_MAX, "count", &format!("must be at most {INSTANCES_MAX}"))?;
        let runs_something = self.command.is_some() || self.image.is_some() || !self.args.is_empty();
        require(runs_something, "command", "is required without 'args' or 'image'")?;
        require(self.command.is_none() || self.args.is_empty(), "args", "cannot be combined with 'command'")?;
        mesos_resources::validate::role(&self.role)
            .map_err(|error| ("role".to_owned(), error.to_string()))?;
        self.validate_texts()?;
        self.validate_resources()?;
        self.validate_environment()?;
        require(self.volumes.len() <= LENGTH_MAX, "volumes", "has more than 63 entries")?;
        self.volumes
            .iter()
            .enumerate()
            .try_for_each(|(index, volume)| self.validate_volume(index, volume))?;
        self.health.iter().try_for_each(|health| self.validate_health(health))?;
        self.schedule.iter().try_for_each(validate_schedule)?;
        self.validate_policies()
    }

    fn validate_texts(&self) -> Result<(), Problem> {
        for (field, value) in leaves(&json!(self)) {
            let Some(text) = value.as_str() else { continue };
            let may_be_empty = field.starts_with("env.") || field.starts_with("args") && field != "args[0]";
            require(may_be_empty || !text.trim().is_empty(), &field, "must not be empty")?;
            require(!text.contains('\0'), &field, "must not contain a NUL character")?;
        }
        Ok(())
    }

    fn validate_resources(&self) -> Result<(), Problem> {
        let Self { resources, limits, .. } = self;
        require((0.01..=1e6).contains(&resources.cpus), "resources.cpus", "must be from 0.01 to 1000000")?;
        require(resources.mem.0 > 0, "resources.mem", POSITIVE)?;
        require(
            limits.cpus.is_none_or(|it| it >= resources.cpus),
            "limits.cpus",
            "must be at least resources.cpus",
        )?;
        require(
            limits.mem.is_none_or(|it| it >= resources.mem),
            "limits.mem",
            "must be at least resources.mem",
        )?;
        require(self.placement.max_per_agent != Some(0), "placement.max_per_agent", POSITIVE)
    }

    fn validate_environment(&self) -> Result<(), Problem> {
        require(self.ports.len() <= LENGTH_MAX, "ports", "has more than 63 entries")?;
        let (mut variables, mut numbers) = (BTreeSet::new(), BTreeSet::new());
        let mut define = |field: &str, name: String| {
            require(!name.is_empty() && !name.contains(['=', '\0']), field, "is not a valid variable name")?;
            require(!name.starts_with("MESOS_JOB_"), field, "the prefix MESOS_JOB_ is reserved")?;
            require(variables.insert(name), field, "defines a variable that is already defined")
        };
        for (name, number) in &self.ports {
            let field = &format!("ports.{name}");
            require(is_name(name), field, NAME)?;
            require(*number == 0 || numbers.insert(number), field, "has the number of another port")?;
            define(field, crate::launch::port_variable(name))?;
        }
        for (name, secret) in &self.secrets {
            let field = &format!("secrets.{name}");
            require(
                secret.value.is_some() != secret.reference.is_some(),
                field,
                "requires either 'value' or 'reference'",
            )?;
            require(secret.key.is_none() || secret.reference.is_some(), field, "'key' requires 'reference'")?;
            define(field, name.clone())?;
        }
        self.env.keys().try_for_each(|name| define(&format!("env.{name}"), name.clone()))
    }

    fn validate_volume(&self, index: usize, volume: &Volume) -> Result<(), Problem> {
        let check = |holds, key, problem| require(holds, &format!("volumes[{index}]{key}"), problem);
        let Volume { path, size, name, host_path, .. } = volume;
        let sources = [size.is_some(), name.is_some(), host_path.is_some()];
        check(
            sources.iter().filter(|it| **it).count() == 1,
            "",
            "requires one of 'size', 'name' and 'host_path'",
        )?;
        let is_plain = |part: &str| {
            !["", ".", ".."].contains(&part) && !part.contains(|it: char| it.is_control() || it == '\\')
        };
        check(
            path.len() <= 128 && path.trim_matches('/').split('/').all(is_plain),
            ".path",
            "expected up to 128 bytes without '.' or '..'",
        )?;
        check(
            host_path.is_some() || !path.contains('/'),
            ".path",
            "expected the name of a directory in the sandbox, without '/'",
        )?;
        let is_same = |other: &Volume| other.path == *path || name.is_some() && other.name == *name;
        check(!self.volumes.iter().take(index).any(is_same), "", "has the path or name of another volume")?;
        check(host_path.as_ref().is_none_or(|it| it.starts_with('/')), ".host_path", "must be absolute")?;
        check(size.is_none_or(|it| it.0 > 0), ".size", POSITIVE)?;
        check(
            host_path.is_some() || self.role != "*",
            "",
            "requires the job to have a 'role' other than '*'",
        )?;
        let is_distinct = self.count <= 1 || name.as_ref().is_none_or(|it| it.contains("{instance}"));
        check(is_distinct, ".name", "must contain '{instance}' if count is greater than 1")
    }

    fn validate_health(&self, health: &Health) -> Result<(), Problem> {
        let Health { port, path, .. } = health;
        require(port.is_some() != health.command.is_some(), "health", "requires either 'port' or 'command'")?;
        require(
            port.as_ref().is_none_or(|it| self.ports.contains_key(it)),
            "health.port",
            "must be a name in 'ports'",
        )?;
        require(path.is_none() || port.is_some(), "health.path", "requires 'port'")?;
        let is_path = |it: &String| it.starts_with('/') && it.bytes().all(|byte| byte.is_ascii_graphic());
        require(
            path.as_ref().is_none_or(is_path),
            "health.path",
            "expected a percent-encoded path that starts with '/'",
        )?;
        require(!health.interval.0.is_zero(), "health.interval", POSITIVE)?;
        require(!health.timeout.0.is_zero(), "health.timeout", POSITIVE)?;
        require(health.failures > 0, "health.failures", POSITIVE)
    }

    fn validate_policies(&self) -> Result<(), Problem> {
        let (update, is_service, is_scheduled) =
            (self.update, self.kind == Kind::Service, self.kind == Kind::Scheduled);
        require(is_scheduled || self.schedule.is_none(), "schedule", r#"requires kind = "scheduled""#)?;
        require(!is_scheduled || self.schedule.is_some(), "kind", "requires a 'schedule' table")?;
        require(is_service || self.count > 0, "count", POSITIVE)?;
        require(!is_service || self.timeout.is_none(), "timeout", "does not apply to a service")?;
        require(self.timeout.is_none_or(|it| !it.0.is_zero()), "timeout", POSITIVE)?;
        require(!self.restart.delay.0.is_zero(), "restart.delay", POSITIVE)?;
        require(
            self.restart.delay <= self.restart.max_delay,
            "restart.delay",
            "must be at most restart.max_delay, which defaults to 1m",
        )?;
        require(is_service || update == Update::default(), "update", "applies only to a service")?;
        require(update.parallel != Some(0), "update.parallel", POSITIVE)?;
        require(update.max_failures > 0, "update.max_failures", POSITIVE)?;
        require(
            update.timeout > update.healthy_for,
            "update.timeout",
            "must be longer than update.healthy_for",
        )?;
        let Some(minimum) = update.min_healthy.filter(|_| self.count > 0) else { return Ok(()) };
        require(minimum <= self.count, "update.min_healthy", "must be at most count")?;
        require(
            minimum < self.count || !self.is_stateful(),
            "update.min_healthy",
            "must be less than count for a job with volumes",
        )
    }
}

fn validate_schedule(schedule: &Schedule) -> Result<(), Problem> {
    schedule.pattern().map_err(|problem| {
        (
            "schedule.cron".to_owned(),
            format!(
                "{} (expected minute 0-59, hour 0-23, day 1-31, month 1-12, weekday 0-7)",
                problem.trim_end_matches('.')
            ),
        )
    })?;
    require(
        schedule.zoned(0).is_some(),
        "schedule.time_zone",
        r#"expected an IANA time zone, such as "Europe/Berlin""#,
    )?;
    require(schedule.next(0).is_some(), "schedule.cron", "matches no date")
}
