//! System metrics: CPUs, load and memory.

use std::fs::read_to_string;

/// Returns the `system/...` gauges, omitting those that are unavailable on this machine.
pub(super) fn gauges() -> impl Iterator<Item = (String, f64)> {
    let load = read_to_string("/proc/loadavg").unwrap_or_default();
    let [total, free] = memory();
    let [load_1min, load_5min, load_15min] = loads(&load);
    let gauges = [
        ("cpus_total", cpus()),
        ("load_1min", load_1min),
        ("load_5min", load_5min),
        ("load_15min", load_15min),
        ("mem_total_bytes", total),
        ("mem_free_bytes", free),
    ];
    gauges.into_iter().filter_map(|(name, value)| Some((format!("system/{name}"), value?)))
}

/// Returns the system gauges in the format of C++ libprocess's `/system/stats.json`.
#[cfg(feature = "http")]
pub(crate) fn system_stats() -> serde_json::Value {
    let named = gauges().map(|(name, value)| {
        let name = name.trim_start_matches("system/");
        (if name.starts_with("load") { format!("avg_{name}") } else { name.to_owned() }, value.into())
    });
    serde_json::Value::Object(named.collect())
}

/// Returns the machine's CPU count or, if that is unavailable, the number of CPUs that this program may use.
fn cpus() -> Option<f64> {
    let described = read_to_string("/proc/cpuinfo").unwrap_or_default();
    match described.lines().filter(|line| line.starts_with("processor")).count() {
        0 => std::thread::available_parallelism().ok().map(|cpus| cpus.get() as f64),
        cpus => Some(cpus as f64),
    }
}

fn loads(text: &str) -> [Option<f64>; 3] {
    let mut loads = text.split_whitespace().map(|load| load.parse().ok());
    std::array::from_fn(|_| loads.next().flatten())
}

/// Returns the total and the free memory, in bytes.
#[cfg(not(windows))]
fn memory() -> [Option<f64>; 2] {
    let text = read_to_string("/proc/meminfo").unwrap_or_default();
    ["MemTotal", "MemFree"].map(|name| memory_bytes(&text, name))
}

#[cfg(windows)]
#[allow(unsafe_code)]
fn memory() -> [Option<f64>; 2] {
    use windows_sys::Win32::System::SystemInformation::{GlobalMemoryStatusEx, MEMORYSTATUSEX};
    let mut status = MEMORYSTATUSEX { dwLength: size_of::<MEMORYSTATUSEX>() as u32, ..Default::default() };
    // SAFETY: `status` is valid for writing and states its size.
    let succeeded = unsafe { GlobalMemoryStatusEx(&mut status) } != 0;
    [status.ullTotalPhys, status.ullAvailPhys].map(|bytes| succeeded.then_some(bytes as f64))
}

/// Parses a line such as `MemFree:   123 kB`.
#[cfg(any(not(windows), test))]
fn memory_bytes(text: &str, name: &str) -> Option<f64> {
    let row = text.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(':'))?;
    let kilobytes: f64 = row.trim().trim_end_matches("kB").trim().parse().ok()?;
    Some(kilobytes * 1024.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[cfg(feature = "http")]
    #[test]
    fn system_stats_use_the_legacy_names() {
        let names = [
            "avg_load_15min",
            "avg_load_1min",
            "avg_load_5min",
            "cpus_total",
            "mem_free_bytes",
            "mem_total_bytes",
        ];
        let system_stats = system_stats();
        let mut keys: Vec<_> = system_stats.as_object().unwrap().keys().collect();
        keys.sort_unstable();
        assert_eq!(keys, names);
    }

    #[test]
    fn proc_files_are_parsed_in_the_kernel_format() {
        assert_eq!(loads("0.25 1.50 3.00 2/345 6789\n"), [Some(0.25), Some(1.5), Some(3.0)]);
        assert_eq!(loads("x"), [None, None, None]);
        let memory = "MemTotal:       16000 kB\nMemFree:         1000 kB\n";
        assert_eq!(memory_bytes(memory, "MemFree"), Some(1_024_000.0));
        assert_eq!(memory_bytes(memory, "MemAvailable"), None);
    }
}
