//! The send queue of a connection.

use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

/// The target size of one write.
const SEGMENT_BYTES: usize = 64 << 10;

/// A queue of encoded messages, grouped into segments that are written one at a time.
#[derive(Default)]
pub(super) struct Queue {
    segments: VecDeque<Vec<u8>>,
    /// The buffer of a written segment, kept for reuse.
    spare: Vec<u8>,
    /// The queued bytes, including the segment that is being written.
    held: Held,
    written_bytes: usize,
}

/// The byte count of one queue, and the total of all queues of the node.
#[derive(Default)]
struct Held {
    bytes: usize,
    total: Arc<AtomicUsize>,
}

impl Held {
    fn add(&mut self, bytes: usize) {
        self.bytes += bytes;
        self.total.fetch_add(bytes, Ordering::Relaxed);
    }

    fn subtract(&mut self, bytes: usize) {
        self.bytes -= bytes;
        self.total.fetch_sub(bytes, Ordering::Relaxed);
    }
}

impl Drop for Held {
    fn drop(&mut self) {
        self.subtract(self.bytes);
    }
}

impl Queue {
    /// Creates a queue whose bytes count toward the given total.
    pub(super) fn counted(total: &Arc<AtomicUsize>) -> Self {
        Self { held: Held { bytes: 0, total: Arc::clone(total) }, ..Self::default() }
    }

    /// Queues the bytes that `write` appends. `bytes` is their estimated length.
    pub(super) fn append(&mut self, bytes: usize, write: impl FnOnce(&mut Vec<u8>)) {
        if self.segments.back().is_none_or(|last| last.len() + bytes > SEGMENT_BYTES) {
            let mut segment = std::mem::take(&mut self.spare);
            // A segment that follows a full one is likely to fill up too, so allocate it at full size.
            let follows_a_full_one = self.segments.back().is_some_and(|last| last.len() > SEGMENT_BYTES / 2);
            segment.reserve_exact(if follows_a_full_one { bytes.max(SEGMENT_BYTES) } else { bytes });
            self.segments.push_back(segment);
        }
        let Some(segment) = self.segments.back_mut() else { return };
        let before = segment.len();
        write(segment);
        self.held.add(segment.len() - before);
    }

    /// Queues a complete segment.
    pub(super) fn push(&mut self, segment: Vec<u8>) {
        self.held.add(segment.len());
        self.segments.push_back(segment);
    }

    /// Removes and returns the next segment to write.
    pub(super) fn take(&mut self) -> Option<Vec<u8>> {
        let segment = self.segments.pop_front()?;
        self.written_bytes = segment.len();
        Some(segment)
    }

    /// Marks a segment as written and keeps its buffer for reuse.
    pub(super) fn recycle(&mut self, mut segment: Vec<u8>) {
        self.abandon();
        if segment.capacity() <= 2 * SEGMENT_BYTES {
            segment.clear();
            self.spare = segment;
        }
    }

    /// Stops counting the segment that is being written.
    pub(super) fn abandon(&mut self) {
        self.held.subtract(std::mem::take(&mut self.written_bytes));
    }

    pub(super) fn is_empty(&self) -> bool {
        self.segments.is_empty()
    }

    /// Returns the number of bytes that are queued or being written.
    pub(super) fn bytes(&self) -> usize {
        self.held.bytes
    }

    /// Frees the spare buffer.
    pub(super) fn free_spare(&mut self) {
        self.spare = Vec::new();
    }

    pub(super) fn clear(&mut self) {
        *self = Self::counted(&self.held.total);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn append(queue: &mut Queue, text: &[u8]) {
        queue.append(text.len(), |segment| segment.extend_from_slice(text));
    }

    #[test]
    fn queues_count_toward_the_total_until_dropped() {
        let total = Arc::<AtomicUsize>::default();
        let held = || total.load(Ordering::Relaxed);
        let [mut one, mut other] = [&total; 2].map(Queue::counted);
        append(&mut one, b"one");
        other.push(b"other".to_vec());
        append(&mut other, b"s");
        assert_eq!((one.bytes(), other.bytes(), held()), (3, 6, 9));
        let segment = other.take().unwrap();
        assert_eq!(held(), 9, "it is being written");
        other.recycle(segment);
        assert_eq!(held(), 3 + other.bytes());
        other.clear();
        assert_eq!(held(), 3);
        one.take();
        drop(one);
        assert_eq!(held(), 0);
    }

    #[test]
    fn bytes_are_dequeued_in_order() {
        let mut queue = Queue::default();
        append(&mut queue, b"one ");
        append(&mut queue, b"two ");
        queue.push(b"three ".to_vec());
        append(&mut queue, b"four");
        assert_eq!(queue.bytes(), 18);
        let mut all = Vec::new();
        while let Some(segment) = queue.take() {
            all.extend_from_slice(&segment);
            assert!(queue.bytes() >= segment.len(), "it is still being written");
            queue.recycle(segment);
        }
        assert_eq!(all, b"one two three four");
        assert_eq!(queue.bytes(), 0);
    }

    #[test]
    fn full_segment_is_followed_by_another() {
        let mut queue = Queue::default();
        for _ in 0..5 {
            append(&mut queue, &[7; SEGMENT_BYTES / 2]);
        }
        let lengths: Vec<_> = std::iter::from_fn(|| queue.take()).map(|segment| segment.len()).collect();
        assert_eq!(lengths, [SEGMENT_BYTES, SEGMENT_BYTES, SEGMENT_BYTES / 2]);
    }
}
