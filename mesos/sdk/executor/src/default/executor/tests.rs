use std::time::Duration;

use mesos_api::v1::framework_info::capability;
use mesos_api::v1::{DurationInfo, HealthCheck};
use mesos_task_options::labels::{self, GRACEFUL_TIMEOUT_LABEL};
use mesos_task_options::{Group, Member};

use super::*;
use crate::testing::{Fixture, SLOW_LAUNCH, ended, health_check, task};

const STATES: (TaskState, TaskState, TaskState) =
    (TaskState::TaskFinished, TaskState::TaskFailed, TaskState::TaskKilled);

#[tokio::test]
async fn executor_exits_when_its_group_finishes() {
    let (finished, _, _) = STATES;
    let mut f = Fixture::start(DefaultExecutor::new).await;
    f.agent.launch_group(vec![task("a", "0"), task("b", "0")]).await;
    let starting = f.expect_all(&[("a", TaskState::TaskStarting), ("b", TaskState::TaskStarting)]).await;
    let rest =
        [("a", TaskState::TaskRunning), ("b", TaskState::TaskRunning), ("a", finished), ("b", finished)];
    let statuses = f.expect_all(&rest).await;
    let id = |status: &TaskStatus| status.container_status.clone().unwrap().container_id.unwrap();
    assert_eq!(id(&starting[0]).parent, Some(Box::new(ContainerId::from("root"))));
    assert!(statuses.iter().all(|status| starting.iter().any(|first| id(first) == id(status))));
    let link = mesos_os::read_alias(&f.sandbox.path().join("tasks/a")).unwrap();
    let a = starting.iter().find(|status| status.task_id.value == "a").unwrap();
    assert_eq!(link, f.sandbox.path().join("containers").join(id(a).value));
    assert_eq!(ended(f.running).await, Ok(()));
}

#[tokio::test]
async fn failure_kills_its_group_and_no_other() {
    let (_, failed, killed) = STATES;
    let mut f = Fixture::start(DefaultExecutor::new).await;
    f.launch_group(&[("other", "other group")]).await;
    f.agent.launch_group(vec![task("bad", "256"), task("good", "same group")]).await;
    f.expect_all(&[("bad", TaskState::TaskStarting), ("good", TaskState::TaskStarting)]).await;
    f.expect_all(&[("bad", TaskState::TaskRunning), ("good", TaskState::TaskRunning)]).await;
    let statuses = f.expect_all(&[("bad", failed), ("good", killed)]).await;
    assert_eq!(statuses[0].message(), "Command exited with status 1");
    assert_eq!(statuses[0].reason(), Reason::CommandExecutorFailed);
    assert_eq!(f.agent.nested("same group").await, [(vec![15], false)]);
    assert_eq!(f.agent.nested("other group").await, [(vec![], false)]);
    f.agent.kill("other", None).await;
    f.expect_all(&[("other", killed)]).await;
    assert_eq!(ended(f.running).await, Ok(()));
}

/// Mesos 1.5.0 terminates the whole executor instead.
#[tokio::test]
async fn mesos_8468_failed_launch_fails_its_group_only() {
    let (_, failed, killed) = STATES;
    let mut f = Fixture::start(DefaultExecutor::new).await;
    f.launch_group(&[("other", "other group")]).await;
    f.agent.launch_group(vec![task("bad", "refuse"), task("good", "same group")]).await;
    f.expect_all(&[("bad", TaskState::TaskStarting), ("good", TaskState::TaskStarting)]).await;
    let statuses = f.expect_all(&[("good", TaskState::TaskRunning), ("bad", failed), ("good", killed)]).await;
    let bad = statuses.iter().find(|status| status.task_id.value == "bad").unwrap();
    assert_eq!((bad.message(), bad.reason()), ("no such thing", Reason::ContainerLaunchFailed));
    assert_eq!(f.agent.nested("other group").await, [(vec![], false)]);
    f.agent.kill("other", None).await;
    f.expect_all(&[("other", killed)]).await;
    assert_eq!(ended(f.running).await, Ok(()));
}

