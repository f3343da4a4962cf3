//! The default profile of a secure agent.

use super::{Argument, Condition, Profile, Rule, names};

/// Calls that administer the host, create namespaces, or expose much of the kernel to unprivileged users.
const DENIED: &str = "\
    _sysctl acct add_key bpf chroot clock_settime delete_module fanotify_init finit_module fsconfig fsmount \
    fsopen fspick init_module io_uring_enter io_uring_register io_uring_setup ioperm iopl kexec_file_load \
    kexec_load keyctl lookup_dcookie modify_ldt mount mount_setattr move_mount nfsservctl open_by_handle_at \
    open_tree perf_event_open pivot_root quotactl quotactl_fd reboot request_key setdomainname sethostname \
    setns settimeofday swapoff swapon sysfs syslog umount2 unshare uselib userfaultfd ustat vhangup";

const NEW_NAMESPACES: libc::c_int = libc::CLONE_NEWCGROUP
    | libc::CLONE_NEWIPC
    | libc::CLONE_NEWNET
    | libc::CLONE_NEWNS
    | libc::CLONE_NEWPID
    | libc::CLONE_NEWUSER
    | libc::CLONE_NEWUTS;

impl Profile {
    /// Returns a profile for ordinary programs. Denied and unknown calls fail with `ENOSYS`.
    #[must_use]
    pub fn builtin() -> Self {
        let allow = |names, args| Rule {
            names,
            args,
            name: None,
            action: "SCMP_ACT_ALLOW".to_owned(),
            errno_ret: None,
            includes: Condition::default(),
            excludes: Condition::default(),
        };
        // A filter cannot read the flags of `clone3`, and the C library falls back to `clone`.
        let is_allowed =
            |name: &&str| !name.starts_with("clone") && DENIED.split(' ').all(|denied| denied != *name);
        let flags = Argument {
            index: 0,
            value: NEW_NAMESPACES as u64,
            value_two: 0,
            op: "SCMP_CMP_MASKED_EQ".to_owned(),
        };
        Self {
            default_action: "SCMP_ACT_ERRNO".to_owned(),
            default_errno_ret: Some(libc::ENOSYS as u32),
            syscalls: vec![
                allow(names::all().filter(is_allowed).map(str::to_owned).collect(), None),
                allow(vec!["clone".to_owned()], Some(vec![flags])),
            ],
        }
    }
}
