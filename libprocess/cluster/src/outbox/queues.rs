//! The tells of each key, their limits, and the asks that wait behind them. This module has no clock or I/O.

use std::collections::{BTreeMap, VecDeque};

use bytes::Bytes;
use libprocess::Time;

use crate::envelope::Urgency;
use crate::handle::{KeyId, Obstacle};

const NODE_MAX: Size = Size { tells: 1 << 17, bytes: 64 << 20 };
const KEY_MAX: Size = Size { tells: 1 << 14, bytes: 8 << 20 };

/// From this size of all queues together, the rest is kept for keys with short queues. However many keys are
/// stuck, it then takes hundreds more to fill the node.
const NODE_CROWDED: Size = Size { tells: NODE_MAX.tells / 2, bytes: NODE_MAX.bytes / 2 };
const KEY_CROWDED_MAX: Size = Size { tells: 64, bytes: 64 << 10 };

/// A batch takes no further tell beyond this many bytes of payload.
const BATCH_BYTES_MAX: usize = 256 << 10;

#[derive(Clone)]
pub(crate) struct Tell {
    pub(crate) name: &'static str,
    pub(crate) payload: Bytes,
    pub(crate) queued_at: Time,
}

#[derive(Debug, Clone, Copy, Default)]
struct Size {
    tells: usize,
    bytes: usize,
}

impl Size {
    fn reaches(self, limit: Self) -> bool {
        self.tells >= limit.tells || self.bytes >= limit.bytes
    }

    fn add(&mut self, tell: &Tell) {
        self.tells += 1;
        self.bytes += tell.payload.len();
    }

    fn subtract(&mut self, tell: &Tell) {
        self.tells -= 1;
        self.bytes -= tell.payload.len();
    }
}

/// `W` wakes an ask.
pub(super) struct Queues<W> {
    /// No queue is empty. A tell stays in its queue while it is in flight.
    by_key: BTreeMap<KeyId, Queue<W>>,
    size: Size,
    /// The number of asks so far that have had to wait.
    waits: u64,
}

struct Queue<W> {
    tells: VecDeque<Tell>,
    size: Size,
    /// The number of tells that have left the queue.
    finished: u64,
    /// By the number of their [`Place`].
    asks: BTreeMap<u64, WaitingAsk<W>>,
    /// How many of them are [`Urgency::Awaited`].
    awaited_asks: usize,
    /// Why the first tell has last been refused.
    obstacle: Option<Obstacle>,
}

struct WaitingAsk<W> {
    /// The value of `finished` at which it may go.
    turn: u64,
    urgency: Urgency,
    waker: W,
}

/// The place of an ask behind tells.
#[derive(Clone, Copy)]
pub(super) struct Place(u64);

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Pushed {
    First,
    Behind,
    Refused,
}

/// What remains of a queue after tells have finished.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Rest {
    Nothing,
    Tells,
}

impl<W> Default for Queues<W> {
    fn default() -> Self {
        Self { by_key: BTreeMap::new(), size: Size::default(), waits: 0 }
    }
}

impl<W> Queue<W> {
    fn new() -> Self {
        Self {
            tells: VecDeque::with_capacity(1),
            size: Size::default(),
            finished: 0,
            asks: BTreeMap::new(),
            awaited_asks: 0,
            obstacle: None,
        }
    }

    fn push(&mut self, tell: Tell) {
        self.size.add(&tell);
        self.tells.push_back(tell);
    }

    fn remove_ask(&mut self, number: u64) -> Option<W> {
        let ask = self.asks.remove(&number)?;
        self.awaited_asks -= usize::from(ask.urgency == Urgency::Awaited);
        Some(ask.waker)
    }
}

impl<W> Queues<W> {
    /// Returns the number of tells.
    pub(super) fn len(&self) -> usize {
        self.size.tells
    }

    pub(super) fn has_tells(&self, id: &KeyId) -> bool {
        self.by_key.contains_key(id)
    }

    pub(super) fn push(&mut self, id: &KeyId, tell: Tell) -> Pushed {
        let key_max = if self.size.reaches(NODE_CROWDED) { KEY_CROWDED_MAX } else { KEY_MAX };
        let queue = self.by_key.get_mut(id);
        if self.size.reaches(NODE_MAX) || queue.as_ref().is_some_and(|queue| queue.size.reaches(key_max)) {
            return Pushed::Refused;
        }
        self.size.add(&tell);
        if let Some(queue) = queue {
            queue.push(tell);
            return Pushed::Behind;
        }
        self.by_key.entry(id.clone()).or_insert_with(Queue::new).push(tell);
        Pushed::First
    }

    /// Puts an ask behind the tells of a key, if there are any.
    pub(super) fn wait(&mut self, id: &KeyId, urgency: Urgency, waker: W) -> Option<Place> {
        let queue = self.by_key.get_mut(id)?;
        let turn = queue.finished + queue.tells.len() as u64;
        self.waits += 1;
        queue.asks.insert(self.waits, WaitingAsk { turn, urgency, waker });
        queue.awaited_asks += usize::from(urgency == Urgency::Awaited);
        Some(Place(self.waits))
    }