#[tokio::test]
async fn task_ignoring_sigterm_gets_sigkill_and_second_kill_shortens_the_grace_period() {
    let mut f = Fixture::with(DefaultExecutor::new, |agent| {
        agent.capabilities = vec![capability::Type::TaskKillingState]
    })
    .await;
    f.launch_group(&[("t", "stubborn")]).await;
    f.agent.kill("t", Some(Duration::from_secs(600))).await;
    f.expect_all(&[("t", TaskState::TaskKilling)]).await;
    wait_for_sigterm(&f, "stubborn").await;
    f.agent.kill("t", Some(Duration::ZERO)).await;
    f.expect_all(&[("t", TaskState::TaskKilled)]).await;
    assert_eq!(f.agent.nested("stubborn").await, [(vec![15, 9], false)]);
    assert_eq!(ended(f.running).await, Ok(()));
}

async fn wait_for_sigterm(f: &Fixture, command: &'static str) {
    while f.agent.nested(command).await[0].0.is_empty() {
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
}

#[tokio::test]
async fn task_with_a_graceful_timeout_can_clean_up_and_still_fails() {
    let mut f = Fixture::start(DefaultExecutor::new).await;
    let mut task = TaskInfo {
        max_completion_time: Some(DurationInfo { nanoseconds: 1 }),
        kill_policy: Some(KillPolicy { grace_period: Some(DurationInfo { nanoseconds: i64::MAX }) }),
        ..task("t", "stubborn")
    };
    labels::add(&mut task.labels, GRACEFUL_TIMEOUT_LABEL, "true");
    f.agent.launch_group(vec![task]).await;
    f.expect_all(&[("t", TaskState::TaskStarting), ("t", TaskState::TaskRunning)]).await;
    wait_for_sigterm(&f, "stubborn").await;
    f.agent.end("stubborn", 0).await;
    let status = f.expect_all(&[("t", TaskState::TaskFailed)]).await.remove(0);
    assert_eq!(status.reason(), Reason::MaxCompletionTimeReached);
    assert_eq!(f.agent.nested("stubborn").await, [(vec![15], false)]);
    assert_eq!(ended(f.running).await, Ok(()));
}

#[tokio::test]
async fn kill_does_not_wait_for_the_images_of_a_group() {
    let mut f = Fixture::start(DefaultExecutor::new).await;
    f.agent.launch_group(vec![task("a", "quick"), task("b", "pulling")]).await;
    f.expect_all(&[("a", TaskState::TaskStarting), ("b", TaskState::TaskStarting)]).await;
    while f.agent.nested("pulling").await.is_empty() {
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
    f.agent.kill("a", None).await;
    f.expect_all(&[("a", TaskState::TaskKilled), ("b", TaskState::TaskKilled)]).await;
    assert_eq!(ended(f.running).await, Ok(()));
}

#[tokio::test]
async fn shutdown_kills_all_tasks() {
    let mut f = Fixture::start(DefaultExecutor::new).await;
    f.launch_group(&[("a", "one"), ("b", "two")]).await;
    f.agent.shut_down().await;
    f.expect_all(&[("a", TaskState::TaskKilled), ("b", TaskState::TaskKilled)]).await;
    assert_eq!(ended(f.running).await, Ok(()));
}

#[tokio::test]
async fn timed_out_check_terminates_with_its_session() {
    let mut f = Fixture::start(DefaultExecutor::new).await;
    // The launch must reach the agent before the timeout, also on a busy machine.
    let slow = HealthCheck { timeout_seconds: Some(3.0), ..health_check("slow", 1) };
    let slow = TaskInfo { health_check: Some(slow), ..task("t", "task") };
    f.agent.launch_group(vec![slow]).await;
    f.expect_all(&[("t", TaskState::TaskStarting), ("t", TaskState::TaskRunning)]).await;
    let status = f.expect_all(&[("t", TaskState::TaskRunning)]).await.remove(0);
    assert!(status.message().contains("timed out"), "{}", status.message());
    f.expect_all(&[("t", TaskState::TaskKilled)]).await;
    // The container terminated without a signal.
    assert_eq!(f.agent.nested("slow").await, [(vec![], true)]);
    assert_eq!(ended(f.running).await, Ok(()));
}

#[tokio::test]
async fn checks_pause_while_the_agent_is_disconnected() {
    let mut f = Fixture::start(DefaultExecutor::new).await;
    let unhealthy = TaskInfo { health_check: Some(health_check("slow", 1)), ..task("t", "task") };
    f.agent.launch_group(vec![unhealthy]).await;
    f.expect_all(&[("t", TaskState::TaskStarting), ("t", TaskState::TaskRunning)]).await;
    while f.agent.nested("slow").await.is_empty() {
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
    f.agent.disconnect().await;
    // Acknowledgements may have been lost with the stream.
    for update in f.agent.subscribe().await.unacknowledged_updates {
        f.agent.acknowledge(&update.status).await;
    }
    f.agent.end("slow", 1 << 8).await;
    // The result of the interrupted probe is discarded, and the probe runs again.
    while f.agent.nested("slow").await.len() < 2 {
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
    f.agent.end("slow", 2 << 8).await;
    let status = f.expect_all(&[("t", TaskState::TaskRunning)]).await.remove(0);
    assert!(status.message().contains("exited with status 2"), "{}", status.message());
    f.expect_all(&[("t", TaskState::TaskKilled)]).await;
    assert_eq!(ended(f.running).await, Ok(()));
}

#[tokio::test]
async fn task_outlasts_a_long_absence_of_its_agent_and_no_update_piles_up() {
    let longest = Duration::from_nanos(i64::MAX as u64);
    let mut f = Fixture::with(DefaultExecutor::new, |agent| agent.options.recovery_timeout = longest).await;
    let health_check = HealthCheck { delay_seconds: Some(3600.0), ..health_check("256", 1) };
    f.agent.launch_group(vec![TaskInfo { health_check: Some(health_check), ..task("t", "task") }]).await;
    f.expect_all(&[("t", TaskState::TaskStarting), ("t", TaskState::TaskRunning)]).await;
    f.agent.disconnect().await;
    // The executor resubscribes, but the agent does not confirm.
    let before = f.agent.next_call().await.subscribe.unwrap();
    tokio::time::pause();
    tokio::time::sleep(Duration::from_hours(30 * 24)).await;
    tokio::time::resume();
    f.agent.disconnect().await;
    assert_eq!(f.agent.next_call().await.subscribe.unwrap(), before);
    assert_eq!(f.agent.nested("task").await, [(vec![], false)]);
    assert_eq!(f.agent.nested("256").await, []);
    assert!(!f.running.is_finished());
}

#[tokio::test]
async fn health_check_command_runs_in_the_tasks_container_and_is_removed() {
    let mut f = Fixture::start(DefaultExecutor::new).await;
    let health_check = Some(health_check("512", 1));
    let unhealthy = TaskInfo { health_check, ..task("t", "task") };
    f.agent.launch_group(vec![unhealthy]).await;
    f.expect_all(&[("t", TaskState::TaskStarting), ("t", TaskState::TaskRunning)]).await;
    let status = f.expect_all(&[("t", TaskState::TaskRunning)]).await.remove(0);
    assert_eq!((status.healthy, status.reason()), (Some(false), Reason::TaskHealthCheckStatusUpdated));
    assert!(status.message().contains("exited with status 2"), "{}", status.message());
    let status = f.expect_all(&[("t", TaskState::TaskKilled)]).await.remove(0);
    assert_eq!(status.healthy, Some(false));
    assert_eq!(f.agent.nested("512").await, [(vec![], true)]);
    assert_eq!(ended(f.running).await, Ok(()));
}

#[tokio::test]
async fn check_that_has_never_been_launched_fails_with_the_reason() {
    let mut f = Fixture::start(DefaultExecutor::new).await;
    f.agent.refuse_sessions(1).await;
    f.agent
        .launch_group(vec![TaskInfo { health_check: Some(health_check("0", 1)), ..task("t", "task") }])
        .await;
    f.expect_all(&[("t", TaskState::TaskStarting), ("t", TaskState::TaskRunning)]).await;
    let status = f.expect_all(&[("t", TaskState::TaskRunning)]).await.remove(0);
    assert!(status.message().contains("a module has failed"), "{}", status.message());
}

#[tokio::test]
async fn failure_to_launch_a_check_that_has_run_before_does_not_count() {
    let mut f = Fixture::start(DefaultExecutor::new).await;
    f.agent
        .launch_group(vec![TaskInfo { health_check: Some(health_check("slow", 1)), ..task("t", "task") }])
        .await;
    f.expect_all(&[("t", TaskState::TaskStarting), ("t", TaskState::TaskRunning)]).await;
    for (launches, status) in [(1, 0), (2, 2 << 8)] {
        while f.agent.nested("slow").await.len() < launches {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
        f.agent.refuse_sessions(3).await;
        f.agent.end("slow", status).await;
    }
    let statuses = f.expect_all(&[("t", TaskState::TaskRunning), ("t", TaskState::TaskRunning)]).await;
    assert_eq!(statuses[0].healthy, Some(true));
    assert!(statuses[1].message().contains("exited with status 2"), "{}", statuses[1].message());
}

#[tokio::test]
async fn slow_cleanup_of_a_check_is_no_timeout() {
    let mut f = Fixture::start(DefaultExecutor::new).await;
    let check = HealthCheck { timeout_seconds: Some(3.0), ..health_check("slow-cleanup", 1) };
    f.agent.launch_group(vec![TaskInfo { health_check: Some(check), ..task("t", "task") }]).await;
    f.expect_all(&[("t", TaskState::TaskStarting), ("t", TaskState::TaskRunning)]).await;
    while f.agent.nested("slow-cleanup").await.is_empty() {
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
    tokio::time::sleep(Duration::from_millis(3500)).await;
    f.agent.end("slow-cleanup", 0).await;
    let status = f.expect_all(&[("t", TaskState::TaskRunning)]).await.remove(0);
    assert_eq!(status.healthy, Some(true), "{}", status.message());
}

#[tokio::test]
async fn slow_launch_of_a_check_leaves_the_whole_timeout_to_its_command() {
    let mut f = Fixture::start(DefaultExecutor::new).await;
    let timeout = SLOW_LAUNCH.mul_f64(1.8);
    let check =
        HealthCheck { timeout_seconds: Some(timeout.as_secs_f64()), ..health_check("slow-launch", 1) };
    f.agent.launch_group(vec![TaskInfo { health_check: Some(check), ..task("t", "task") }]).await;
    f.expect_all(&[("t", TaskState::TaskStarting), ("t", TaskState::TaskRunning)]).await;
    while f.agent.nested("slow-launch").await.is_empty() {
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
    tokio::time::sleep(SLOW_LAUNCH * 2).await;
    f.agent.end("slow-launch", 0).await;
    let status = f.expect_all(&[("t", TaskState::TaskRunning)]).await.remove(0);
    assert_eq!(status.healthy, Some(true), "{}", status.message());
}

#[tokio::test]
async fn task_is_not_failed_when_a_module_fails_the_wait_for_it() {
    let mut f = Fixture::start(DefaultExecutor::new).await;
    f.agent.fail_waits(4).await;
    f.agent.launch_group(vec![task("t", "0")]).await;
    f.expect_all(&[("t", TaskState::TaskStarting), ("t", TaskState::TaskRunning)]).await;
    f.expect_all(&[("t", TaskState::TaskFinished)]).await;
}

#[tokio::test]
async fn task_fails_if_its_container_fails_the_wait() {
    let mut f = Fixture::start(DefaultExecutor::new).await;
    f.agent.launch_group(vec![task("t", "unwaitable")]).await;
    f.expect_all(&[("t", TaskState::TaskStarting), ("t", TaskState::TaskRunning)]).await;
    let status = f.expect_all(&[("t", TaskState::TaskFailed)]).await.remove(0);
    assert!(status.message().contains("the container is broken"), "{}", status.message());
}

/// Launches a group of a main task, one init step and one sidecar with these commands.
async fn launch_ordered(f: &mut Fixture, [main, init, sidecar]: [&str; 3]) {
    let member =
        |name: &str| Member { name: name.to_owned(), task_id: name.to_owned(), restarts_alone: false };
    let group = Group { init: vec![member("init")], sidecars: vec![member("sidecar")], ..Group::default() };
    let mut main = task("main", main);
    TaskOptions { group: Some(group), ..TaskOptions::default() }.add_to(&mut main);
    f.agent.launch_group(vec![main, task("init", init), task("sidecar", sidecar)]).await;
    f.expect_all(&["main", "init", "sidecar"].map(|id| (id, TaskState::TaskStarting))).await;
    f.expect_all(&[("init", TaskState::TaskRunning)]).await;
}

#[tokio::test]
async fn init_step_runs_first_and_sidecar_stops_last() {
    let (finished, failed, killed) = STATES;
    let mut f = Fixture::start(DefaultExecutor::new).await;
    launch_ordered(&mut f, ["serve", "migrate", "export"]).await;
    assert_eq!(f.agent.nested("serve").await, []);
    f.agent.end("migrate", 0).await;
    f.expect_all(&[("init", finished)]).await;
    f.expect_all(&[("main", TaskState::TaskRunning), ("sidecar", TaskState::TaskRunning)]).await;
    f.agent.end("serve", 3 << 8).await;
    f.expect_all(&[("sidecar", killed)]).await;
    let main = f.expect_all(&[("main", failed)]).await.remove(0);
    assert_eq!(main.labels.unwrap().labels[0].value(), "3");
    assert_eq!(ended(f.running).await, Ok(()));
}

#[tokio::test]
async fn failed_init_step_fails_the_main_task_before_it_starts() {
    let (_, failed, killed) = STATES;
    let mut f = Fixture::start(DefaultExecutor::new).await;
    launch_ordered(&mut f, ["serve", "256", "export"]).await;
    f.expect_all(&[("init", failed), ("sidecar", killed)]).await;
    let main = f.expect_all(&[("main", failed)]).await.remove(0);
    assert_eq!(main.message(), "Init step 'init' failed: Command exited with status 1");
    assert_eq!(f.agent.nested("serve").await, []);
    assert_eq!(ended(f.running).await, Ok(()));
}

#[tokio::test]
async fn sidecar_that_exits_fails_the_main_task() {
    let (finished, failed, _) = STATES;
    let mut f = Fixture::start(DefaultExecutor::new).await;
    launch_ordered(&mut f, ["serve", "0", "export"]).await;
    let running = TaskState::TaskRunning;
    f.expect_all(&[("init", finished), ("main", running), ("sidecar", running)]).await;
    f.agent.end("export", 0).await;
    let statuses = f.expect_all(&[("sidecar", finished), ("main", failed)]).await;
    assert_eq!(statuses[1].message(), "Sidecar 'sidecar' ended: Command exited with status 0");
    assert_eq!(ended(f.running).await, Ok(()));
}

#[tokio::test]
async fn kill_during_an_init_step_ends_the_whole_group() {
    let (_, _, killed) = STATES;
    let mut f = Fixture::start(DefaultExecutor::new).await;
    launch_ordered(&mut f, ["serve", "migrate", "export"]).await;
    f.agent.kill("main", None).await;
    f.expect_all(&[("init", killed), ("sidecar", killed)]).await;
    f.expect_all(&[("main", killed)]).await;
    assert_eq!(ended(f.running).await, Ok(()));
}

#[tokio::test]
async fn sidecar_restarts_alone_in_a_new_container() {
    let (running, killed) = (TaskState::TaskRunning, TaskState::TaskKilled);
    let mut f = Fixture::start(DefaultExecutor::new).await;
    let sidecar = Member { name: "sidecar".to_owned(), task_id: "sidecar".to_owned(), restarts_alone: true };
    let mut main = task("main", "serve");
    let group = Group { sidecars: vec![sidecar], ..Group::default() };
    TaskOptions { group: Some(group), ..TaskOptions::default() }.add_to(&mut main);
    f.agent.launch_group(vec![main, task("sidecar", "export")]).await;
    f.expect_all(&["main", "sidecar"].map(|id| (id, TaskState::TaskStarting))).await;
    f.expect_all(&[("main", running), ("sidecar", running)]).await;

    f.agent.end("export", 1 << 8).await;
    let exited = f.expect_all(&[("sidecar", running)]).await.remove(0);
    assert_eq!((exited.healthy, exited.message()), (Some(false), "Command exited with status 1"));
    let restarted = f.expect_all(&[("sidecar", running)]).await.remove(0);
    assert_ne!(restarted.container_status, exited.container_status);
    assert_eq!(f.agent.nested("serve").await, [(vec![], false)]);

    f.agent.kill("main", None).await;
    f.expect_all(&[("sidecar", killed), ("main", killed)]).await;
    assert_eq!(ended(f.running).await, Ok(()));
}
