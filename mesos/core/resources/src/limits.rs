//! The limits up to which a task or container may exceed its requested resources.

use std::collections::BTreeMap;

use mesos_api::v1::value;

use crate::{Resources, Scalar};

/// CPU and memory limits. Each may be infinite. Without a limit, the request also acts as the limit.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct ResourceLimits {
    /// The number of CPUs.
    pub cpus: Option<f64>,
    /// The memory in megabytes.
    pub mem: Option<f64>,
}

impl ResourceLimits {
    /// Converts a `limits` field without validating it.
    #[must_use]
    pub fn from_proto(limits: &BTreeMap<String, value::Scalar>) -> Self {
        let get = |name| limits.get(name).map(|limit| limit.value);
        Self { cpus: get("cpus"), mem: get("mem") }
    }

    /// Validates a `limits` field against the requested resources.
    ///
    /// # Errors
    ///
    /// Fails if a limit is for another resource, has no request, or is less than its request.
    pub fn validate(limits: &BTreeMap<String, value::Scalar>, requests: &Resources) -> Result<Self, String> {
        for (name, value::Scalar { value: limit }) in limits {
            if name != "cpus" && name != "mem" {
                return Err(format!("'limits' can contain only cpus and mem, not '{name}'"));
            }
            let Some(request) = requests.get_scalar(name) else {
                return Err(format!("The {name} limit requires a {name} request"));
            };
            if limit.is_nan() || (*limit < request.as_f64() && Scalar::from_f64(*limit) != request) {
                return Err(format!(
                    "The {name} limit {limit} must be at least the {name} request {request}"
                ));
            }
        }
        Ok(Self::from_proto(limits))
    }

    /// Returns the limits of a container that holds several parts, each with its limits and requests.
    #[must_use]
    pub fn sum(parts: &[(Self, Resources)]) -> Self {
        let total = |name: &str, limit: fn(&Self) -> Option<f64>| {
            let amounts = parts.iter().filter_map(|(limits, requests)| {
                limit(limits).or_else(|| requests.get_scalar(name).map(Scalar::as_f64))
            });
            parts.iter().any(|(limits, _)| limit(limits).is_some()).then(|| amounts.sum())
        };
        Self { cpus: total("cpus", |it| it.cpus), mem: total("mem", |it| it.mem) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn requests(text: &str) -> Resources {
        Resources::parse(text, "*").unwrap()
    }

    #[test]
    fn limit_must_cover_a_cpu_or_memory_request() {
        for (name, value, valid) in [
            ("cpus", 0.5, true),
            ("cpus", 0.4999999, true),
            ("cpus", f64::INFINITY, true),
            ("cpus", 0.4, false),
            ("cpus", f64::NAN, false),
            ("cpus", f64::NEG_INFINITY, false),
            ("mem", 64.0, false),
            ("disk", 64.0, false),
        ] {
            let limits = [(name.to_owned(), value::Scalar { value })].into();
            let result = ResourceLimits::validate(&limits, &requests("cpus:0.5;disk:1"));
            assert_eq!(result.is_ok(), valid, "{name} {value}");
        }
    }

    #[test]
    fn sum_counts_the_requests_of_parts_without_a_limit() {
        let limited = (ResourceLimits { cpus: None, mem: Some(512.0) }, requests("cpus:1;mem:64"));
        let plain = (ResourceLimits::default(), requests("cpus:1;mem:32"));
        assert_eq!(ResourceLimits::sum(&[limited, plain]), ResourceLimits { cpus: None, mem: Some(544.0) });
    }
}
