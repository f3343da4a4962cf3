//! Converts a Marathon app to a service.

mod checks;
mod policies;
mod ports;
mod rules;

use serde_json::json;

use self::ports::Ports;
pub(crate) use self::rules::{APP_RULES, GROUP_RULES};
use crate::environment::{self, Environment};
use crate::job_file::{JobFile, size};
use crate::node::Node;
use crate::task::{self, Resources, Zero};
use crate::{Error, docker, placement, references, volumes};

const INSTANCES_MAX: u32 = 100_000;
/// Marathon gives a task no variable for a longer label.
const LABEL_BYTES_MAX: usize = 512;
/// The version of a definition that is not from Marathon's API.
const UNKNOWN_VERSION: &str = "1970-01-01T00:00:00.000Z";
const ROLE_BYTES_MAX: usize = 1024;
const DEFAULT_RESOURCES: Resources = Resources { cpus: 1.0, mem: 128, disk: 0 };

pub(crate) fn convert(app: &Node<'_>, name: &str, id: &str, file: &mut JobFile) -> Result<(), Error> {
    let instances = app.get("instances")?;
    let count = instances.clamp(instances.integer()?.unwrap_or(1), 0, INSTANCES_MAX);
    if count != 1 {
        file.set("count", count);
    }
    let container = app.get("container")?;
    task::copy_image(&container.get("docker")?.get("image")?, file)?;
    command(app, file)?;
    task::copy_text(&app.get("user")?, "user", file)?;
    task::uris(app, file)?;
    docker::convert(&container, &app.get("user")?, &container.get("docker")?.get("parameters")?, file)?;
    let requests = resources(app, file)?;
    let is_stateful = volumes::convert(&container, file)?;
    role(app, file)?;
    if is_stateful && !file.has("role") {
        file.set("role", name);
        app.get("role")?.report(format!("set to '{name}', because a volume needs a role other than '*'"));
    }
    let ports = Ports::convert(app, file)?;
    checks::convert(app, &ports, file)?;
    placement::convert(app, file)?;
    policies::restart(app, file)?;
    let min_healthy_max = if is_stateful { count.saturating_sub(1) } else { count };
    policies::update(app, count, min_healthy_max, file)?;
    references::check(app, &["cmd", "args", "env", "healthChecks", "fetch", "uris"])?;
    let variables = variables(app, &ports, file)?;
    provide_app_variables(app, id, requests, &variables, file);
    Ok(())
}

fn command(app: &Node<'_>, file: &mut JobFile) -> Result<(), Error> {
    let cmd = app.get("cmd")?;
    task::copy_text(&cmd, "command", file)?;
    if file.has("command") {
        return Ok(());
    }
    let args = app.get("args")?;
    let key = if file.has("image") { "entrypoint_args" } else { "args" };
    if let Some(program) = args.items()?.first().filter(|_| key == "args") {
        program.required_text()?;
    }
    environment::set_arguments(key, &args.literals()?, file);

    Ok(())
}

fn resources(app: &Node<'_>, file: &mut JobFile) -> Result<Resources, Error> {
    let requests = task::resources(app, DEFAULT_RESOURCES, Zero::Literal, file)?;
    let gpus = app.get("gpus")?;
    if let Some(count @ 1..) = gpus.integer()? {
        file.set_in("resources", "gpus", gpus.clamp(count, 1, u16::MAX.into()));
    }
    for (key, limit) in app.get("resourceLimits")?.entries()? {
        match key {
            _ if limit.value == "unlimited" => limit.report("a limit must be finite; set one in limits"),
            "cpus" => match limit.number()? {
                Some(cpus) if cpus < requests.cpus => limit.report("a limit must be at least the request"),
                Some(cpus) => file.set_in("limits", "cpus", cpus),
                None => {}
            },
            "mem" => {
                if let Some(mem) = task::megabytes(&limit)? {
                    file.set_in("limits", "mem", size(limit.clamp(mem, requests.mem, u32::MAX)));
                }
            }
            _ => {}
        }
    }
    Ok(requests)
}

