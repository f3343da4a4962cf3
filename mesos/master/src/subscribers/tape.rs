//! An event buffer shared by several readers that advance independently.

use std::collections::VecDeque;

use bytes::Bytes;

/// The most recent events, as encoded records. Each reader tracks its own position.
#[derive(Debug)]
pub(super) struct Tape {
    records: VecDeque<Bytes>,
    /// The position of the first record.
    first: u64,
    bytes: usize,
    bytes_max: usize,
}

impl Tape {
    pub(super) fn new(bytes_max: usize) -> Self {
        Self { records: VecDeque::new(), first: 0, bytes: 0, bytes_max }
    }

    /// The per-record overhead in bytes.
    const PLACE_BYTES: usize = size_of::<Bytes>();

    /// Appends a record. If the buffer exceeds its limit, evicts the oldest records, read or not. Returns
    /// whether any were evicted.
    pub(super) fn push(&mut self, record: Bytes) -> bool {
        self.bytes += record.len() + Self::PLACE_BYTES;
        self.records.push_back(record);
        let before = self.first;
        while self.bytes > self.bytes_max && self.records.len() > 1 {
            self.drop_first();
        }
        self.first > before
    }

    fn drop_first(&mut self) {
        if let Some(record) = self.records.pop_front() {
            self.bytes -= record.len() + Self::PLACE_BYTES;
            self.first += 1;
        }
    }

    /// Returns the position of the next record to be appended.
    pub(super) fn end(&self) -> u64 {
        self.first + self.records.len() as u64
    }

    /// Returns whether all records from `position` onward are still buffered.
    pub(super) fn reaches(&self, place: u64) -> bool {
        place >= self.first
    }

    /// Returns the record at `position`, if there is one.
    pub(super) fn at(&self, place: u64) -> Option<&Bytes> {
        self.records.get(usize::try_from(place.checked_sub(self.first)?).ok()?)
    }

    /// Drops the records before `position`, which all readers have consumed.
    pub(super) fn forget_before(&mut self, place: u64) {
        while self.first < place && !self.records.is_empty() {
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
        let mut tape = Tape::new(10_000);
        assert_eq!((tape.end(), tape.at(0)), (0, None));
        for length in 1..=3 {
            assert!(!tape.push(record(length)));
        }
        tape.forget_before(1);
        assert_eq!((tape.at(0), tape.at(1).map(Bytes::len), tape.at(3)), (None, Some(2), None));
        assert!(!tape.reaches(0) && tape.reaches(1) && tape.reaches(tape.end()));
        tape.forget_before(tape.end());
        assert_eq!((tape.end(), tape.bytes), (3, 0));
    }

    #[test]
    fn limit_evicts_oldest_records_but_never_the_newest() {
        let mut tape = Tape::new(2 * (100 + Tape::PLACE_BYTES));
        assert!(!tape.push(record(100)) && !tape.push(record(100)));
        assert!(tape.push(record(100)));
        assert!(!tape.reaches(0) && tape.reaches(1));
        assert!(tape.push(record(10_000)));
        assert_eq!(tape.at(3).map(Bytes::len), Some(10_000));
        assert!(!tape.reaches(2) && tape.reaches(3));
    }
}
