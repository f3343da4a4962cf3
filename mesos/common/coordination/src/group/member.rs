//! Members and the names of their nodes.

/// A member of a group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Member {
    /// What kind of member it is.
    pub label: Option<String>,
    /// Older members have lower numbers.
    pub sequence: i64,
    /// What it says about itself.
    pub data: Vec<u8>,
}

/// The name of a node without its number: ZooKeeper adds that.
pub(super) fn prefix(label: Option<&str>) -> String {
    label.map(|label| format!("{label}_")).unwrap_or_default()
}

/// Label and number from the name of a node; `None` for what is no member, such as a group below this one.
pub(super) fn parse(name: &str) -> Option<(Option<&str>, i64)> {
    let (label, number) = match name.rsplit_once('_') {
        Some((label, number)) => (Some(label), number),
        None => (None, name),
    };
    Some((label, number.parse().ok()?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_those_of_mesos() {
        assert_eq!(parse("json.info_0000000012"), Some((Some("json.info"), 12)));
        assert_eq!(parse("0000000003"), Some((None, 3)));
        assert_eq!(parse("log_replicas"), None);
        assert_eq!(parse(""), None);
        assert_eq!((prefix(Some("json.info")).as_str(), prefix(None).as_str()), ("json.info_", ""));
    }
}
