//! Gzip documents assembled from individually compressed fragments.
//!
//! Each fragment is a byte-aligned sequence of deflate blocks with no references to earlier data, so
//! fragments can be concatenated in any order. The document's checksum is combined from theirs.

use bytes::Bytes;
use flate2::{Compress, Compression, Crc, FlushCompress};
use mesos_daemon::background;

use super::Section;

/// The gzip header: no file name, no timestamp, fastest compression, unknown operating system.
const HEAD: [u8; 10] = [0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 4, 0xff];

/// An empty final block.
const END: [u8; 5] = [1, 0, 0, 0xff, 0xff];

/// Shorter text is stored uncompressed.
const PACKED_BYTES_MIN: usize = 256;

/// Deflate-compressed text with its checksum.
pub(super) struct Packed {
    blocks: Bytes,
    checksum: Crc,
}

impl Packed {
    pub(super) fn new(text: &[u8]) -> Self {
        let mut checksum = Crc::new();
        checksum.update(text);
        let blocks = if text.len() < PACKED_BYTES_MIN { copied(text) } else { deflated(text) };
        Self { blocks: blocks.into(), checksum }
    }
}

/// Compresses the sections into a single gzip member, because many clients read only the first.
pub(super) fn pack(sections: &[Section]) -> Vec<Bytes> {
    background::each(sections, |section| {
        if let Section::Piece(piece, _) = section {
            piece.packed();
        }
    });
    let mut whole = Whole { parts: vec![Bytes::from_static(&HEAD)], checksum: Crc::new() };
    // The short text between two fragments.
    let mut between = Vec::new();
    for section in sections {
        match section {
            Section::Text(text) => between.extend_from_slice(text),
            Section::Piece(piece, first) => {
                if !first {
                    between.extend_from_slice(piece.separator());
                }
                whole.push(&Packed::new(&between));
                between.clear();
                whole.push(piece.packed());
            }
        }
    }
    whole.push(&Packed::new(&between));
    whole.end()
}

struct Whole {
    parts: Vec<Bytes>,
    checksum: Crc,
}

impl Whole {
    fn push(&mut self, packed: &Packed) {
        self.parts.push(packed.blocks.clone());
        self.checksum.combine(&packed.checksum);
    }

    fn end(mut self) -> Vec<Bytes> {
        let mut end = END.to_vec();
        end.extend_from_slice(&self.checksum.sum().to_le_bytes());
        end.extend_from_slice(&self.checksum.amount().to_le_bytes());
        self.parts.push(end.into());
        self.parts
    }
}

/// Returns a stored (uncompressed) block, or nothing if `text` is empty.
fn copied(text: &[u8]) -> Vec<u8> {
    let Ok(length @ 1..) = u16::try_from(text.len()) else { return Vec::new() };
    let mut block = vec![0];
    block.extend_from_slice(&length.to_le_bytes());
    block.extend_from_slice(&(!length).to_le_bytes());
    block.extend_from_slice(text);
    block
}

fn deflated(text: &[u8]) -> Vec<u8> {
    let mut blocks = Vec::with_capacity(text.len() / 4 + 64);
    // The fastest level that uses dynamic Huffman codes.
    let mut deflate = Compress::new(Compression::new(2), false);
    loop {
        let rest =
            usize::try_from(deflate.total_in()).ok().and_then(|read| text.get(read..)).unwrap_or_default();
        // Compression only needs output space, so it is not expected to fail.
        let went_on = deflate.compress_vec(rest, &mut blocks, FlushCompress::Full).is_ok();
        if !went_on || (deflate.total_in() == text.len() as u64 && blocks.len() < blocks.capacity()) {
            return blocks;
        }
        blocks.reserve(text.len() / 4 + 64);
    }
}
