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
const COMPRESSION_BYTES_MIN: usize = 256;

/// Deflate-compressed text with its checksum.
pub(super) struct Compressed {
    blocks: Bytes,
    checksum: Crc,
}

impl Compressed {
    pub(super) fn new(text: &[u8]) -> Self {
        let mut checksum = Crc::new();
        checksum.update(text);
        let blocks = if text.len() < COMPRESSION_BYTES_MIN { stored_block(text) } else { deflated(text) };
        Self { blocks: blocks.into(), checksum }
    }
}

/// Compresses the sections into a single gzip member, because many clients read only the first.
pub(super) fn compress(sections: &[Section]) -> Vec<Bytes> {
    background::each(sections, |section| {
        if let Section::Fragment(fragment, _) = section {
            fragment.compressed();
        }
    });
    let mut member = GzipMember { parts: vec![Bytes::from_static(&HEAD)], checksum: Crc::new() };
    // The short text between two fragments.
    let mut between = Vec::new();
    for section in sections {
        match section {
            Section::Text(text) => between.extend_from_slice(text),
            Section::Fragment(fragment, first) => {
                if !first {
                    between.extend_from_slice(fragment.separator());
                }
                member.push(&Compressed::new(&between));
                between.clear();
                member.push(fragment.compressed());
            }
        }
    }
    member.push(&Compressed::new(&between));
    member.end()
}

struct GzipMember {
    parts: Vec<Bytes>,
    checksum: Crc,
}

impl GzipMember {
    fn push(&mut self, compressed: &Compressed) {
        self.parts.push(compressed.blocks.clone());
        self.checksum.combine(&compressed.checksum);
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
fn stored_block(text: &[u8]) -> Vec<u8> {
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
        let succeeded = deflate.compress_vec(rest, &mut blocks, FlushCompress::Full).is_ok();
        if !succeeded || (deflate.total_in() == text.len() as u64 && blocks.len() < blocks.capacity()) {
            return blocks;
        }
        blocks.reserve(text.len() / 4 + 64);
    }
}
