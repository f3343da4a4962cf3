//! Restores the order of results that arrive through separate tasks.

use std::collections::BTreeMap;

/// Releases results in the order in which their work was started.
pub(crate) struct InOrder<T> {
    started: u64,
    released: u64,
    finished: BTreeMap<u64, T>,
}

impl<T> Default for InOrder<T> {
    fn default() -> Self {
        Self { started: 0, released: 0, finished: BTreeMap::new() }
    }
}

impl<T> InOrder<T> {
    /// Returns the number with which the work must be finished.
    pub(crate) fn start(&mut self) -> u64 {
        self.started += 1;
        self.started
    }

    pub(crate) fn finish(&mut self, number: u64, result: T) {
        self.finished.insert(number, result);
    }

    /// Returns the next result, if all earlier ones have been returned.
    pub(crate) fn pop(&mut self) -> Option<T> {
        let result = self.finished.remove(&(self.released + 1))?;
        self.released += 1;
        Some(result)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn result_waits_for_earlier_ones() {
        let mut results = InOrder::default();
        let [first, second, third] = [(); 3].map(|()| results.start());
        results.finish(second, "second");
        assert_eq!(results.pop(), None);
        results.finish(first, "first");
        assert_eq!([results.pop(), results.pop(), results.pop()], [Some("first"), Some("second"), None]);
        results.finish(third, "third");
        assert_eq!(results.pop(), Some("third"));
    }
}
