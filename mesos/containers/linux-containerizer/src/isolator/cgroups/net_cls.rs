//! `cgroups/net_cls`: tags a container's packets with a unique class ID for traffic control and firewalls.

use std::collections::BTreeSet;

use mesos_api::v1::cgroup_info::NetCls;
use mesos_api::v1::{CgroupInfo, ContainerStatus};

use super::Controller;
use crate::isolation::IsolationOptions;
use crate::isolator::container_map::ContainerMap;
use crate::isolator::{BoxError, Isolator, Launch, Subject};
use crate::launch_info::LaunchInfo;

const FILE: &str = "net_cls.classid";

struct Classes {
    controller: Controller,
    /// The primary handle and the range of secondary handles. If unset, class IDs are managed externally.
    handles: Option<(u16, BTreeSet<u16>)>,
    used: ContainerMap<u32>,
}

pub(crate) fn create(options: &IsolationOptions) -> Result<Box<dyn Isolator>, BoxError> {
    let controller = Controller::new(options, "net_cls", None)?;
    let secondary = options.cgroups_net_cls_secondary_handles.as_deref();
    let handles = match &options.cgroups_net_cls_primary_handle {
        Some(primary) => {
            let primary =
                number(primary).map_err(|problem| format!("--cgroups_net_cls_primary_handle: {problem}"))?;
            let range = range(secondary.unwrap_or("1,0xffff"))
                .map_err(|problem| format!("--cgroups_net_cls_secondary_handles: {problem}"))?;
            Some((primary, range))
        }
        None if secondary.is_some() => {
            return Err(
                "--cgroups_net_cls_secondary_handles requires --cgroups_net_cls_primary_handle".into()
            );
        }
        None => None,
    };
    Ok(Box::new(Classes { controller, handles, used: ContainerMap::default() }))
}

fn number(text: &str) -> Result<u16, String> {
    let text = text.trim();
    let number = match text.strip_prefix("0x") {
        Some(digits) => u16::from_str_radix(digits, 16),
        None => text.parse(),
    };
    number.map_err(|_| format!("invalid handle '{text}': expected a number from 0 to 0xffff"))
}

fn range(text: &str) -> Result<BTreeSet<u16>, String> {
    let (first, last) = text.split_once(',').ok_or("expected two comma-separated numbers")?;
    let (first, last) = (number(first)?, number(last)?);
    if first == 0 || first > last {
        return Err(format!(
            "invalid range {first} to {last}: the start must be at least 1 and not exceed the end"
        ));
    }
    Ok((first..=last).collect())
}

fn class(primary: u16, secondary: u16) -> u32 {
    u32::from(primary) << 16 | u32::from(secondary)
}

impl Isolator for Classes {
    fn recover(&self, subjects: &[Subject]) -> Result<(), BoxError> {
        for subject in subjects.iter().filter(|subject| subject.id.is_root()) {
            let class = self.controller.cgroup(subject).read_number(FILE).unwrap_or(0);
            if class != 0 {
                self.used.insert(&subject.id, u32::try_from(class).unwrap_or(0));
            }
        }
        Ok(())
    }

    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
        let (Some(cgroup), Some((primary, range))) = (self.controller.prepare(launch, info)?, &self.handles)
        else {
            return Ok(());
        };
        let chosen = self.used.insert_with(&launch.subject.id, |others| {
            let used: BTreeSet<u32> = others.values().map(|class| **class).collect();
            let free =
                range.iter().map(|secondary| class(*primary, *secondary)).find(|class| !used.contains(class));
            free.ok_or("all net_cls handles are in use: see --cgroups_net_cls_secondary_handles")
        })?;
        Ok(cgroup.write(FILE, chosen)?)
    }

    fn status(&self, subject: &Subject, status: &mut ContainerStatus) -> Result<(), BoxError> {
        if let Some(class) = self.used.get(&subject.id) {
            let info = status.cgroup_info.get_or_insert_with(CgroupInfo::default);
            info.net_cls = Some(NetCls { classid: Some(*class) });
        }
        Ok(())
    }

    fn cleanup(&self, subject: &Subject) -> Result<(), BoxError> {
        let cleaned = self.controller.cleanup(subject);
        self.used.remove(&subject.id);
        cleaned
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn handles_parse_as_decimal_or_hexadecimal() {
        assert_eq!((number("0x0012"), number(" 12 ")), (Ok(0x12), Ok(12)));
        assert!(number("0x10000").is_err() && number("x").is_err());
        assert_eq!(range("2,4").unwrap(), [2, 3, 4].into());
        assert!(range("0,4").is_err() && range("4,2").is_err() && range("4").is_err());
        assert_eq!(class(0x12, 0x34), 0x0012_0034);
    }
}
