//! Finds the cgroup controllers that an agent needs and this machine lacks.

use std::collections::BTreeSet;

use anyhow::Context as _;
use procfs_core::{CGroupControllers, FromRead};

use crate::os::facts::MissingControllers;

/// Exists only if the machine uses cgroups v2 alone.
const V2_ROOT: &str = "/sys/fs/cgroup/cgroup.controllers";
const V2_UNIT: &str = "/sys/fs/cgroup/mesos.slice/mesos-containers.service/cgroup.controllers";
const V1_TABLE: &str = "/proc/cgroups";

/// The controllers of the isolators `cgroups/cpu`, `cgroups/mem` and `cgroups/pids`.
const V2_NEEDED: &[&str] = &["cpu", "memory", "pids"];
/// The same in v1, where the Linux launcher also needs the freezer.
const V1_NEEDED: &[&str] = &["cpu", "cpuacct", "freezer", "memory", "pids"];

/// Returns the missing controllers.
pub(crate) fn missing_controllers() -> anyhow::Result<MissingControllers> {
    let Some(root) = read(V2_ROOT)? else {
        // The agent mounts an enabled v1 controller itself.
        let table = read(V1_TABLE)?.unwrap_or_default();
        let CGroupControllers(rows) = CGroupControllers::from_read(table.as_bytes())
            .with_context(|| format!("cannot parse {V1_TABLE}"))?;
        let in_kernel =
            missing(V1_NEEDED, rows.iter().filter(|row| row.enabled).map(|row| row.name.as_str()));
        return Ok(MissingControllers { in_kernel, in_unit: BTreeSet::new() });
    };
    let in_unit = read(V2_UNIT)?.map(|unit| missing(V2_NEEDED, unit.split_whitespace()));
    Ok(MissingControllers {
        in_kernel: missing(V2_NEEDED, root.split_whitespace()),
        in_unit: in_unit.unwrap_or_default(),
    })
}

fn missing<'a>(needed: &[&'static str], available: impl Iterator<Item = &'a str>) -> BTreeSet<&'static str> {
    let available: BTreeSet<&str> = available.collect();
    needed.iter().copied().filter(|name| !available.contains(name)).collect()
}

/// Returns a file's contents, or `None` if it does not exist.
fn read(path: &str) -> anyhow::Result<Option<String>> {
    match std::fs::read_to_string(path) {
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => Ok(None),
        text => text.map(Some).with_context(|| format!("cannot read {path}")),
    }
}
