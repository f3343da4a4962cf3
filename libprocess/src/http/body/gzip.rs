//! Gzip compression and decompression of bodies.

use std::io::{Read, Write};

use bytes::Bytes;
use flate2::Compression;
use flate2::read::MultiGzDecoder;
use flate2::write::GzEncoder;

use crate::run_blocking;

/// The minimum size of a body that is compressed, if the client accepts gzip.
pub(in crate::http) const COMPRESSION_BYTES_MIN: usize = 1024;

/// Larger bodies are compressed and decompressed on a blocking thread instead of the connection's task.
const INLINE_BYTES_MAX: usize = 64 << 10;

/// The maximum compression ratio of the deflate format.
pub(in crate::http) const RATIO_MAX: usize = 1032;

/// An error from decompressing a body.
#[derive(Debug, PartialEq, Eq)]
pub(in crate::http) enum DecompressError {
    /// The body is not gzip, or is truncated.
    Malformed,
    /// The decompressed body exceeds the size limit.
    TooLong,
}

/// Compresses a body, or returns `None` on failure.
pub(in crate::http) async fn compress(body: Bytes) -> Option<Bytes> {
    if body.len() <= INLINE_BYTES_MAX {
        return compress_blocking(&body);
    }
    run_blocking(move || compress_blocking(&body)).await.ok()?
}

/// Decompresses a body to at most `bytes_max` bytes.
pub(in crate::http) async fn decompress(body: Bytes, bytes_max: usize) -> Result<Bytes, DecompressError> {
    if body.is_empty() {
        return Ok(body);
    }
    // The output size is unknown in advance, but short input is always fast to decompress.
    if body.len() <= INLINE_BYTES_MAX / 64 {
        return decompress_blocking(&body, bytes_max);
    }
    run_blocking(move || decompress_blocking(&body, bytes_max))
        .await
        .unwrap_or(Err(DecompressError::Malformed))
}

pub(in crate::http) fn compress_blocking(body: &[u8]) -> Option<Bytes> {
    // The fastest level that uses dynamic Huffman codes.
    let mut encoder = GzEncoder::new(Vec::with_capacity(body.len() / 4), Compression::new(2));
    encoder.write_all(body).ok()?;
    encoder.finish().ok().map(Bytes::from)
}

pub(in crate::http) fn decompress_blocking(body: &[u8], bytes_max: usize) -> Result<Bytes, DecompressError> {
    let mut decompressed = Vec::new();
    let limit = u64::try_from(bytes_max).unwrap_or(u64::MAX).saturating_add(1);
    let read = MultiGzDecoder::new(body).take(limit).read_to_end(&mut decompressed);
    if decompressed.len() > bytes_max {
        return Err(DecompressError::TooLong);
    }
    read.map(|_| decompressed.into()).map_err(|_| DecompressError::Malformed)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn compression_round_trips() {
        for length in [1, 1024, 100_000] {
            let body = Bytes::from("ab".repeat(length));
            let compressed = compress(body.clone()).await.unwrap();
            assert_eq!(decompress(compressed, body.len()).await, Ok(body));
        }
    }

    #[tokio::test]
    async fn decompression_bomb_stops_at_the_limit() {
        let compressed = compress(Bytes::from(vec![0; 10 << 20])).await.unwrap();
        assert!(compressed.len() < 1 << 20);
        assert_eq!(decompress(compressed, 1 << 20).await, Err(DecompressError::TooLong));
    }

    #[tokio::test]
    async fn truncated_body_is_malformed() {
        let compressed = compress(Bytes::from(vec![7; 5000])).await.unwrap();
        let truncated = compressed.slice(..compressed.len() - 4);
        assert_eq!(decompress(truncated, 1 << 20).await, Err(DecompressError::Malformed));
        assert_eq!(decompress(Bytes::from("hello"), 1 << 20).await, Err(DecompressError::Malformed));
    }
}