fn role(app: &Node<'_>, file: &mut JobFile) -> Result<(), Error> {
    let field = app.get("role")?;
    let accepted_field = app.get("acceptedResourceRoles")?;
    let accepted = accepted_field.literals()?;
    let reserved = accepted.iter().map(String::as_str).find(|role| *role != "*");
    let own = field.text()?.filter(|role| *role != "*");
    let Some(role) = own.or(reserved) else { return Ok(()) };
    if !is_role(role) {
        let origin = if own.is_some() { field } else { accepted_field };
        return Err(origin.invalid("a valid role name"));
    }
    file.set("role", role);
    if !accepted.is_empty() {
        accepted_field.report(format!("the job uses both unreserved resources and those of role '{role}'"));
    }
    Ok(())
}

fn is_role(role: &str) -> bool {
    let is_component = |part: &str| !["", ".", "..", "*"].contains(&part) && !part.starts_with('-');
    let has_plain_characters = !role.contains(|it: char| it.is_whitespace() || it.is_control());
    role.len() <= ROLE_BYTES_MAX && has_plain_characters && role.split('/').all(is_component)
}

fn variables(app: &Node<'_>, ports: &Ports, file: &mut JobFile) -> Result<Environment, Error> {
    let variables = Environment::new(ports.reserved_variables(), file);
    for (name, entry) in app.get("env")?.entries()? {
        if !variables.accept(name, &entry, file) {
            continue;
        }
        if !entry.value.is_object() {
            file.set_in("env", name, environment::escape(&entry.literal()?));
            continue;
        }
        let secret = entry.get("secret")?.required_text()?;
        match app.get("secrets")?.get(secret)?.get("source")?.text()? {
            Some(source) => {
                file.set_in("secrets", name, json!({ "reference": source }));
                entry.note("became a reference in secrets; store the secret under that name");
            }
            None => entry.report("refers to a secret that the app does not define"),
        }
    }
    variables.provide("HOST", "${MESOS_JOB_IP}", file);
    ports.provide_variables(&variables, file);
    Ok(variables)
}

/// Defines `MARATHON_APP_*` as Marathon does.
fn provide_app_variables(
    app: &Node<'_>,
    id: &str,
    requests: Resources,
    variables: &Environment,
    file: &mut JobFile,
) {
    let amounts = [("CPUS", requests.cpus), ("MEM", requests.mem.into()), ("DISK", requests.disk.into())];
    variables.provide_amounts("MARATHON_APP_", &amounts, file);
    let mut provide = |name: &str, value: &str| {
        if !value.contains('\0') {
            variables.provide(&format!("MARATHON_APP_{name}"), &environment::escape(value), file);
        }
    };
    provide("RESOURCE_GPUS", &app.value["gpus"].as_u64().unwrap_or(0).to_string());
    provide("ID", id);
    provide("VERSION", app.value["version"].as_str().unwrap_or(UNKNOWN_VERSION));
    if let Some(image) = app.value["container"]["docker"]["image"].as_str() {
        provide("DOCKER_IMAGE", image.trim());
    }
    let mut names = std::collections::BTreeSet::new();
    for (key, value) in app.value["labels"].as_object().into_iter().flatten() {
        let parts: Vec<_> = key
            .split(|it: char| !it.is_ascii_alphanumeric() && it != '_')
            .filter(|it| !it.is_empty())
            .collect();
        let name = parts.join("_").to_ascii_uppercase();
        if let Some(value) = value.as_str().filter(|value| key.len().max(value.len()) < LABEL_BYTES_MAX) {
            provide(&format!("LABEL_{name}"), value);
            names.insert(name);
        }
    }
    provide("LABELS", &Vec::from_iter(names).join(" "));
}
