//! Tests for the privileges of a container's processes.

use mesos_api::v1::r_limit_info::{RLimit, r_limit};
use mesos_api::v1::{CapabilityInfo, ContainerId, LinuxInfo, RLimitInfo, capability_info::Capability};
use mesos_linux_containerizer::IsolationOptions;

use super::{container, isolated, isolated_with};
use crate::fixture::{self, exited, shell};

fixture::tests![
    requested_capabilities_are_limited_by_the_bounding_set,
    capabilities_survive_the_user_switch,
    debug_container_has_the_capabilities_of_its_parent,
    user_can_open_dev_stdout_and_dev_stderr,
    no_new_privs_is_set,
    resource_limits_are_set,
    pid_1_keeps_its_privileges_and_limits_when_the_command_drops_its_own,
    seccomp_profile_denies_system_calls,
];

fn set(capabilities: &[Capability]) -> Option<CapabilityInfo> {
    Some(CapabilityInfo { capabilities: capabilities.iter().map(|capability| *capability as i32).collect() })
}

const STATUS: &str = "grep -E 'Cap(Prm|Eff|Bnd|Amb)' /proc/self/status";

fn requested_capabilities_are_limited_by_the_bounding_set() {
    let options = IsolationOptions {
        isolation: "linux/capabilities".into(),
        bounding_capabilities: set(&[Capability::Chown, Capability::NetRaw]),
        ..IsolationOptions::default()
    };
    isolated_with(options, |f| async {
        let id = ContainerId::from("c");
        let mut config = f.config(&id, shell(STATUS));
        let with = |info| container(|container| container.linux_info = Some(info));
        let effective_capabilities = set(&[Capability::Chown]);
        config.container = with(LinuxInfo { effective_capabilities, ..Default::default() });
        f.containerizer.launch(&id, config.clone()).await.unwrap();
        assert_eq!(f.wait(&id).await, exited(0));
        // When root executes a program, it gains the whole bounding set.
        let bits = "0000000000002001";
        let expected =
            format!("CapPrm:\t{bits}\nCapEff:\t{bits}\nCapBnd:\t{bits}\nCapAmb:\t0000000000000001\n");
        assert_eq!(f.read(&id, "stdout"), expected);

        let effective_capabilities = set(&[Capability::SysAdmin]);
        config.container = with(LinuxInfo { effective_capabilities, ..Default::default() });
        let error = f.containerizer.launch(&id, config).await.unwrap_err().to_string();
        assert!(
            error.contains("'SYS_ADMIN' were requested, but only 'CHOWN, NET_RAW' are allowed"),
            "{error}"
        );
        f
    });
}

fn capabilities_survive_the_user_switch() {
    let options = IsolationOptions {
        isolation: "linux/capabilities".into(),
        effective_capabilities: set(&[Capability::Chown]),
        ..IsolationOptions::default()
    };
    isolated_with(options, |f| async {
        let id = ContainerId::from("c");
        let directory = f.directory.path().to_owned();
        std::fs::set_permissions(&directory, std::os::unix::fs::PermissionsExt::from_mode(0o755)).unwrap();
        let mut config = f.config(&id, shell(&format!("{STATUS}; id -un; touch file; chown root file")));
        config.user = Some("nobody".into());
        f.containerizer.launch(&id, config).await.unwrap();
        assert_eq!(f.wait(&id).await, exited(0), "{}", f.read(&id, "stderr"));
        let bits = "0000000000000001";
        let expected =
            format!("CapPrm:\t{bits}\nCapEff:\t{bits}\nCapBnd:\t{bits}\nCapAmb:\t{bits}\nnobody\n");
        assert_eq!(f.read(&id, "stdout"), expected);
        f
    });
}

fn debug_container_has_the_capabilities_of_its_parent() {
    isolated("linux/capabilities", |f| async {
        let id = ContainerId::from("c");
        let linux_info = serde_json::json!({ "effective_capabilities": { "capabilities": ["CHOWN"] } });
        let linux_info = mesos_api::json::from_value(&linux_info).unwrap();
        let mut config = f.config(&id, shell("exec sleep 600"));
        config.container = container(|container| container.linux_info = Some(linux_info));
        f.containerizer.launch(&id, config).await.unwrap();
        let script = "grep -E 'Cap(Eff|Bnd)' /proc/self/status | cut -f 2";
        let seen = super::rootfs::run_debug(&f, fixture::nested(&id, "look"), script).await;
        assert_eq!(seen, "0000000000000001\n".repeat(2));
        f
    });
}

