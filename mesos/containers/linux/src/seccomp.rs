//! System call filtering with seccomp.
//!
//! Profiles use the format of Docker and other container engines: a default action, plus rules for named
//! system calls. Compiling one selects the rules for this host, decides on each system call of each ABI, and
//! generates one BPF program.

mod abi;
mod bpf;
mod builtin;
mod decisions;
mod profile;
mod rules;
#[cfg(test)]
mod tests;

use std::io;

use abi::Abi;
pub(crate) use abi::name_of;
use nix::errno::Errno;
pub use profile::Profile;
use serde::{Deserialize, Serialize};

use crate::capabilities::Capabilities;

const KERNEL_RELEASE: &str = "/proc/sys/kernel/osrelease";

/// The compiled BPF filters that the kernel runs on each system call.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Filters(Vec<Filter>);

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(untagged)]
enum Filter {
    Plain(Vec<bpf::Instruction>),
    WithFlags { flags: u32, program: Vec<bpf::Instruction> },
}

/// What decides which rules of a profile apply.
#[derive(Debug, Clone, Copy)]
struct Host {
    native: Abi,
    kernel: KernelVersion,
    capabilities: Capabilities,
}

/// The first two numbers of a kernel's release.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct KernelVersion(u32, u32);

impl KernelVersion {
    fn parse(release: &str) -> Option<Self> {
        let mut numbers = release.trim().split(|c: char| !c.is_ascii_digit()).map(str::parse);
        Some(Self(numbers.next()?.ok()?, numbers.next()?.ok()?))
    }
}

/// An error compiling a profile.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum ProfileError {
    /// A name is unknown, or stands for something that is not supported.
    #[error("unknown or unsupported {kind} '{name}'")]
    Unknown {
        /// What the name should stand for, such as an action.
        kind: &'static str,
        /// The name.
        name: String,
    },
    /// A field is missing, out of range or in conflict with another.
    #[error("{0}")]
    Invalid(&'static str),
    /// The program exceeds the kernel's limit.
    #[error("the profile needs {0} BPF instructions, but the kernel allows {max}", max = bpf::INSTRUCTIONS_MAX)]
    TooLarge(usize),
    /// The host cannot use profiles.
    #[error("{0}")]
    Host(&'static str),
}

impl ProfileError {
    fn unknown(kind: &'static str, name: &str) -> Self {
        Self::Unknown { kind, name: name.to_owned() }
    }
}

impl Profile {
    /// Compiles the filters for a process that can have these capabilities.
    ///
    /// # Errors
    ///
    /// Fails if the profile is invalid, or has a rule that cannot be applied.
    pub fn compile(&self, capabilities: Capabilities) -> Result<Filters, ProfileError> {
        let native =
            Abi::NATIVE.ok_or(ProfileError::Host("seccomp is supported only on x86-64 and aarch64"))?;
        let release = std::fs::read_to_string(KERNEL_RELEASE).unwrap_or_default();
        let kernel = KernelVersion::parse(&release)
            .ok_or(ProfileError::Host("failed to read the kernel's version"))?;
        let program = self.program(Host { native, kernel, capabilities })?;
        Ok(Filters(vec![match self.flags()? {
            0 => Filter::Plain(program),
            flags => Filter::WithFlags { flags, program },
        }]))
    }

    fn program(&self, host: Host) -> Result<Vec<bpf::Instruction>, ProfileError> {
        let policy = self.policy(host)?;
        let tables = policy.abis.iter().map(|abi| (*abi, decisions::table(&policy, *abi)));
        bpf::program(&Vec::from_iter(tables))
    }
}

impl Filters {
    /// Applies the filters to the calling thread and its descendants, which can then no longer gain
    /// privileges through `exec`.
    ///
    /// # Errors
    ///
    /// Fails if the kernel rejects a filter.
    pub fn apply(&self) -> io::Result<()> {
        if !self.is_empty() {
            nix::sys::prctl::set_no_new_privs()?;
        }
        self.apply_as_root()
    }

    /// Like [`apply`](Self::apply), but programs such as `sudo` keep working, as they do in Docker.
    ///
    /// # Errors
    ///
    /// Fails if the kernel rejects a filter, or the caller lacks `CAP_SYS_ADMIN`.
    pub fn apply_as_root(&self) -> io::Result<()> {
        self.0.iter().try_for_each(|filter| match filter {
            Filter::Plain(program) => install(program, 0),
            Filter::WithFlags { flags, program } => install(program, *flags),
        })
    }

    /// Returns whether there are no filters.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

fn install(program: &[bpf::Instruction], flags: u32) -> io::Result<()> {
    let mut steps: Vec<_> =
        program.iter().map(|&(code, jt, jf, k)| libc::sock_filter { code, jt, jf, k }).collect();
    let len = u16::try_from(steps.len()).map_err(io::Error::other)?;
    let program = libc::sock_fprog { len, filter: steps.as_mut_ptr() };
    // SAFETY: `program` describes `steps`, and both outlive the call, which copies them.
    let result =
        unsafe { libc::syscall(libc::SYS_seccomp, libc::SECCOMP_SET_MODE_FILTER, flags, &raw const program) };
    Errno::result(result)?;
    Ok(())
}
