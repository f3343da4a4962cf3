//! Decompression, with the format detected from the content.

use std::io::{self, BufRead, BufReader, Read};

use bzip2::bufread::BzDecoder;
use flate2::bufread::GzDecoder;

use crate::header::Header;

type Input<'a> = BufReader<Box<dyn Read + 'a>>;

const BUFFER_SIZE: usize = 64 * 1024;

const GZIP: &[u8] = b"\x1f\x8b";
const BZIP2: &[u8] = b"BZh";

/// The largest window that `zstd --long` writes, as a power of two.
const ZSTD_WINDOW_LOG_MAX: u32 = 31;

/// A reader of gzip, bzip2, xz or Zstandard data. Any other input passes through unchanged.
///
/// The checksums have been verified only once the reader has reached its end.
pub struct Decompressor<'a> {
    content: Box<dyn Read + 'a>,
    is_compressed: bool,
}

impl<'a> Decompressor<'a> {
    /// Detects the format from the first bytes of `input`.
    ///
    /// # Errors
    ///
    /// Fails if `input` cannot be read.
    pub fn new(input: impl Read + 'a) -> io::Result<Self> {
        Self::detect(BufReader::with_capacity(BUFFER_SIZE, Box::new(input)))
    }

    fn detect(mut input: Input<'a>) -> io::Result<Self> {
        let plain = |input| Ok(Self { content: Box::new(input), is_compressed: false });
        let content = match input.fill_buf()? {
            // A tar archive starts with a file name, which could be mistaken for a signature.
            start if start.first_chunk().is_some_and(|block| Header(*block).has_valid_checksum()) => {
                return plain(input);
            }
            start if start.starts_with(GZIP) => members(input, GZIP, GzDecoder::new, GzDecoder::into_inner),
            start if start.starts_with(BZIP2) => members(input, BZIP2, BzDecoder::new, BzDecoder::into_inner),
            [0xfd, b'7', b'z', b'X', b'Z', 0, ..] => {
                Box::new(liblzma::bufread::XzDecoder::new_multi_decoder(input))
            }
            // A Zstandard frame, or a skippable one.
            [0x28, 0xb5, 0x2f, 0xfd, ..] | [0x50..=0x5f, 0x2a, 0x4d, 0x18, ..] => {
                let mut decoder = zstd::Decoder::with_buffer(input)?;
                decoder.window_log_max(ZSTD_WINDOW_LOG_MAX)?;
                Box::new(decoder)
            }
            _ => return plain(input),
        };
        Ok(Self { content, is_compressed: true })
    }

    /// Returns whether the input is in one of the compressed formats.
    #[must_use]
    pub fn is_compressed(&self) -> bool {
        self.is_compressed
    }
}

impl Read for Decompressor<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.content.read(buffer)
    }
}

impl std::fmt::Debug for Decompressor<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Decompressor").field("is_compressed", &self.is_compressed).finish_non_exhaustive()
    }
}

/// A reader of concatenated compressed streams. Like `gzip` and `bzip2`, it ignores padding after the last one.
struct Members<'a, D> {
    current: Option<D>,
    signature: &'static [u8],
    open: fn(Input<'a>) -> D,
    close: fn(D) -> Input<'a>,
}

fn members<'a, D: Read + 'a>(
    input: Input<'a>,
    signature: &'static [u8],
    open: fn(Input<'a>) -> D,
    close: fn(D) -> Input<'a>,
) -> Box<dyn Read + 'a> {
    Box::new(Members { current: Some(open(input)), signature, open, close })
}

impl<D: Read> Read for Members<'_, D> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        while let Some(decoder) = &mut self.current {
            let count = decoder.read(buffer)?;
            if count > 0 || buffer.is_empty() {
                return Ok(count);
            }
            let Some(mut input) = self.current.take().map(self.close) else { break };
            // The buffer may end within the signature.
            let next = input.fill_buf()?;
            if !next.is_empty() && next.iter().zip(self.signature).all(|(a, b)| a == b) {
                self.current = Some((self.open)(input));
            }
        }
        Ok(0)
    }
}
