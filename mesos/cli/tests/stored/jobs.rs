//! Tests of a job log that release 0.1.1 wrote. `secure/stored.rs` has that of 0.1.2.

use std::fs;

use mesos_testing::free_port;

use super::unpack;
use crate::harness::{Cluster, Shell};
use crate::jobs::serve;

#[test]
fn job_log_keeps_versions_runs_and_secrets() {
    let stored = unpack("release-0.1.1-jobs.tar.gz");
    let mut cluster = Cluster::separate(0, &[&format!("--work_dir={}", stored.join("master"))], &[]);
    cluster.add_agent(&[]);
    cluster.until_agents(1);
    let port = free_port();
    fs::rename(stored.join("jobs"), cluster.scratch.join(&format!("jobs-{port}"))).unwrap();
    let shell = Shell::of(&cluster);
    let _server = serve(&shell, port, "");

    let job = |words: &str| format!("job {words} --server=127.0.0.1:{port}");
    assert_eq!(shell.json(&job("status report"))["runs"].as_array().unwrap().len(), 2);
    assert_eq!(shell.output(&job("run report")), "second mellon\n");
    shell.output(&job("rollback report --detach"));
    assert_eq!(shell.json(&job("status report"))["spec"]["command"], "echo first $INLINE");
}
