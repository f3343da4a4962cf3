//! Tests of agents that are killed during a task launch.

use mesos_agent::{AgentFlags, Helper, StartError};
use mesos_api::v1::{TaskState, task_status::Reason};
use mesos_testing::HeldLaunch;

use crate::fixture::{agent_pid, framework, run, run_task, task, tests};
use crate::recovery::reregistered;

tests![
    task_interrupted_by_an_agent_crash_is_reported_as_never_run,
    launch_failure_message_starts_with_the_cause,
    agent_does_not_start_beside_running_containers_of_apache_mesos,
];

/// The point in the launch at which the agent is killed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Killed {
    /// After checkpointing the executor and its task.
    WithoutContainer,
    /// After writing the container helper's configuration.
    WithoutPid,
    /// After checkpointing the helper's PID, but before signaling the helper to proceed.
    BeforeStartSignal,
}

fn task_interrupted_by_an_agent_crash_is_reported_as_never_run() {
    for killed in [Killed::WithoutContainer, Killed::WithoutPid, Killed::BeforeStartSignal] {
        run(|mut fixture| async move {
            let runtime_dir = fixture.directory.path().join("run");
            let helper =
                Helper { program: "/bin/sh".into(), arguments: HeldLaunch::helper_arguments(&runtime_dir) };
            let agent = fixture.agent_with(fixture.flags(), helper).await.unwrap();
            fixture.master.register().await;
            fixture.master.send(&agent_pid(&agent), run_task(framework(true), task("t", "e")));
            let runs = fixture.work_dir().join("meta/slaves/S0/frameworks/F/executors/e/runs/latest");
            let forked = runs.join("pids/forked.pid");
            let held = HeldLaunch::wait(&runtime_dir, false);
            fixture.crash().await;
            if killed != Killed::BeforeStartSignal {
                std::fs::remove_file(&forked).unwrap();
            }
            if killed == Killed::WithoutContainer {
                std::fs::remove_dir_all(&runtime_dir).unwrap();
            }
            held.release();
            let agent = fixture.agent(fixture.flags()).await;
            reregistered(&mut fixture).await;
            let update = fixture.master.update().await;
            assert_eq!(update.status.state(), TaskState::TaskLost, "{killed:?} {:?}", update.status);
            assert_eq!(update.status.reason(), Reason::AgentRestarted, "{killed:?}");
            let message = "The agent exited while the task was being launched; the task never ran";
            assert_eq!(update.status.message(), message, "{killed:?}");
            fixture.master.acknowledge(&agent_pid(&agent), &update);
            agent.stop().await;
        });
    }
}

fn launch_failure_message_starts_with_the_cause() {
    run(|mut fixture| async move {
        let root = nix::unistd::geteuid().is_root();
        let agent = fixture.agent(AgentFlags { switch_user: root, ..fixture.flags() }).await;
        fixture.master.register().await;
        let mut unfetched = task("t", "e");
        let command = unfetched.executor.as_mut().unwrap().command.as_mut().unwrap();
        command.user = Some("root".into());
        command.uris =
            vec![mesos_api::v1::command_info::Uri { value: "/no/such/file".into(), ..Default::default() }];
        fixture.master.send(&agent_pid(&agent), run_task(framework(true), unfetched));
        let failed = async |fixture: &mut crate::fixture::Fixture| {
            let update = fixture.master.update().await;
            assert_eq!(update.status.reason(), Reason::ContainerLaunchFailed);
            fixture.master.acknowledge(&agent_pid(&agent), &update);
            update.status.message().to_owned()
        };
        let message = failed(&mut fixture).await;
        let expected =
            "Failed to launch container: failed to fetch '/no/such/file': No such file or directory";
        assert!(message.starts_with(expected), "{message}");
        if root {
            let mut unknown = task("u", "f");
            unknown.executor.as_mut().unwrap().command.as_mut().unwrap().user = Some("nemo".into());
            fixture.master.send(&agent_pid(&agent), run_task(framework(true), unknown));
            let message = failed(&mut fixture).await;
            assert!(
                message.starts_with("Failed to launch container: user 'nemo' does not exist"),
                "{message}"
            );
        }
        agent.stop().await;
    });
}

fn agent_does_not_start_beside_running_containers_of_apache_mesos() {
    for file in [
        "run/containers/c/pid",
        "work/meta/slaves/latest/frameworks/F/executors/e/runs/latest/pids/forked.pid",
    ] {
        run(|fixture| async move {
            let mut executor = std::process::Command::new("sleep").arg("60").spawn().unwrap();
            let file = fixture.directory.path().join(file);
            std::fs::create_dir_all(file.parent().unwrap()).unwrap();
            std::fs::write(&file, executor.id().to_string()).unwrap();
            let Err(StartError::NotDrained { pids }) = fixture.try_agent(fixture.flags()).await else {
                panic!("{file:?} was not noticed")
            };
            assert_eq!((pids, executor.try_wait().unwrap()), (vec![executor.id()], None));
            // A file that is older than the process names an earlier one.
            std::fs::File::open(&file).unwrap().set_modified(std::time::UNIX_EPOCH).unwrap();
            assert!(!matches!(fixture.try_agent(fixture.flags()).await, Err(StartError::NotDrained { .. })));
            executor.kill().unwrap();
            executor.wait().unwrap();
        });
    }
}
