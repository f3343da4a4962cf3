//! CPU and memory limits of a container.

use mesos_api::v1::{Parameter, Resource};
use serde_json::{Value, json};

/// CPU shares per CPU, and the range that the kernel accepts.
const SHARES: f64 = 1024.0;
const SHARES_MIN: i64 = 2;
const SHARES_MAX: i64 = 262_144;

/// The kernel's default CFS period and its minimum quota, in microseconds.
const PERIOD: f64 = 100_000.0;
const QUOTA_MIN: i64 = 1_000;

pub(super) const MEGABYTE: f64 = 1024.0 * 1024.0;
const MEMORY_MIN: i64 = 32 << 20;
/// Stands for an infinite limit, because an update cannot remove a limit.
const MEMORY_MAX: i64 = 1 << 60;

/// The label that lists the fields which parameters have set, and updates therefore leave alone.
const FIXED_LABEL: &str = "org.apache.mesos.fixed_limits";

/// The parameters that replace a field of the limits.
const REPLACED_BY: [(&str, &[&str]); 5] = [
    ("CpuShares", &["cpu-shares"]),
    ("CpuQuota", &["cpus", "cpu-quota", "cpu-period"]),
    ("Memory", &["memory"]),
    ("MemoryReservation", &["memory", "memory-reservation"]),
    ("MemorySwap", &["memory", "memory-swap"]),
];

/// Adjusts the limits that would conflict with those that the parameters have set.
pub(super) fn yield_to(body: &mut Value, parameters: &[Parameter]) {
    let has = |key: &str| parameters.iter().any(|parameter| parameter.key == key);
    let host = &mut body["HostConfig"];
    if has("cpus") && !has("cpu-quota") {
        host["CpuQuota"] = Value::Null;
    }
    if let (false, Some(quota @ 1..), Some(period @ 1..)) =
        (has("cpu-quota"), host["CpuQuota"].as_i64(), host["CpuPeriod"].as_i64())
    {
        host["CpuQuota"] = json!(((quota as f64 * period as f64 / PERIOD) as i64).max(QUOTA_MIN));
    }
    // The engine rejects a reservation above the limit, and a limit with swap below it.
    if has("memory") && !has("memory-reservation") {
        host["MemoryReservation"] = Value::Null;
    }
    if has("memory") && !has("memory-swap") && !host["MemorySwap"].is_null() {
        host["MemorySwap"] = host["Memory"].clone();
    }
    let fixed = REPLACED_BY.iter().filter(|(_, keys)| keys.iter().any(|key| has(key)));
    let fixed: Vec<&str> = fixed.map(|(field, _)| *field).collect();
    if !fixed.is_empty() {
        body["Labels"][FIXED_LABEL] = json!(fixed.join(","));
    }
}

/// Resource limits in the engine's units.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Limits {
    shares: Option<i64>,
    quota: Option<i64>,
    memory: Option<i64>,
    reservation: Option<i64>,
}

pub(super) fn sum(resources: &[Resource], name: &str) -> Option<f64> {
    let named = resources.iter().filter(|resource| resource.name == name);
    named.filter_map(|resource| Some(resource.scalar.as_ref()?.value)).reduce(|a, b| a + b)
}

impl Limits {
    pub(crate) fn new(
        resources: &[Resource],
        limits: mesos_containerizer_api::Limits,
        enable_cfs: bool,
    ) -> Self {
        let cpus = sum(resources, "cpus");
        let unlimited_cpus = limits.cpus != limits.finite().cpus;
        let reservation = sum(resources, "mem").map(|mem| ((mem * MEGABYTE) as i64).max(MEMORY_MIN));
        Self {
            shares: cpus.map(|cpus| ((cpus * SHARES) as i64).clamp(SHARES_MIN, SHARES_MAX)),
            quota: limits.cpus.or(cpus.filter(|_| enable_cfs)).map(|cpus| {
                if unlimited_cpus { -1 } else { ((cpus * PERIOD).round() as i64).max(QUOTA_MIN) }
            }),
            memory: limits
                .mem_bytes
                .map(|bytes| (bytes as i64).clamp(MEMORY_MIN, MEMORY_MAX))
                .or(reservation),
            reservation,
        }
    }

    /// Returns whether the CPU shares or the memory limit are higher than in `other`.
    pub(crate) fn exceeds(self, other: Self) -> bool {
        self.shares > other.shares || self.memory > other.memory
    }

    pub(super) fn add(self, body: &mut Value, limit_swap: bool) {
        let host = &mut body["HostConfig"];
        host["CpuShares"] = json!(self.shares);
        host["CpuQuota"] = json!(self.quota);
        host["Memory"] = json!(self.memory);
        host["MemoryReservation"] = json!(self.reservation);
        host["MemorySwap"] = json!(self.memory.filter(|_| limit_swap));
    }

    /// Returns the update request that changes an inspected container to these limits, or `None` if nothing changes.
    pub(crate) fn change(self, inspected: &Value) -> Option<Value> {
        let has = |name: &str| inspected["HostConfig"][name].as_i64();
        let fixed = inspected["Config"]["Labels"][FIXED_LABEL].as_str().unwrap_or_default();
        let is_fixed = |name: &str| fixed.split(',').any(|field| field == name);
        // Only the soft limit is ever lowered: lowering the hard limit could trigger the OOM killer.
        let memory = self.memory.filter(|_| self.memory > has("Memory") && !is_fixed("Memory"));
        // The combined memory and swap limit grows by the same amount. -1 means unlimited.
        let memory_swap = memory.map(|memory| match (has("MemorySwap"), has("Memory")) {
            (Some(both), Some(before)) if both > 0 => memory.saturating_add(both.saturating_sub(before)),
            _ => -1,
        });
        let changed =
            |name: &str, value: Option<i64>| value.filter(|_| value != has(name) && !is_fixed(name));
        let change = super::without_nulls(json!({
            "CpuShares": changed("CpuShares", self.shares),
            "CpuQuota": changed("CpuQuota", self.quota),
            "MemoryReservation": changed("MemoryReservation", self.reservation),
            "Memory": memory,
            "MemorySwap": memory_swap.filter(|_| !is_fixed("MemorySwap")),
        }));
        (change != json!({})).then_some(change)
    }
}