fn user_can_open_dev_stdout_and_dev_stderr() {
    isolated("posix/cpu", |f| async {
        let id = ContainerId::from("c");
        let mut config = f.config(&id, shell("echo out >/dev/stdout && echo err >/dev/stderr"));
        config.user = Some("nobody".into());
        f.containerizer.launch(&id, config).await.unwrap();
        assert_eq!(f.wait(&id).await, exited(0), "{}", f.read(&id, "stderr"));
        assert_eq!([f.read(&id, "stdout"), f.read(&id, "stderr")], ["out\n", "err\n"]);
        f
    });
}

fn no_new_privs_is_set() {
    isolated("linux/nnp", |f| async {
        let id = ContainerId::from("c");
        assert_eq!(f.run(&id, "grep NoNewPrivs /proc/self/status").await, exited(0));
        assert_eq!(f.read(&id, "stdout"), "NoNewPrivs:\t1\n");
        f
    });
}

fn resource_limits_are_set() {
    isolated("posix/rlimits", |f| async {
        let id = ContainerId::from("c");
        let limit = |kind: r_limit::Type, soft, hard| RLimit { r#type: Some(kind as i32), soft, hard };
        let with = |rlimits| container(|container| container.rlimit_info = Some(RLimitInfo { rlimits }));
        let mut config = f.config(&id, shell("ulimit -Sn; ulimit -Hn; ulimit -c"));
        let files = limit(r_limit::Type::RlmtNofile, Some(100), Some(200));
        config.container = with(vec![files, limit(r_limit::Type::RlmtCore, Some(0), Some(0))]);
        f.containerizer.launch(&id, config.clone()).await.unwrap();
        assert_eq!(f.wait(&id).await, exited(0));
        assert_eq!(f.read(&id, "stdout"), "100\n200\n0\n");

        config.container = with(vec![limit(r_limit::Type::RlmtNofile, Some(2), Some(1))]);
        let error = f.containerizer.launch(&id, config).await.unwrap_err().to_string();
        assert!(error.contains("the soft limit 2 of RLMT_NOFILE exceeds the hard limit 1"), "{error}");
        f
    });
}

/// Both processes share their memory until the exec, and the command still has to allocate its environment.
fn pid_1_keeps_its_privileges_and_limits_when_the_command_drops_its_own() {
    isolated("filesystem/linux,namespaces/pid,posix/rlimits", |f| async {
        let id = ContainerId::from("c");
        std::fs::set_permissions(f.directory.path(), std::os::unix::fs::PermissionsExt::from_mode(0o755))
            .unwrap();
        let script = "for pid in 1 $$; do grep ^Uid /proc/$pid/status | cut -f 2; grep -c 'data.*8388608' /proc/$pid/limits; done";
        let mut config = f.config(&id, shell(&format!("{script}; test ! -r /proc/1/mem")));
        config.user = Some("nobody".into());
        config.environment.extend((0..300).map(|number| (format!("V{number}"), "x".repeat(1000))));
        let data = Some(8 << 20);
        let rlimits = vec![RLimit { r#type: Some(r_limit::Type::RlmtData as i32), soft: data, hard: data }];
        config.container = container(|container| container.rlimit_info = Some(RLimitInfo { rlimits }));
        f.containerizer.launch(&id, config).await.unwrap();
        assert_eq!(f.wait(&id).await, exited(0), "{}", f.read(&id, "stderr"));
        assert_eq!(f.read(&id, "stdout"), "0\n0\n65534\n1\n");
        f
    });
}

fn seccomp_profile_denies_system_calls() {
    let profile = tempfile::NamedTempFile::new().unwrap();
    let text = r#"{"defaultAction": "SCMP_ACT_ALLOW", "syscalls": [
        {"names": ["mkdir", "mkdirat", "s390_sthyi"], "action": "SCMP_ACT_ERRNO", "errnoRet": 28},
        {"names": ["kill"], "action": "SCMP_ACT_ERRNO", "args": [{"index": 1, "value": 10, "op": "SCMP_CMP_EQ"}]}
    ]}"#;
    std::fs::write(profile.path(), text).unwrap();
    let options = IsolationOptions {
        isolation: "linux/seccomp".into(),
        seccomp_profile: Some(profile.path().to_owned()),
        ..IsolationOptions::default()
    };
    isolated_with(options, |f| async {
        let id = ContainerId::from("c");
        let script = "mkdir x; kill -USR1 $$; kill -0 $$ && grep Seccomp: /proc/self/status";
        assert_eq!(f.run(&id, script).await, exited(0));
        assert_eq!(f.read(&id, "stdout"), "Seccomp:\t2\n");
        let stderr = f.read(&id, "stderr");
        assert!(stderr.contains("No space left on device") && stderr.contains("not permitted"), "{stderr}");
        f
    });
}
