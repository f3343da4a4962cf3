//! Prints the differences between two definitions of a job.

use mesos_job_api::spec::Difference;
use serde_json::Value;

/// Describes a field. For a text of several lines, it shows the part that has changed.
pub(super) fn describe(difference: &Difference) -> Vec<String> {
    let is_multiline = |text: &str| text.trim_end().contains('\n');
    match (&difference.old, &difference.new) {
        (Value::String(old), Value::String(new)) if is_multiline(old) || is_multiline(new) => {
            changed_lines(&difference.field, old, new)
        }
        _ => vec![in_one_line(difference)],
    }
}

pub(super) fn in_one_line(Difference { field, old, new }: &Difference) -> String {
    match (old, new) {
        (Value::Null, _) => format!("  + {field} = {new}"),
        (_, Value::Null) => format!("  - {field} = {old}"),
        _ => format!("  ~ {field} = {old} -> {new}"),
    }
}

/// Leaves out the lines at the start and at the end that both texts have.
fn changed_lines(field: &str, old: &str, new: &str) -> Vec<String> {
    let old: Vec<_> = old.split('\n').collect();
    let new: Vec<_> = new.split('\n').collect();
    let start = old.iter().zip(&new).take_while(|(old, new)| old == new).count();
    let (old, new) = (&old[start..], &new[start..]);
    let end = old.iter().rev().zip(new.iter().rev()).take_while(|(old, new)| old == new).count();
    let mut lines = vec![format!("  ~ {field}, from line {}:", start + 1)];
    lines.extend(old[..old.len() - end].iter().map(|line| format!("      - {line}")));
    lines.extend(new[..new.len() - end].iter().map(|line| format!("      + {line}")));
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_changed_lines_of_a_text_are_shown() {
        let of = |old: &str, new: &str| {
            describe(&Difference { field: "f".into(), old: old.into(), new: new.into() })
        };
        assert_eq!(
            of("a\nb\nc\n", "a\nx\ny\nc\n"),
            ["  ~ f, from line 2:", "      - b", "      + x", "      + y"]
        );
        assert_eq!(of("a\na", "a\na\na"), ["  ~ f, from line 3:", "      + a"]);
        assert_eq!(of("a", "b"), [r#"  ~ f = "a" -> "b""#]);
    }
}
