//! Explains an ACCEPT that does nothing because its fields are misspelled.
//!
//! Unknown JSON fields are ignored, as in Mesos, and an ACCEPT without tasks is a valid way to decline.

use libprocess::http::Request;
use mesos_api::v1::offer::Operation;
use mesos_api::v1::scheduler::Call;
use serde_json::Value;

/// The limits on what is reported.
const FIELDS_MAX: usize = 5;
const NAME_CHARS_MAX: usize = 64;

/// Returns a warning if an ACCEPT lacks operations or tasks, and its JSON has fields that were ignored.
pub(super) fn warning(request: &Request, call: &Call) -> Option<String> {
    let accept = call.accept.as_ref()?;
    let is_empty = |operation: &Operation| {
        operation.r#type.is_none()
            || operation.launch.as_ref().is_some_and(|launch| launch.task_infos.is_empty())
            || operation.launch_group.as_ref().is_some_and(|launch| launch.task_group.tasks.is_empty())
    };
    if !accept.operations.is_empty() && !accept.operations.iter().any(is_empty) {
        return None;
    }
    let sent: Value = serde_json::from_slice(&request.body).ok()?;
    let mut ignored = Vec::new();
    find_ignored(&sent, &mesos_api::json::to_value(call), "", &mut ignored);
    ignored.truncate(FIELDS_MAX);
    let hint = "a LAUNCH lists its tasks in task_infos";
    (!ignored.is_empty())
        .then(|| format!("ACCEPT has unknown fields, which were ignored: {} ({hint})", ignored.join(", ")))
}

/// Adds the paths of the values in `sent` that decoding has not `kept`.
fn find_ignored(sent: &Value, kept: &Value, path: &str, ignored: &mut Vec<String>) {
    match (sent, kept) {
        (Value::Array(sent), Value::Array(kept)) => {
            for (index, (sent, kept)) in sent.iter().zip(kept).enumerate() {
                find_ignored(sent, kept, &format!("{path}[{index}]"), ignored);
            }
        }
        // A single element may stand for a list.
        (Value::Object(_), Value::Array(all)) => {
            find_ignored(sent, all.first().unwrap_or(&Value::Null), path, ignored)
        }
        (Value::Object(sent), Value::Object(kept)) => {
            for (name, value) in sent {
                let printable = |c: char| if c.is_ascii_alphanumeric() || "_-".contains(c) { c } else { '?' };
                let shown: String = name.chars().take(NAME_CHARS_MAX).map(printable).collect();
                let path = if path.is_empty() { shown } else { format!("{path}.{shown}") };
                match kept.get(name) {
                    Some(kept) => find_ignored(value, kept, &path, ignored),
                    None if value.is_null() || value.as_array().is_some_and(Vec::is_empty) => {}
                    None => ignored.push(path),
                }
            }
        }
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn warning_for(fields: &str) -> Option<String> {
        let body = format!(r#"{{"type":"ACCEPT","accept":{{"offer_ids":{{"value":"o"}},{fields}}}}}"#);
        warning(&Request::post("/", body.clone()), &mesos_api::json::from_str(&body).unwrap())
    }

    #[test]
    fn misspelled_fields_are_named_and_a_decline_is_not() {
        for (fields, path) in [
            (
                r#""operations":[{"type":"LAUNCH","launch":{"tasks":[{}]}}]"#,
                "accept.operations[0].launch.tasks",
            ),
            (
                r#""operations":{"type":"LAUNCH","launch":{"taskInfos":{}}}"#,
                "accept.operations.launch.taskInfos",
            ),
            (r#""oper\"ations\n":[{}]"#, "accept.oper?ations?"),
        ] {
            let warning = warning_for(fields).unwrap();
            assert!(warning.contains(&format!("ignored: {path} (")), "{warning}");
        }
        for fields in [
            r#""operations":[]"#,
            r#""operations":[{"type":"LAUNCH","launch":{"task_infos":[]}}],"filters":null"#,
        ] {
            assert_eq!(warning_for(fields), None);
        }
    }
}
