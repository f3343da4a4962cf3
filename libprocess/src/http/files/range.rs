//! Byte ranges, as specified in RFC 9110, section 14.

/// The part of a file to send.
#[derive(Debug, PartialEq, Eq)]
pub(in crate::http) enum RangeSelection {
    All,
    /// The bytes in `from..to`.
    Part {
        from: u64,
        to: u64,
    },
    /// The range is not satisfiable.
    Nothing,
}

/// Parses a `Range` header. Anything other than a single byte range is ignored, as the RFC allows.
pub(in crate::http) fn select(header: Option<&str>, length: u64) -> RangeSelection {
    let Some((first, last)) = header.and_then(|header| header.trim().strip_prefix("bytes=")?.split_once('-'))
    else {
        return RangeSelection::All;
    };
    let number = |text: &str| match text.trim() {
        "" => Some(None),
        digits if digits.bytes().all(|byte| byte.is_ascii_digit()) => {
            // A number that overflows is past the end of any file.
            Some(Some(digits.parse().unwrap_or(u64::MAX)))
        }
        _ => None,
    };
    match (number(first), number(last)) {
        (Some(Some(first)), Some(last)) => {
            if last.is_some_and(|last| last < first) {
                RangeSelection::All
            } else if first >= length {
                RangeSelection::Nothing
            } else {
                let to = last.map_or(length, |last| last.saturating_add(1).min(length));
                RangeSelection::Part { from: first, to }
            }
        }
        (Some(None), Some(Some(count))) => match count.min(length) {
            0 => RangeSelection::Nothing,
            count => RangeSelection::Part { from: length - count, to: length },
        },
        _ => RangeSelection::All,
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn ranges_resolve_against_a_ten_byte_file() {
        let part = |from, to| RangeSelection::Part { from, to };
        let rows = [
            ("bytes=0-0", part(0, 1)),
            ("bytes=2-4", part(2, 5)),
            ("bytes=2-", part(2, 10)),
            ("bytes=2-99", part(2, 10)),
            ("bytes=-3", part(7, 10)),
            ("bytes=-99", part(0, 10)),
            ("bytes=9-18446744073709551615", part(9, 10)),
            ("bytes=99999999999999999999-", RangeSelection::Nothing),
            ("bytes=10-", RangeSelection::Nothing),
            ("bytes=-0", RangeSelection::Nothing),
            ("bytes=4-2", RangeSelection::All),
            ("bytes=0-1,3-4", RangeSelection::All),
            ("bytes=-", RangeSelection::All),
            ("bytes=+1-2", RangeSelection::All),
            ("lines=1-2", RangeSelection::All),
        ];
        for (header, expected) in rows {
            assert_eq!(select(Some(header), 10), expected, "{header}");
        }
        assert_eq!(select(None, 10), RangeSelection::All);
        assert_eq!(select(Some("bytes=0-"), 0), RangeSelection::Nothing);
    }

    proptest! {
        #[test]
        fn range_is_within_the_file(header in "bytes=[0-9]{0,21}-[0-9]{0,21}", length in any::<u64>()) {
            if let RangeSelection::Part { from, to } = select(Some(&header), length) {
                prop_assert!(from < to && to <= length);
            }
        }
    }
}
