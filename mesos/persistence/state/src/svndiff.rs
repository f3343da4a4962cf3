//! Subversion's `svndiff` format, version 0, in which Mesos can be configured to store diffs instead of full
//! values.

/// An error from applying a diff.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum BadDiff {
    /// The data is not a diff, or has a later version.
    #[error("expected an svndiff version 0 header")]
    Header,
    /// The diff is truncated or refers to data that does not exist.
    #[error("the diff is truncated or does not match the source value")]
    Contents,
}

/// Size limit of a value, equal to that of a log entry.
const VALUE_BYTES_MAX: usize = 1 << 30;

/// Applies `diff` to `source` and returns the result.
pub(crate) fn patch(source: &[u8], diff: &[u8]) -> Result<Vec<u8>, BadDiff> {
    let mut rest = diff.strip_prefix(b"SVN\0").ok_or(BadDiff::Header)?;
    let mut target = Vec::new();
    while !rest.is_empty() {
        window(source, &mut rest, &mut target).ok_or(BadDiff::Contents)?;
    }
    Ok(target)
}

/// Applies one window, which consists of a source range, instructions and new data.
fn window(source: &[u8], rest: &mut &[u8], target: &mut Vec<u8>) -> Option<()> {
    let mut number = || integer(rest);
    let (offset, view_length, length) = (number()?, number()?, number()?);
    let (instruction_bytes, new_bytes) = (number()?, number()?);
    let view = source.get(offset..offset.checked_add(view_length)?)?;
    let mut instructions = take(rest, instruction_bytes)?;
    let mut new = take(rest, new_bytes)?;
    let start = target.len();
    let end = start.checked_add(length).filter(|end| *end <= VALUE_BYTES_MAX)?;
    while let Some((first, after)) = instructions.split_first() {
        instructions = after;
        let mut count = usize::from(first & 0x3f);
        if count == 0 {
            count = integer(&mut instructions)?;
        }
        if target.len().checked_add(count)? > end {
            return None;
        }
        match first >> 6 {
            0 => {
                let from = integer(&mut instructions)?;
                target.extend_from_slice(view.get(from..from.checked_add(count)?)?);
            }
            1 => {
                // Copy byte by byte, because the source range may overlap the output.
                let from = start.checked_add(integer(&mut instructions)?)?;
                for at in from..from.checked_add(count)? {
                    target.push(*target.get(at)?);
                }
            }
            2 => target.extend_from_slice(take(&mut new, count)?),
            _ => return None,
        }
    }
    (target.len() == end).then_some(())
}

fn take<'a>(rest: &mut &'a [u8], count: usize) -> Option<&'a [u8]> {
    let (taken, after) = rest.split_at_checked(count)?;
    *rest = after;
    Some(taken)
}

/// Reads a big-endian varint: seven bits per byte, with the high bit set on all but the last byte.
fn integer(rest: &mut &[u8]) -> Option<usize> {
    let mut number = 0_usize;
    loop {
        let (byte, after) = rest.split_first()?;
        *rest = after;
        number = number.checked_mul(128)? | usize::from(byte & 0x7f);
        if byte & 0x80 == 0 {
            return Some(number);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The single-window example from Subversion's description of the format.
    #[test]
    fn patch_combines_source_copies_target_copies_and_new_data() {
        let diff = [
            b"SVN\0".as_slice(),
            &[0, 16, 16, 7, 1],
            // Two copies of four source bytes, then one new byte that an overlapping copy repeats seven
            // times.
            &[0x04, 0x00, 0x04, 0x08, 0x81, 0x47, 0x08],
            b"d",
        ]
        .concat();
        assert_eq!(patch(b"aaaabbbbcccc\0\0\0\0", &diff).unwrap(), b"aaaaccccdddddddd");
    }

    #[test]
    fn invalid_diffs_are_rejected() {
        let fine = [b"SVN\0".as_slice(), &[0, 2, 2, 2, 0, 0x02, 0x00]].concat();
        assert_eq!(patch(b"ab", &fine).unwrap(), b"ab");
        assert_eq!(patch(b"ab", b"SVN\x01"), Err(BadDiff::Header));
        assert_eq!(patch(b"a", &fine), Err(BadDiff::Contents));
        for end in 5..fine.len() {
            assert_eq!(patch(b"ab", &fine[..end]), Err(BadDiff::Contents), "{end}");
        }
        for (at, byte) in [(4, 0xff), (6, 3), (9, 0x03), (9, 0xc2), (10, 1)] {
            let mut bad = fine.clone();
            bad[at] = byte;
            assert_eq!(patch(b"ab", &bad), Err(BadDiff::Contents), "{at}");
        }
    }
}
