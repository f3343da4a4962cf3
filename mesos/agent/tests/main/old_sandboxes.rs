//! Tests of sandboxes that the agent does not have in memory.

use std::time::Duration;

use libprocess::http::Method;
use mesos_agent::Agent;
use mesos_api::v1::{ContainerInfo, TaskInfo, container_info};

use crate::fixture::{Fixture, agent_pid, framework, run, run_task, task, tests};

tests![old_sandboxes_and_their_volumes_stay_readable, sandbox_of_a_terminated_task_is_readable_after_a_crash];

/// Runs a task until its executor has gone.
async fn finish(fixture: &mut Fixture, agent: &Agent, task: TaskInfo) {
    let id = task.task_id.clone();
    fixture.master.send(&agent_pid(agent), run_task(framework(false), task));
    loop {
        let update = fixture.master.update().await;
        fixture.master.acknowledge(&agent_pid(agent), &update);
        if update.status.task_id == id {
            return;
        }
    }
}

fn running(name: &str, script: &str) -> TaskInfo {
    let mut task = task(name, name);
    task.executor.as_mut().unwrap().command.as_mut().unwrap().value = Some(script.into());
    task
}

/// Returns a task that gets a sandbox, but no process, because no containerizer supports it.
fn unsupported(name: &str) -> TaskInfo {
    let mut task = task(name, name);
    let container = ContainerInfo { r#type: container_info::Type::Docker.into(), ..Default::default() };
    task.executor.as_mut().unwrap().container = Some(container);
    task
}

fn latest(executor: &str) -> String {
    format!("/frameworks/F/executors/{executor}/runs/latest")
}

async fn is_attached(fixture: &Fixture, executor: &str) -> bool {
    fixture.get("/files/debug").await.get(latest(executor)).is_some()
}

fn old_sandboxes_and_their_volumes_stay_readable() {
    run(|mut fixture| async move {
        let agent = fixture.registered().await;
        let mut writer = running("writer", "echo rows > data/file");
        writer.resources.push(fixture.create_volume(&agent).await.0);
        finish(&mut fixture, &agent, writer).await;
        finish(&mut fixture, &agent, running("plain", "echo hello")).await;
        for number in 0..505 {
            finish(&mut fixture, &agent, unsupported(&format!("later-{number}"))).await;
        }
        while is_attached(&fixture, "plain").await {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }

        let read = |executor, file| format!("/files/read?path={}/{file}&offset=0", latest(executor));
        assert_eq!(fixture.get(&read("plain", "stdout")).await["data"], "hello\n");
        assert_eq!(fixture.get(&read("writer", "data/file")).await["data"], "rows\n");
        assert_eq!(fixture.request(Method::GET, &read("absent", "stdout"), &[], "").await.status, 404);
        agent.stop().await;
    });
}

fn sandbox_of_a_terminated_task_is_readable_after_a_crash() {
    run(|mut fixture| async move {
        let agent = fixture.registered().await;
        finish(&mut fixture, &agent, running("plain", "echo hello")).await;
        fixture.crash().await;
        let agent = fixture.agent(fixture.flags()).await;
        crate::recovery::reregistered(&mut fixture).await;

        let sandbox = fixture.work_dir().join("slaves/S0/frameworks/F/executors/plain/runs/latest");
        for path in [latest("plain"), sandbox.canonicalize().unwrap().display().to_string()] {
            assert_eq!(
                fixture.get(&format!("/files/read?path={path}/stdout&offset=0")).await["data"],
                "hello\n"
            );
        }
        agent.stop().await;
    });
}
