//! The rules of a job file beyond its types.

mod group;

use std::collections::{BTreeMap, BTreeSet};

use mesos_api::oci;
use serde_json::json;

use super::diff::leaves;
use super::variables::{VALUE_BYTES_MAX, host_port_variable, port_variable};
use super::{
    INSTANCES_MAX, Interval, Kind, Network, Probe, Program, Promotion, Protocol, Requests, Schedule, Source,
    Spec, Update, Volume,
};

/// The maximum length of a name, and the maximum number of ports or volumes.
const LENGTH_MAX: usize = 63;
const NAME: &str = "expected a letter or digit, then up to 62 letters, digits, '-' and '_'";
const POSITIVE: &str = "must be greater than 0";

/// An invalid field.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{field}: {text}")]
pub struct Problem {
    /// The field's path.
    pub field: String,
    /// The line within the field's template, if the problem is there.
    pub template_line: Option<usize>,
    /// What is wrong with it.
    pub text: String,
}

impl Problem {
    /// Creates a problem with the field at this path.
    pub fn new(field: impl Into<String>, text: impl Into<String>) -> Self {
        Self { field: field.into(), template_line: None, text: text.into() }
    }

    /// Creates a problem in a line of the template with this position in `files`.
    pub fn in_template(file: usize, line: usize, text: String) -> Self {
        Self { field: format!("files[{file}].template"), template_line: Some(line), text }
    }
}

pub(super) fn require(holds: bool, field: &str, text: &str) -> Result<(), Problem> {
    if holds { Ok(()) } else { Err(Problem::new(field, text)) }
}

/// Returns whether every shell passes a variable with this name on to programs.
pub(super) fn is_shell_variable(name: &str) -> bool {
    let starts_with_digit = name.starts_with(|first: char| first.is_ascii_digit());
    !starts_with_digit && name.chars().all(|it| it.is_ascii_alphanumeric() || it == '_')
}

fn is_name(text: &str) -> bool {
    text.len() <= LENGTH_MAX
        && text.starts_with(|first: char| first.is_ascii_alphanumeric())
        && text.chars().all(|it| it.is_ascii_alphanumeric() || "-_".contains(it))
}

fn is_plain_name(part: &str) -> bool {
    !["", ".", ".."].contains(&part) && !part.contains(|it: char| it.is_control() || it == '\\')
}

fn validate_path(path: &str, field: &str) -> Result<(), Problem> {
    let is_valid = path.len() <= 128 && path.trim_matches('/').split('/').all(is_plain_name);
    require(is_valid, field, "expected up to 128 bytes without '.' or '..'")
}

fn validate_variable_name(name: &str, field: &str) -> Result<(), Problem> {
    require(!name.is_empty() && !name.contains(['=', '\0']), field, "is not a valid variable name")?;
    require(!name.starts_with(oci::VARIABLE_PREFIX), field, "the prefix MESOS_OCI_ is reserved")?;
    require(!name.starts_with("MESOS_JOB_"), field, "the prefix MESOS_JOB_ is reserved")
}

fn validate_program(program: Program<'_>, prefix: &str) -> Result<(), Problem> {
    let Program { image, command, args, entrypoint_args, .. } = program;
    let check = |holds, key, problem| require(holds, &format!("{prefix}{key}"), problem);
    check(entrypoint_args.is_empty() || image.is_some(), "entrypoint_args", "requires 'image'")?;
    let runs_something = command.is_some() || image.is_some() || !args.is_empty();
    check(runs_something, "command", "is required without 'args' or 'image'")?;
    check(command.is_none() || args.is_empty(), "args", "cannot be combined with 'command'")?;
    let is_alone = entrypoint_args.is_empty() || command.is_none() && args.is_empty();
    check(is_alone, "entrypoint_args", "cannot be combined with 'command' or 'args'")
}

fn validate_requests(resources: &Requests, prefix: &str) -> Result<(), Problem> {
    let is_in_range = (0.01..=1e6).contains(&resources.cpus);
    require(is_in_range, &format!("{prefix}resources.cpus"), "must be from 0.01 to 1000000")?;
    require(resources.mem.0 > 0, &format!("{prefix}resources.mem"), POSITIVE)
}

