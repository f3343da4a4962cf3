//! Tests of volumes whose records are damaged.

use std::fs;
use std::path::Path;

use crate::harness::{Cluster, Shell, until};

#[test]
fn damaged_volume_is_reported_and_returns_with_its_record() {
    let mut cluster = Cluster::separate(1, &[], &["--local_volumes"]);
    Shell::of(&cluster).output("volumes create orders --size 1MB");
    let volumes = cluster.scratch.join("agent-0/csi/local_volumes/volumes");
    let directory = Path::new(&volumes).read_dir().unwrap().next().unwrap().unwrap().path();
    fs::write(directory.join("data/rows"), "precious").unwrap();
    cluster.agent_daemon(0).kill();
    fs::rename(directory.join("record.json"), directory.join("saved")).unwrap();
    fs::write(directory.join("record.copy.json"), "").unwrap();
    cluster.restart_agent(0);

    let shell = Shell::of(&cluster);
    let problems = || shell.output("problems");
    let report = until("the report", || Some(problems()).filter(|it| it.contains("damaged record")));
    assert!(report.contains(directory.join("data").to_str().unwrap()), "{report}");
    until("the volume to be listed", || (shell.rows("volumes").len() == 1).then_some(()));
    shell.fails("run --volume orders:data true", "record.json beside it is missing");

    fs::rename(directory.join("saved"), directory.join("record.json")).unwrap();
    assert_eq!(shell.output("run --volume orders:data 'cat data/rows'"), "precious");
    until("the report to end", || (!problems().contains("damaged record")).then_some(()));
}
