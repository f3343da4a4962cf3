//! The CPU time and memory of processes.

use std::time::Duration;

use nix::time::ClockId;
use nix::unistd::Pid;

/// Returns a process's user and system CPU time, across all threads, or `None` if it has exited.
pub fn cpu(pid: u32) -> Option<Duration> {
    Some(ClockId::pid_cpu_clock_id(Pid::from_raw(pid.cast_signed())).ok()?.now().ok()?.into())
}

/// Returns a process's memory in MiB, or `None` if it has exited. A shared page is divided among its users.
pub fn memory(pid: u32) -> Option<f64> {
    let text = std::fs::read_to_string(format!("/proc/{pid}/smaps_rollup")).ok()?;
    let line = text.lines().find_map(|line| line.strip_prefix("Pss:"))?;
    Some(line.trim_end_matches("kB").trim().parse::<f64>().ok()? / 1024.0)
}

/// Calls `cpu` until it shows that the measured processes are idle, or for ten seconds, and returns its last result.
pub fn cpu_when_idle(cpu: impl Fn() -> Duration) -> Duration {
    const SAMPLE_INTERVAL: Duration = Duration::from_millis(200);
    let mut latest = cpu();
    for _ in 0..50 {
        std::thread::sleep(SAMPLE_INTERVAL);
        let before = std::mem::replace(&mut latest, cpu());
        if latest.saturating_sub(before) < SAMPLE_INTERVAL / 10 {
            break;
        }
    }
    latest
}
