//! Tests of settings that were written for Apache Mesos, or saved by other editors.

use std::fs;
use std::process::Command;

use mesos_testing::free_port;
use stout::flags::{Flags, IgnoredFlag, Parser};

use crate::harness::{Cluster, Daemon, Finished, Scratch, Shell, finish, get, get_json, mesos, until};

/// Each flag of Mesos 1.5 and 1.11, with its daemon and a typical value.
const MESOS_FLAGS: &str = include_str!("mesos-flags.tsv");

/// Returns whether a daemon rejects a flag's value as unsupported. Panics if it does not know the flag.
fn is_unsupported<F: Flags>(ignored: &[IgnoredFlag], flag: &str) -> bool {
    let parsed = Parser::new("mesos", "").ignoring(ignored.iter().copied()).parse::<F>([format!("--{flag}")]);
    let error = parsed.err().map(|error| error.to_string()).unwrap_or_default();
    assert!(!error.contains("unknown flag"), "{error}");
    error.contains("does not support the value")
}

#[test]
fn every_flag_of_mesos_is_known() {
    let rows = MESOS_FLAGS.lines().map(|row| row.split_once('\t').unwrap());
    let unsupported = rows.filter(|(daemon, flag)| match *daemon {
        "master" => is_unsupported::<mesos_master::Flags>(mesos_master::IGNORED_FLAGS, flag),
        _ => is_unsupported::<mesos_agent::AgentFlags>(mesos_agent::IGNORED_FLAGS, flag),
    });
    let names: Vec<_> = unsupported.map(|(_, flag)| flag.split('=').next().unwrap()).collect();
    let expected = "master_contender master_detector docker_mesos_image master_detector";
    assert_eq!(names.join(" "), expected);
}

#[test]
fn master_reads_libprocess_variables_and_files_with_a_byte_order_mark() {
    let (scratch, port) = (Scratch::new(), free_port());
    let mut command = mesos(&scratch);
    let weights = format!("--weights=file://{}", scratch.file("weights", "\u{feff}dev=2\r\n"));
    command.args(["master", "--registry=in_memory\r", "--user_sorter=drf", &weights]);
    command.env("LIBPROCESS_IP", "127.0.0.1").env("LIBPROCESS_PORT", port.to_string());
    command.env("LIBPROCESS_ADVERTISE_PORT", "80").env("MESOS_WEBUI_DIR", "/usr/share/mesos/webui");
    let master = Daemon::spawn(&scratch, "master", command);
    let address = format!("127.0.0.1:{port}");
    until("the master to lead", || {
        std::net::TcpStream::connect(&address).ok()?;
        (get(&address, "/weights").status == 200).then_some(())
    });
    assert_eq!(get_json(&address, "/state")["pid"], "master@127.0.0.1:80");
    assert_eq!(get_json(&address, "/weights")[0]["role"], "dev");
    assert!(std::net::TcpStream::connect(("127.0.0.2", port)).is_err());
    assert_eq!(master.log().matches("has no effect").count(), 2, "{}", master.log());
}

#[test]
fn executors_get_the_agents_address() {
    let flags = [
        "--executor_environment_variables={}",
        "--isolation=posix/cpu,appc/runtime",
        "--image_providers=APPC",
    ];
    let cluster = Cluster::separate(1, &[], &flags);
    let line = format!("run --master {} 'echo $LIBPROCESS_IP'", cluster.master());
    assert_eq!(Shell::of(&cluster).output(&line), "127.0.0.1\n");
}

/// Runs the package's wrapper for an agent with `files` in place of `/etc`. It prints the port, the master and the flags.
fn run_wrapper(files: &[(&str, &[u8])]) -> Finished {
    let scratch = Scratch::new();
    for (name, content) in files {
        let path = scratch.join(name);
        fs::create_dir_all(std::path::Path::new(&path).parent().unwrap()).unwrap();
        fs::write(path, content).unwrap();
    }
    let script = include_str!("../../../packaging/start").replace("/etc/", &scratch.join(""));
    let script = script.replace("exec /usr/bin/mesos", r#"echo "$MESOS_PORT" "$MESOS_MASTER""#);
    finish(Command::new("sh").args([&scratch.file("start", &script), "agent"]).env_remove("MESOS_MASTER"))
}

#[test]
fn package_wrapper_reads_files_with_a_byte_order_mark_and_any_line_ending() {
    for settings in ["\u{feff}MESOS_PORT=7 \r\n\r\nMASTER=\"m:1\"\r\n", "# a\rMESOS_PORT=7\rMASTER=m:1\r"] {
        let output = run_wrapper(&[
            ("default/mesos-agent", settings.as_bytes()),
            ("mesos-agent/hostname", "\u{feff}h \r\n".as_bytes()),
            ("mesos-agent/attributes/rack", "\u{feff}r1\r\n".as_bytes()),
        ]);
        assert_eq!(output.stdout, "7 m:1 agent --hostname=h --attributes=rack:r1\n", "{output:?}");
    }
}

#[test]
fn package_wrapper_merges_the_old_and_new_agent_directories() {
    let output = run_wrapper(&[
        ("mesos/zk", b" \n"),
        ("mesos-slave/hostname", b"old"),
        ("mesos-slave/?strict", b""),
        ("mesos-slave/attributes/rack", b"r1"),
        ("mesos-slave/attributes/zone", b"old"),
        ("mesos-agent/hostname", b"new"),
        ("mesos-agent/?no-strict", b""),
        ("mesos-agent/attributes/zone", b"new"),
    ]);
    let expected = " 127.0.0.1:5050 agent --no-strict --hostname=new --attributes=rack:r1;zone:new\n";
    assert_eq!(output.stdout, expected, "{output:?}");
}

#[test]
fn package_wrapper_leaves_the_master_to_a_token_and_keeps_that_off_the_command_line() {
    let output = run_wrapper(&[("mesos-agent/join", b"secret")]).stdout;
    assert!(output.starts_with("  agent --join=file:///") && !output.contains("secret"), "{output}");
    assert_eq!(run_wrapper(&[("default/mesos", b"MESOS_JOIN=file:///token")]).stdout, "  agent\n");
}

#[test]
fn package_wrapper_rejects_utf16() {
    for name in ["default/mesos", "mesos/zk", "mesos-agent/hostname", "mesos-agent/attributes/rack"] {
        let output = run_wrapper(&[(name, b"\xff\xfea\0")]);
        assert!(output.stderr.contains(name) && output.stderr.contains("UTF-16"), "{output:?}");
        assert_eq!((output.code, output.stdout.len()), (Some(2), 0));
    }
}

#[test]
fn commands_warn_of_what_they_remove_or_ignore() {
    let cluster = Cluster::separate(1, &[], &[]);
    let shell = Shell::of(&cluster);
    assert_eq!(shell.exits("quota set web --guarantee cpus:1 --limit cpus:2;gpus:0", 0).stderr, "");
    let warnings = shell.exits("quota set web --limit cpu:2;gpus:0", 0).stderr;
    assert!(warnings.contains("removed the limit cpus:2 of role 'web'"), "{warnings}");
    assert!(warnings.contains("removed the guarantee cpus:1 of role 'web'"), "{warnings}");
    assert!(warnings.contains("no agent has a resource named 'cpu'"), "{warnings}");
}
