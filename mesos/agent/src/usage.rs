//! Resource allocation and usage of executors.

use mesos_api::v1::ResourceUsage;
use mesos_api::v1::resource_usage::{Executor, executor::Task};
use mesos_containerizer_api::Containerizer;
use mesos_workload::Workload;

/// Returns the agent's total resources and each executor's allocation, with usage statistics for running
/// containers.
pub(crate) async fn usage(workload: &Workload, containerizer: &dyn Containerizer) -> ResourceUsage {
    let mut usage =
        ResourceUsage { total: workload.total_with_providers().to_protos(), ..ResourceUsage::default() };
    let executors = workload.frameworks().values().flat_map(|framework| framework.executors.values());
    // Queries that are pending together share one scan of the host's processes.
    let queries: Vec<_> = executors.map(|it| (it, containerizer.usage(&it.container_id))).collect();
    for (executor, statistics) in queries {
        let tasks = executor.launched.values().map(|task| Task {
            name: task.name.clone(),
            id: task.task_id.clone(),
            resources: task.resources.clone(),
            labels: task.labels.clone(),
        });
        let mut executor_info = executor.info.clone();
        executor_info.framework_id = Some(executor.framework_id.clone());
        usage.executors.push(Executor {
            executor_info,
            allocated: executor.allocated().to_protos(),
            statistics: statistics.await.ok(),
            container_id: executor.container_id.clone(),
            tasks: tasks.collect(),
        });
    }
    usage
}
