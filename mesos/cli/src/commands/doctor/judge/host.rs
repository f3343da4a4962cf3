//! The machine that runs the command.

use std::collections::BTreeSet;

use mesos_auth::Role;

use super::resources::{self, OPEN_FILES_MIN};
use crate::commands::doctor::finding::{Finding, THIS_MACHINE};
use crate::commands::doctor::machine::{Hostname, Machine, WorkDir};
use crate::commands::security::check::daemon_kind;
use crate::os::facts::DaemonProcess;

const AS_ROOT: &str = "run the command as root";

pub(crate) fn machine(machine: &Machine) -> Vec<Finding> {
    let mut findings = Vec::from_iter(machine.work_dirs.iter().filter_map(work_dir));
    match &machine.hostname {
        Ok(name) => findings.extend(hostname(name)),
        Err(reason) => {
            let fix = "check the hostname and the resolver configuration";
            findings.push(Finding::unchecked(THIS_MACHINE, "the hostname", reason, fix));
        }
    }
    match machine.daemons.as_deref() {
        Ok([]) => findings.extend(machine.open_files_max.and_then(shell_limit)),
        Ok(daemons) => findings.extend(daemons.iter().filter_map(process_limit)),
        Err(reason) => {
            findings.push(Finding::unchecked(THIS_MACHINE, "the running daemons", reason, AS_ROOT))
        }
    }
    findings.extend(cgroups(machine));
    match &machine.failing_units {
        Ok(units) => findings.extend(units.iter().map(|unit| failing_unit(unit))),
        Err(reason) => findings.push(Finding::unchecked(THIS_MACHINE, "the systemd units", reason, AS_ROOT)),
    }
    findings
}

fn failing_unit(unit: &str) -> Finding {
    let fix = format!("correct the error in 'journalctl -u {unit} -p err', and restart the unit");
    Finding::error("unit-failing", THIS_MACHINE, format!("{unit} has failed or keeps restarting"), &fix)
}

fn work_dir(WorkDir { path, space }: &WorkDir) -> Option<Finding> {
    let path = path.display().to_string();
    match space {
        Ok(space) => resources::disk(THIS_MACHINE, &path, space),
        Err(reason) => Some(Finding::unchecked(
            THIS_MACHINE,
            &format!("the disk space of {path}"),
            reason,
            "name an existing directory with --work-dir, as a user who can access it",
        )),
    }
}

fn hostname(Hostname { name, addresses }: &Hostname) -> Option<Finding> {
    const FIX: &str = "map the name to this machine's network address in /etc/hosts or DNS, or start the \
                       daemons with --hostname or --no-hostname_lookup";
    if addresses.is_empty() {
        let problem =
            format!("its hostname '{name}' does not resolve, so redirects and links to it can fail");
        return Some(Finding::warning("hostname-unresolved", THIS_MACHINE, problem, FIX));
    }
    let problem = format!(
        "its hostname '{name}' resolves only to loopback, so programs that advertise it cannot be reached \
         from other machines"
    );
    let is_loopback = addresses.iter().all(|address| address.is_loopback());
    is_loopback.then(|| Finding::warning("hostname-loopback", THIS_MACHINE, problem, FIX))
}

fn shell_limit(limit: u64) -> Option<Finding> {
    (limit < OPEN_FILES_MIN).then(|| {
        Finding::warning(
            "shell-file-limit",
            THIS_MACHINE,
            format!("a daemon started from this shell can open {limit} files, less than {OPEN_FILES_MIN}"),
            "raise 'ulimit -n' first, or use the systemd units of the package",
        )
    })
}

fn process_limit(process: &DaemonProcess) -> Option<Finding> {
    let subject = format!("{} process {} on {THIS_MACHINE}", daemon_kind(process.role), process.pid);
    match &process.open_files_max {
        Ok(limit) => resources::open_files(&subject, (*limit)?, OPEN_FILES_MIN),
        Err(error) => Some(Finding::unchecked(&subject, "the open file limit", &error.to_string(), AS_ROOT)),
    }
}

fn cgroups(machine: &Machine) -> Option<Finding> {
    const ENABLE: &str = "enable them in the kernel and remove cgroup_disable from its command line; in a \
                          container, delegate them to it";
    let missing = match &machine.missing_controllers {
        Ok(missing) => missing,
        Err(reason) => return Some(Finding::unchecked(THIS_MACHINE, "cgroup controllers", reason, AS_ROOT)),
    };
    let list = |names: &BTreeSet<&str>| Vec::from_iter(names.iter().copied()).join(", ");
    if !missing.in_kernel.is_empty() {
        let problem = format!(
            "an agent cannot limit tasks without these cgroup controllers: {}",
            list(&missing.in_kernel)
        );
        let runs_agent = machine.daemons.iter().flatten().any(|daemon| daemon.role == Role::Agent);
        // The packaged agent may only be stopped, so its unit also counts.
        let report =
            if runs_agent || !missing.in_unit.is_empty() { Finding::error } else { Finding::warning };
        return Some(report("cgroup-controllers", THIS_MACHINE, problem, ENABLE));
    }
    (!missing.in_unit.is_empty()).then(|| {
        Finding::error(
            "cgroup-delegation",
            THIS_MACHINE,
            format!("mesos-containers.service lacks these cgroup controllers: {}", list(&missing.in_unit)),
            "set Delegate=yes in that unit, remove DisableControllers= from mesos.slice, and run \
             'systemctl daemon-reload'",
        )
    })
}
