//! Tests of recovery after a crash.

use std::time::Duration;

use libprocess::WireMessage;
use mesos_agent::{Agent, AgentFlags, StartError};
use mesos_api::ext::v1::{ConfirmationExtension, agent_condition::Kind};
use mesos_api::internal::SlaveRegisteredMessage;
use mesos_api::v1::{TaskState, executor::event::Type, task_status::Reason};

use crate::fixture::{
    AGENT_ID, Executor, Fixture, agent_pid, framework, paused, processes_with, run, run_task, send_update,
    status, task, tests, until,
};
use crate::master::Received;

tests![
    executor_survives_an_agent_crash_and_no_update_is_lost,
    executor_that_does_not_reregister_is_destroyed,
    task_of_a_late_executor_keeps_running_and_can_be_killed,
    framework_without_checkpoint_loses_its_executors,
    executor_that_died_during_the_restart_is_detected,
    changed_agent_does_not_start,
    additive_policy_accepts_added_resources,
    cleanup_shuts_down_executors_and_then_the_agent,
    corrupt_agent_info_fails_strict_recovery,
    damaged_record_of_an_ended_task_is_reported_until_it_is_deleted,
    outdated_or_damaged_boot_id_kills_no_task,
    lost_runtime_directory_kills_no_task,
    reservations_and_volumes_are_kept,
    volume_survives_a_truncated_target_file,
];

/// Starts an agent with a running task, then crashes the agent.
async fn crashed(fixture: &mut Fixture, checkpoint: bool) -> Executor {
    let agent = fixture.registered().await;
    fixture.master.send(&agent_pid(&agent), run_task(framework(checkpoint), task("t", "e")));
    let mut executor = Executor::subscribe(fixture, "e").await;
    assert_eq!(executor.kind().await, Some(Type::Subscribed));
    assert_eq!(executor.kind().await, Some(Type::Launch));
    send_update(fixture, "e", "t", "TASK_RUNNING", 1).await;
    assert_eq!(executor.kind().await, Some(Type::Acknowledged));
    fixture.crash().await;
    executor
}

pub(crate) async fn reregistered(fixture: &mut Fixture) -> mesos_api::internal::ReregisterSlaveMessage {
    loop {
        if let (_, Received::Reregister(message)) = fixture.master.register().await {
            return message;
        }
    }
}

