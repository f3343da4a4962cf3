//! The findings about the machine that runs the command.

use super::sandbox::{Diagnosis, Sandbox};

const UNIT: &str = "/sys/fs/cgroup/mesos.slice/mesos-containers.service";
const AS_NOBODY: &str = "setpriv --reuid=65534 --regid=65534 --clear-groups";

/// Returns shell commands that start a daemon, and wait until it has started.
fn start(daemon: &str) -> String {
    format!(
        "mkfifo log; {daemon} --ip=127.0.0.1 --port=0 >log 2>&1 &
         exec 3<log; grep -q -E '^mesos (master|agent) at ' <&3"
    )
}

#[test]
fn healthy_machine_passes_even_for_a_normal_user() {
    let Some(sandbox) = Sandbox::new() else { return };
    let finished = sandbox.shell(&format!("{AS_NOBODY} mesos doctor --strict"));
    let expected = "checked this machine (/var/lib/mesos) but no cluster (--master); errors: 0, unchecked: 0, \
                    warnings: 0\n";
    assert_eq!(finished.stdout, expected, "{}", finished.stderr);
    assert_eq!(finished.code, Some(0));
}

#[test]
fn warning_is_one_line_and_fails_only_with_strict() {
    let Some(sandbox) = Sandbox::new() else { return };
    let diagnosis = sandbox.doctor("ulimit -n 1024", "");
    diagnosis.assert_codes(&["warning shell-file-limit"]);
    let strict = sandbox.shell("ulimit -n 1024; mesos doctor --strict");
    let lines: Vec<&str> = strict.stdout.lines().collect();
    assert_eq!(lines.len(), 2, "{strict:?}");
    assert!(lines[0].starts_with("warning [shell-file-limit] this machine: "), "{strict:?}");
    assert!(lines[0].contains("1024 files, less than 8192; fix: raise 'ulimit -n'"), "{strict:?}");
    assert_eq!(strict.code, Some(1));
}

#[test]
fn normal_user_sees_the_low_file_limit_of_a_daemon_of_root() {
    let Some(sandbox) = Sandbox::new() else { return };
    let master = start("prlimit --nofile=256:512 mesos master --work_dir=/var/lib/mesos");
    let diagnosis = Diagnosis::new(sandbox.shell(&format!("{master}\n{AS_NOBODY} mesos doctor --json")));
    diagnosis.assert_codes(&["error file-limit"]);
    diagnosis.assert_reports("file-limit", "master process ");
    diagnosis.assert_reports("file-limit", "limit is 512");
}

#[test]
fn work_directory_of_a_running_daemon_is_checked() {
    let Some(sandbox) = Sandbox::new() else { return };
    let master = start("MESOS_WORK_DIR=small mesos master");
    let diagnosis =
        sandbox.doctor(&format!("mkdir small; mount -t tmpfs -o size=64m tmpfs small; {master}"), "");
    diagnosis.assert_codes(&["error disk-full"]);
    diagnosis.assert_reports("disk-full", &format!("{} has ", sandbox.scratch.join("small")));
}

#[test]
fn default_and_named_work_directories_are_checked() {
    let Some(sandbox) = Sandbox::new() else { return };
    let default = sandbox.doctor("mount -t tmpfs -o size=1m tmpfs /var/lib", "");
    default.assert_codes(&["error disk-full"]);
    default.assert_reports("disk-full", "this machine: /var/lib/mesos has 1.0 MB free of 1.0 MB");
    let named = sandbox.doctor("mkdir small; mount -t tmpfs -o size=2m tmpfs small", "--work-dir small");
    named.assert_reports("disk-full", "small has 2.0 MB free");
}

#[test]
fn unit_that_keeps_restarting_is_an_error() {
    let Some(sandbox) = Sandbox::new() else { return };
    let systemctl = sandbox
        .scratch
        .file("bin/systemctl", "#!/bin/sh\necho mesos-agent.service loaded activating auto-restart\n");
    mesos_os::set_mode(systemctl.as_ref(), 0o755).unwrap();
    let diagnosis = sandbox.doctor("", "");
    diagnosis.assert_codes(&["error unit-failing"]);
    diagnosis.assert_reports("unit-failing", "journalctl -u mesos-agent.service");
}

#[test]
fn check_that_cannot_run_fails() {
    let Some(sandbox) = Sandbox::new() else { return };
    let misspelled = sandbox.doctor("", "--work-dir /var/lib/mseos");
    misspelled.assert_codes(&["unchecked unchecked"]);
    misspelled.assert_reports("unchecked", "cannot check the disk space of /var/lib/mseos");
    // The trailing command keeps the shell of root as process 1.
    let script = format!("mount -o remount,hidepid=2 /proc; {AS_NOBODY} mesos doctor --json; exit $?");
    let hidden = Diagnosis::new(sandbox.shell(&script));
    hidden.assert_codes(&["unchecked unchecked"]);
    hidden.assert_reports("unchecked", "cannot check the running daemons");
}

#[test]
fn hostname_must_resolve_to_a_network_address() {
    let Some(sandbox) = Sandbox::new() else { return };
    let looped = sandbox.doctor("echo looped > /proc/sys/kernel/hostname", "");
    looped.assert_codes(&["warning hostname-loopback"]);
    looped.assert_reports("hostname-loopback", "'looped'");
    let unknown = sandbox.doctor("echo unknown > /proc/sys/kernel/hostname", "");
    unknown.assert_codes(&["warning hostname-unresolved"]);
}

#[test]
fn missing_v2_controller_is_an_error_only_where_an_agent_runs() {
    let Some(sandbox) = Sandbox::new() else { return };
    let without_memory = "echo cpu pids > /sys/fs/cgroup/cgroup.controllers";
    let idle = sandbox.doctor(without_memory, "");
    idle.assert_codes(&["warning cgroup-controllers"]);
    idle.assert_reports("cgroup-controllers", "controllers: memory;");
    let agent =
        start("mesos agent --standalone --launcher=posix --work_dir=/var/lib/a --runtime_dir=/var/lib/r");
    sandbox.doctor(&format!("{without_memory}; {agent}"), "").assert_codes(&["error cgroup-controllers"]);
}

#[test]
fn disabled_v1_controller_is_reported() {
    let Some(sandbox) = Sandbox::new() else { return };
    let table = "#subsys_name\thierarchy\tnum_cgroups\tenabled\n\
                 cpu\t1\t1\t1\ncpuacct\t1\t1\t1\nmemory\t0\t1\t0\nfreezer\t2\t1\t1\n";
    sandbox.scratch.file("cgroups", table);
    let diagnosis =
        sandbox.doctor("rm /sys/fs/cgroup/cgroup.controllers; mount --bind cgroups /proc/cgroups", "");
    diagnosis.assert_codes(&["warning cgroup-controllers"]);
    diagnosis.assert_reports("cgroup-controllers", "controllers: memory, pids;");
}

#[test]
fn controller_that_is_not_delegated_to_the_unit_is_reported() {
    let Some(sandbox) = Sandbox::new() else { return };
    let delegate = |names: &str| format!("mkdir -p {UNIT}; echo {names} > {UNIT}/cgroup.controllers");
    sandbox.doctor(&delegate("cpu memory pids"), "").assert_codes(&[]);
    let diagnosis = sandbox.doctor(&delegate("memory pids"), "");
    diagnosis.assert_codes(&["error cgroup-delegation"]);
    diagnosis.assert_reports("cgroup-delegation", "controllers: cpu;");
}
