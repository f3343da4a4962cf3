use std::collections::{HashMap, VecDeque};
use std::hash::Hash;

/// Per-key job queues: jobs with the same key run one at a time, in order.
///
/// This type only tracks the order. The owner runs the jobs and reports when each one finishes.
#[derive(Debug)]
pub(crate) struct Serial<K, J> {
    /// The queued jobs of each key. A key is present while one of its jobs is running.
    waiting: HashMap<K, VecDeque<J>>,
}

impl<K, J> Default for Serial<K, J> {
    fn default() -> Self {
        Serial { waiting: HashMap::new() }
    }
}

impl<K: Eq + Hash, J> Serial<K, J> {
    /// Submits a job. Returns the job if it can run immediately, and queues it otherwise.
    pub(crate) fn begin(&mut self, key: K, job: J) -> Option<J> {
        match self.waiting.get_mut(&key) {
            Some(waiting) => {
                waiting.push_back(job);
                None
            }
            None => {
                self.waiting.insert(key, VecDeque::new());
                Some(job)
            }
        }
    }

    /// Marks the running job of `key` as finished, and returns the next job, if any.
    pub(crate) fn ended(&mut self, key: &K) -> Option<J> {
        let next = self.waiting.get_mut(key).and_then(VecDeque::pop_front);
        if next.is_none() {
            self.waiting.remove(key);
        }
        next
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn jobs_with_the_same_key_run_in_order() {
        let mut serial = Serial::default();
        assert_eq!(serial.begin("a", 1), Some(1));
        assert_eq!(serial.begin("a", 2), None);
        assert_eq!(serial.begin("b", 3), Some(3));
        assert_eq!(serial.begin("a", 4), None);
        assert_eq!(serial.ended(&"a"), Some(2));
        assert_eq!(serial.ended(&"b"), None);
        assert_eq!(serial.ended(&"a"), Some(4));
        assert_eq!(serial.ended(&"a"), None);
        assert_eq!(serial.begin("a", 5), Some(5));
    }
}
