//! Tests with a disk that is temporarily full, fails or stalls. Those that need root report that they are skipped otherwise.

use std::path::{Path, PathBuf};

use mesos_agent::Agent;
use mesos_api::internal::StatusUpdate;
use mesos_api::v1::{TaskState, executor::event::Type, task_status::Reason};
use mesos_testing::SmallDisk;
use mesos_updates::{Stream, record};

use crate::fixture::{
    Executor, Fixture, agent_pid, framework, run, run_task, send_update, status, task, tests, until,
};
use crate::recovery::reregistered;

tests![
    full_disk_fails_a_launch_but_holds_back_no_update_as_root,
    ended_task_stays_ended_if_the_agent_restarts_while_its_file_is_behind,
    executor_keeps_the_newest_update_that_cannot_be_stored_anywhere,
    stalled_write_holds_back_no_update,
];

/// Starts a checkpointed task, whose first update is acknowledged. Also returns the file with its updates.
async fn running(fixture: &mut Fixture) -> (Agent, Executor, PathBuf) {
    let agent = fixture.registered().await;
    fixture.master.send(&agent_pid(&agent), run_task(framework(true), task("t", "e")));
    let mut executor = Executor::subscribe(fixture, "e").await;
    assert_eq!(executor.kind().await, Some(Type::Subscribed));
    assert_eq!(executor.kind().await, Some(Type::Launch));
    send_update(fixture, "e", "t", "TASK_RUNNING", 1).await;
    assert_eq!(executor.kind().await, Some(Type::Acknowledged));
    assert_eq!(next_update(fixture, &agent).await.status.state(), TaskState::TaskRunning);
    let file = fixture.run_meta("e").join("tasks/t/task.updates");
    until(|| stored(&file).is_some_and(|stream| stream.pending() == 0)).await;
    (agent, executor, file)
}

/// Waits for the next update, and acknowledges it.
async fn next_update(fixture: &mut Fixture, agent: &Agent) -> StatusUpdate {
    let update = fixture.master.update().await;
    fixture.master.acknowledge(&agent_pid(agent), &update);
    update
}

fn stored(file: &Path) -> Option<Stream> {
    let bytes = file.is_file().then(|| std::fs::read(file))?.ok()?;
    Some(Stream::replay(&record::decode_updates(&bytes).ok()?.0))
}

async fn until_finished_in(file: &Path) {
    until(|| stored(file).is_some_and(|stream| stream.finished())).await;
}

/// Replaces a file with a directory, so that writes fail even for root.
fn obstruct(file: &Path) {
    std::fs::remove_file(file).unwrap();
    std::fs::create_dir(file).unwrap();
}

fn fallback(fixture: &Fixture) -> PathBuf {
    fixture.flags().runtime_dir.join("checkpoints")
}

fn full_disk_fails_a_launch_but_holds_back_no_update_as_root() {
    run(|mut fixture| async move {
        let Some(disk) = SmallDisk::mount(&fixture.work_dir(), 2) else { return };
        let (agent, mut executor, file) = running(&mut fixture).await;
        disk.fill();
        // Both are larger than the space that the agent has reserved.
        let large = "x".repeat(1 << 20);
        let status = status("t", "TASK_FINISHED", 2).replacen('{', &format!(r#"{{"message":"{large}","#), 1);
        let call = format!(
            r#"{{"type":"UPDATE","framework_id":{{"value":"F"}},"executor_id":{{"value":"e"}},"update":{{"status":{status}}}}}"#
        );
        assert_eq!(fixture.post("/slave(1)/api/v1/executor", &call).await.status, 202);
        assert_eq!(next_update(&mut fixture, &agent).await.status.state(), TaskState::TaskFinished);
        assert_eq!(executor.kind().await, Some(Type::Acknowledged));

        let mut unlucky = task("unlucky", "f");
        unlucky.name = large;
        fixture.master.send(&agent_pid(&agent), run_task(framework(true), unlucky));
        let refused = next_update(&mut fixture, &agent).await.status;
        assert_eq!(
            (refused.state(), refused.reason()),
            (TaskState::TaskFailed, Reason::ContainerLaunchFailed)
        );
        assert!(refused.message().contains("No space left"), "{}", refused.message());

        disk.free();
        until_finished_in(&file).await;
        agent.stop().await;
    });
}

fn ended_task_stays_ended_if_the_agent_restarts_while_its_file_is_behind() {
    run(|mut fixture| async move {
        let (agent, mut executor, file) = running(&mut fixture).await;
        let outdated = std::fs::read(&file).unwrap();
        obstruct(&file);
        send_update(&fixture, "e", "t", "TASK_FINISHED", 2).await;
        assert_eq!(executor.kind().await, Some(Type::Acknowledged));
        assert_eq!(next_update(&mut fixture, &agent).await.status.state(), TaskState::TaskFinished);
        until_finished_in(&fallback(&fixture).join(file.strip_prefix("/").unwrap())).await;
        fixture.crash().await;
        std::fs::remove_dir(&file).unwrap();
        std::fs::write(&file, outdated).unwrap();

        let agent = fixture.agent(fixture.flags()).await;
        let _executor = Executor::subscribe(&fixture, "e").await;
        assert_eq!(reregistered(&mut fixture).await.tasks, []);
        until_finished_in(&file).await;
        until(|| !fallback(&fixture).exists()).await;
        agent.stop().await;
    });
}

fn executor_keeps_the_newest_update_that_cannot_be_stored_anywhere() {
    run(|mut fixture| async move {
        let (agent, mut executor, file) = running(&mut fixture).await;
        obstruct(&file);
        std::fs::write(fallback(&fixture), "in the way").unwrap();
        for (number, state) in [(2, "TASK_KILLING"), (3, "TASK_KILLED")] {
            send_update(&fixture, "e", "t", state, number).await;
            assert_eq!(next_update(&mut fixture, &agent).await.status.state().as_str_name(), state);
        }
        assert_eq!(executor.event().await.unwrap().acknowledged.unwrap().uuid, [2; 16]);

        std::fs::remove_dir(&file).unwrap();
        assert_eq!(executor.event().await.unwrap().acknowledged.unwrap().uuid, [3; 16]);
        assert!(stored(&file).unwrap().has_ended(), "the last update is acknowledged only once it is stored");
        agent.stop().await;
    });
}

fn stalled_write_holds_back_no_update() {
    run(|mut fixture| async move {
        let (agent, mut executor, file) = running(&mut fixture).await;
        // Opening a named pipe blocks until it has a reader.
        std::fs::remove_file(&file).unwrap();
        nix::unistd::mkfifo(&file, nix::sys::stat::Mode::S_IRWXU).unwrap();
        send_update(&fixture, "e", "t", "TASK_FINISHED", 2).await;
        assert_eq!(next_update(&mut fixture, &agent).await.status.state(), TaskState::TaskFinished);
        assert_eq!(executor.kind().await, Some(Type::Acknowledged));

        let _reader = std::fs::OpenOptions::new().read(true).write(true).open(&file).unwrap();
        until_finished_in(&file).await;
        agent.stop().await;
    });
}
