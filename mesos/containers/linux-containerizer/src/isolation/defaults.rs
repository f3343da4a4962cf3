//! The isolators of an agent without `--isolation`. Each applies only where a trial shows that it works.

use std::fmt;

use mesos_linux::trial::Trial;
use stout::error::chain;

use super::names::IMAGES_AUTO;
use super::{IsolationOptions, is_limiting};
use crate::isolator::{Creation, ISOLATORS, can_limit_swap};
use crate::launcher::linux::LinuxLauncher;
use crate::rootless;

struct Row {
    isolator: &'static str,
    /// What is lost without it. Empty if another row says that.
    enforces: &'static str,
    /// The isolator that still measures what it would have limited.
    substitute: Option<&'static str>,
}

const TABLE: [Row; 8] = [
    Row { isolator: "cgroups/cpu", enforces: "CPU shares", substitute: Some("posix/cpu") },
    Row { isolator: "cgroups/mem", enforces: "memory limits", substitute: Some("posix/mem") },
    Row { isolator: "cgroups/pids", enforces: "process limits", substitute: None },
    Row { isolator: "filesystem/linux", enforces: "private sandboxes", substitute: None },
    Row { isolator: "namespaces/pid", enforces: "private process lists", substitute: None },
    Row { isolator: "docker/runtime", enforces: "", substitute: None },
    Row { isolator: "volume/secret", enforces: "", substitute: None },
    Row { isolator: IMAGES_AUTO, enforces: "images", substitute: None },
];

/// The isolator of [`IMAGES_AUTO`] whose absence is reported, although images run without it.
const SECCOMP: Row =
    Row { isolator: "docker/seccomp", enforces: "seccomp rules for images", substitute: None };

/// The default of `--isolation` on one host.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DefaultIsolation {
    /// The value of the flag.
    pub isolation: String,
    /// What it lacks.
    pub unenforced: Unenforced,
}

/// The defaults that a host cannot enforce, grouped by the reason.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Unenforced(Vec<(Vec<&'static str>, String)>);

impl Unenforced {
    fn add(&mut self, row: &Row, reason: String) {
        match self.0.iter_mut().find(|(_, known)| *known == reason) {
            _ if row.enforces.is_empty() => {}
            Some((lost, _)) => lost.push(row.enforces),
            None => self.0.push((vec![row.enforces], reason)),
        }
    }

    /// Returns whether all defaults apply.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

impl fmt::Display for Unenforced {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let group = |(lost, reason): &(Vec<_>, _)| format!("no {}, because {reason}", lost.join(", no "));
        f.write_str(&self.0.iter().map(group).collect::<Vec<_>>().join("; "))
    }
}

impl DefaultIsolation {
    /// Returns the default on a host that can enforce all of it.
    #[must_use]
    pub fn complete() -> String {
        Self::select(|_| Ok(())).isolation
    }

    /// Tries each isolator with the launcher and the cgroups of `options`. Blocks the calling thread.
    #[must_use]
    pub fn of_host(options: &IsolationOptions) -> Self {
        Self::select(|name| match name {
            _ if name == IMAGES_AUTO || name == SECCOMP.isolator => try_for_images(name, options),
            _ => try_for_all(name, options),
        })
    }

    fn select(trial: impl Fn(&str) -> Result<(), String>) -> Self {
        let (mut isolators, mut unenforced) = (Vec::new(), Unenforced::default());
        for row in &TABLE {
            match trial(row.isolator) {
                Ok(()) => isolators.push(row.isolator),
                Err(reason) => {
                    isolators.extend(row.substitute);
                    unenforced.add(row, reason);
                }
            }
        }
        if isolators.contains(&IMAGES_AUTO)
            && let Err(reason) = trial(SECCOMP.isolator)
        {
            unenforced.add(&SECCOMP, reason);
        }
        Self { isolation: isolators.join(","), unenforced }
    }
}

impl IsolationOptions {
    /// Returns whether the host counts swap toward memory limits. Blocks the calling thread.
    #[must_use]
    pub fn can_limit_swap(&self) -> bool {
        can_limit_swap(self)
    }
}

/// Returns why an isolator cannot apply to every container.
fn try_for_all(name: &str, options: &IsolationOptions) -> Result<(), String> {
    // In a user namespace, the agent is root only to containers with images.
    if !rootless::is_privileged() {
        return Err("it does not run as root".to_owned());
    }
    if options.launcher.as_deref() == Some("posix") {
        return Err("--launcher=posix is set".to_owned());
    }
    if !is_limiting(name) {
        return try_for_images(name, options);
    }
    let unusable = |error: &dyn std::error::Error| format!("cgroups do not work here: {}", chain(error));
    LinuxLauncher::new(options).map_err(|error| unusable(&*error))?;
    match ISOLATORS.iter().find(|row| row.name == name).map(|row| &row.creation) {
        Some(Creation::Isolator(create)) => create(options).map(drop).map_err(|error| unusable(&*error)),
        _ => Ok(()),
    }
}

/// Returns why an isolator cannot apply to the containers that have an image.
pub(super) fn try_for_images(name: &str, options: &IsolationOptions) -> Result<(), String> {
    match name {
        _ if is_limiting(name) => try_for_all(name, options),
        "namespaces/pid" => Trial::of_host().processes.clone(),
        "namespaces/ipc" => Trial::of_host().ipc.clone(),
        "docker/seccomp" => Trial::of_host().seccomp.clone(),
        _ => Trial::of_host().mounts.clone(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn without(failing: &[(&str, &str)]) -> (String, String) {
        let selected =
            DefaultIsolation::select(|name| match failing.iter().find(|it| name.starts_with(it.0)) {
                Some((_, reason)) => Err((*reason).to_owned()),
                None => Ok(()),
            });
        (selected.isolation, selected.unenforced.to_string())
    }

    #[test]
    fn capable_host_gets_every_default() {
        let all = "cgroups/cpu,cgroups/mem,cgroups/pids,filesystem/linux,namespaces/pid,docker/runtime,\
                   volume/secret,images/auto";
        assert_eq!(without(&[]), (all.to_owned(), String::new()));
    }

    #[test]
    fn each_failed_trial_lowers_only_its_default() {
        let (isolation, unenforced) = without(&[("cgroups/mem", "A"), ("docker/seccomp", "B")]);
        assert!(isolation.starts_with("cgroups/cpu,posix/mem,cgroups/pids,filesystem/linux,"), "{isolation}");
        assert_eq!(unenforced, "no memory limits, because A; no seccomp rules for images, because B");
    }

    #[test]
    fn host_without_privileges_still_measures() {
        let (isolation, unenforced) = without(&[("", "A")]);
        assert_eq!(isolation, "posix/cpu,posix/mem");
        assert_eq!(
            unenforced,
            "no CPU shares, no memory limits, no process limits, no private sandboxes, no private process lists, \
             no images, because A"
        );
    }
}
