//! The isolators that the fields of a `ContainerInfo` depend on.

use mesos_api::v1::ContainerInfo;
use mesos_api::v1::linux_info::IpcMode;

/// Returns each field that is set, with the isolator that implements it.
pub(super) fn of(container: &ContainerInfo) -> impl Iterator<Item = (&'static str, &'static str)> {
    let linux = container.linux_info.clone().unwrap_or_default();
    let has_image = container.mesos.as_ref().is_some_and(|mesos| mesos.image.is_some());
    // Without the isolator, a container that has no image already shares its IPC objects.
    let ipc = linux.ipc_mode.is_some() && (has_image || linux.ipc_mode() != IpcMode::ShareParent);
    let seccomp = linux.seccomp.is_some_and(|it| it.profile_name.is_some() || !it.unconfined());
    let capabilities = [linux.capability_info, linux.effective_capabilities, linux.bounding_capabilities];
    let rlimits = container.rlimit_info.iter().any(|info| !info.rlimits.is_empty());
    let fields = [
        (capabilities.iter().any(Option::is_some), "a capability set in 'linux_info'", "linux/capabilities"),
        (rlimits, "'rlimit_info'", "posix/rlimits"),
        (linux.share_pid_namespace == Some(false), "'share_pid_namespace: false'", "namespaces/pid"),
        (ipc, "'ipc_mode'", "namespaces/ipc"),
        (linux.shm_size.is_some(), "'shm_size'", "namespaces/ipc"),
        (seccomp, "'seccomp'", "linux/seccomp"),
    ];
    fields.into_iter().filter(|(is_set, ..)| *is_set).map(|(_, field, isolator)| (field, isolator))
}

#[cfg(test)]
mod tests {
    use crate::Isolation;

    #[test]
    fn field_without_its_isolator_is_reported() {
        for (field, expected) in [
            (r#""linux_info":{"effective_capabilities":{}}"#, Some("linux/capabilities")),
            (
                r#""linux_info":{"bounding_capabilities":{"capabilities":["CHOWN"]}}"#,
                Some("linux/capabilities"),
            ),
            (r#""linux_info":{"capability_info":{}}"#, Some("linux/capabilities")),
            (r#""rlimit_info":{"rlimits":[{"type":"RLMT_CORE"}]}"#, Some("posix/rlimits")),
            (r#""linux_info":{"share_pid_namespace":false}"#, Some("namespaces/pid")),
            (r#""linux_info":{"share_pid_namespace":true},"rlimit_info":{}"#, None),
        ] {
            let container = mesos_api::json::from_str(&format!(r#"{{"type":"MESOS",{field}}}"#)).unwrap();
            assert_eq!(
                Isolation::posix().missing_for(&container).map(|(_, isolator)| isolator),
                expected,
                "{field}"
            );
        }
    }
}
