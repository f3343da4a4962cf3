//! Keeps a task from taking more of an agent than its resources: the ports of others, and memory or CPUs beyond its
//! role's quota.

use std::collections::BTreeMap;
use std::sync::Arc;

use mesos_api::v1::{ContainerInfo, ExecutorInfo, TaskInfo, value};
use mesos_resources::Resources;
use mesos_resources::roles::is_strict_subrole;

use crate::cluster::Cluster;
use crate::offers::acceptance::PlannedTask;
use crate::validation::ValidationResult;

fn is_within(role: &str, ancestor: &str) -> bool {
    role == ancestor || is_strict_subrole(role, ancestor)
}

fn amount(resources: &Resources, name: &str) -> f64 {
    resources.quantities().get(name).as_f64()
}

/// Returns what a task may use: its limit, or else its request.
fn peak(limits: &BTreeMap<String, value::Scalar>, resources: &Resources, name: &str) -> f64 {
    limits.get(name).map_or(0.0, |limit| limit.value).max(amount(resources, name))
}

impl Cluster {
    /// Checks that the host ports of the mappings are among the resources of the tasks and their executor.
    pub(super) fn check_mappings<'a>(
        &self,
        tasks: impl Iterator<Item = &'a TaskInfo> + Clone,
        executor: Option<&'a ExecutorInfo>,
    ) -> ValidationResult {
        if !self.options.separates_teams {
            return Ok(());
        }
        let of_executor = executor.into_iter().flat_map(|executor| &executor.resources);
        let resources = tasks.clone().flat_map(|task| &task.resources).chain(of_executor);
        let ranges =
            resources.filter(|it| it.name == "ports").flat_map(|it| &it.ranges).flat_map(|it| &it.range);
        let is_own =
            |port: &u32| ranges.clone().any(|range| (range.begin..=range.end).contains(&u64::from(*port)));
        let containers =
            tasks.map(|task| &task.container).chain(executor.map(|executor| &executor.container));
        let networks = containers.flatten().flat_map(|container: &ContainerInfo| &container.network_infos);
        let mut ports = networks.flat_map(|network| &network.port_mappings).map(|mapping| mapping.host_port);
        match ports.find(|port| !is_own(port)) {
            Some(port) => {
                Err(format!("Host port {port} in 'port_mappings' is not in the task's 'ports' resources"))
            }
            None => Ok(()),
        }
    }

    /// Lowers the limits of tasks to what the quotas of their role leave, but not below their requests. A refusal would
    /// keep the tasks of an existing job from restarting.
    pub(super) fn cap_limits(&self, tasks: &mut [PlannedTask], requests: &[Resources]) {
        let role = requests.iter().flat_map(Resources::iter).find_map(|resource| resource.allocation_role());
        let Some(role) = role.filter(|_| self.options.separates_teams) else { return };
        for name in ["cpus", "mem"] {
            if tasks.iter().all(|task| !task.info.limits.contains_key(name)) {
                continue;
            }
            let Some(left) = self.left_by_quotas(role, name) else { continue };
            let mut spare = (left - requests.iter().map(|it| amount(it, name)).sum::<f64>()).max(0.0);
            for (task, request) in tasks.iter_mut().zip(requests) {
                let requested = amount(request, name);
                let wanted = peak(&task.info.limits, request, name) - requested;
                if wanted > spare {
                    let limit = value::Scalar { value: requested + spare };
                    Arc::make_mut(&mut task.info).limits.insert(name.to_owned(), limit);
                }
                spare -= wanted.min(spare);
            }
        }
    }

    /// Returns the least that a limit of the role or of an ancestor leaves if all their tasks burst.
    fn left_by_quotas(&self, role: &str, name: &str) -> Option<f64> {
        let applying = self.state.quotas.iter().filter(|(owner, _)| is_within(role, owner));
        let left = applying.filter_map(|(owner, quota)| {
            let (_, limit) = quota.limits.as_ref()?.iter().find(|(limited, _)| limited.as_str() == name)?;
            let tasks = self.state.frameworks.values().flat_map(|framework| framework.tasks.values());
            let own = tasks
                .filter(|task| task.holds_resources() && task.role().is_some_and(|it| is_within(it, owner)));
            Some(
                limit.as_f64()
                    - own.map(|task| peak(&task.details().limits, &task.resources, name)).sum::<f64>(),
            )
        });
        left.min_by(f64::total_cmp)
    }
}
