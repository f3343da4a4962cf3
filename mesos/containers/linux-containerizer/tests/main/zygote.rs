//! Tests for the zygote, from which container supervisors are forked.

use std::fs;
use std::path::Path;

use mesos_api::v1::ContainerId;
use mesos_linux_containerizer::Helper;
use nix::sys::signal::{SIGKILL, kill};
use nix::unistd::Pid;
use stout::proc;

use crate::fixture::{self, Fixture, LAUNCH, exited, run, shell, signalled, until};

fixture::tests![
    supervisors_fork_from_one_zygote_and_name_their_containers,
    killed_zygote_is_replaced_without_affecting_containers,
    signals_that_the_agent_ignores_are_not_ignored_in_containers,
    invalid_helper_is_named_in_the_launch_error,
];

/// Launches a container and returns the pids of its supervisor and the supervisor's parent.
async fn launch(f: &Fixture, id: &ContainerId) -> (u32, u32) {
    f.launch(id, "exec sleep 600").await;
    let parent = fs::read_to_string(f.runtime(id).join("pid")).unwrap().parse().unwrap();
    (parent, proc::stat(parent).unwrap().unwrap().ppid)
}

fn arguments(pid: u32) -> String {
    let line = fs::read_to_string(format!("/proc/{pid}/cmdline")).unwrap();
    line.trim_end_matches('\0').split('\0').skip(1).collect::<Vec<_>>().join(" ")
}

fn is_gone(pid: u32) -> bool {
    !Path::new(&format!("/proc/{pid}")).exists()
}

fn supervisors_fork_from_one_zygote_and_name_their_containers() {
    run(|f| async {
        let [one, other] = ["one", "other"].map(ContainerId::from);
        let (parent, zygote) = launch(&f, &one).await;
        assert_eq!(launch(&f, &other).await.1, zygote);
        assert_eq!(arguments(zygote), format!("{LAUNCH} zygote"));
        assert_eq!(arguments(parent), format!("{LAUNCH} supervise {}", f.runtime(&one).display()));
        // The zygote's socket must not leak, since it can start processes with the agent's privileges.
        let files = fs::read_dir(format!("/proc/{parent}/fd")).unwrap().flatten();
        let mut files = files.flat_map(|file| fs::read_link(file.path()));
        assert_eq!(files.find(|file| file.to_string_lossy().starts_with("socket:")), None);
        for id in [&one, &other] {
            f.containerizer.destroy(id).await.unwrap();
        }
        until(|| is_gone(parent)).await;
        let f = f.restarted().await;
        until(|| is_gone(zygote)).await;
        f
    });
}

fn killed_zygote_is_replaced_without_affecting_containers() {
    run(|f| async {
        let [before, after] = ["before", "after"].map(ContainerId::from);
        let (_, zygote) = launch(&f, &before).await;
        kill(Pid::from_raw(zygote as i32), SIGKILL).unwrap();
        until(|| proc::stat(zygote).unwrap().is_none_or(|stat| stat.has_exited())).await;
        assert_eq!(f.run(&after, "exit 3").await, exited(3));
        assert!(is_gone(zygote));
        assert_eq!(f.containerizer.kill(&before, mesos_linux_containerizer::Signal::SIGTERM).await, Ok(true));
        assert_eq!(f.wait(&before).await, signalled(15));
        f
    });
}

fn invalid_helper_is_named_in_the_launch_error() {
    run(|f| async {
        let f = f.restarted_with(Helper { program: "/bin/false".into(), arguments: Vec::new() }).await;
        f.containerizer.recover(Vec::new()).await.unwrap();
        let id = ContainerId::from("c");
        let error = f.containerizer.launch(&id, f.config(&id, shell("true"))).await.unwrap_err().to_string();
        assert!(error.contains("/bin/false"), "{error}");
        assert!(!f.runtime(&id).exists());
        f
    });
}

fn signals_that_the_agent_ignores_are_not_ignored_in_containers() {
    run(|f| async {
        // Ignore signals as `nohup` or a script's background job would.
        let script = format!("trap '' HUP INT QUIT USR1; exec \"$0\" {LAUNCH} \"$@\"");
        let program = std::env::current_exe().unwrap().display().to_string();
        let helper = Helper { program: "/bin/sh".into(), arguments: vec!["-c".into(), script, program] };
        let f = f.restarted_with(helper).await;
        f.containerizer.recover(Vec::new()).await.unwrap();
        let id = ContainerId::from("c");
        assert_eq!(f.run(&id, "exec grep SigIgn /proc/self/status").await, exited(0));
        assert_eq!(f.read(&id, "stdout").trim(), "SigIgn:\t0000000000000000");
        f
    });
}