fn executor_survives_an_agent_crash_and_no_update_is_lost() {
    run(|mut fixture| async move {
        crashed(&mut fixture, true).await;
        let agent = fixture.agent(fixture.flags()).await;
        let unacknowledged =
            format!(r#"{{"unacknowledged_updates":[{{"status":{}}}]}}"#, status("t", "TASK_FINISHED", 2));
        let mut executor = Executor::subscribe_with(&fixture, "e", &unacknowledged).await;
        assert_eq!(executor.kind().await, Some(Type::Subscribed));
        assert_eq!(executor.kind().await, Some(Type::Acknowledged));
        while let Ok(before) = fixture.master.received.try_recv() {
            drop(before);
        }
        let message = reregistered(&mut fixture).await;
        assert_eq!(message.slave.id.unwrap().value, "S0");
        assert_eq!(message.tasks[0].state(), TaskState::TaskFinished);
        for (number, state) in [(1, TaskState::TaskRunning), (2, TaskState::TaskFinished)] {
            let update = fixture.master.update().await;
            assert_eq!((update.uuid.clone(), update.status.state()), (Some(vec![number; 16]), state));
            fixture.master.acknowledge(&agent_pid(&agent), &update);
        }
        agent.leave().await;
    });
}

fn executor_that_does_not_reregister_is_destroyed() {
    run(|mut fixture| async move {
        crashed(&mut fixture, true).await;
        let flags = AgentFlags {
            executor_reregistration_timeout: Some(Duration::from_millis(300)),
            ..fixture.flags()
        };
        let agent = fixture.agent(flags).await;
        reregistered(&mut fixture).await;
        let running = fixture.master.update().await;
        fixture.master.acknowledge(&agent_pid(&agent), &running);
        let update = fixture.master.update().await;
        assert_eq!(update.status.state(), TaskState::TaskLost);
        assert_eq!(update.status.reason(), Reason::ExecutorReregistrationTimeout);
        agent.stop().await;
    });
}

fn task_of_a_late_executor_keeps_running_and_can_be_killed() {
    run(|mut fixture| async move {
        crashed(&mut fixture, true).await;
        let flags = AgentFlags { executor_shutdown_grace_period: Duration::ZERO, ..fixture.flags() };
        let agent = fixture.agent(flags).await;
        assert_eq!(reregistered(&mut fixture).await.tasks[0].state(), TaskState::TaskRunning);
        let running = fixture.master.update().await;
        assert_eq!(running.latest_state, Some(TaskState::TaskRunning as i32));
        fixture.master.acknowledge(&agent_pid(&agent), &running);
        let (framework_id, task_id) = (running.framework_id, running.status.task_id);
        let kill = mesos_api::internal::KillTaskMessage { framework_id, task_id, kill_policy: None };
        fixture.master.send(&agent_pid(&agent), kill);
        assert_eq!(fixture.master.update().await.status.state(), TaskState::TaskKilled);
        agent.stop().await;
    });
}

fn framework_without_checkpoint_loses_its_executors() {
    run(|mut fixture| async move {
        crashed(&mut fixture, false).await;
        let agent = fixture.agent(fixture.flags()).await;
        let message = reregistered(&mut fixture).await;
        assert!(message.tasks.is_empty() && message.frameworks.is_empty());
        let directory = fixture.directory.path().display().to_string();
        until(|| processes_with(&directory).is_empty()).await;
        agent.stop().await;
    });
}

fn executor_that_died_during_the_restart_is_detected() {
    run(|mut fixture| async move {
        crashed(&mut fixture, true).await;
        let pid = std::fs::read_to_string(fixture.run_meta("e").join("pids/forked.pid")).unwrap();
        let pid = nix::unistd::Pid::from_raw(pid.trim().parse().unwrap());
        nix::sys::signal::kill(pid, nix::sys::signal::Signal::SIGKILL).unwrap();
        let agent = fixture.agent(fixture.flags()).await;
        reregistered(&mut fixture).await;
        let running = fixture.master.update().await;
        assert_eq!(running.latest_state, Some(TaskState::TaskFailed as i32));
        fixture.master.acknowledge(&agent_pid(&agent), &running);
        let update = fixture.master.update().await;
        assert_eq!(
            (update.status.state(), update.status.reason()),
            (TaskState::TaskFailed, Reason::ExecutorTerminated)
        );
        agent.stop().await;
    });
}

fn changed_agent_does_not_start() {
    run(|mut fixture| async move {
        fixture.registered().await;
        until(|| fixture.work_dir().join("meta/slaves/latest").exists()).await;
        fixture.crash().await;
        let flags = AgentFlags {
            resources: Some("cpus:3;mem:1024;disk:1024;ports:[]".into()),
            reconfiguration_policy: "equal".into(),
            ..fixture.flags()
        };
        let error = fixture.try_agent(flags).await.unwrap_err();
        assert!(matches!(error, StartError::Recovery { .. }));
        let text = error.to_string();
        for part in
            ["Failed to perform recovery", "Incompatible agent info detected", "--reconfiguration_policy"]
        {
            assert!(text.contains(part), "{text}");
        }
    });
}

fn additive_policy_accepts_added_resources() {
    run(|mut fixture| async move {
        fixture.registered().await;
        until(|| fixture.work_dir().join("meta/slaves/latest").exists()).await;
        fixture.crash().await;
        let flags = AgentFlags {
            resources: Some("cpus:3;mem:1024;disk:1024;ports:[31000-32000]".into()),
            reconfiguration_policy: "additive".into(),
            ..fixture.flags()
        };
        let agent = fixture.agent(flags).await;
        let message = reregistered(&mut fixture).await;
        assert_eq!(message.slave.id.unwrap().value, "S0");
        assert_eq!(message.slave.resources[0].scalar.unwrap().value, 3.0);
        agent.stop().await;
    });
}

fn cleanup_shuts_down_executors_and_then_the_agent() {
    paused(|mut fixture| async move {
        fixture.clock.resume();
        crashed(&mut fixture, true).await;
        let agent = fixture.agent(AgentFlags { recover: "cleanup".into(), ..fixture.flags() }).await;
        fixture.clock.settle().await;
        fixture.clock.pause();
        fixture.clock.advance(Duration::from_secs(5)).await;
        fixture.clock.resume();
        agent.finished().await.unwrap();
        while let Ok((_, received)) = fixture.master.received.try_recv() {
            assert!(!matches!(received, Received::Reregister(_)), "the agent must not reregister");
        }
    });
}

fn corrupt_agent_info_fails_strict_recovery() {
    run(|mut fixture| async move {
        fixture.registered().await;
        let info = fixture.work_dir().join("meta/slaves/S0/slave.info");
        until(|| fixture.work_dir().join("meta/slaves/latest").exists()).await;
        fixture.crash().await;
        std::fs::write(&info, b"\x01\x02").unwrap();
        let error = fixture.try_agent(fixture.flags()).await.unwrap_err().to_string();
        assert!(error.contains("slave.info"), "{error}");
        fixture.crash().await;
        let agent = fixture.agent(AgentFlags { strict: Some(false), ..fixture.flags() }).await;
        fixture.master.register().await;
        let metrics = fixture.ask(r#"{"type":"GET_METRICS","get_metrics":{}}"#).await;
        let all = metrics["get_metrics"]["metrics"].as_array().unwrap().clone();
        let errors = all.iter().find(|metric| metric["name"] == "slave/recovery_errors").unwrap();
        assert_eq!(errors["value"], 1.0);
        agent.stop().await;
    });
}

fn damaged_record_of_an_ended_task_is_reported_until_it_is_deleted() {
    paused(|mut fixture| async move {
        fixture.clock.resume();
        crashed(&mut fixture, true).await;
        let info = fixture.run_meta("e").join("tasks/t/task.info");
        std::fs::write(&info, b"").unwrap();
        let error = fixture.try_agent(fixture.flags()).await.unwrap_err().to_string();
        assert!(error.contains("task.info"), "the task is still running: {error}");
        fixture.crash().await;
        let pid = supervisor(&fixture);
        nix::sys::signal::kill(nix::unistd::Pid::from_raw(pid as i32), nix::sys::signal::SIGKILL).unwrap();
        until(|| !is_alive(pid)).await;
        let agent = fixture.agent(fixture.flags()).await;
        assert!(reregistered(&mut fixture).await.tasks.is_empty());
        accept_conditions(&fixture, &agent);
        let reported = damage(&mut fixture).await;
        assert!(reported[0].contains(&format!("delete {}", info.display())), "{reported:?}");
        std::fs::remove_file(&info).unwrap();
        fixture.clock.pause();
        fixture.clock.advance(Duration::from_secs(5)).await;
        fixture.clock.resume();
        while !damage(&mut fixture).await.is_empty() {}
        agent.stop().await;
    });
}

fn accept_conditions(fixture: &Fixture, agent: &Agent) {
    let message = SlaveRegisteredMessage { slave_id: AGENT_ID.into(), connection: None };
    let extension = mesos_api::protobuf::encode(&ConfirmationExtension { accepts_conditions: Some(true) });
    let (agent, bytes) = (agent_pid(agent), [message.encode_wire(), extension].concat());
    fixture.master.pid.tell(move |_, cx| cx.send_raw(&agent, SlaveRegisteredMessage::wire_name(), bytes));
}

/// Waits for the agent's next conditions, and returns the messages about damaged records.
async fn damage(fixture: &mut Fixture) -> Vec<String> {
    loop {
        if let (_, Received::Conditions(conditions)) = fixture.master.next().await {
            let damaged = conditions.iter().filter(|it| it.kind() == Kind::DamagedRecord);
            return damaged.map(|condition| condition.message().to_owned()).collect();
        }
    }
}

fn supervisor(fixture: &Fixture) -> u32 {
    std::fs::read_to_string(fixture.run_meta("e").join("pids/forked.pid")).unwrap().trim().parse().unwrap()
}

fn is_alive(pid: u32) -> bool {
    stout::proc::stat(pid).unwrap().is_some_and(|stat| !stat.has_exited())
}

/// Starts an agent, and checks that the task of [`crashed`] still runs.
async fn assert_survives(fixture: &mut Fixture) -> Agent {
    while fixture.master.received.try_recv().is_ok() {}
    let agent = fixture.agent(fixture.flags()).await;
    let mut executor = Executor::subscribe(fixture, "e").await;
    assert_eq!(executor.kind().await, Some(Type::Subscribed));
    assert_eq!(reregistered(fixture).await.tasks[0].state(), TaskState::TaskRunning);
    assert!(is_alive(supervisor(fixture)));
    agent
}

fn outdated_or_damaged_boot_id_kills_no_task() {
    run(|mut fixture| async move {
        crashed(&mut fixture, true).await;
        let path = fixture.work_dir().join("meta/boot_id");
        let current = std::fs::read_to_string(&path).unwrap();
        for written in ["11111111-2222-3333-4444-555555555555", &current[..18]] {
            std::fs::write(&path, written).unwrap();
            assert_survives(&mut fixture).await;
            until(|| std::fs::read_to_string(&path).unwrap() == current).await;
            fixture.crash().await;
        }
        assert_survives(&mut fixture).await.leave().await;
    });
}

fn lost_runtime_directory_kills_no_task() {
    run(|mut fixture| async move {
        crashed(&mut fixture, true).await;
        let containers = fixture.flags().runtime_dir.join("containers");
        let aside = containers.with_extension("aside");
        std::fs::rename(&containers, &aside).unwrap();
        let error = fixture.try_agent(fixture.flags()).await.unwrap_err().to_string();
        assert!(error.contains(containers.to_str().unwrap()), "{error}");
        fixture.crash().await;
        std::fs::rename(&aside, &containers).unwrap();
        assert_survives(&mut fixture).await.leave().await;
    });
}

const VOLUME: &str = r#"{"name":"disk","type":"SCALAR","scalar":{"value":10},
    "reservations":[{"type":"DYNAMIC","role":"web"}],
    "disk":{"persistence":{"id":"v"},"volume":{"container_path":"d","mode":"RW"}}}"#;

fn reservations_and_volumes_are_kept() {
    run(|mut fixture| async move {
        let agent = fixture.registered().await;
        let resources = vec![mesos_api::json::from_slice(VOLUME.as_bytes()).unwrap()];
        let message = mesos_api::internal::CheckpointResourcesMessage { resources: resources.clone() };
        fixture.master.send(&agent_pid(&agent), message);
        let meta = fixture.work_dir().join("meta/resources");
        until(|| meta.join("resources.info").exists()).await;
        assert!(fixture.work_dir().join("volumes/roles/web/v").is_dir());
        assert!(!meta.join("resources.target").exists());
        until(|| fixture.work_dir().join("meta/slaves/latest").exists()).await;
        fixture.crash().await;
        let agent = fixture.agent(fixture.flags()).await;
        let message = reregistered(&mut fixture).await;
        assert_eq!(message.checkpointed_resources, resources);
        agent.stop().await;
    });
}

fn volume_survives_a_truncated_target_file() {
    run(|mut fixture| async move {
        let agent = fixture.registered().await;
        let resources = vec![mesos_api::json::from_slice(VOLUME.as_bytes()).unwrap()];
        let message = mesos_api::internal::CheckpointResourcesMessage { resources: resources.clone() };
        fixture.master.send(&agent_pid(&agent), message);
        let meta = fixture.work_dir().join("meta/resources");
        until(|| meta.join("resources.info.copy").exists()).await;
        fixture.crash().await;
        std::fs::write(meta.join("resources.target"), b"").unwrap();
        let error = fixture.try_agent(fixture.flags()).await.unwrap_err().to_string();
        assert!(error.contains("resources.target"), "{error}");
        fixture.crash().await;
        let agent = fixture.agent(AgentFlags { strict: Some(false), ..fixture.flags() }).await;
        assert_eq!(reregistered(&mut fixture).await.checkpointed_resources, resources);
        assert!(fixture.work_dir().join("volumes/roles/web/v").is_dir());
        agent.stop().await;
    });
}
