//! Role names: paths such as `eng/web`, and `*` for no role.

use mesos_api::v1::FrameworkInfo;
use mesos_api::v1::framework_info::capability::Type;

use crate::ResourceError;

/// The default role, which denotes unreserved resources.
pub const DEFAULT: &str = "*";

/// The maximum length of a role name in bytes. Names are repeated in offers, metrics and the registry.
const LENGTH_MAX: usize = 1024;

/// Validates a role name.
///
/// # Errors
///
/// Fails if the name is invalid. The error names the violated rule.
pub fn validate(role: &str) -> Result<(), ResourceError> {
    if role == DEFAULT {
        return Ok(());
    }
    let invalid = |text: String| Err(ResourceError::Invalid(text));
    if role.is_empty() {
        return invalid("Role names cannot be the empty string".to_owned());
    }
    if role.len() > LENGTH_MAX {
        return invalid(format!("Role names cannot be longer than {LENGTH_MAX} bytes (got {})", role.len()));
    }
    if role.starts_with('/') {
        return invalid(format!("Role '{role}' cannot start with a slash"));
    }
    if role.ends_with('/') {
        return invalid(format!("Role '{role}' cannot end with a slash"));
    }
    if role.contains("//") {
        return invalid(format!("Role '{role}' cannot contain two adjacent slashes"));
    }
    for component in role.split('/') {
        if matches!(component, "." | ".." | "*") {
            return invalid(format!("Role '{role}' cannot include '{component}' as a component"));
        }
        if component.starts_with('-') {
            return invalid(format!("Role component '{component}' is invalid because it starts with a dash"));
        }
        if component.contains(['\t', '\n', '\x0b', '\x0c', '\r', ' ', '\x7f']) {
            return invalid(format!(
                "Role component '{component}' is invalid because it contains backspace or whitespace"
            ));
        }
    }
    Ok(())
}

/// Returns a framework's roles. A framework without the `MULTI_ROLE` capability has exactly one.
pub fn of_framework(info: &FrameworkInfo) -> impl Iterator<Item = &str> {
    let several = info.capabilities.iter().any(|capability| capability.r#type() == Type::MultiRole);
    #[allow(deprecated)] // Single-role frameworks use the `role` field.
    let one = (!several).then(|| info.role.as_deref().unwrap_or(DEFAULT));
    let roles = if several { &info.roles[..] } else { &[] };
    one.into_iter().chain(roles.iter().map(String::as_str))
}

/// Parses a comma-separated list of role names.
///
/// # Errors
///
/// Fails if any name is invalid. The error names the violated rule.
pub fn parse(text: &str) -> Result<Vec<String>, ResourceError> {
    text.split(',')
        .filter(|role| !role.is_empty())
        .map(|role| validate(role).map(|()| role.to_owned()))
        .collect()
}

/// Returns whether `role` is a descendant of `ancestor`, as `a/b` is of `a`.
pub fn is_strict_subrole(role: &str, ancestor: &str) -> bool {
    role.strip_prefix(ancestor).is_some_and(|rest| rest.starts_with('/'))
}

/// Returns whether the role has more than one path component.
pub fn is_hierarchical(role: &str) -> bool {
    role.contains('/')
}

/// Returns the parent role: `a/b` for `a/b/c`.
pub fn parent(role: &str) -> Option<&str> {
    role.rfind('/').and_then(|at| role.get(..at))
}

/// Returns the role's ancestors, nearest first: `a/b` and `a` for `a/b/c`.
pub fn ancestors(role: &str) -> impl Iterator<Item = &str> {
    std::iter::successors(parent(role), |role| parent(role))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn valid_names_are_accepted() {
        for role in
            ["*", "a", "a/b", "web.prod", "a-b", "a*", "…/b", ".a/b..", "a/-b".trim_end_matches("/-b")]
        {
            assert_eq!(validate(role), Ok(()), "{role}");
        }
    }

    #[test]
    fn error_names_the_violated_rule() {
        for (role, text) in [
            ("", "Role names cannot be the empty string"),
            ("/", "Role '/' cannot start with a slash"),
            ("/a", "Role '/a' cannot start with a slash"),
            ("a/", "Role 'a/' cannot end with a slash"),
            ("a//b", "Role 'a//b' cannot contain two adjacent slashes"),
            (".", "Role '.' cannot include '.' as a component"),
            ("a/..", "Role 'a/..' cannot include '..' as a component"),
            ("a/*", "Role 'a/*' cannot include '*' as a component"),
            ("a/-b", "Role component '-b' is invalid because it starts with a dash"),
            ("a b", "Role component 'a b' is invalid because it contains backspace or whitespace"),
            ("a\x7f", "Role component 'a\x7f' is invalid because it contains backspace or whitespace"),
        ] {
            assert_eq!(validate(role).unwrap_err().to_string(), text);
        }
    }

    #[test]
    fn name_length_is_limited() {
        assert!(validate(&"a".repeat(LENGTH_MAX)).is_ok());
        let text = validate(&"a".repeat(LENGTH_MAX + 1)).unwrap_err().to_string();
        assert_eq!(text, "Role names cannot be longer than 1024 bytes (got 1025)");
    }

    #[test]
    fn ancestors_come_nearest_first() {
        assert_eq!(ancestors("a/b/c").collect::<Vec<_>>(), ["a/b", "a"]);
        assert_eq!(ancestors("a").count(), 0);
        assert!(
            is_strict_subrole("a/b", "a") && !is_strict_subrole("ab", "a") && !is_strict_subrole("a", "a")
        );
    }

    #[test]
    fn lists_are_separated_by_commas() {
        assert_eq!(parse("a,,b/c").unwrap(), ["a", "b/c"]);
        assert!(parse("a,b//c").is_err());
    }
}
