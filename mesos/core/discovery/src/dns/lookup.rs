//! The meaning of the names in a zone.

use std::collections::BTreeSet;
use std::net::IpAddr;

use crate::USERS_LABEL;
use crate::directory::{Directory, Instance, Task};

/// The records of a name that exists.
pub(super) enum Found<'a> {
    Hosts(BTreeSet<IpAddr>),
    Services(Vec<Target<'a>>),
    /// Only names below it have records.
    NoRecords,
}

pub(super) struct Target<'a> {
    pub(super) instance: &'a Instance,
    pub(super) task: &'a Task,
    pub(super) port: u16,
}

type Tasks<'a> = Vec<(&'a Instance, &'a Task)>;

/// Looks up the lower-case labels that precede the zone's name. Returns `None` if the name does not exist.
pub(super) fn lookup<'a>(directory: &'a Directory, labels: &[String]) -> Option<Found<'a>> {
    match labels {
        [.., last] if last == USERS_LABEL && labels.len() < 3 && directory.job(last).next().is_none() => {
            Some(Found::NoRecords)
        }
        [name @ .., user, last] if last == USERS_LABEL && !name.is_empty() => {
            let is_own = |it: &Instance| it.user.as_ref().is_none_or(|own| own.eq_ignore_ascii_case(user));
            directory.job(name.last()?).all(is_own).then(|| lookup_in_all_jobs(directory, name))?
        }
        _ => lookup_in_all_jobs(directory, labels),
    }
}

fn lookup_in_all_jobs<'a>(directory: &'a Directory, labels: &[String]) -> Option<Found<'a>> {
    let is_protocol = |label: &str| label == "_tcp" || label == "_udp";
    match labels {
        [] => Some(Found::NoRecords),
        [protocol, host @ ..] if is_protocol(protocol) => tasks_of(directory, host).map(|_| Found::NoRecords),
        [service, protocol, host @ ..] if is_protocol(protocol) => {
            let name = service.strip_prefix('_')?;
            let targets = tasks_of(directory, host)?.into_iter().filter_map(|(instance, task)| {
                let (_, port) = task.ports.iter().find(|(own, _)| own.eq_ignore_ascii_case(name))?;
                Some(Target { instance, task, port: *port })
            });
            Some(Found::Services(targets.collect()))
        }
        host => Some(Found::Hosts(tasks_of(directory, host)?.iter().map(|(_, task)| task.address).collect())),
    }
}

/// Returns the tasks that the name of a job, an instance or a task stands for.
fn tasks_of<'a>(directory: &'a Directory, host: &[String]) -> Option<Tasks<'a>> {
    match host {
        [job] => {
            let mut tasks = all_tasks(directory.job(job))?;
            tasks.retain(|(_, task)| task.is_healthy);
            Some(tasks)
        }
        [label, job] => match label.split_once('-') {
            Some((index, serial)) => {
                let serial: u64 = serial.parse().ok()?;
                let tasks = all_tasks(directory.instance(job, index.parse().ok()?))?;
                Some(vec![tasks.into_iter().find(|(_, task)| task.serial == serial)?])
            }
            None => {
                let mut tasks = all_tasks(directory.instance(job, label.parse().ok()?))?;
                // The members of a cluster must find each other before they can become healthy.
                let newest = *tasks.last()?;
                tasks.retain(|(_, task)| task.is_healthy);
                Some(if tasks.is_empty() { vec![newest] } else { tasks })
            }
        },
        _ => None,
    }
}

fn all_tasks<'a>(instances: impl Iterator<Item = &'a Instance>) -> Option<Tasks<'a>> {
    let tasks: Vec<_> =
        instances.flat_map(|instance| instance.tasks.iter().map(move |task| (instance, task))).collect();
    (!tasks.is_empty()).then_some(tasks)
}
