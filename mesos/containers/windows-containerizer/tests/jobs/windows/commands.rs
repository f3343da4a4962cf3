use std::fs;

use mesos_api::v1::CommandInfo;
use mesos_containerizer_api::ContainerConfig;
use mesos_containerizer_api::ExitStatus::Exited;
use mesos_windows_containerizer::Options;

use super::fixture::{Fixture, id, json, probe, program, shell};

pub(super) async fn arguments_arrive_unchanged() {
    let arguments =
        ["echo", "", "a b", r#"say "hi""#, r"C:\a b\", r#"\\""#, "%PATH%", "a&b|c>d^", "*", "\t", "é日本"];
    let (_, output) = Fixture::new().await.run(probe(&arguments)).await;
    assert_eq!(output.lines().collect::<Vec<_>>(), arguments[1..]);
}

pub(super) async fn shell_text_and_exit_codes_are_preserved() {
    let f = Fixture::new().await;
    assert_eq!(f.run(shell(r#"echo "a  b"& exit 3010"#)).await, (Exited(3010), "\"a  b\"\r\n".into()));
    assert_eq!(f.run(shell("exit -1073741819")).await.0, Exited(0xC000_0005));
    let quoted = format!(r#""{}" probe echo "a b""#, mesos_os::own_executable().display());
    assert_eq!(f.run(shell(&quoted)).await, (Exited(0), "a b\n".into()));
}

pub(super) async fn variables_are_case_insensitive() {
    let variables = r#"{"variables": [{"name": "temp", "value": "own"},
        {"name": "Key", "type": "SECRET", "secret": {"type": "VALUE", "value": {"data": "YWJj"}}}]}"#;
    let command = CommandInfo { environment: Some(json(variables)), ..shell("echo %TEMP% %KEY% %os%") };
    assert_eq!(Fixture::new().await.run(command).await.1, "own abc Windows_NT\r\n");
}

pub(super) async fn programs_are_found_in_the_sandbox_and_on_the_path() {
    let f = Fixture::new().await;
    fs::create_dir_all(f.path("bin")).unwrap();
    fs::write(f.path("bin/tool"), "#!/bin/sh").unwrap();
    fs::write(f.path("bin/tool.cmd"), "@echo %1").unwrap();
    let environment = Some(json(r#"{"variables": [{"name": "path", "value": "bin"}]}"#));
    for name in ["tool", "./bin/tool", r"bin\TOOL.cmd"] {
        let command = CommandInfo { environment: environment.clone(), ..program(name, &["a"]) };
        assert_eq!(f.run(command).await, (Exited(0), "a\r\n".into()), "{name}");
    }
}

pub(super) async fn unsupported_settings_are_rejected_by_name() {
    let f = Fixture::new().await;
    let with = |field: &str| ContainerConfig {
        container: Some(json(&format!(r#"{{"type": "MESOS", {field}}}"#))),
        ..f.config(shell("exit"))
    };
    for (config, expected) in [
        (f.config(CommandInfo { user: Some("root".into()), ..shell("exit") }), "command.user"),
        (f.config(shell("echo a\necho b")), "only the first line"),
        (f.config(shell(&"a".repeat(9000))), "limited to"),
        (f.config(program("missing", &[])), "os error 2"),
        (with(r#""mesos": {"image": {"type": "DOCKER", "docker": {"name": "a"}}}"#), "image"),
        (with(r#""rlimit_info": {"rlimits": [{"type": "RLMT_CORE"}]}"#), "rlimit_info"),
        (with(r#""linux_info": {"effective_capabilities": {}}"#), "capabilities"),
        (with(r#""tty_info": {}"#), "tty_info"),
        (with(r#""volumes": [{"mode": "RW", "container_path": "a", "host_path": "b"}]"#), "SANDBOX_PATH"),
    ] {
        let error = f.jobs.launch(&id("a"), config).await.unwrap_err().to_string();
        assert!(error.contains(expected), "{error}");
        assert_eq!(f.jobs.wait(&id("a")).await, Ok(None));
    }
}

pub(super) async fn output_is_rotated() {
    for kept in [0, 1] {
        let mut options = Options::default();
        (options.logs.stdout.size_max, options.logs.stdout.kept) = (Some(4096), kept);
        let f = Fixture::with(options).await;
        let (_, output) = f.run(probe(&["print", "100000"])).await;
        assert!((1..=4096).contains(&output.len()) && output.bytes().all(|byte| byte == b'x'));
        assert_eq!([f.path("stdout.1").exists(), f.path("stdout.2").exists()], [kept == 1, false]);
    }
}
