//! The system call interfaces of a kernel, and their tables.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

/// One numbering of system calls. A 64-bit kernel also serves those of 32-bit programs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Abi {
    X86_64,
    X32,
    X86,
    Aarch64,
    Arm,
}

/// The bit that distinguishes the calls of x32 from those of x86-64.
const X32_BIT: u32 = 0x4000_0000;

/// The calls that have their own numbers in x32, in order.
const X32_OWN: &str = "\
    rt_sigaction rt_sigreturn ioctl readv writev recvfrom sendmsg recvmsg execve ptrace rt_sigpending \
    rt_sigtimedwait rt_sigqueueinfo sigaltstack timer_create mq_notify kexec_load waitid set_robust_list \
    get_robust_list vmsplice move_pages preadv pwritev rt_tgsigqueueinfo recvmmsg sendmmsg process_vm_readv \
    process_vm_writev setsockopt getsockopt io_setup io_submit execveat preadv2 pwritev2";
const X32_OWN_FIRST: u32 = X32_BIT + 512;

/// The calls of x86-64 that x32 lacks.
const X32_LACKS: &str = "\
    uselib _sysctl create_module get_kernel_syms query_module nfsservctl set_thread_area get_thread_area \
    epoll_ctl_old epoll_wait_old vserver";

/// The private calls of arm, in order.
const ARM_OWN: &str = "breakpoint cacheflush usr26 usr32 set_tls get_tls";
const ARM_OWN_FIRST: u32 = 0xf_0001;

/// The generic table reserves these for 32-bit architectures.
const TIME64: RangeInclusive<u32> = 403..=423;

/// The calls that only other architectures have.
const FOREIGN: &str = "\
    cachectl multiplexer riscv_flush_icache riscv_hwprobe rtas s390_guarded_storage s390_pci_mmio_read \
    s390_pci_mmio_write s390_runtime_instr s390_sthyi spu_create spu_run subpage_prot swapcontext switch_endian \
    sys_debug_setcontext syscall sysmips timerfd";

impl Abi {
    pub(super) const ALL: [Self; 5] = [Self::X86_64, Self::X32, Self::X86, Self::Aarch64, Self::Arm];

    /// The ABI of this program, if it is supported.
    pub(super) const NATIVE: Option<Self> = if cfg!(target_arch = "x86_64") {
        Some(Self::X86_64)
    } else if cfg!(target_arch = "aarch64") {
        Some(Self::Aarch64)
    } else {
        None
    };

    /// Returns its name in `architectures` and `archMap`.
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::X86_64 => "SCMP_ARCH_X86_64",
            Self::X32 => "SCMP_ARCH_X32",
            Self::X86 => "SCMP_ARCH_X86",
            Self::Aarch64 => "SCMP_ARCH_AARCH64",
            Self::Arm => "SCMP_ARCH_ARM",
        }
    }

    /// Returns its name in a rule's `arches`.
    pub(super) fn short_name(self) -> &'static str {
        match self {
            Self::X86_64 => "amd64",
            Self::X32 => "x32",
            Self::X86 => "x86",
            Self::Aarch64 => "arm64",
            Self::Arm => "arm",
        }
    }

    /// Returns the `AUDIT_ARCH_*` value with which the kernel marks its calls.
    pub(super) fn audit_architecture(self) -> u32 {
        match self {
            Self::X86_64 | Self::X32 => 0xc000_003e,
            Self::X86 => 0x4000_0003,
            Self::Aarch64 => 0xc000_00b7,
            Self::Arm => 0x4000_0028,
        }
    }

    /// Returns the ABI of the kernels that serve this one.
    pub(super) fn kernel(self) -> Self {
        match self {
            Self::X86_64 | Self::X32 | Self::X86 => Self::X86_64,
            Self::Aarch64 | Self::Arm => Self::Aarch64,
        }
    }

    pub(super) fn has_64_bit_arguments(self) -> bool {
        self == self.kernel()
    }

    /// Returns the numbers that belong to it.
    pub(super) fn numbers(self) -> RangeInclusive<u32> {
        match self {
            Self::X86_64 => 0..=X32_BIT - 1,
            Self::X32 => X32_BIT..=u32::MAX - 1,
            Self::X86 | Self::Aarch64 | Self::Arm => 0..=u32::MAX - 1,
        }
    }

    /// Returns whether a call is outside the sequence to which new kernels append.
    pub(super) fn is_out_of_sequence(self, number: u32) -> bool {
        match self {
            Self::X32 => number >= X32_OWN_FIRST,
            Self::Arm => number >= ARM_OWN_FIRST,
            Self::X86_64 | Self::X86 | Self::Aarch64 => false,
        }
    }

    /// Returns the numbers of its calls by name.
    pub(super) fn calls(self) -> BTreeMap<&'static str, u32> {
        macro_rules! table {
            ($architecture:ident) => {
                syscalls::$architecture::Sysno::iter()
                    .map(|call| (call.name().trim_start_matches("r#"), call.id().cast_unsigned()))
            };
        }
        let mut calls = BTreeMap::new();
        match self {
            Self::X86_64 => calls.extend(table!(x86_64)),
            Self::X86 => calls.extend(table!(x86)),
            Self::X32 => {
                calls.extend(table!(x86_64).map(|(name, number)| (name, X32_BIT + number)));
                calls.retain(|name, _| X32_LACKS.split(' ').all(|lacking| lacking != *name));
                calls.extend(X32_OWN.split(' ').zip(X32_OWN_FIRST..));
            }
            Self::Aarch64 => {
                calls.extend(table!(aarch64).filter(|(_, number)| !TIME64.contains(number)));
                calls.extend(calls.get("fstatat").map(|number| ("newfstatat", *number)));
            }
            Self::Arm => {
                calls.extend(table!(arm));
                calls.extend(ARM_OWN.split(' ').zip(ARM_OWN_FIRST..));
                calls.extend(calls.get("arm_sync_file_range").map(|number| ("sync_file_range2", *number)));
            }
        }
        calls
    }
}

/// Returns the names of the system calls of all architectures.
pub(super) fn known_calls() -> std::collections::BTreeSet<&'static str> {
    Abi::ALL.into_iter().flat_map(|abi| abi.calls().into_keys()).chain(FOREIGN.split(' ')).collect()
}

/// Returns the name of one of this program's system calls.
pub(crate) fn name_of(number: i64) -> Option<&'static str> {
    syscalls::Sysno::new(number.try_into().ok()?).map(|call| call.name())
}
