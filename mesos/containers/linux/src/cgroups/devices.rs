//! Which devices the processes of a cgroup may use: a list in version 1, a program in version 2.

use std::fmt;
use std::fs::File;
use std::io;
use std::os::unix::fs::{FileTypeExt, MetadataExt};
use std::path::Path;

use super::bpf::{self, Instruction};
use super::{Cgroup, Version};
use crate::KernelError;

/// The two kinds of devices, each with numbers of its own.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DeviceKind {
    /// Disks.
    Block = 1,
    /// All others.
    Character = 2,
}

/// What may be done with some devices. It is shown as version 1 writes it: `c 1:3 rwm`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct DeviceRule {
    /// Their kind.
    pub kind: DeviceKind,
    /// The number of their driver; `None` for all.
    pub major: Option<u32>,
    /// Their number there; `None` for all.
    pub minor: Option<u32>,
    /// Whether they may be opened to be read.
    pub read: bool,
    /// Whether they may be opened to be written.
    pub write: bool,
    /// Whether files for them may be made.
    pub mknod: bool,
}

impl DeviceRule {
    /// Allows everything with these devices.
    #[must_use]
    pub const fn new(kind: DeviceKind, major: Option<u32>, minor: Option<u32>) -> Self {
        Self { kind, major, minor, read: true, write: true, mknod: true }
    }

    /// Allows everything with the device at a path.
    ///
    /// # Errors
    ///
    /// There is nothing, or something else.
    pub fn of(path: &Path) -> io::Result<Self> {
        let metadata = path.metadata()?;
        let kind = match metadata.file_type() {
            kind if kind.is_block_device() => DeviceKind::Block,
            kind if kind.is_char_device() => DeviceKind::Character,
            _ => return Err(io::Error::other("it is no device")),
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
    /// Lets its processes, and those below it, use no devices but these. What was allowed and stays so is never refused
    /// meanwhile.
    ///
    /// # Errors
    ///
    /// It takes root; in version 2, a kernel with `CONFIG_CGROUP_BPF`.
    pub fn allow_only(&self, rules: &[DeviceRule]) -> Result<(), KernelError> {
        if self.version == Version::V2 {
            let replaced = File::open(&self.path).and_then(|cgroup| bpf::replace(&cgroup, &program(rules)));
            return replaced.map_err(KernelError::at("attach a program for devices to", &self.path));
        }
        let wanted: Vec<String> = rules.iter().map(ToString::to_string).collect();
        for line in self.read("devices.list")?.lines().filter(|line| !wanted.iter().any(|rule| rule == line))
        {
            self.write("devices.deny", line)?;
        }
        wanted.iter().try_for_each(|rule| self.write("devices.allow", rule))
    }
}

// Operations of eBPF.
const LOAD_WORD: u8 = 0x61;
const AND: u8 = 0x57;
const SET: u8 = 0xb7;
const SKIP_UNLESS_EQUAL: u8 = 0x55;
const EXIT: u8 = 0x95;

// Its registers.
const VERDICT: u8 = 0;
const REQUEST: u8 = 1;
const SCRATCH: u8 = 2;

/// Allows what one of the rules allows.
fn program(rules: &[DeviceRule]) -> Vec<Instruction> {
    rules.iter().flat_map(allow_if).chain(verdict(false)).collect()
}

/// A request is three words: what is wanted in the upper half of the first and the kind in the lower, then both numbers.
fn allow_if(rule: &DeviceRule) -> Vec<Instruction> {
    let forbidden = u32::from(!rule.mknod) | u32::from(!rule.read) << 1 | u32::from(!rule.write) << 2;
    let words =
        [(0, forbidden << 16 | 0xffff, Some(rule.kind as u32)), (4, !0, rule.major), (8, !0, rule.minor)];
    // From the end, so that each comparison knows how much there is to skip.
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
