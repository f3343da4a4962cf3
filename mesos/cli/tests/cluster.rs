//! Tests that run many tasks from a Rust framework.

use std::collections::{BTreeMap, HashSet};

use libprocess::Node;
use mesos_api::json;
use mesos_api::v1::offer::{Operation, operation};
use mesos_api::v1::{Filters, FrameworkInfo, Offer, TaskInfo, TaskState, TaskStatus};
use mesos_scheduler::{Config, Driver, Scheduler};
use tokio::sync::mpsc;

use crate::harness::{Cluster, TIMEOUT, command_task, framework_info};

/// More tasks than fit on the five agents at a time.
const TASKS_MIN: usize = 60;

/// CPUs per task, so that ten fit on an agent at a time.
const CPUS: f64 = 0.2;

/// A scheduler that launches tasks until enough have finished. A task that never started is relaunched under
/// a new name.
struct BatchScheduler {
    waiting: Vec<String>,
    started: HashSet<String>,
    updates: mpsc::UnboundedSender<TaskStatus>,
}

impl Scheduler for BatchScheduler {
    fn offers(&mut self, driver: &Driver, offers: Vec<Offer>) {
        for offer in offers {
            let cpus = offer.resources.iter().filter(|resource| resource.name == "cpus");
            let cpus: f64 =
                cpus.filter_map(|resource| resource.scalar.as_ref()).map(|scalar| scalar.value).sum();
            let mut available = cpus;
            let mut tasks = Vec::new();
            while available >= CPUS - 1e-6
                && let Some(name) = self.waiting.pop()
            {
                available -= CPUS;
                tasks.push(task(&name, &offer));
            }
            let refuse_seconds = if self.waiting.is_empty() { 1.0 } else { 0.0 };
            let filters = Some(Filters { refuse_seconds: Some(refuse_seconds) });
            if tasks.is_empty() {
                driver.decline([offer.id], filters);
            } else {
                let launch = Some(operation::Launch { task_infos: tasks });
                let kind = Some(operation::Type::Launch as i32);
                driver.accept(
                    [offer.id],
                    vec![Operation { r#type: kind, launch, ..Default::default() }],
                    filters,
                );
            }
        }
    }

    fn update(&mut self, _driver: &Driver, status: TaskStatus) {
        let id = &status.task_id.value;
        match status.state() {
            TaskState::TaskStarting | TaskState::TaskRunning => {
                self.started.insert(id.clone());
            }
            TaskState::TaskFinished => {}
            _ if self.started.contains(id) => {}
            _ => self.waiting.push(format!("{id}-again")),
        }
        // The test may have finished already.
        let _ = self.updates.send(status);
    }
}

fn task(name: &str, offer: &Offer) -> TaskInfo {
    let offer = serde_json::json!({ "agent_id": { "value": offer.agent_id.value } });
    let mut task = command_task(name, &offer, "exit 0");
    task["resources"][0]["scalar"]["value"] = CPUS.into();
    json::from_str(&task.to_string()).expect("a task")
}

/// Runs `count` tasks and returns each one's updates. Calls `on_finished` with the number of finished tasks.
fn run(
    cluster: &mut Cluster,
    count: usize,
    checkpoint: bool,
    mut on_finished: impl FnMut(&mut Cluster, usize),
) -> BTreeMap<String, Vec<TaskStatus>> {
    let runtime = tokio::runtime::Runtime::new().expect("a runtime");
    runtime.block_on(async {
        let node = Node::builder().start().await.expect("failed to start a node on loopback");
        let mut info: FrameworkInfo =
            json::from_str(&framework_info("crowd").to_string()).expect("a framework");
        info.checkpoint = Some(checkpoint);
        let (updates, mut received) = mpsc::unbounded_channel();
        let waiting = (0..count).map(|number| format!("task-{number}")).collect();
        let scheduler = BatchScheduler { waiting, started: HashSet::new(), updates };
        let running = mesos_scheduler::start(&node, Config::new(cluster.master(), info), scheduler);
        let mut all: BTreeMap<String, Vec<TaskStatus>> = BTreeMap::new();
        let mut finished = 0;
        while finished < count {
            let status = tokio::time::timeout(TIMEOUT, received.recv()).await;
            let status =
                status.unwrap_or_else(|_| panic!("only {finished} tasks finished: {}", unfinished(&all)));
            let status = status.expect("the framework stopped early");
            let seen = all.entry(status.task_id.value.clone()).or_default();
            // An agent resends an update whose acknowledgement is late.
            if status.uuid.is_some() && seen.iter().any(|earlier| earlier.uuid == status.uuid) {
                continue;
            }
            let over = status.state() == TaskState::TaskFinished;
            seen.push(status);
            if over {
                finished += 1;
                on_finished(cluster, finished);
            }
        }
        running.driver().teardown();
        running.wait().await.expect("the framework failed to stop");
        node.shutdown().await;
        all
    })
}

/// Describes the last state of each unfinished task.
fn unfinished(all: &BTreeMap<String, Vec<TaskStatus>>) -> String {
    let last = all.iter().filter_map(|(id, statuses)| Some((id, statuses.last()?)));
    let open = last.filter(|(_, status)| status.state() != TaskState::TaskFinished);
    open.map(|(id, status)| format!("{id} {} {:?}; ", status.state().as_str_name(), status.message)).collect()
}

fn states(statuses: &[TaskStatus]) -> Vec<TaskState> {
    statuses.iter().map(TaskStatus::state).collect()
}

const FULL_RUN: [TaskState; 3] = [TaskState::TaskStarting, TaskState::TaskRunning, TaskState::TaskFinished];

#[test]
fn tasks_each_start_run_and_finish_once() {
    finish_once(TASKS_MIN);
}

#[test]
#[ignore = "endurance run; see CONTRIBUTING.md"]
fn endurance_five_hundred_tasks_each_start_run_and_finish_once() {
    finish_once(500);
}

fn finish_once(count: usize) {
    let mut cluster = Cluster::local(5);
    let all = run(&mut cluster, count, false, |_, _| {});
    assert_eq!(all.len(), count);
    for (id, statuses) in &all {
        assert_eq!(states(statuses), FULL_RUN, "{id}: {statuses:?}");
    }
    let agents: HashSet<_> = all.values().flatten().filter_map(|status| status.agent_id.clone()).collect();
    assert_eq!(agents.len(), 5);
}

#[test]
fn tasks_finish_across_an_agent_restart() {
    finish_across_a_restart(TASKS_MIN);
}

#[test]
#[ignore = "endurance run; see CONTRIBUTING.md"]
fn endurance_five_hundred_tasks_finish_across_an_agent_restart() {
    finish_across_a_restart(500);
}

fn finish_across_a_restart(count: usize) {
    let mut cluster = Cluster::separate(5, &[], &[]);
    let all = run(&mut cluster, count, true, |cluster, finished| {
        if finished == count / 3 {
            cluster.agent_daemon(2).kill();
            cluster.restart_agent(2);
        }
    });
    let (whole, lost): (Vec<_>, Vec<_>) = all.iter().partition(|(_, statuses)| states(statuses) == FULL_RUN);
    let describe = |(id, statuses): &(&String, &Vec<TaskStatus>)| {
        let last = statuses.last().map(|status| (status.reason(), status.message.as_deref()));
        format!("{id}: {:?} {last:?}", states(statuses))
    };
    let lost: Vec<_> = lost.iter().map(|row| (row.1.len(), describe(row))).collect();
    assert_eq!(whole.len(), count, "{lost:#?}");
    // Tasks lost in transit to the agent were relaunched. The loss was their only update.
    assert!(lost.iter().all(|(updates, _)| *updates == 1), "{lost:#?}");
    let agents: HashSet<_> = all.values().flatten().filter_map(|status| status.agent_id.clone()).collect();
    assert_eq!(agents.len(), 5, "the agent that was killed kept its id");
}
