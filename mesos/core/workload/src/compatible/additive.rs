//! Checks for the `additive` reconfiguration policy.

use std::collections::BTreeSet;

use mesos_api::json;
use mesos_api::v1::{AgentInfo, Attribute, value};
use mesos_resources::{Resource, Resources};

use super::{check_address, kind, resources};
use crate::attributes::ranges;

/// Returns the first change that is not an addition.
pub(super) fn check(previous: &AgentInfo, current: &AgentInfo) -> Result<(), String> {
    check_address(previous, current)?;
    if let Some(domain) = &previous.domain
        && current.domain.as_ref() != Some(domain)
    {
        let now = current.domain.as_ref().map_or_else(|| "none".to_owned(), json::to_string);
        return Err(format!("Domain changed from {} to {now}", json::to_string(domain)));
    }
    let now = resources(current);
    for resource in resources(previous).iter() {
        check_resource(resource, &now)?;
    }
    for attribute in &previous.attributes {
        check_attribute(attribute, &current.attributes)?;
    }
    Ok(())
}

fn check_resource(old: &Resource, current: &Resources) -> Result<(), String> {
    let Some(new) = current.iter().find(|new| kind(new) == kind(old)) else {
        return Err(format!("Resource not found: {old}"));
    };
    if let (Some(before), Some(after)) = (old.scalar(), new.scalar()) {
        if before > after {
            return Err(format!(
                "Value of scalar resource '{}' decreased from {before} to {after}",
                old.name()
            ));
        }
        return Ok(());
    }
    if !new.contains(old) {
        let what = if old.ranges().is_some() { "range" } else { "set" };
        return Err(format!(
            "Previous value of {what} resource '{}' ({old}) not included in current ({new})",
            old.name()
        ));
    }
    Ok(())
}

fn check_attribute(old: &Attribute, current: &[Attribute]) -> Result<(), String> {
    let name = &old.name;
    let Some(new) = current.iter().find(|new| new.name == *name) else {
        return Err(format!("Couldn't find attribute {}", json::to_string(old)));
    };
    if old.r#type != new.r#type {
        let types = [old, new].map(|attribute| attribute.r#type().as_str_name());
        return Err(format!("Type of attribute '{name}' changed from {} to {}", types[0], types[1]));
    }
    match old.r#type() {
        value::Type::Scalar => {
            let values =
                [old, new].map(|attribute| attribute.scalar.as_ref().map_or(0.0, |scalar| scalar.value));
            if values[0] != values[1] {
                return Err(format!(
                    "Value of scalar attribute '{name}' changed from {} to {}",
                    values[0], values[1]
                ));
            }
        }
        value::Type::Ranges => {
            let values = [old, new].map(ranges);
            if !values[1].is_superset(&values[0]) {
                return Err(format!(
                    "Previous value of ranges resource '{name}' ({}) not included in current {}",
                    values[0], values[1]
                ));
            }
        }
        value::Type::Text => {
            let values = [old, new].map(|attribute| attribute.text.as_ref().map_or("", |text| &text.value));
            if values[0] != values[1] {
                return Err(format!(
                    "Value of text attribute '{name}' changed from {} to {}",
                    values[0], values[1]
                ));
            }
        }
        value::Type::Set => {
            let values = [old, new].map(|attribute| -> BTreeSet<&String> {
                attribute.set.iter().flat_map(|set| &set.item).collect()
            });
            if values[0] != values[1] {
                return Err(format!("Value of set attribute '{name}' changed"));
            }
        }
    }
    Ok(())
}
