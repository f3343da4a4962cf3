//! Detection of the host's resources, for those that `--resources` omits.

use std::path::Path;

use mesos_resources::{ResourceError, Resources};

use crate::flags::AgentFlags;

/// The memory and disk reserved for the system, in MB, if the host has more than twice that amount.
const RESERVED_MEM: u64 = 1024;
const RESERVED_DISK: u64 = 5 * 1024;

/// Fallback values for resources that cannot be detected.
const DEFAULT_CPUS: f64 = 1.0;
const DEFAULT_MEM: u64 = 1024;
const DEFAULT_DISK: u64 = 10 * 1024;
const DEFAULT_PORTS: &str = "[31000-32000]";

/// The resources of an agent.
pub(crate) struct AgentResources {
    pub(crate) all: Resources,
    /// Those whose amounts come from the host.
    pub(crate) detected: Resources,
}

/// Parses `--resources` and adds detected values for the standard resources that it omits.
///
/// # Errors
///
/// Fails if the text cannot be parsed.
pub(crate) fn resources(flags: &AgentFlags) -> Result<AgentResources, ResourceError> {
    let text = flags.resources.as_deref().unwrap_or_default();
    complete(text, &flags.default_role, || Detected::detect(&flags.work_dir))
}

/// Returns the `gpus` of `--resources`, or `None` if it omits them.
pub(crate) fn declared_gpus(flags: &AgentFlags) -> Result<Option<f64>, ResourceError> {
    let text = flags.resources.as_deref().unwrap_or_default();
    let gpus = Resources::parse(text, &flags.default_role)?.gpus();
    Ok(gpus.or(is_given(text, "gpus").then_some(0.0)))
}

/// Returns the resources for the discovered GPUs, unless `--resources` has its own.
pub(crate) fn discovered_gpus(flags: &AgentFlags, count: usize) -> Result<Resources, ResourceError> {
    match declared_gpus(flags)? {
        None => Resources::parse(&format!("gpus:{count}"), &flags.default_role),
        Some(_) => Ok(Resources::default()),
    }
}

/// Parsing drops resources that are set to zero or empty, but they must still not be detected.
fn is_given(text: &str, name: &str) -> bool {
    let mut rests = text.split([';', '"', '\n']).filter_map(|part| part.trim_start().strip_prefix(name));
    rests.any(|rest| rest.is_empty() || rest.starts_with(['(', ':', ' ']))
}

/// The resources detected on the host.
#[derive(Debug, Clone, Copy)]
struct Detected {
    cpus: Option<f64>,
    mem: Option<u64>,
    disk: Option<u64>,
}

impl Detected {
    fn detect(work_dir: &Path) -> Self {
        Detected {
            cpus: mesos_os::processors().map(|count| count as f64),
            mem: mesos_os::memory().map(|memory| memory.total >> 20),
            disk: mesos_os::disk(work_dir).ok().map(|disk| disk.total >> 20),
        }
    }
}

fn complete(
    text: &str,
    default_role: &str,
    detected: impl FnOnce() -> Detected,
) -> Result<AgentResources, ResourceError> {
    let given = Resources::parse(text, default_role)?;
    let mut added = Resources::new();
    let detected = detected();
    let usable = |total: Option<u64>, reserved: u64, default: u64| match total {
        Some(total) if total / 2 > reserved => total - reserved,
        Some(total) => total / 2,
        None => default,
    };
    for (name, value) in [
        ("cpus", detected.cpus.unwrap_or(DEFAULT_CPUS).to_string()),
        ("mem", usable(detected.mem, RESERVED_MEM, DEFAULT_MEM).to_string()),
        ("disk", usable(detected.disk, RESERVED_DISK, DEFAULT_DISK).to_string()),
        ("ports", DEFAULT_PORTS.to_owned()),
    ] {
        if !is_given(text, name) && given.named(name).is_empty() {
            added += Resources::parse(&format!("{name}:{value}"), default_role)?;
        }
    }
    Ok(AgentResources {
        detected: added.filter(|resource| resource.name().as_str() != "ports"),
        all: given + added,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(text: &str, detected: Detected, expected: &str) {
        let all = complete(text, "*", || detected).unwrap().all;
        assert_eq!(all, Resources::parse(expected, "*").unwrap(), "{text}: {all}");
    }

    #[test]
    fn omitted_resources_are_detected() {
        let big = Detected { cpus: Some(8.0), mem: Some(16384), disk: Some(100_000) };
        check("", big, "cpus:8;mem:15360;disk:94880;ports:[31000-32000]");
        check("cpus:2", big, "cpus:2;mem:15360;disk:94880;ports:[31000-32000]");
        check("cpus(web):2;mem:5;disk:7;ports:[1-2]", big, "cpus(web):2;mem:5;disk:7;ports:[1-2]");
        let detected = complete("cpus:2;mem:5", "*", || big).unwrap().detected;
        assert_eq!(detected, "disk:94880".parse().unwrap());
        let small = Detected { cpus: Some(1.0), mem: Some(1000), disk: Some(8000) };
        check("", small, "cpus:1;mem:500;disk:4000;ports:[31000-32000]");
        let unknown = Detected { cpus: None, mem: None, disk: None };
        check("", unknown, "cpus:1;mem:1024;disk:10240;ports:[31000-32000]");
    }

    #[test]
    fn resource_set_to_zero_is_not_detected() {
        let detected = Detected { cpus: Some(1.0), mem: Some(1000), disk: Some(8000) };
        check("cpus:1;mem:1;disk:0;ports:[]", detected, "cpus:1;mem:1");
    }
}
