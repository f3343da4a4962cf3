//! The tasks of all services of one job server.

use std::collections::BTreeMap;
use std::net::IpAddr;

use serde::{Deserialize, Serialize};

/// The tasks of one instance of a service. It has two during an update, and is removed when it has none.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Instance {
    /// The job's name.
    pub job: String,
    /// The instance's index.
    pub index: u32,
    /// The Unix user of the job.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub user: Option<String>,
    /// Its tasks, oldest first.
    pub tasks: Vec<Task>,
}

/// A task, and where clients reach it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Task {
    /// Distinguishes it from the other tasks of the job server.
    pub serial: u64,
    /// The address of its agent.
    pub address: IpAddr,
    /// Its ports on that address, by name.
    pub ports: BTreeMap<String, u16>,
    /// Whether it should get new clients.
    pub is_healthy: bool,
}

/// The instances of the jobs whose names differ only in case, by index and exact name.
type Instances = BTreeMap<(u32, String), Instance>;

/// The instances that have tasks.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Directory {
    /// By lower-case name, because DNS ignores case.
    jobs: BTreeMap<String, Instances>,
}

impl Directory {
    /// Replaces the tasks of an instance. Returns whether they have changed.
    pub fn apply(&mut self, instance: Instance) -> bool {
        let name = instance.job.to_ascii_lowercase();
        let key = (instance.index, instance.job.clone());
        if instance.tasks.is_empty() {
            let Some(instances) = self.jobs.get_mut(&name) else { return false };
            let was_present = instances.remove(&key).is_some();
            if instances.is_empty() {
                self.jobs.remove(&name);
            }
            return was_present;
        }
        let instances = self.jobs.entry(name).or_default();
        if instances.get(&key) == Some(&instance) {
            return false;
        }
        instances.insert(key, instance);
        true
    }

    /// Returns all instances.
    pub fn instances(&self) -> impl Iterator<Item = &Instance> {
        self.jobs.values().flat_map(BTreeMap::values)
    }

    pub(crate) fn contains(&self, instance: &Instance) -> bool {
        self.instance(&instance.job.to_ascii_lowercase(), instance.index).any(|it| it.job == instance.job)
    }

    /// Returns the instances of the job with this lower-case name.
    pub(crate) fn job(&self, name: &str) -> impl Iterator<Item = &Instance> {
        self.jobs.get(name).into_iter().flat_map(BTreeMap::values)
    }

    /// Returns those with one index.
    pub(crate) fn instance(&self, name: &str, index: u32) -> impl Iterator<Item = &Instance> {
        let from_index =
            self.jobs.get(name).into_iter().flat_map(move |all| all.range((index, String::new())..));
        from_index.map(|(_, instance)| instance).take_while(move |instance| instance.index == index)
    }
}

impl FromIterator<Instance> for Directory {
    fn from_iter<I: IntoIterator<Item = Instance>>(instances: I) -> Self {
        let mut directory = Self::default();
        for instance in instances {
            directory.apply(instance);
        }
        directory
    }
}
