//! Converts the constraints of Marathon and Chronos.

use serde_json::Map;

use crate::Error;
use crate::job_file::JobFile;
use crate::node::Node;

pub(crate) fn convert(job: &Node<'_>, file: &mut JobFile) -> Result<(), Error> {
    let mut attributes = Map::new();
    for constraint in job.get("constraints")?.items()? {
        let parts = constraint.literals()?;
        let (field, operator, value) = match parts.as_slice() {
            [field, operator] => (field, operator, ""),
            [field, operator, value] => (field, operator, value.as_str()),
            _ => return Err(constraint.invalid("a field, an operator and an optional value")),
        };
        let attribute = match field.as_str() {
            "@hostname" | "@zone" | "@region" => &field[1..],
            other => other,
        };
        if attribute.trim().is_empty() {
            return Err(constraint.invalid("a field name that is not empty"));
        }
        let can_limit = attribute == "hostname" && !file.has_in("placement", "max_per_agent");
        let can_match = !value.trim().is_empty() && !attributes.contains_key(attribute);
        let limit = value.parse::<u32>().unwrap_or(0);
        match operator.to_ascii_uppercase().as_str() {
            "UNIQUE" if can_limit => file.set_in("placement", "max_per_agent", 1),
            "MAX_PER" if can_limit && limit > 0 => file.set_in("placement", "max_per_agent", limit),
            "CLUSTER" | "IS" | "EQUALS" if can_match => {
                attributes.insert(attribute.to_owned(), value.into());
            }
            "LIKE" if can_match && is_plain_pattern(value) => {
                attributes.insert(attribute.to_owned(), value.into());
                if value.contains('.') {
                    constraint.report("became an exact match, in which '.' matches only a dot");
                }
            }
            "GROUP_BY" if !file.has_in("placement", "spread") => {
                file.set_in("placement", "spread", attribute);
                constraint.report("became placement.spread, which does not guarantee an even spread");
            }
            _ => {
                constraint.report("placement has only exact matches, one spread and a limit per agent");
                continue;
            }
        }
        if field == "zone" || field == "region" {
            constraint
                .report(format!("in a job, '{field}' also names the {field} of the agent's fault domain"));
        }
    }
    if !attributes.is_empty() {
        file.set_in("placement", "attributes", attributes);
    }
    Ok(())
}

/// Returns whether a regular expression has no operator other than `.`.
fn is_plain_pattern(pattern: &str) -> bool {
    pattern.chars().all(|it| it.is_alphanumeric() || "-_.:/".contains(it))
}
