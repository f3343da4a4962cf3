//! The daemons of one machine on a disk that is full.

use std::fs::File;
use std::io::Write;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use mesos_testing::{SmallDisk, free_port};

use super::{SERVICE, running, serve, write};
use crate::harness::{Cluster, Scratch, Shell, until};

/// Ends a writer when it is dropped, also by a failed assertion.
struct Stop<'a>(&'a AtomicBool);

impl Drop for Stop<'_> {
    fn drop(&mut self) {
        self.0.store(true, Ordering::Relaxed);
    }
}

#[test]
fn daemons_restart_and_stop_a_job_while_a_writer_keeps_the_disk_full_as_root() {
    let scratch = Scratch::new();
    let Some(disk) = SmallDisk::mount(&scratch.path().join("disk"), 64) else { return };
    let work_dir = format!("--work_dir={}", scratch.join("disk"));
    let mut cluster = Cluster::separate(1, &[&work_dir], &[&work_dir, "--resources=cpus:2;mem:512;disk:512"]);
    let port = free_port();
    let start_server = |cluster: &Cluster| {
        let shell = Shell::of(cluster);
        let link = shell.scratch.path().join(format!("jobs-{port}"));
        if !link.exists() {
            std::os::unix::fs::symlink(scratch.join("disk"), link).unwrap();
        }
        serve(&shell, port, "")
    };
    let mut server = start_server(&cluster);
    let job = |words: &str| format!("job {words} --server 127.0.0.1:{port}");
    let bystander = format!("bystander --server 127.0.0.1:{port}");
    let shell = Shell::of(&cluster);
    for name in ["bystander", "stopped"] {
        write(&shell, name, &[SERVICE]);
        shell.output(&job(&format!("apply {name}.toml")));
    }
    let task = running(&shell, &bystander, "task_id");

    disk.fill();
    let (greedy, is_done) = (scratch.join("disk/greedy"), AtomicBool::new(false));
    std::thread::scope(|scope| {
        let _stop = Stop(&is_done);
        scope.spawn(|| {
            let mut file = File::create(&greedy).unwrap();
            while !is_done.load(Ordering::Relaxed) {
                if file.write_all(&[0; 4096]).is_err() {
                    std::thread::sleep(Duration::from_millis(1));
                }
            }
        });
        server.kill();
        cluster.agent_daemon(0).kill();
        cluster.restart_master();
        cluster.restart_agent(0);
        cluster.until_agents(1);
        server = start_server(&cluster);
        until("the warning", || server.log().find("lives on its reserved space"));

        let shell = Shell::of(&cluster);
        shell.fails(&job("scale bystander 2"), "jobs_log is full");
        shell.output(&job("stop stopped"));
    });

    disk.free();
    until("room on the disk", || server.log().find("the disk has room again"));
    let shell = Shell::of(&cluster);
    shell.output(&job("apply stopped.toml"));
    assert_eq!(running(&shell, &bystander, "task_id"), task);
}

#[test]
fn volume_that_is_too_small_grows_with_its_job_file() {
    let cluster = Cluster::separate(1, &[], &["--container_disk_watch_interval=100ms"]);
    let (shell, port) = (Shell::of(&cluster), free_port());
    let _server = serve(&shell, port, "");
    let apply = |size: &str, script: &str| {
        let volumes = format!("volumes = [{{ path = \"data\", size = \"{size}\" }}]");
        let command = format!("command = \"{script} && exec sleep 600\"");
        write(&shell, "db", &["role = \"db\"", &volumes, &command, "update.healthy_for = \"1s\""]);
        format!("job apply db.toml --server 127.0.0.1:{port}")
    };
    shell.output(&apply("2MB", "touch data/rows"));
    shell.output(&apply("8MB", "test -e data/rows && head -c 5000000 /dev/zero >data/rows"));
    assert!(shell.output("volumes list").contains("8.0 MB"));
    shell.fails(&apply("1MB", "true"), "cannot shrink");

    let job = format!("db --server 127.0.0.1:{port}");
    let task = running(&shell, &job, "task_id");
    shell.output(&format!("{} --detach", apply("900GB", "true")));
    until("the reason", || shell.output(&format!("job status {job}")).find("not enough disk"));
    assert_eq!(running(&shell, &job, "task_id"), task);
    shell.output(&format!("job rollback {job}"));
}
