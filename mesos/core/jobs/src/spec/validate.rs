//! The rules of a job file beyond its types.

use std::collections::BTreeSet;

use serde_json::json;

use super::diff::leaves;
use super::{Health, INSTANCES_MAX, Kind, Schedule, Source, Spec, Update, Volume};

/// The maximum length of a name, and the maximum number of ports or volumes.
const LENGTH_MAX: usize = 63;
const NAME: &str = "expected a letter or digit, then up to 62 letters, digits, '-' and '_'";
const POSITIVE: &str = "must be greater than 0";

/// An invalid field.
#[derive(Debug)]
pub(crate) struct Problem {
    /// The field's path.
    pub(crate) field: String,
    /// What is wrong with it.
    pub(crate) text: String,
}

pub(super) fn require(holds: bool, field: &str, text: &str) -> Result<(), Problem> {
    if holds { Ok(()) } else { Err(Problem { field: field.to_owned(), text: text.to_owned() }) }
}

/// Returns whether every shell passes a variable with this name on to programs.
fn is_shell_variable(name: &str) -> bool {
    let starts_with_digit = name.starts_with(|first: char| first.is_ascii_digit());
    !starts_with_digit && name.chars().all(|it| it.is_ascii_alphanumeric() || it == '_')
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
            .map_err(|error| Problem { field: "role".to_owned(), text: error.to_string() })?;
        self.validate_texts()?;
        self.validate_resources()?;
        self.validate_environment()?;
        require(self.volumes.len() <= LENGTH_MAX, "volumes", "has more than 63 entries")?;
        for (index, volume) in self.volumes.iter().enumerate() {
            self.validate_volume(index, volume)?;
        }
        if let Some(health) = &self.health {
            self.validate_health(health)?;
        }
        if let Some(schedule) = &self.schedule {
            validate_schedule(schedule)?;
        }
        self.validate_policies()?;
        self.validate_update()
    }

    /// Rejects variables that `command` would not receive. Stored jobs may have them, so only files are checked.
    pub(super) fn validate_shell_variables(&self) -> Result<(), Problem> {
        const DROPPED: &str = "a shell drops variables whose names are not letters, digits and '_': rename it, or \
                               start the program with 'args' instead of 'command'";
        if self.command.is_none() {
            return Ok(());
        }
        for name in self.env.keys() {
            require(is_shell_variable(name), &format!("env.{name}"), DROPPED)?;
        }
        for name in self.secrets.keys() {
            require(is_shell_variable(name), &format!("secrets.{name}"), DROPPED)?;
        }
        Ok(())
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
        let mut variables = BTreeSet::new();
        let mut numbers = BTreeSet::new();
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
        let path = &volume.path;
        let is_plain = |part: &str| {
            !["", ".", ".."].contains(&part) && !part.contains(|it: char| it.is_control() || it == '\\')
        };
        let is_valid_path = path.len() <= 128 && path.trim_matches('/').split('/').all(is_plain);
        check(is_valid_path, ".path", "expected up to 128 bytes without '.' or '..'")?;
        let is_in_image = self.image.is_some() && volume.has_absolute_path();
        check(
            !volume.is_persistent() || is_in_image || !path.contains('/'),
            ".path",
            "expected the name of a directory in the sandbox, without '/', or with an image an absolute path",
        )?;
        let is_duplicate = self.volumes.iter().take(index).any(|other| other.conflicts_with(volume));
        check(!is_duplicate, "", "has the path or name of another volume")?;
        match &volume.source {
            Source::HostPath { path } => check(path.starts_with('/'), ".host_path", "must be absolute")?,
            Source::Local { size, id } => {
                check(size.0 > 0, ".size", POSITIVE)?;
                let is_id = |id: &String| id.len() <= 128 && is_plain(id) && !id.contains('/');
                check(id.as_ref().is_none_or(is_id), ".id", "expected up to 128 bytes without '/'")?;
            }
            Source::Named { name } => {
                let is_distinct = self.count <= 1 || name.contains("{instance}");
                check(is_distinct, ".name", "must contain '{instance}' if count is greater than 1")?;
            }
        }
        check(
            !volume.is_persistent() || self.role != "*",
            "",
            "requires the job to have a 'role' other than '*'",
        )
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
        let is_service = self.kind == Kind::Service;
        let is_scheduled = self.kind == Kind::Scheduled;
        require(self.kind != Kind::Batch || !self.keep_count, "keep_count", "does not apply to a batch job")?;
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
        )
    }

    fn validate_update(&self) -> Result<(), Problem> {
        let update = self.update;
        require(
            self.kind == Kind::Service || update == Update::default(),
            "update",
            "applies only to a service",
        )?;
        require(update.parallel != Some(0), "update.parallel", POSITIVE)?;
        require(update.max_failures > 0, "update.max_failures", POSITIVE)?;
        require(
            update.timeout > update.healthy_for,
            "update.timeout",
            "must be longer than update.healthy_for",
        )?;
        let Some(minimum) = update.min_healthy else { return Ok(()) };
        if self.count == 0 || self.keep_count {
            return Ok(());
        }
        require(minimum <= self.count, "update.min_healthy", "must be at most count")?;
        require(
            minimum < self.count || !self.is_stateful(),
            "update.min_healthy",
            "must be less than count for a job with volumes",
        )
    }
}

fn validate_schedule(schedule: &Schedule) -> Result<(), Problem> {
    if let Err(error) = schedule.pattern() {
        let error = error.to_string();
        let text = format!(
            "{} (expected minute 0-59, hour 0-23, day 1-31, month 1-12, weekday 0-7)",
            error.trim_end_matches('.')
        );
        return Err(Problem { field: "schedule.cron".to_owned(), text });
    }
    require(
        schedule.zoned(0).is_some(),
        "schedule.time_zone",
        r#"expected an IANA time zone, such as "Europe/Berlin""#,
    )?;
    require(schedule.next(0).is_some(), "schedule.cron", "matches no date")
}
