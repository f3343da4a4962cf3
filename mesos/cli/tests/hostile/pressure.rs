//! Tasks that use too much disk space, with the default policy.

use std::fs;

use mesos_testing::SmallDisk;

use crate::harness::{Cluster, Framework, Scratch, Shell, command_task, finish, framework_info, until};

const OFTEN: &str = "--container_disk_watch_interval=100ms";

#[test]
fn declared_sizes_of_tasks_and_volumes_are_enforced() {
    let mut cluster = Cluster::separate(1, &[], &[OFTEN, "--local_volumes"]);
    let shell = Shell::of(&cluster);
    let writes = |path: &str| format!("'head -c 3000000 /dev/zero >{path}; exec sleep 600'");
    shell.fails(&format!("run --resources disk:2 {}", writes("file")), "exceeds quota (2MB)");

    shell.output("volumes create orders --size 2MB");
    shell.fails(
        &format!("run --volume orders:data {}", writes("data/rows")),
        "of volume 'orders' exceeds quota",
    );

    // The new agent has not seen the volume grow.
    cluster.agent_daemon(0).kill();
    cluster.restart_agent(0);
    until("the volume", || {
        finish(&mut Shell::of(&cluster).command("run --volume orders:data true"))
            .code
            .filter(|code| *code == 0)
    });
    let shell = Shell::of(&cluster);
    assert_eq!(shell.output("run --volume orders:data 'sleep 1; rm data/rows; echo cleaned'"), "cleaned\n");
}

#[test]
fn pressure_stops_the_culprit_and_keeps_its_output_as_root() {
    let scratch = Scratch::new();
    let Some(_disk) = SmallDisk::mount(&scratch.path().join("disk"), 24) else { return };
    let cluster = Cluster::separate(1, &[], &[&format!("--work_dir={}", scratch.join("disk/work"))]);
    let mut framework = Framework::subscribe(cluster.master(), framework_info("pressure"));
    framework
        .run(|offer| command_task("bystander", offer, "head -c 5000000 /dev/zero >file; exec sleep 600"));
    let offer = framework.offer();
    let script = "pwd >{}; echo the cause; cat /dev/zero >log; exec sleep 600";
    let note = cluster.scratch.join("sandbox");
    framework.launch(&offer, &[command_task("culprit", &offer, &script.replace("{}", &note))]);

    let end = framework.updates_to_end("culprit").pop().unwrap();
    assert_eq!(end["reason"], "REASON_CONTAINER_LIMITATION_DISK", "{end}");
    assert!(end["message"].as_str().unwrap().contains("furthest above its share"), "{end}");
    let sandbox = std::path::PathBuf::from(fs::read_to_string(note).unwrap().trim());
    until("the space to be freed", || (!sandbox.join("log").exists()).then_some(()));
    assert!(fs::read_to_string(sandbox.join("stdout")).unwrap().contains("the cause"));
    let shell = Shell::of(&cluster);
    assert_eq!(shell.output("run 'echo works'"), "works\n");
    assert!(shell.rows("tasks").iter().any(|row| row.contains("bystander") && row.contains("RUNNING")));
}