    pub(super) fn withdraw(&mut self, id: &KeyId, place: Place) -> Option<W> {
        self.by_key.get_mut(id)?.remove_ask(place.0)
    }

    /// Returns up to `count` of the first tells of a key, which are as urgent as the asks behind them.
    pub(super) fn batch(&self, id: &KeyId, count: usize) -> (Vec<Tell>, Urgency) {
        let Some(queue) = self.by_key.get(id) else { return (Vec::new(), Urgency::Deferrable) };
        let mut tells = Vec::with_capacity(count.min(queue.tells.len()));
        let mut bytes = 0;
        for tell in queue.tells.iter().take(count) {
            bytes += tell.payload.len();
            if bytes > BATCH_BYTES_MAX && !tells.is_empty() {
                break;
            }
            tells.push(tell.clone());
        }
        let urgency = if queue.awaited_asks > 0 {
            Urgency::Awaited
        } else if queue.asks.is_empty() {
            Urgency::Deferrable
        } else {
            Urgency::Ordinary
        };
        (tells, urgency)
    }

    /// Removes the first `count` tells of a key, and returns the asks whose turn has come.
    pub(super) fn finish(&mut self, id: &KeyId, count: usize) -> (Vec<W>, Rest) {
        let Some(queue) = self.by_key.get_mut(id) else { return (Vec::new(), Rest::Nothing) };
        for tell in queue.tells.drain(..count) {
            queue.size.subtract(&tell);
            self.size.subtract(&tell);
        }
        queue.finished += count as u64;
        queue.obstacle = None;
        let mut due = Vec::new();
        while let Some((&number, _)) =
            queue.asks.first_key_value().filter(|(_, ask)| ask.turn <= queue.finished)
        {
            due.extend(queue.remove_ask(number));
        }
        if !queue.tells.is_empty() {
            return (due, Rest::Tells);
        }
        self.by_key.remove(id);
        (due, Rest::Nothing)
    }

    pub(super) fn obstacle(&self, id: &KeyId) -> Option<Obstacle> {
        self.by_key.get(id)?.obstacle.clone()
    }

    pub(super) fn set_obstacle(&mut self, id: &KeyId, obstacle: Obstacle) {
        if let Some(queue) = self.by_key.get_mut(id) {
            queue.obstacle = Some(obstacle);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn key(number: usize) -> KeyId {
        KeyId { kind: "kind".into(), key: number.to_string().into() }
    }

    fn tell(bytes: usize) -> Tell {
        Tell { name: "", payload: vec![0; bytes].into(), queued_at: Time::EPOCH }
    }

    /// Returns how many tells the key has taken.
    fn fill(queues: &mut Queues<()>, number: usize, tell: &Tell) -> usize {
        let id = key(number);
        (0..).take_while(|_| queues.push(&id, tell.clone()) != Pushed::Refused).count()
    }

    #[test]
    fn stuck_keys_leave_room_for_the_others_until_there_are_hundreds() {
        for (tell, first, stuck_max) in [(tell(0), 16_384, 4 + 1024), (tell(64 << 10), 128, 4 + 512)] {
            let mut queues = Queues::default();
            assert_eq!(fill(&mut queues, 0, &tell), first);
            let refused = (1..).find(|number| fill(&mut queues, *number, &tell) == 0);
            assert_eq!(refused, Some(stuck_max));
        }
    }

    #[test]
    fn ask_waits_for_the_earlier_tells_only_and_lends_them_its_urgency() {
        let mut queues = Queues::default();
        let id = key(0);
        assert!(queues.wait(&id, Urgency::Ordinary, "early").is_none());
        assert_eq!(queues.push(&id, tell(1)), Pushed::First);
        assert_eq!(queues.batch(&id, 1).1, Urgency::Deferrable);
        queues.wait(&id, Urgency::Ordinary, "first");
        assert_eq!(queues.push(&id, tell(1)), Pushed::Behind);
        queues.wait(&id, Urgency::Ordinary, "second");
        let expired = queues.wait(&id, Urgency::Awaited, "expired").unwrap();
        assert_eq!(queues.batch(&id, 1).1, Urgency::Awaited);
        assert_eq!(queues.withdraw(&id, expired), Some("expired"));
        assert_eq!(queues.batch(&id, 1).1, Urgency::Ordinary);
        assert_eq!(queues.finish(&id, 1), (vec!["first"], Rest::Tells));
        assert_eq!(queues.finish(&id, 1), (vec!["second"], Rest::Nothing));
        assert!(!queues.has_tells(&id));
    }

    #[test]
    fn batch_is_limited_in_bytes_but_takes_one_tell_of_any_size() {
        let mut queues = Queues::<()>::default();
        let id = key(0);
        for bytes in [BATCH_BYTES_MAX + 1, BATCH_BYTES_MAX - 1, 1, 1] {
            queues.push(&id, tell(bytes));
        }
        assert_eq!(queues.batch(&id, 9).0.len(), 1);
        queues.finish(&id, 1);
        assert_eq!(queues.batch(&id, 9).0.len(), 2);
    }
}
