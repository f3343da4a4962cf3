//! Decompression, with the format detected from the content.

use std::fs::File;
use std::io::{self, BufRead, BufReader, Read};

use bzip2::bufread::BzDecoder;
use flate2::bufread::GzDecoder;

type Input = BufReader<File>;

const GZIP: &[u8] = b"\x1f\x8b";
const BZIP2: &[u8] = b"BZh";

/// Returns the decompressed content of a file, or the file itself as the inner error if it is not compressed.
/// The checksums have been verified only once the content has been read to its end.
pub(super) fn decompress(file: File) -> io::Result<Result<Box<dyn Read>, Input>> {
    let mut input = BufReader::new(file);
    Ok(Ok(match input.fill_buf()? {
        // A tar archive starts with a file name, which could be mistaken for a signature.
        start if is_tar_header(start) => return Ok(Err(input)),
        start if start.starts_with(GZIP) => members(input, GZIP, GzDecoder::new, GzDecoder::into_inner),
        start if start.starts_with(BZIP2) => members(input, BZIP2, BzDecoder::new, BzDecoder::into_inner),
        [0xfd, b'7', b'z', b'X', b'Z', 0, ..] => {
            Box::new(liblzma::bufread::XzDecoder::new_multi_decoder(input))
        }
        // A Zstandard frame, or a skippable one.
        [0x28, 0xb5, 0x2f, 0xfd, ..] | [0x50..=0x5f, 0x2a, 0x4d, 0x18, ..] => {
            Box::new(zstd::Decoder::with_buffer(input)?)
        }
        _ => return Ok(Err(input)),
    }))
}

fn is_tar_header(start: &[u8]) -> bool {
    let Some(block) = start.get(..512) else { return false };
    let mut header = tar::Header::from_byte_slice(block).clone();
    let stored = header.cksum().ok();
    header.set_cksum();
    stored.is_some() && stored == header.cksum().ok()
}

/// A reader of concatenated compressed streams. Like `gzip` and `bzip2`, it ignores padding after the last one.
struct Members<D> {
    current: Option<D>,
    signature: &'static [u8],
    open: fn(Input) -> D,
    close: fn(D) -> Input,
}

fn members<D: Read + 'static>(
    input: Input,
    signature: &'static [u8],
    open: fn(Input) -> D,
    close: fn(D) -> Input,
) -> Box<dyn Read> {
    Box::new(Members { current: Some(open(input)), signature, open, close })
}

impl<D: Read> Read for Members<D> {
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