/// Returns whether an empty text makes sense in a field.
fn may_be_empty(field: &str) -> bool {
    let is_member = field.starts_with("init[") || field.starts_with("sidecars[");
    let own = field.split_once('.').filter(|_| is_member).map_or(field, |(_, own)| own);
    let prefixes = [
        "env.",
        "args",
        "entrypoint_args",
        "parameters.",
        "health.headers.",
        "readiness.headers.",
        "health.args",
        "readiness.args",
    ];
    let is_template = field.starts_with("files[") && field.ends_with(".template");
    is_template
        || !["args[0]", "health.args[0]", "readiness.args[0]"].contains(&own)
            && prefixes.iter().any(|prefix| own.starts_with(prefix))
}

impl Spec {
    /// Checks the definition by itself.
    ///
    /// # Errors
    ///
    /// Returns the first problem.
    pub fn validate(&self) -> Result<(), Problem> {
        require(!self.name.is_empty(), "name", "is required")?;
        require(is_name(&self.name), "name", NAME)?;
        require(self.count <= INSTANCES_MAX, "count", &format!("must be at most {INSTANCES_MAX}"))?;
        validate_program(self.program(), "")?;
        mesos_resources::validate::role(&self.role)
            .map_err(|error| Problem::new("role", error.to_string()))?;
        self.validate_texts()?;
        self.validate_resources()?;
        self.validate_ports()?;
        self.validate_environment()?;
        require(self.volumes.len() <= LENGTH_MAX, "volumes", "has more than 63 entries")?;
        for (index, volume) in self.volumes.iter().enumerate() {
            self.validate_volume(index, volume)?;
        }
        if let Some(health) = &self.health {
            self.validate_probe(health.probe(), "health")?;
            require(health.failures > 0, "health.failures", POSITIVE)?;
        }
        if let Some(readiness) = &self.readiness {
            self.validate_probe(readiness.probe(), "readiness")?;
        }
        if let Some(schedule) = &self.schedule {
            validate_schedule(schedule)?;
        }
        self.validate_policies()?;
        self.validate_system_job()?;
        self.validate_update()?;
        self.validate_members()?;
        self.validate_edition()?;
        self.validate_expansion(None)?;
        self.validate_files()?;
        self.try_templates()?;
        self.validate_what_fails_each_launch()
    }

    /// These rules come last, so that a stored job that breaks one of them is still checked against the others.
    fn validate_what_fails_each_launch(&self) -> Result<(), Problem> {
        for (prefix, program) in self.programs() {
            let has_blank = program.image.is_some_and(|image| image.contains(char::is_whitespace));
            require(!has_blank, &format!("{prefix}image"), "must not contain blanks")?;
            for (name, value) in program.own_env.unwrap_or(&self.env) {
                if name.len() + value.len() + "=\0".len() > VALUE_BYTES_MAX {
                    let text = format!("a variable has at most {VALUE_BYTES_MAX} bytes; use 'files'");
                    return Err(Problem::new(format!("{prefix}env.{name}"), text));
                }
            }
        }
        Ok(())
    }

    /// Checks that the variables of all programs can be expanded, with these parameters of a run.
    pub fn validate_expansion(&self, parameters: Option<&BTreeMap<String, String>>) -> Result<(), Problem> {
        let checks = self.probes().map(|(table, probe)| (format!("{table}."), self.program_of_probe(probe)));
        for (prefix, program) in self.programs().chain(checks) {
            if let Err((field, error)) = self.expand_sample(program, parameters) {
                return Err(Problem::new(prefix + &field, error.to_string()));
            }
        }
        Ok(())
    }

    fn validate_texts(&self) -> Result<(), Problem> {
        for (field, value) in leaves(&json!(self)) {
            let Some(text) = value.as_str() else { continue };
            require(may_be_empty(&field) || !text.trim().is_empty(), &field, "must not be empty")?;
            require(!text.contains('\0'), &field, "must not contain a NUL character")?;
        }
        Ok(())
    }

