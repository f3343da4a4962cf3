use std::collections::BTreeMap;

use proptest::prelude::*;
use stout::interval::IntervalSet;

use crate::{Action, Actions, Change, Performed, Replica, Request, Response, Status, Value};

#[derive(Default)]
struct Stored(BTreeMap<u64, Action>);

impl Actions for Stored {
    type Error = u64;

    fn read(&self, position: u64) -> Result<Action, u64> {
        self.0.get(&position).cloned().ok_or(position)
    }
}

/// A replica with its disk.
struct Node {
    replica: Replica,
    stored: Stored,
    changes: Vec<Change>,
}

impl Node {
    fn voting() -> Self {
        let mut replica = Replica::default();
        let changes = vec![replica.update(Status::Voting, 0)];
        Self { replica, stored: Stored::default(), changes }
    }

    fn ask(&mut self, request: Request) -> Option<Response> {
        let mut changes = Vec::new();
        let response = self.replica.handle(request, &self.stored, &mut changes).unwrap();
        for change in &changes {
            match change {
                Change::Action(action) => drop(self.stored.0.insert(action.position, action.clone())),
                Change::Learned { position } => {
                    let action = self.stored.0.get_mut(position).unwrap();
                    action.performed.as_mut().unwrap().learned = true;
                }
                Change::Truncated { to } => self.stored.0 = self.stored.0.split_off(to),
                Change::Metadata(_) => {}
            }
        }
        self.changes.extend(changes);
        response
    }

    fn restarted(&self) -> Replica {
        let mut replica = Replica::default();
        self.changes.iter().for_each(|change| replica.restore(change));
        replica
    }
}

fn promise(proposal: u64, position: impl Into<Option<u64>>) -> Request {
    Request::Promise { proposal, position: position.into() }
}

fn entry(text: &'static str) -> Value {
    Value::Append(text.as_bytes().into())
}

fn write(proposal: u64, position: u64, text: &'static str) -> Request {
    Request::Write { proposal, position, value: entry(text) }
}

fn learned(position: u64, value: Value) -> Request {
    Request::Learned(Action::learned(position, 1, value))
}

#[test]
fn responses_match_mesos() {
    let promised = |proposal, position| Some(Response::Promised { proposal, position, action: None });
    let found =
        |proposal, position, action| Some(Response::Promised { proposal, position, action: Some(action) });
    let unlearned = |promised, proposal, text| Action {
        position: 1,
        promised,
        performed: Some(Performed { proposal, value: entry(text), learned: false }),
    };
    let mut node = Node::voting();
    for (request, response) in [
        (promise(3, None), promised(3, 0)),
        (promise(3, None), Some(Response::PromiseRefused { promised: 3 })),
        (write(2, 1, "a"), Some(Response::WriteRefused { promised: 3, position: 1 })),
        (write(3, 1, "b"), Some(Response::Written { proposal: 3, position: 1 })),
        (write(3, 1, "b"), Some(Response::Written { proposal: 3, position: 1 })),
        (promise(3, 1), Some(Response::PromiseRefused { promised: 3 })),
        (promise(5, 1), found(5, 1, unlearned(3, 3, "b"))),
        (write(4, 1, "c"), Some(Response::WriteRefused { promised: 5, position: 1 })),
        (write(5, 1, "d"), Some(Response::Written { proposal: 5, position: 1 })),
        (promise(3, 4), Some(Response::PromiseRefused { promised: 3 })),
        (promise(4, 4), promised(4, 4)),
        (promise(4, None), promised(4, 4)),
        (Request::Recover, Some(Response::Status { status: Status::Voting, range: Some((0, 4)) })),
        (Request::Learned(Action::learned(1, 5, entry("d"))), None),
        (promise(1, 1), found(1, 1, Action::learned(1, 5, entry("d")))),
        (write(9, 1, "e"), None),
        (write(4, 1, "e"), Some(Response::WriteRefused { promised: 5, position: 1 })),
    ] {
        assert_eq!(node.ask(request.clone()), response, "{request:?}");
    }
    assert_eq!(node.replica.missing(0..=5), [0..=0, 2..=5].into_iter().collect());
}

