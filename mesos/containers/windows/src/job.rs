//! Job objects.

use std::io;
use std::os::windows::io::{AsRawHandle, OwnedHandle, RawHandle};
use std::ptr::{null, null_mut};
use std::time::Duration;

use windows_sys::Win32::Foundation::ERROR_MORE_DATA;
use windows_sys::Win32::System::JobObjects::{
    AssignProcessToJobObject, CreateJobObjectW, JOBOBJECT_BASIC_ACCOUNTING_INFORMATION, JOBOBJECTINFOCLASS,
    JobObjectBasicAccountingInformation, JobObjectBasicProcessIdList, QueryInformationJobObject,
    SetInformationJobObject, TerminateJobObject,
};

use crate::limits::{self, Setting};
use crate::{KILLED, check, host, own, process};

const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// A group of processes and all their descendants. They are killed when the job is dropped or its owner exits.
#[derive(Debug)]
pub struct Job(OwnedHandle);

/// The resource usage of a job and the jobs nested in it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Usage {
    /// The number of running processes.
    pub processes: u32,
    /// CPU time in user mode, including that of exited processes.
    pub user_time: Duration,
    /// CPU time in kernel mode, including that of exited processes.
    pub system_time: Duration,
    /// The sum of the working sets, in bytes.
    pub working_set: u64,
}

impl Usage {
    fn new(accounting: &JOBOBJECT_BASIC_ACCOUNTING_INFORMATION, working_set: u64) -> Self {
        let time = |ticks: i64| Duration::from_nanos(ticks.unsigned_abs()) * 100;
        Self {
            processes: accounting.ActiveProcesses,
            user_time: time(accounting.TotalUserTime),
            system_time: time(accounting.TotalKernelTime),
            working_set,
        }
    }
}

impl Job {
    /// Creates an empty job. It has no name, so that its processes cannot open it.
    pub fn new() -> io::Result<Self> {
        // SAFETY: both arguments are optional, and the handle is new.
        let job = Self(unsafe { own(CreateJobObjectW(null(), null())) }?);
        job.set(&limits::extended(None))?;
        Ok(job)
    }

    /// Sets a hard cap on CPU time, as a number of processors.
    pub fn limit_cpu(&self, cpus: f64) -> io::Result<()> {
        self.set(&limits::cpu(cpus, host::processors()))
    }

    /// Caps the committed memory, at no less than 32 MB. Allocations beyond the cap fail.
    pub fn limit_memory(&self, bytes: u64) -> io::Result<()> {
        self.set(&limits::extended(Some(bytes)))
    }

    fn set<T>(&self, Setting { class, information }: &Setting<T>) -> io::Result<()> {
        let (pointer, size) = (std::ptr::from_ref(information).cast(), size_of::<T>() as u32);
        // SAFETY: the pointer is valid for `size` bytes, which the call only reads.
        check(unsafe { SetInformationJobObject(self.0.as_raw_handle(), *class, pointer, size) })
    }

    /// # Safety
    ///
    /// Any bytes must be a valid `T`.
    unsafe fn query<T: ?Sized>(&self, class: JOBOBJECTINFOCLASS, information: &mut T) -> io::Result<()> {
        let size = size_of_val(information) as u32;
        let pointer = std::ptr::from_mut(information).cast();
        // SAFETY: the pointer is valid for writing `size` bytes.
        check(unsafe { QueryInformationJobObject(self.0.as_raw_handle(), class, pointer, size, null_mut()) })
    }

    pub(crate) fn assign(&self, process: RawHandle) -> io::Result<()> {
        // SAFETY: the kernel validates both handles.
        check(unsafe { AssignProcessToJobObject(self.0.as_raw_handle(), process) })
    }

    /// Kills all processes, which exit with [`KILLED`].
    pub fn kill(&self) -> io::Result<()> {
        // SAFETY: the handle is open.
        check(unsafe { TerminateJobObject(self.0.as_raw_handle(), KILLED) })
    }

    /// Returns the IDs of the running processes.
    pub fn pids(&self) -> io::Result<Vec<u32>> {
        /// The length of the two 32-bit counts that precede the IDs.
        const HEADER: usize = 8 / size_of::<usize>();
        let mut list = vec![0_usize; 64];
        // SAFETY: the list consists of integers.
        while let Err(error) = unsafe { self.query(JobObjectBasicProcessIdList, list.as_mut_slice()) } {
            if error.raw_os_error() != Some(ERROR_MORE_DATA.cast_signed()) {
                return Err(error);
            }
            list = vec![0; list.len() * 4];
        }
        Ok(list[HEADER..].iter().take_while(|pid| **pid != 0).map(|pid| *pid as u32).collect())
    }

    /// Waits until no process is left.
    pub async fn wait(&self) {
        // Windows does not guarantee the delivery of job notifications.
        while self.pids().is_ok_and(|pids| !pids.is_empty()) {
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    /// Measures the job.
    pub fn usage(&self) -> io::Result<Usage> {
        let mut accounting = JOBOBJECT_BASIC_ACCOUNTING_INFORMATION::default();
        // SAFETY: the structure consists of integers.
        unsafe { self.query(JobObjectBasicAccountingInformation, &mut accounting) }?;
        // A process may have exited since it was listed.
        let working_set = self.pids()?.into_iter().filter_map(|pid| process::working_set(pid).ok()).sum();
        Ok(Usage::new(&accounting, working_set))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cpu_times_are_totals_in_units_of_100_nanoseconds() {
        let accounting = JOBOBJECT_BASIC_ACCOUNTING_INFORMATION {
            TotalUserTime: 15_000_000,
            TotalKernelTime: 20_000,
            ThisPeriodTotalUserTime: 1,
            ThisPeriodTotalKernelTime: 1,
            TotalProcesses: 9,
            ActiveProcesses: 3,
            ..Default::default()
        };
        let (user_time, system_time) = (Duration::from_millis(1500), Duration::from_millis(2));
        assert_eq!(
            Usage::new(&accounting, 7),
            Usage { processes: 3, user_time, system_time, working_set: 7 }
        );
    }
}
