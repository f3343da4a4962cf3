//! Group members and their node names.

/// A member of a group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Member {
    /// The kind of member.
    pub label: Option<String>,
    /// The sequence number. Older members have lower numbers.
    pub sequence: i64,
    /// The data that the member publishes.
    pub data: Vec<u8>,
}

/// Returns the node name without the sequence number, which ZooKeeper appends.
pub(super) fn prefix(label: Option<&str>) -> String {
    label.map(|label| format!("{label}_")).unwrap_or_default()
}

/// Parses a node name into its label and sequence number. Returns `None` for a node that is not a member,
/// such as a nested group.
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
    fn node_names_match_mesos() {
        assert_eq!(parse("json.info_0000000012"), Some((Some("json.info"), 12)));
        assert_eq!(parse("0000000003"), Some((None, 3)));
        assert_eq!(parse("log_replicas"), None);
        assert_eq!(parse(""), None);
        assert_eq!((prefix(Some("json.info")).as_str(), prefix(None).as_str()), ("json.info_", ""));
    }
}
