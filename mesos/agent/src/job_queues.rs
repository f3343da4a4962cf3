use std::collections::{HashMap, VecDeque};
use std::hash::Hash;

/// Per-key job queues: jobs with the same key run one at a time, in order.
///
/// This type only tracks the order. The owner runs the jobs and reports when each one finishes.
#[derive(Debug)]
pub(crate) struct JobQueues<K, J> {
    /// The queued jobs of each key. A key is present while one of its jobs is running.
    waiting: HashMap<K, VecDeque<J>>,
}

impl<K, J> Default for JobQueues<K, J> {
    fn default() -> Self {
        JobQueues { waiting: HashMap::new() }
    }
}

impl<K: Eq + Hash, J> JobQueues<K, J> {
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
    pub(crate) fn finish(&mut self, key: &K) -> Option<J> {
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
        let mut queues = JobQueues::default();
        assert_eq!(queues.begin("a", 1), Some(1));
        assert_eq!(queues.begin("a", 2), None);
        assert_eq!(queues.begin("b", 3), Some(3));
        assert_eq!(queues.begin("a", 4), None);
        assert_eq!(queues.finish(&"a"), Some(2));
        assert_eq!(queues.finish(&"b"), None);
        assert_eq!(queues.finish(&"a"), Some(4));
        assert_eq!(queues.finish(&"a"), None);
        assert_eq!(queues.begin("a", 5), Some(5));
    }
}
