//! For how long a thread may keep a processor that others wait for.
//!
//! Since Linux 6.12 a thread may ask for a shorter time slice. It gets no larger share for that, but when it wakes up it need
//! not wait for the end of a longer slice of somebody else, be that one ever so nice. See `sched_setattr(2)`. Older kernels
//! take the wish and ignore it.

use std::io;
use std::time::Duration;

use nix::errno::Errno;

/// `struct sched_attr` as the first kernel had it that had any.
#[repr(C)]
#[derive(Clone, Copy, Debug, Default, PartialEq)]
struct Attributes {
    size: u32,
    policy: u32,
    flags: u64,
    nice: i32,
    priority: u32,
    runtime: u64,
    deadline: u64,
    period: u64,
}

impl Attributes {
    fn of(thread: i32) -> Result<Self, Errno> {
        let mut attributes = Self::default();
        // SAFETY: the kernel writes no more than the size that it is told.
        let result = unsafe {
            libc::syscall(libc::SYS_sched_getattr, thread, &raw mut attributes, size_of::<Self>(), 0)
        };
        Errno::result(result).map(|_| attributes)
    }

    fn give_to(self, thread: i32) -> Result<(), Errno> {
        // SAFETY: the kernel reads no more than `size`, which it has set itself to no more than there is.
        Errno::result(unsafe { libc::syscall(libc::SYS_sched_setattr, thread, &raw const self, 0) }).map(drop)
    }
}

/// Gives such a slice, of 0.1 ms at least, to the threads that this process has now, and not to what they start. Those that
/// somebody has given another policy or niceness stay as they are.
///
/// # Errors
///
/// `/proc` cannot be read, or the process may not make the call.
pub fn shorten(slice: Duration) -> io::Result<()> {
    for entry in std::fs::read_dir("/proc/self/task")? {
        let Some(thread) = entry?.file_name().to_str().and_then(|name| name.parse().ok()) else { continue };
        match shorten_one(thread, slice) {
            Ok(()) | Err(Errno::ESRCH) => {}
            Err(error) => return Err(error.into()),
        }
    }
    Ok(())
}

fn shorten_one(thread: i32, slice: Duration) -> Result<(), Errno> {
    let before = Attributes::of(thread)?;
    if before.policy != libc::SCHED_OTHER as u32 || before.nice != 0 {
        return Ok(());
    }
    let (runtime, flags) = (slice.as_nanos() as u64, libc::SCHED_FLAG_RESET_ON_FORK as u64);
    Attributes { runtime, flags, ..before }.give_to(thread)
}

#[cfg(test)]
mod tests {
    use std::thread::spawn;

    use super::*;

    const THIS_THREAD: i32 = 0;

    #[test]
    fn only_an_ordinary_thread_gets_the_slice_and_does_not_pass_it_on() {
        let now = || Attributes::of(THIS_THREAD).unwrap();
        let shortened = move || {
            shorten_one(THIS_THREAD, Duration::from_micros(200)).unwrap();
            now()
        };
        let usual = now();
        // A kernel that has no such slices tells of none.
        let expected = if usual.nice == 0 && usual.runtime > 0 { 200_000 } else { usual.runtime };
        let (own, started) = spawn(move || (shortened(), spawn(now).join().unwrap())).join().unwrap();
        assert_eq!((own.runtime, started), (expected, usual));
        let nice = Attributes { nice: 19, ..usual };
        let after = spawn(move || nice.give_to(THIS_THREAD).map(|()| shortened())).join().unwrap();
        assert_eq!(after, Ok(nice));
    }
}
