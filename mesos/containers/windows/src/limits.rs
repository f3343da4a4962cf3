//! The structures that set a job's limits.

use windows_sys::Win32::System::JobObjects::{
    JOB_OBJECT_CPU_RATE_CONTROL_ENABLE, JOB_OBJECT_CPU_RATE_CONTROL_HARD_CAP,
    JOB_OBJECT_LIMIT_DIE_ON_UNHANDLED_EXCEPTION, JOB_OBJECT_LIMIT_JOB_MEMORY,
    JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE, JOBOBJECT_CPU_RATE_CONTROL_INFORMATION,
    JOBOBJECT_CPU_RATE_CONTROL_INFORMATION_0, JOBOBJECT_EXTENDED_LIMIT_INFORMATION, JOBOBJECTINFOCLASS,
    JobObjectCpuRateControlInformation, JobObjectExtendedLimitInformation,
};

const CPUS_MIN: f64 = 0.001;
const MEMORY_MIN: u64 = 32 << 20;

/// The rate that stands for all processors.
const RATE_MAX: u32 = 10_000;

/// The arguments of `SetInformationJobObject`.
pub(crate) struct Setting<T> {
    pub(crate) class: JOBOBJECTINFOCLASS,
    pub(crate) information: T,
}

/// Returns a hard cap of `cpus` on a host with this many processors.
pub(crate) fn cpu(cpus: f64, processors: u32) -> Setting<JOBOBJECT_CPU_RATE_CONTROL_INFORMATION> {
    // Resources have three decimal places. Rounding first keeps 0.57 from becoming 0.5699.
    let rate = (cpus.max(CPUS_MIN) * f64::from(RATE_MAX)).round() as u32 / processors.max(1);
    let information = JOBOBJECT_CPU_RATE_CONTROL_INFORMATION {
        ControlFlags: JOB_OBJECT_CPU_RATE_CONTROL_ENABLE | JOB_OBJECT_CPU_RATE_CONTROL_HARD_CAP,
        Anonymous: JOBOBJECT_CPU_RATE_CONTROL_INFORMATION_0 { CpuRate: rate.clamp(1, RATE_MAX) },
    };
    Setting { class: JobObjectCpuRateControlInformation, information }
}

/// Returns the limits of every job, and optionally a cap on its committed memory. One call replaces them all.
pub(crate) fn extended(memory: Option<u64>) -> Setting<JOBOBJECT_EXTENDED_LIMIT_INFORMATION> {
    let mut information = JOBOBJECT_EXTENDED_LIMIT_INFORMATION::default();
    // Without the second flag, a crashed process waits for someone to close an error dialog.
    information.BasicLimitInformation.LimitFlags =
        JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE | JOB_OBJECT_LIMIT_DIE_ON_UNHANDLED_EXCEPTION;
    if let Some(bytes) = memory {
        information.BasicLimitInformation.LimitFlags |= JOB_OBJECT_LIMIT_JOB_MEMORY;
        information.JobMemoryLimit = usize::try_from(bytes.max(MEMORY_MIN)).unwrap_or(usize::MAX);
    }
    Setting { class: JobObjectExtendedLimitInformation, information }
}

// The expected numbers are those of the Windows SDK.
#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cpu_cap_is_a_share_of_all_processors() {
        let cases = [
            (0.5, 4, 1250),
            (4.0, 4, 10_000),
            (4.1, 4, 10_000),
            (0.0001, 4, 2),
            (0.0, 64, 1),
            (0.57, 1, 5700),
        ];
        for (cpus, processors, rate) in cases {
            let Setting { class, information } = cpu(cpus, processors);
            // SAFETY: the structure consists of two initialized 32-bit fields.
            let words: [u32; 2] = unsafe { std::mem::transmute(information) };
            assert_eq!((class, words), (15, [0x1 | 0x4, rate]), "{cpus} of {processors}");
        }
    }

    #[test]
    fn memory_cap_is_for_the_whole_job_and_keeps_kill_on_close() {
        for (memory, flags, limit) in
            [(None, 0x2400, 0), (Some(16 << 20), 0x2600, 32 << 20), (Some(5 << 30), 0x2600, 5 << 30)]
        {
            let Setting { class, information } = extended(memory);
            assert_eq!((class, size_of_val(&information)), (9, 144));
            assert_eq!(information.BasicLimitInformation.LimitFlags, flags);
            assert_eq!((information.JobMemoryLimit, information.ProcessMemoryLimit), (limit, 0));
        }
    }
}
