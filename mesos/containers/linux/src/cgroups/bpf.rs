//! Attaches the eBPF program that controls device access to a v2 cgroup.

use std::fs::File;
use std::io;
use std::os::fd::{AsRawFd, FromRawFd, OwnedFd, RawFd};

use nix::errno::Errno;

const PROG_LOAD: libc::c_int = 5;
const PROG_ATTACH: libc::c_int = 8;
const PROG_DETACH: libc::c_int = 9;
const PROG_GET_FD_BY_ID: libc::c_int = 13;
const PROG_QUERY: libc::c_int = 16;

const PROG_TYPE_CGROUP_DEVICE: u32 = 15;
const CGROUP_DEVICE: u32 = 6;
/// Lets descendant cgroups have programs too. All of the programs must allow an access.
const ALLOW_MULTI: u32 = 2;
/// The kernel's limit on programs per cgroup.
const PROGRAMS_MAX: u32 = 64;

/// The kernel's `struct bpf_insn`.
#[repr(C)]
pub(super) struct Instruction {
    code: u8,
    registers: u8,
    offset: i16,
    value: u32,
}

impl Instruction {
    pub(super) fn new(code: u8, target: u8, source: u8, offset: i16, value: u32) -> Self {
        let registers =
            if cfg!(target_endian = "little") { source << 4 | target } else { target << 4 | source };
        Self { code, registers, offset, value }
    }
}

/// The prefix of `union bpf_attr` for `PROG_LOAD`.
#[repr(C)]
struct Load {
    kind: u32,
    count: u32,
    instructions: u64,
    license: u64,
}

/// The prefix of `union bpf_attr` for `PROG_QUERY`.
#[repr(C)]
#[derive(Default)]
struct Query {
    cgroup: u32,
    hook: u32,
    flags: [u32; 2],
    ids: u64,
    count: u32,
    /// Padding, because some kernels write later fields regardless of the size passed.
    rest: [u32; 25],
}

/// Makes `program` the cgroup's only program. During the switch, an access is allowed if both the old and the
/// new program allow it.
pub(super) fn replace(cgroup: &File, program: &[Instruction]) -> io::Result<()> {
    let old = attached(cgroup)?;
    change(PROG_ATTACH, cgroup, &load(program)?, ALLOW_MULTI)?;
    old.iter().try_for_each(|old| change(PROG_DETACH, cgroup, old, 0))
}

fn load(program: &[Instruction]) -> io::Result<OwnedFd> {
    let mut load = Load {
        kind: PROG_TYPE_CGROUP_DEVICE,
        count: u32::try_from(program.len()).map_err(io::Error::other)?,
        instructions: program.as_ptr() as u64,
        license: c"Apache-2.0".as_ptr() as u64,
    };
    loop {
        // SAFETY: both pointers are valid for the call, which returns a new descriptor that nothing else
        // owns.
        match unsafe { bpf(PROG_LOAD, &mut load).map(|loaded| OwnedFd::from_raw_fd(loaded)) } {
            // A signal interrupted the verifier, so retry.
            Err(Errno::EAGAIN) => {}
            loaded => return Ok(loaded?),
        }
    }
}

fn attached(cgroup: &File) -> io::Result<Vec<OwnedFd>> {
    let mut ids = [0_u32; PROGRAMS_MAX as usize];
    let mut query = Query {
        cgroup: cgroup.as_raw_fd() as u32,
        hook: CGROUP_DEVICE,
        ids: ids.as_mut_ptr() as u64,
        count: PROGRAMS_MAX,
        ..Query::default()
    };
    // SAFETY: `ids` has capacity for the `count` entries that the query specifies.
    unsafe { bpf(PROG_QUERY, &mut query) }?;
    let open = |mut id: u32| {
        // SAFETY: the call takes only an ID, and returns a new descriptor that nothing else owns.
        Ok(unsafe { OwnedFd::from_raw_fd(bpf(PROG_GET_FD_BY_ID, &mut id)?) })
    };
    ids.into_iter().take(query.count as usize).map(open).collect()
}

fn change(command: libc::c_int, cgroup: &File, program: &OwnedFd, flags: u32) -> io::Result<()> {
    let mut attributes = [cgroup.as_raw_fd() as u32, program.as_raw_fd() as u32, CGROUP_DEVICE, flags];
    // SAFETY: the attach and detach commands take these four integers and no pointers.
    unsafe { bpf(command, &mut attributes) }?;
    Ok(())
}

/// # Safety
///
/// `attributes` must be the structure that `command` expects, and all pointers in it must be valid.
unsafe fn bpf<T>(command: libc::c_int, attributes: &mut T) -> nix::Result<RawFd> {
    // SAFETY: guaranteed by the caller.
    let result =
        unsafe { libc::syscall(libc::SYS_bpf, command, std::ptr::from_mut(attributes), size_of::<T>()) };
    Errno::result(result).map(|result| result as RawFd)
}
