//! Converts health checks and readiness checks.

use serde_json::{Value, json};

use super::policies::seconds;
use super::ports::Ports;
use crate::Error;
use crate::job_file::{JobFile, SECONDS_MAX, duration};
use crate::node::Node;

/// The default of `update.timeout`, which covers placing a task and pulling its image.
const LAUNCH_SECONDS: u32 = 300;
const NO_PORT: &str = "its port is not a TCP port of the job; add it to ports";

pub(super) fn convert(app: &Node<'_>, ports: &Ports, file: &mut JobFile) -> Result<(), Error> {
    for check in app.get("readinessChecks")?.items()? {
        readiness(&check, ports, file)?;
    }
    for check in app.get("healthChecks")?.items()? {
        health(&check, ports, file)?;
    }
    Ok(())
}

fn readiness(check: &Node<'_>, ports: &Ports, file: &mut JobFile) -> Result<(), Error> {
    if file.has("readiness") {
        check.report("a job has one readiness check; combine them in readiness.command");
        return Ok(());
    }
    let Some(port) = ports.by_name(check.get("portName")?.text()?.unwrap_or("http-api")) else {
        check.report(NO_PORT);
        return Ok(());
    };
    let mut table = json!({ "port": port, "path": path(check)? });
    let protocol = check.get("protocol")?;
    match protocol.text()? {
        None | Some("HTTP") => {}
        Some("HTTPS") => table["https"] = true.into(),
        Some(_) => return Err(protocol.invalid("HTTP or HTTPS")),
    }
    table["interval"] = period(check, "intervalSeconds", 30)?;
    table["timeout"] = period(check, "timeoutSeconds", 10)?;
    check.note("decides at all times whether the instance gets traffic, not only during deployments");
    file.set("readiness", table);
    Ok(())
}

fn health(check: &Node<'_>, ports: &Ports, file: &mut JobFile) -> Result<(), Error> {
    let failures_field = check.get("maxConsecutiveFailures")?;
    let failures = failures_field.integer()?.unwrap_or(3);
    let key = if failures == 0 { "readiness" } else { "health" };
    if file.has(key) {
        check.report(format!("a job has one {key} check; combine them in {key}.command"));
        return Ok(());
    }
    let Some(mut table) = target(check, ports)? else {
        check.report(NO_PORT);
        return Ok(());
    };
    table["interval"] = period(check, "intervalSeconds", 60)?;
    table["timeout"] = period(check, "timeoutSeconds", 20)?;
    let grace_period = seconds(&check.get("gracePeriodSeconds")?, 300, 0)?;
    if failures == 0 {
        failures_field.report("became a readiness check, which also never kills the task");
    } else {
        table["grace_period"] = duration(grace_period).into();
        table["failures"] = failures.into();
    }
    // Marathon's deployment waits for as long as the check does.
    let interval =
        check.value["intervalSeconds"].as_u64().and_then(|it| u32::try_from(it).ok()).unwrap_or(60);
    let start = grace_period.saturating_add(interval.saturating_mul(failures));
    file.set_in("update", "timeout", duration(start.saturating_add(LAUNCH_SECONDS).min(SECONDS_MAX)));
    file.set(key, table);
    Ok(())
}

/// Returns the keys that select what a health check probes, or `None` if the job lacks its port.
fn target(check: &Node<'_>, ports: &Ports) -> Result<Option<Value>, Error> {
    let field = check.get("protocol")?;
    let protocol = field.text()?.unwrap_or("HTTP");
    if protocol == "COMMAND" {
        return Ok(Some(json!({ "command": check.get("command")?.get("value")?.required_text()? })));
    }
    let port = match check.get("port")?.port()? {
        0 => ports.by_index(check.get("portIndex")?.integer()?.unwrap_or(0)),
        number => ports.by_number(number),
    };
    let Some(port) = port else { return Ok(None) };
    let table = match protocol.trim_start_matches("MESOS_") {
        "TCP" => json!({ "port": port }),
        "HTTP" => json!({ "port": port, "path": path(check)? }),
        "HTTPS" => json!({ "port": port, "path": path(check)?, "https": true }),
        _ => return Err(field.invalid("COMMAND, or HTTP, HTTPS or TCP with an optional prefix MESOS_")),
    };
    if !protocol.starts_with("MESOS_") {
        field.report("the check now runs on the agent, so the task must listen on 127.0.0.1 too");
    }
    Ok(Some(table))
}

fn period(check: &Node<'_>, key: &str, default: u32) -> Result<Value, Error> {
    Ok(duration(seconds(&check.get(key)?, default, 1)?).into())
}

/// Returns the check's path, percent-encoded and with a leading slash.
fn path(check: &Node<'_>) -> Result<String, Error> {
    let path = check.get("path")?.text()?.unwrap_or("/");
    let mut encoded = String::from("/");
    for byte in path.trim_prefix('/').bytes() {
        if byte.is_ascii_graphic() {
            encoded.push(byte.into());
        } else {
            encoded += &format!("%{byte:02X}");
        }
    }
    Ok(encoded)
}
