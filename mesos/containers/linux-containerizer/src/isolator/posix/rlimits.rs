//! `posix/rlimits`: applies the resource limits that a container requests.

use mesos_api::v1::r_limit_info::RLimit;

use crate::isolation::IsolationOptions;
use crate::isolator::{BoxError, Isolator, Launch};
use crate::launch_info::LaunchInfo;

struct Rlimits;

pub(crate) fn create(_: &IsolationOptions) -> Result<Box<dyn Isolator>, BoxError> {
    Ok(Box::new(Rlimits))
}

/// Validates a limit. A limit without values means unlimited.
fn limit(requested: &RLimit) -> Result<(String, Option<u64>, Option<u64>), String> {
    let name = requested.r#type().as_str_name();
    let name = name.strip_prefix("RLMT_").ok_or("a resource limit has no type")?;
    match (requested.soft, requested.hard) {
        (None, None) => Ok((name.to_owned(), None, None)),
        (Some(soft), Some(hard)) if soft <= hard => Ok((name.to_owned(), Some(soft), Some(hard))),
        (Some(soft), Some(hard)) => {
            Err(format!("the soft limit {soft} of RLMT_{name} exceeds the hard limit {hard}"))
        }
        _ => Err(format!("RLMT_{name} requires both a soft and a hard limit, or neither")),
    }
}

impl Isolator for Rlimits {
    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
        let requested = launch.config.container.iter().filter_map(|container| container.rlimit_info.as_ref());
        for requested in requested.flat_map(|requested| &requested.rlimits) {
            info.rlimits.push(limit(requested)?);
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use mesos_api::v1::r_limit_info::r_limit::Type;

    use super::*;

    #[test]
    fn soft_and_hard_limits_must_be_paired_and_ordered() {
        let limit = |soft, hard| limit(&RLimit { r#type: Some(Type::RlmtNofile as i32), soft, hard });
        assert_eq!(limit(Some(1), Some(2)), Ok(("NOFILE".into(), Some(1), Some(2))));
        assert_eq!(limit(None, None), Ok(("NOFILE".into(), None, None)));
        assert!(limit(Some(3), Some(2)).unwrap_err().contains("exceeds the hard limit"));
        assert!(limit(Some(3), None).unwrap_err().contains("or neither"));
        assert!(super::limit(&RLimit::default()).is_err());
    }
}