    fn validate_resources(&self) -> Result<(), Problem> {
        let Self { resources, limits, .. } = self;
        validate_requests(resources, "")?;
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

    fn validate_ports(&self) -> Result<(), Problem> {
        require(self.ports.len() <= LENGTH_MAX, "ports", "has more than 63 entries")?;
        let mut on_agent = BTreeSet::new();
        let mut in_container = BTreeSet::new();
        for (name, port) in &self.ports {
            let field = &format!("ports.{name}");
            require(is_name(name), field, NAME)?;
            let is_unique = port.host == 0 || on_agent.insert((port.host, port.protocol));
            require(is_unique, field, "has the number of another port")?;
            let is_private = self.network == Network::Bridge;
            require(
                port.container.is_none() || is_private,
                field,
                r#"'container' requires network = "bridge""#,
            )?;
            require(port.container != Some(0), field, "'container' must be greater than 0")?;
            let own = port.container.unwrap_or(port.host);
            let is_unique = own == 0 || in_container.insert((own, port.protocol));
            require(is_unique, field, "has the number of another port in the container")?;
        }
        Ok(())
    }

    /// Returns the variables that describe a port.
    fn variables_of_port(&self, name: &str) -> impl Iterator<Item = String> + use<> {
        let on_agent = (self.network == Network::Bridge).then(|| host_port_variable(name));
        [port_variable(name)].into_iter().chain(on_agent)
    }

    fn validate_environment(&self) -> Result<(), Problem> {
        let mut variables = BTreeSet::new();
        let mut define = |field: &str, name: String| {
            validate_variable_name(&name, field)?;
            require(variables.insert(name), field, "defines a variable that is already defined")
        };
        for name in self.ports.keys() {
            self.variables_of_port(name)
                .try_for_each(|variable| define(&format!("ports.{name}"), variable))?;
        }
        require(self.parameters.len() <= LENGTH_MAX, "parameters", "has more than 63 entries")?;
        for (name, parameter) in &self.parameters {
            let field = &format!("parameters.{name}");
            require(!self.kind.is_service(), field, "applies only to a batch or scheduled job")?;
            require(is_shell_variable(name), field, "expected a name of letters, digits and '_'")?;
            let can_be_set = parameter.default.is_some() || self.manual;
            require(can_be_set, field, "can be required only in a batch job with manual = true")?;
            define(field, name.clone())?;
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
        validate_path(path, &format!("volumes[{index}].path"))?;
        let is_in_image = self.image.is_some() && volume.has_absolute_path();
        check(
            matches!(volume.source, Source::HostPath { .. }) || is_in_image || !path.contains('/'),
            ".path",
            "expected the name of a directory in the sandbox, without '/', or with an image an absolute path",
        )?;
        let is_duplicate = self.volumes.iter().take(index).any(|other| other.conflicts_with(volume));
        check(!is_duplicate, "", "has the path or name of another volume")?;
        match &volume.source {
            Source::HostPath { path } => check(path.starts_with('/'), ".host_path", "must be absolute")?,
            Source::Local { size, id } => {
                check(size.0 > 0, ".size", POSITIVE)?;
                let is_id = |id: &String| id.len() <= 128 && is_plain_name(id) && !id.contains('/');
                check(id.as_ref().is_none_or(is_id), ".id", "expected up to 128 bytes without '/'")?;
            }
            Source::Temporary => {}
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

    fn validate_probe(&self, probe: Probe<'_>, table: &str) -> Result<(), Problem> {
        let Probe { port, path, https, headers, command, args, interval, timeout } = probe;
        let check = |holds, key: &str, problem| require(holds, &format!("{table}{key}"), problem);
        let methods =
            [port.is_some(), command.is_some(), !args.is_empty()].into_iter().filter(|is_set| *is_set);
        check(methods.count() == 1, "", "requires either 'port' or 'command' or 'args'")?;
        if let Some(name) = port {
            let protocol = self.ports.get(name).map(|port| port.protocol);
            check(protocol.is_some(), ".port", "must be a name in 'ports'")?;
            check(protocol == Some(Protocol::Tcp), ".port", "must be a TCP port")?;
        }
        check(path.is_none() || port.is_some(), ".path", "requires 'port'")?;
        let is_path = |it: &String| it.starts_with('/') && it.bytes().all(|byte| byte.is_ascii_graphic());
        check(
            path.as_ref().is_none_or(is_path),
            ".path",
            "expected a percent-encoded path that starts with '/'",
        )?;
        check(!https || path.is_some(), ".https", "requires 'path'")?;
        check(headers.is_empty() || path.is_some(), ".headers", "requires 'path'")?;
        let mut names = BTreeSet::new();
        for (name, value) in headers {
            let key = &format!(".headers.{name}");
            check(is_name(name), key, NAME)?;
            check(names.insert(name.to_ascii_lowercase()), key, "has the name of another header")?;
            let is_line =
                value.len() <= 8192 && value.bytes().all(|byte| byte == b' ' || byte.is_ascii_graphic());
            check(is_line, key, "expected up to 8192 printable ASCII characters")?;
        }
        check(!interval.0.is_zero(), ".interval", POSITIVE)?;
        check(!timeout.0.is_zero(), ".timeout", POSITIVE)
    }

    fn validate_system_job(&self) -> Result<(), Problem> {
        if self.kind != Kind::System {
            return Ok(());
        }
        let check = |holds, field| require(holds, field, "does not apply to a system job");
        check(self.count == 1, "count")?;
        check(!self.keep_count, "keep_count")?;
        check(self.placement.spread.is_none(), "placement.spread")?;
        check(self.placement.max_per_agent.is_none(), "placement.max_per_agent")?;
        check(self.update.canaries == 0, "update.canaries")?;
        require(
            !self.is_stateful(),
            "volumes",
            "a system job can have only 'host_path' and 'temporary' volumes",
        )
    }

    fn validate_policies(&self) -> Result<(), Problem> {
        let is_service = self.kind.is_service();
        let is_scheduled = self.kind == Kind::Scheduled;
        require(self.kind == Kind::Batch || !self.manual, "manual", r#"requires kind = "batch""#)?;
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
            self.kind.is_service() || update == Update::default(),
            "update",
            "applies only to a service",
        )?;
        require(update.parallel != Some(0), "update.parallel", POSITIVE)?;
        require(update.max_failures > 0, "update.max_failures", POSITIVE)?;
        require(
            update.canaries > 0 || update.promote == Promotion::Manual,
            "update.promote",
            "requires 'canaries'",
        )?;
        require(
            update.timeout > update.healthy_for,
            "update.timeout",
            "must be longer than update.healthy_for",
        )?;
        self.validate_min_healthy()
    }

    pub(super) fn validate_min_healthy(&self) -> Result<(), Problem> {
        let update = self.update;
        let Some(minimum) = update.min_healthy else { return Ok(()) };
        if self.count == 0 || self.keep_count || self.kind == Kind::System {
            return Ok(());
        }
        require(minimum <= self.count, "update.min_healthy", "must be at most count")?;
        require(
            minimum < self.count || !self.is_stateful(),
            "update.min_healthy",
            "must be less than count for a job with volumes",
        )?;
        require(
            minimum < self.count || !update.stop_first,
            "update.min_healthy",
            "must be less than count with stop_first",
        )
    }
}

fn validate_schedule(schedule: &Schedule) -> Result<(), Problem> {
    require(
        schedule.cron.is_empty() == schedule.every.is_some(),
        "schedule",
        "requires either 'cron' or 'every'",
    )?;
    if let Some(Interval(every)) = schedule.every {
        let is_whole = !every.is_zero() && every.subsec_nanos() == 0;
        require(is_whole, "schedule.every", "expected a whole number of seconds, and at least one")?;
        return require(schedule.time_zone.is_none(), "schedule.time_zone", "requires 'cron'");
    }
    if let Err(error) = schedule.pattern() {
        let error = error.to_string();
        let text = format!(
            "{} (expected minute 0-59, hour 0-23, day 1-31, month 1-12, weekday 0-7)",
            error.trim_end_matches('.')
        );
        return Err(Problem::new("schedule.cron", text));
    }
    require(
        schedule.zoned(0).is_some(),
        "schedule.time_zone",
        r#"expected an IANA time zone, such as "Europe/Berlin""#,
    )?;
    require(schedule.next(0).is_some(), "schedule.cron", "matches no date")
}
