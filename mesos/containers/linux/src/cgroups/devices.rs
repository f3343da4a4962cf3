//! Device access control: an allowlist in cgroups v1, and an eBPF program in v2.

use std::fmt;
use std::fs::File;
use std::io;
use std::os::unix::fs::{FileTypeExt, MetadataExt};
use std::path::Path;

use serde::{Deserialize, Serialize};

use super::bpf::{self, Instruction};
use super::{Cgroup, Version};
use crate::KernelError;

/// The type of a device. Each type has its own device numbers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum DeviceKind {
    /// A block device, such as a disk.
    Block = 1,
    /// A character device.
    Character = 2,
}

/// The permitted access to a set of devices. It is displayed in the v1 format, such as `c 1:3 rwm`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeviceRule {
    /// The device type.
    pub kind: DeviceKind,
    /// The major number, or `None` to match any.
    pub major: Option<u32>,
    /// The minor number, or `None` to match any.
    pub minor: Option<u32>,
    /// Whether the devices can be opened for reading.
    pub read: bool,
    /// Whether the devices can be opened for writing.
    pub write: bool,
    /// Whether device nodes can be created.
    pub mknod: bool,
}

impl DeviceRule {
    /// Returns a rule that allows full access to these devices.
    #[must_use]
    pub const fn new(kind: DeviceKind, major: Option<u32>, minor: Option<u32>) -> Self {
        Self { kind, major, minor, read: true, write: true, mknod: true }
    }

    /// Returns a rule that allows full access to the device at `path`.
    ///
    /// # Errors
    ///
    /// Fails if `path` does not exist or is not a device.
    pub fn of(path: &Path) -> io::Result<Self> {
        let metadata = path.metadata()?;
        let kind = match metadata.file_type() {
            kind if kind.is_block_device() => DeviceKind::Block,
            kind if kind.is_char_device() => DeviceKind::Character,
            _ => return Err(io::Error::other("not a device")),
        };
        Ok(Self::new(kind, Some(libc::major(metadata.rdev())), Some(libc::minor(metadata.rdev()))))
    }
}

impl fmt::Display for DeviceRule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let kind = if self.kind == DeviceKind::Block { 'b' } else { 'c' };
        let number = |number: Option<u32>| number.map_or("*".to_owned(), |number| number.to_string());
        write!(f, "{kind} {}:{} ", number(self.major), number(self.minor))?;
        let rights = [(self.read, "r"), (self.write, "w"), (self.mknod, "m")];
        rights.iter().filter(|(may, _)| *may).try_for_each(|(_, letter)| f.write_str(letter))
    }
}

impl Cgroup {
    /// Restricts the processes in this cgroup and its descendants to these devices. Access that both the old
    /// and the new rules allow is never denied during the update.
    ///
    /// # Errors
    ///
    /// Requires root and, for v2, a kernel with `CONFIG_CGROUP_BPF`.
    pub fn allow_only(&self, rules: &[DeviceRule]) -> Result<(), KernelError> {
        if self.version == Version::V2 {
            let replaced = File::open(&self.path).and_then(|cgroup| bpf::replace(&cgroup, &program(rules)));
            return replaced.map_err(KernelError::at("attach the device filter to", &self.path));
        }
        let wanted: Vec<String> = rules.iter().map(ToString::to_string).collect();
        for line in self.read("devices.list")?.lines().filter(|line| !wanted.iter().any(|rule| rule == line))
        {
            self.write("devices.deny", line)?;
        }
        wanted.iter().try_for_each(|rule| self.write("devices.allow", rule))
    }
}

// eBPF opcodes.
const LOAD_WORD: u8 = 0x61;
const AND: u8 = 0x57;
const SET: u8 = 0xb7;
const SKIP_UNLESS_EQUAL: u8 = 0x55;
const EXIT: u8 = 0x95;

// eBPF registers.
const VERDICT: u8 = 0;
const REQUEST: u8 = 1;
const SCRATCH: u8 = 2;

/// Builds a program that allows an access if any rule allows it.
fn program(rules: &[DeviceRule]) -> Vec<Instruction> {
    rules.iter().flat_map(allow_if).chain(verdict(false)).collect()
}

/// Compiles one rule. A request has three words: the first holds the access type in its upper half and the
/// device type in its lower half, and the others are the major and minor numbers.
fn allow_if(rule: &DeviceRule) -> Vec<Instruction> {
    let forbidden = u32::from(!rule.mknod) | u32::from(!rule.read) << 1 | u32::from(!rule.write) << 2;
    let words =
        [(0, forbidden << 16 | 0xffff, Some(rule.kind as u32)), (4, !0, rule.major), (8, !0, rule.minor)];
    // Build the code backward, so that each comparison knows how far to jump.
    let mut code = Vec::from(verdict(true));
    for (offset, mask, expected) in words {
        let Some(expected) = expected else { continue };
        let comparison = [
            Instruction::new(LOAD_WORD, SCRATCH, REQUEST, offset, 0),
            Instruction::new(AND, SCRATCH, 0, 0, mask),
            Instruction::new(SKIP_UNLESS_EQUAL, SCRATCH, 0, code.len() as i16, expected),
        ];
        code.splice(..0, comparison);
    }
    code
}

fn verdict(allowed: bool) -> [Instruction; 2] {
    [Instruction::new(SET, VERDICT, 0, 0, allowed.into()), Instruction::new(EXIT, 0, 0, 0, 0)]
}