#[test]
fn non_voting_replica_accepts_only_learned_actions() {
    for status in [Status::Empty, Status::Starting, Status::Recovering] {
        let mut node = Node::voting();
        node.replica.update(status, 0);
        assert_eq!(node.ask(promise(1, None)), Some(Response::PromiseIgnored));
        assert_eq!(node.ask(promise(1, 1)), Some(Response::PromiseIgnored));
        assert_eq!(node.ask(write(1, 1, "a")), Some(Response::WriteIgnored { position: 1 }));
        assert_eq!(node.ask(Request::Recover), Some(Response::Status { status, range: None }));
        assert_eq!(node.ask(learned(1, entry("a"))), None);
        assert_eq!(node.replica.missing(0..=1), IntervalSet::from(0..=0));
    }
}

#[test]
fn truncation_takes_effect_once_learned() {
    let mut node = Node::voting();
    for position in 0..=9 {
        node.ask(learned(position, entry("x")));
    }
    node.ask(Request::Write { proposal: 1, position: 10, value: Value::Truncate { to: 5 } });
    assert_eq!(node.replica.begin(), 0);
    node.ask(learned(10, Value::Truncate { to: 5 }));
    assert_eq!((node.replica.begin(), node.replica.end()), (5, 10));
    assert_eq!(node.stored.0.keys().next(), Some(&5));
    let Some(Response::Promised { action: Some(action), .. }) = node.ask(promise(0, 4)) else { panic!() };
    assert!(action.is_tombstone());
    assert_eq!(node.ask(write(9, 4, "late")), None);
    assert!(node.replica.missing(0..=10).is_empty());

    // Another replica learns of the truncation from the tombstone.
    let mut behind = Node::voting();
    behind.ask(write(1, 2, "x"));
    behind.ask(Request::Learned(action));
    assert_eq!(behind.replica.begin(), 5);
    assert_eq!(behind.replica.missing(0..=6), IntervalSet::from(5..=6));
    assert_eq!(behind.restarted(), behind.replica);
}

#[test]
fn demoted_coordinator_is_rejected_at_truncated_position() {
    let mut node = Node::voting();
    node.ask(promise(3, None));
    node.ask(learned(10, Value::Truncate { to: 5 }));
    assert_eq!(node.ask(write(2, 4, "late")), Some(Response::WriteRefused { promised: 3, position: 4 }));
    assert_eq!(node.ask(write(3, 4, "twice")), None);
}

fn requests() -> impl Strategy<Value = Vec<Request>> {
    let value = prop_oneof![
        4 => Just(Value::Append("x".into())),
        1 => (0..12u64).prop_map(|to| Value::Truncate { to }),
        1 => any::<bool>().prop_map(|tombstone| Value::Nop { tombstone }),
    ];
    let request =
        (0..4u8, 0..9u64, 0..12u64, value).prop_map(|(kind, proposal, position, value)| match kind {
            0 => promise(proposal, None),
            1 => promise(proposal, position),
            2 => Request::Write { proposal, position, value },
            _ => Request::Learned(Action::learned(position, proposal, value)),
        });
    prop::collection::vec(request, 0..60)
}

proptest! {
    #[test]
    fn replaying_stored_changes_restores_the_replica(requests in requests()) {
        let mut node = Node::voting();
        for request in requests {
            node.ask(request);
            prop_assert_eq!(&node.restarted(), &node.replica);
        }
    }

    #[test]
    fn promises_are_kept(requests in requests(), proposal in 1..9u64, position in 0..12u64) {
        let mut node = Node::voting();
        for request in [promise(proposal, None), promise(proposal + 1, position)] {
            let promised = matches!(node.ask(request), Some(Response::Promised { .. }));
            prop_assert!(promised);
        }
        for request in requests {
            let lower = match &request {
                Request::Write { proposal: of, position: at, .. } => {
                    *of < if *at == position { proposal + 1 } else { proposal }
                }
                _ => false,
            };
            let response = node.ask(request);
            let written = matches!(response, Some(Response::Written { .. }));
            prop_assert!(!lower || !written, "{:?}", response);
        }
    }

    #[test]
    fn learned_values_are_never_overwritten(requests in requests(), position in 0..12u64) {
        let mut node = Node::voting();
        node.ask(learned(position, entry("kept")));
        for request in requests {
            node.ask(request);
        }
        let kept = node.stored.0.get(&position).and_then(|action| action.performed.clone());
        prop_assert!(position < node.replica.begin() || kept.unwrap().value == entry("kept"));
    }
}
