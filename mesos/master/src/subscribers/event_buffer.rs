//! An event buffer shared by several readers that advance independently.

use std::collections::VecDeque;

use bytes::Bytes;

/// The most recent events, as encoded records. Each reader tracks its own position.
#[derive(Debug)]
pub(super) struct EventBuffer {
    records: VecDeque<Bytes>,
    /// The position of the first record.
    first: u64,
    bytes: usize,
    bytes_max: usize,
}

impl EventBuffer {
    pub(super) fn new(bytes_max: usize) -> Self {
        Self { records: VecDeque::new(), first: 0, bytes: 0, bytes_max }
    }

    /// The per-record overhead in bytes.
    const OVERHEAD_BYTES: usize = size_of::<Bytes>();

    /// Appends a record. If the buffer exceeds its limit, evicts the oldest records, read or not. Returns
    /// whether any were evicted.
    pub(super) fn push(&mut self, record: Bytes) -> bool {
        self.bytes += record.len() + Self::OVERHEAD_BYTES;
        self.records.push_back(record);
        let before = self.first;
        while self.bytes > self.bytes_max && self.records.len() > 1 {
            self.drop_first();
        }
        self.first > before
    }

    fn drop_first(&mut self) {
        if let Some(record) = self.records.pop_front() {
            self.bytes -= record.len() + Self::OVERHEAD_BYTES;
            self.first += 1;
        }
    }

    /// Returns the position of the next record to be appended.
    pub(super) fn end(&self) -> u64 {
        self.first + self.records.len() as u64
    }

    /// Returns whether all records from `position` onward are still buffered.
    pub(super) fn retains(&self, position: u64) -> bool {
        position >= self.first
    }

    /// Returns the record at `position`, if there is one.
    pub(super) fn at(&self, position: u64) -> Option<&Bytes> {
        self.records.get(usize::try_from(position.checked_sub(self.first)?).ok()?)
    }

    /// Drops the records before `position`, which all readers have consumed.
    pub(super) fn drop_before(&mut self, position: u64) {
        while self.first < position && !self.records.is_empty() {
            self.drop_first();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn record(length: usize) -> Bytes {
        vec![b'x'; length].into()
    }

    #[test]
    fn positions_stay_valid_when_older_records_are_dropped() {
        let mut buffer = EventBuffer::new(10_000);
        assert_eq!((buffer.end(), buffer.at(0)), (0, None));
        for length in 1..=3 {
            assert!(!buffer.push(record(length)));
        }
        buffer.drop_before(1);
        assert_eq!((buffer.at(0), buffer.at(1).map(Bytes::len), buffer.at(3)), (None, Some(2), None));
        assert!(!buffer.retains(0) && buffer.retains(1) && buffer.retains(buffer.end()));
        buffer.drop_before(buffer.end());
        assert_eq!((buffer.end(), buffer.bytes), (3, 0));
    }

    #[test]
    fn limit_evicts_oldest_records_but_never_the_newest() {
        let mut buffer = EventBuffer::new(2 * (100 + EventBuffer::OVERHEAD_BYTES));
        assert!(!buffer.push(record(100)) && !buffer.push(record(100)));
        assert!(buffer.push(record(100)));
        assert!(!buffer.retains(0) && buffer.retains(1));
        assert!(buffer.push(record(10_000)));
        assert_eq!(buffer.at(3).map(Bytes::len), Some(10_000));
        assert!(!buffer.retains(2) && buffer.retains(3));
    }
}
