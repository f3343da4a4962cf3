//! Field paths for error messages.

/// Prepends the name of the enclosing field, or an index such as `[3]`, to a path.
pub(crate) fn prepend(path: &mut String, outer: &str) {
    let separator = if path.is_empty() || path.starts_with('[') { "" } else { "." };
    path.insert_str(0, separator);
    path.insert_str(0, outer);
}

#[cfg(test)]
mod tests {
    #[test]
    fn path_is_built_from_innermost_field_outward() {
        let mut path = String::from("name");
        for outer in ["[2]", "tasks", "launch"] {
            super::prepend(&mut path, outer);
        }
        assert_eq!(path, "launch.tasks[2].name");
    }
}
