//! The list of a job's own instances, ready or not, from which templates build the members of a cluster.

use mesos_job_api::spec::Kind;
use mesos_task_options::messages::ServiceTask;

use crate::header::Header;
use crate::instance::{Instance, Key};
use crate::job::Job;

impl Header {
    /// Returns whether no version has worked yet. The first tasks then wait for a complete list.
    pub(crate) fn is_bootstrapping(&self) -> bool {
        self.current.spec.kind == Kind::Service && !self.versions().any(|version| version.is_stable)
    }
}

impl Job {
    /// Returns `None` while the list must be complete and is not, and when the job stops, so that no member stores an
    /// empty list.
    pub(crate) fn peers(&self) -> Option<Vec<ServiceTask>> {
        let peers: Vec<_> = self.wanted().filter_map(|(key, instance)| self.peer(key, instance)).collect();
        let is_complete = peers.len() == self.count() as usize;
        (!peers.is_empty() && (is_complete || !self.header.is_bootstrapping())).then_some(peers)
    }

    /// An instance that is bound to its agent stays in the list between two tasks.
    fn peer(&self, key: Key, instance: &Instance) -> Option<ServiceTask> {
        let exit = instance.last_exit.as_ref().filter(|_| self.spec().is_bound_to_agents());
        let (task_id, host, ports) =
            match (instance.running_tasks().next_back().or(instance.tasks.last()), exit) {
                (Some(task), _) => (&task.id, &task.address, &task.ports),
                (None, Some(exit)) => (&exit.task, &exit.address, &exit.ports),
                (None, None) => return None,
            };
        let peer = ServiceTask {
            instance: key.index,
            task_id: task_id.clone(),
            host: host.clone(),
            ports: ports.clone(),
        };
        (!host.is_empty()).then_some(peer)
    }
}
