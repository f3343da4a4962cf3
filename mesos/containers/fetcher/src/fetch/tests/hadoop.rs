//! Fetching by a script in the place of Hadoop's client.

use tokio::io::AsyncReadExt;
use tokio::net::unix::pipe;

use super::*;

/// Makes the sandbox Hadoop's home as well.
fn plan(sandbox: &Sandbox, script: &str) -> FetchPlan {
    // What this process has written cannot be executed while a child of another test has it open.
    let install = r#"mkdir -p bin && printf '#!/bin/sh\n%s\n' "$0" > bin/hadoop && chmod +x bin/hadoop"#;
    let status =
        std::process::Command::new("sh").args(["-c", install, script]).current_dir(&sandbox.0).status();
    assert!(status.unwrap().success());
    let mut plan = sandbox.plan(vec![uri("hdfs://name:8020/a/$b c")]);
    plan.options.hadoop_home = Some(sandbox.0.path().to_owned());
    plan
}

async fn problem(plan: &FetchPlan) -> String {
    fetch(plan, None, |_| {}).await.unwrap_err().to_string()
}

#[tokio::test]
async fn client_is_told_what_to_copy_where() {
    let sandbox = Sandbox::new();
    fetch(&plan(&sandbox, r#"echo "$1,$2,$3" > "$4""#), None, |_| {}).await.unwrap();
    assert_eq!(sandbox.read("$b c"), "fs,-copyToLocal,hdfs://name:8020/a/$b c\n");
}

#[tokio::test]
async fn client_that_fails_hangs_or_is_missing_is_named() {
    let sandbox = Sandbox::new();
    assert!(problem(&plan(&sandbox, "exit 3")).await.contains("bin/hadoop' ended with exit status: 3"));
    assert!(problem(&plan(&sandbox, "true")).await.ends_with("has copied nothing"));
    let mut plan = plan(&sandbox, "sleep 600");
    plan.options.hadoop_timeout = Duration::from_millis(50);
    assert!(problem(&plan).await.ends_with("took longer than 50ms"));
    plan.options.hadoop_home = Some("/no/such/home".into());
    assert!(problem(&plan).await.contains("see --hadoop_home"));
}

#[tokio::test]
async fn client_that_is_given_up_ends_with_its_children() {
    let sandbox = Sandbox::new();
    let path = sandbox.0.path().join("pipe");
    nix::unistd::mkfifo(&path, nix::sys::stat::Mode::S_IRWXU).unwrap();
    let mut pipe = pipe::OpenOptions::new().open_receiver(&path).unwrap();
    let plan = plan(&sandbox, &format!("(echo; sleep 600; echo alive) > {} & wait", path.display()));
    tokio::select! {
        problem = problem(&plan) => panic!("{problem}"),
        started = pipe.read_u8() => assert_eq!(started.unwrap(), b'\n'),
    }
    assert_eq!(pipe.read(&mut [0]).await.unwrap(), 0);
}
