//! The profiles that need no file.

use super::profile::{Argument, Rule};
use super::{Abi, Profile};

/// Calls that administer the host, create namespaces, or expose much of the kernel to unprivileged users.
const DANGEROUS: &str = "\
    acct add_key bpf chroot clock_settime clock_settime64 delete_module fanotify_init file_getattr file_setattr \
    finit_module fsconfig fsmount fsopen fspick get_mempolicy init_module io_uring_enter io_uring_register \
    io_uring_setup ioperm iopl kcmp kexec_file_load kexec_load keyctl lookup_dcookie lsm_get_self_attr \
    lsm_list_modules lsm_set_self_attr mbind migrate_pages modify_ldt mount mount_setattr move_mount move_pages \
    open_by_handle_at open_tree open_tree_attr pciconfig_iobase pciconfig_read pciconfig_write perf_event_open \
    pidfd_getfd pivot_root process_madvise quotactl quotactl_fd reboot request_key set_mempolicy \
    set_mempolicy_home_node setdomainname sethostname setns settimeofday stime swapoff swapon syslog umount umount2 \
    unshare uprobe userfaultfd vhangup vm86 vm86old";

/// Calls that the kernel or the C library has dropped or replaced.
const OBSOLETE: &str = "\
    _sysctl afs_syscall bdflush break create_module ftime get_kernel_syms get_tls getpmsg gtty idle lock mpx \
    nfsservctl nice oldfstat oldlstat oldolduname oldstat olduname prof profil putpmsg query_module readdir security \
    sgetmask sigaction signal sigpending sigsuspend ssetmask stty sysfs tuxcall ulimit uselib usr26 usr32 ustat vserver";

/// Calls that have their own rules. A filter cannot read the flags of `clone3`, and the C library falls back to
/// `clone`.
const RESTRICTED: &str = "clone clone3 personality socketcall";

const NEW_NAMESPACES: libc::c_int = libc::CLONE_NEWCGROUP
    | libc::CLONE_NEWIPC
    | libc::CLONE_NEWNET
    | libc::CLONE_NEWNS
    | libc::CLONE_NEWPID
    | libc::CLONE_NEWUSER
    | libc::CLONE_NEWUTS;

/// `PER_LINUX` and `PER_LINUX32`, each also with `UNAME26`, and the query of the current one.
const PERSONALITIES: [u64; 5] = [0, 8, 0x2_0000, 0x2_0008, 0xffff_ffff];

/// The kernel's cryptography interface, and the hypervisor's sockets.
const DENIED_FAMILIES: [libc::c_int; 2] = [libc::AF_ALG, libc::AF_VSOCK];

/// The kernel ignores the other bits of an `int` argument.
const INT: u64 = 0xffff_ffff;

const ALLOW: &str = "SCMP_ACT_ALLOW";
const DENY: &str = "SCMP_ACT_ERRNO";

/// Returns a rule for the calls in which the bits of the first argument that `mask` selects have `value`.
fn masked(action: &str, name: &str, mask: u64, value: u64) -> Rule {
    let argument = Argument { index: 0, value: mask, value_two: value, op: "SCMP_CMP_MASKED_EQ".to_owned() };
    Rule { name: name.to_owned(), action: action.to_owned(), args: vec![argument], ..Rule::default() }
}

impl Profile {
    /// Returns a profile for ordinary programs, which denies all that Docker's default denies. Most denied calls, and
    /// unknown ones, fail with `ENOSYS`.
    #[must_use]
    pub fn builtin() -> Self {
        let mut allowed = super::abi::known_calls();
        for name in [DANGEROUS, OBSOLETE, RESTRICTED].iter().flat_map(|names| names.split(' ')) {
            allowed.remove(name);
        }
        let names = allowed.into_iter().map(str::to_owned).collect();
        let mut syscalls = vec![Rule { names, action: ALLOW.to_owned(), ..Rule::default() }];
        syscalls.push(masked(ALLOW, "clone", NEW_NAMESPACES as u64, 0));
        syscalls.extend(PERSONALITIES.map(|value| masked(ALLOW, "personality", u64::MAX, value)));
        // This also denies creating sockets through `socketcall`, whose arguments a filter cannot read.
        syscalls.extend(DENIED_FAMILIES.map(|family| masked(DENY, "socket", INT, family as u64)));
        Self {
            default_action: DENY.to_owned(),
            default_errno_ret: Some(libc::ENOSYS as u32),
            architectures: Abi::ALL.map(|abi| abi.name().to_owned()).into(),
            syscalls,
            ..Self::default()
        }
    }

    /// Returns Docker's default rules for a container with Docker's default capabilities. Denied calls fail with
    /// `EPERM`.
    #[must_use]
    pub fn docker() -> Self {
        let mut profile = Self { default_errno_ret: Some(libc::EPERM as u32), ..Self::builtin() };
        let rule = |action: &str, name: &str, errno_ret| Rule {
            name: name.to_owned(),
            action: action.to_owned(),
            errno_ret,
            ..Rule::default()
        };
        profile.syscalls.extend(["chroot", "modify_ldt"].map(|name| rule(ALLOW, name, None)));
        // The C library falls back to `clone` only after this error.
        profile.syscalls.push(rule(DENY, "clone3", Some(libc::ENOSYS as u32)));
        profile
    }

    /// Returns the calls that a rule allows whatever their arguments are.
    pub fn allowed_calls(&self) -> impl Iterator<Item = &str> {
        let rules = self.syscalls.iter().filter(|rule| rule.action == ALLOW && rule.args.is_empty());
        rules.flat_map(|rule| &rule.names).map(String::as_str)
    }

    pub(crate) fn permissive() -> Self {
        Self { default_action: ALLOW.to_owned(), ..Self::default() }
    }
}
