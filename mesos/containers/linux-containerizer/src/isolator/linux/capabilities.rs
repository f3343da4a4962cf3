//! `linux/capabilities`: sets a container's effective and bounding capabilities.

use mesos_api::v1::CapabilityInfo;
use mesos_linux::capabilities::Capabilities;

use crate::isolation::IsolationOptions;
use crate::isolator::{BoxError, Isolator, Launch};
use crate::launch_info::LaunchInfo;

/// The offset of protobuf capability values from the kernel's numbers.
const OFFSET: i32 = 1000;

struct LinuxCapabilities {
    effective: Option<Capabilities>,
    bounding: Option<Capabilities>,
}

pub(crate) fn create(options: &IsolationOptions) -> Result<Box<dyn Isolator>, BoxError> {
    let own = Capabilities::effective()?;
    if !Capabilities::from_iter([8]).is_within(own) {
        return Err("the SETPCAP capability is required: start the agent as root".into());
    }
    let effective = options.effective_capabilities.as_ref().map(set);
    let bounding = options.bounding_capabilities.as_ref().map(set);
    if let (Some(effective), Some(bounding)) = (effective, bounding)
        && !effective.is_within(bounding)
    {
        let more = effective.without(bounding);
        return Err(format!(
            "--effective_capabilities includes {more}, which --bounding_capabilities does not"
        )
        .into());
    }
    Ok(Box::new(LinuxCapabilities { effective, bounding }))
}

fn set(info: &CapabilityInfo) -> Capabilities {
    let number = |wire: &i32| u8::try_from(wire.checked_sub(OFFSET)?).ok();
    info.capabilities.iter().filter_map(number).collect()
}

fn within(what: &str, requested: Capabilities, allowed: Capabilities) -> Result<(), BoxError> {
    if requested.is_within(allowed) {
        return Ok(());
    }
    Err(format!("{what} capabilities '{requested}' were requested, but only '{allowed}' are allowed").into())
}

impl LinuxCapabilities {
    /// Returns the effective and bounding sets for a container's request.
    fn decide(
        &self,
        effective: Option<Capabilities>,
        bounding: Option<Capabilities>,
    ) -> Result<(Option<Capabilities>, Option<Capabilities>), BoxError> {
        if let (Some(requested), Some(allowed)) = (bounding, self.bounding) {
            within("bounding", requested, allowed)?;
        }
        let effective = effective.or(self.effective);
        let bounding = bounding.or(self.bounding).or(effective);
        if let (Some(requested), Some(allowed)) = (effective, bounding) {
            within("effective", requested, allowed)?;
        }
        Ok((effective, bounding))
    }
}

impl Isolator for LinuxCapabilities {
    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
        let linux = launch.config.container.as_ref().and_then(|container| container.linux_info.as_ref());
        let old = linux.and_then(|linux| linux.capability_info.as_ref());
        let new = linux.and_then(|linux| linux.effective_capabilities.as_ref());
        if old.is_some() && new.is_some() {
            return Err("only one of 'capability_info' and 'effective_capabilities' can be set".into());
        }
        let bounding = linux.and_then(|linux| linux.bounding_capabilities.as_ref());
        let decided = match (new.or(old).map(set), bounding.map(set), launch.debug_target()?) {
            // A debug container runs programs that its parent controls, so it must not have more privileges
            // than the parent.
            (None, None, Some(spec)) => {
                let parent = spec.into_workload_isolation();
                (parent.effective_capabilities, parent.bounding_capabilities)
            }
            (effective, bounding, _) => self.decide(effective, bounding)?,
        };
        (info.effective_capabilities, info.bounding_capabilities) = decided;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn requested_capabilities_are_granted_within_the_bounding_set() {
        let set = |numbers: &[u8]| Some(numbers.iter().copied().collect::<Capabilities>());
        let agent = |effective, bounding| LinuxCapabilities { effective, bounding };
        let free = agent(None, None);
        assert_eq!(free.decide(None, None).unwrap(), (None, None));
        assert_eq!(free.decide(set(&[1]), None).unwrap(), (set(&[1]), set(&[1])));
        assert_eq!(free.decide(None, set(&[1])).unwrap(), (None, set(&[1])));
        let bound = agent(set(&[1]), set(&[1, 2]));
        assert_eq!(bound.decide(None, None).unwrap(), (set(&[1]), set(&[1, 2])));
        assert_eq!(bound.decide(set(&[2]), None).unwrap(), (set(&[2]), set(&[1, 2])));
        assert_eq!(bound.decide(set(&[]), set(&[])).unwrap(), (set(&[]), set(&[])));
        for (effective, bounding) in [(set(&[3]), None), (None, set(&[3])), (None, set(&[2]))] {
            let error = bound.decide(effective, bounding).unwrap_err().to_string();
            assert!(error.contains("are allowed"), "{error}");
        }
    }
}
