//! Limits the memory that decoding a small message can allocate.

/// Returns the maximum memory, in bytes, for the list elements of a message of `length` encoded bytes.
///
/// A nearly empty element takes two bytes on the wire, but about 5,000 in memory if it is an
/// `Offer.Operation`. Without a limit, one request could exhaust memory. Legitimate messages stay far below
/// the limit: even the resources of a large cluster take only about 40 times their encoded length.
pub(crate) const fn elements_bytes_max(length: usize) -> usize {
    (16 << 20) + length.saturating_mul(64)
}
