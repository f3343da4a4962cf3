//! The grammar of image references: `[REGISTRY/]REPOSITORY[:TAG][@DIGEST]`.

const REPOSITORY_BYTES_MAX: usize = 255;
const TAG_BYTES_MAX: usize = 128;

/// The components of a valid reference, as written.
pub(super) struct Reference<'a> {
    /// The repository, with the registry if one is named.
    pub(super) name: &'a str,
    pub(super) tag: Option<&'a str>,
    pub(super) digest: Option<&'a str>,
}

pub(super) fn parse(text: &str) -> Result<Reference<'_>, &'static str> {
    let (rest, digest) = text.split_once('@').map_or((text, None), |(rest, digest)| (rest, Some(digest)));
    // A colon before a slash belongs to the registry's port.
    let (name, tag) = match rest.rsplit_once(':') {
        Some((name, tag)) if !tag.contains('/') => (name, Some(tag)),
        _ => (rest, None),
    };
    let path = name.split_once('/').filter(|(host, _)| is_host(host)).map_or(name, |(_, path)| path);
    if !path.split('/').all(is_path_component) {
        return Err(
            "the repository must consist of lowercase letters and digits, separated by '/', '.', '_', \
             '__' or dashes",
        );
    }
    if path.len() > REPOSITORY_BYTES_MAX {
        return Err("the repository is longer than 255 characters");
    }
    if !tag.is_none_or(is_tag) {
        return Err(
            "the tag must have 1 to 128 letters, digits, '_', '.' or '-', and must not start with '.' or \
             '-'",
        );
    }
    if !digest.is_none_or(is_digest) {
        return Err(
            "the digest must be sha256:, sha384: or sha512: followed by 64, 96 or 128 hexadecimal digits",
        );
    }
    Ok(Reference { name, tag, digest })
}

fn is_host(text: &str) -> bool {
    let (host, port) = text.rsplit_once(':').filter(|_| !text.ends_with(']')).unwrap_or((text, "0"));
    let ipv6 = host.strip_circumfix('[', ']');
    let is_label = |label: &str| {
        !label.is_empty()
            && label.trim_matches('-') == label
            && label.chars().all(|c| c.is_ascii_alphanumeric() || c == '-')
    };
    let is_ipv6 = ipv6.is_some_and(|address| address.parse::<std::net::Ipv6Addr>().is_ok());
    (is_ipv6 || host.split('.').all(is_label)) && !port.is_empty() && port.chars().all(|c| c.is_ascii_digit())
}

fn is_path_component(text: &str) -> bool {
    let is_alphanumeric = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit();
    let is_separator = |run: &str| matches!(run, "." | "_" | "__") || run.chars().all(|c| c == '-');
    text.starts_with(is_alphanumeric)
        && text.ends_with(is_alphanumeric)
        && text.split(is_alphanumeric).all(is_separator)
}

fn is_tag(text: &str) -> bool {
    (1..=TAG_BYTES_MAX).contains(&text.len())
        && !text.starts_with(['.', '-'])
        && text.chars().all(|c| c.is_ascii_alphanumeric() || "_.-".contains(c))
}

fn is_digest(text: &str) -> bool {
    text.split_once(':').is_some_and(|(algorithm, hex)| {
        matches!((algorithm, hex.len()), ("sha256", 64) | ("sha384", 96) | ("sha512", 128))
            && hex.chars().all(|c| c.is_ascii_hexdigit())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn valid_references_are_split_into_name_tag_and_digest() {
        let (digest, long_tag) = (format!("sha512:{}", "F".repeat(128)), "t".repeat(128));
        let names = [
            "a",
            "a.b",
            "a_b",
            "a__b",
            "a---b/0",
            "r:5000/a",
            "[::1]:5000/a",
            "[fd00::1]/a",
            "R-1.example/a/b",
            "a_b.com/c",
            &"a".repeat(255),
        ];
        for name in names {
            for tag in [None, Some("5000"), Some("_V1.2-rc"), Some(&long_tag)] {
                for digest in [None, Some(digest.as_str())] {
                    let part = |mark, part: Option<&str>| {
                        part.map(|part| format!("{mark}{part}")).unwrap_or_default()
                    };
                    let text = format!("{name}{}{}", part(':', tag), part('@', digest));
                    let parsed = parse(&text).unwrap();
                    assert_eq!((parsed.name, parsed.tag, parsed.digest), (name, tag, digest));
                }
            }
        }
    }

    #[test]
    fn invalid_references_are_rejected_with_the_rule_that_they_break() {
        let (name, tag) = ("a".repeat(256), format!("a:{}", "t".repeat(129)));
        let (md5, not_hex) = (format!("a@md5:{}", "f".repeat(32)), format!("a@sha256:{}", "g".repeat(64)));
        let names = [
            "", ":1", "a/", "a/B", "-a", "a-", "a..b", "a___b", "a._b", "-r.io/a", "r:/a", "r:x/a", "ä",
            &name,
        ];
        for (rule, texts) in [
            ("repository", &names[..]),
            ("tag", &["a:", "a:-1", "a:.1", "a:b c", &tag]),
            ("digest", &["a@", "a@sha256:ff", &md5, &not_hex]),
        ] {
            for text in texts {
                assert!(parse(text).is_err_and(|error| error.contains(rule)), "{text}");
            }
        }
    }
}
