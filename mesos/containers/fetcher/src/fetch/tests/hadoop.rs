//! Tests that use a script as a mock Hadoop client.

use tokio::io::AsyncReadExt;
use tokio::net::unix::pipe;

use super::*;

/// Installs `script` as the Hadoop client, using the sandbox as the Hadoop home.
fn plan(sandbox: &Sandbox, script: &str) -> FetchPlan {
    // Write the script from a subprocess. If this process wrote it, another test's child could inherit the
    // open descriptor and prevent its execution.
    let install = r#"mkdir -p bin && printf '#!/bin/sh\n%s\n' "$0" > bin/hadoop && chmod +x bin/hadoop"#;
    let status =
        std::process::Command::new("sh").args(["-c", install, script]).current_dir(&sandbox.0).status();
    assert!(status.unwrap().success());
    let mut plan = sandbox.plan(vec![uri("hdfs://name:8020/a/$b c")]);
    plan.options.hadoop_home = Some(sandbox.0.path().to_owned());
    plan
}

async fn problem(plan: &FetchPlan) -> String {
    chain(&fetch(plan, None, |_| {}).await.unwrap_err())
}

#[tokio::test]
async fn client_receives_the_source_and_destination() {
    let sandbox = Sandbox::new();
    fetch(&plan(&sandbox, r#"echo "$1,$2,$3" > "$4""#), None, |_| {}).await.unwrap();
    assert_eq!(sandbox.read("$b c"), "fs,-copyToLocal,hdfs://name:8020/a/$b c\n");
}

#[tokio::test]
async fn failing_hung_or_missing_client_is_reported() {
    let sandbox = Sandbox::new();
    assert!(problem(&plan(&sandbox, "exit 3")).await.contains("bin/hadoop' failed with exit status: 3"));
    assert!(problem(&plan(&sandbox, "true")).await.ends_with("did not copy anything"));
    let mut plan = plan(&sandbox, "sleep 600");
    plan.options.hadoop_timeout = Duration::from_millis(50);
    assert!(problem(&plan).await.ends_with("made no progress for 50ms"));
    plan.options.hadoop_home = Some("/no/such/home".into());
    assert!(problem(&plan).await.contains("see --hadoop_home"));
}

#[tokio::test]
async fn canceling_the_fetch_kills_the_client_and_its_children() {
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
