//! The contract of a state store, for all stores. The modules test what is particular to one.

mod postgres;
mod sqlite;

use std::fmt::Debug;

use bytes::Bytes;
use futures::future::join_all;
use libprocess::Node;
use libprocess_cluster::FencingToken;
use libprocess_cluster::state::{
    Action, Due, Outcome, RECORD_BYTES_MAX, RowId, Sharing, SimulatedStore, StateError, StateStore, Write,
    from_url,
};

const FENCED: Outcome = Outcome::Fenced(None);
const BLANK: Outcome = Outcome::Claimed(None);

/// A node that uses a store.
struct User<'a> {
    store: &'a dyn StateStore,
    node: Node,
    id: String,
}

impl<'a> User<'a> {
    async fn open(store: &'a dyn StateStore, sharing: Sharing) -> Result<Self, StateError> {
        let node = Node::builder().start().await.unwrap();
        let id = store.open(&node, sharing).await?;
        Ok(Self { store, node, id })
    }

    async fn member(store: &'a dyn StateStore) -> Self {
        Self::open(store, Sharing::Members).await.unwrap()
    }

    async fn try_commit(&self, writes: &[Write]) -> Result<Vec<Outcome>, StateError> {
        self.store.commit(&self.node, writes).await
    }

    async fn commit(&self, writes: &[Write]) -> Vec<Outcome> {
        self.try_commit(writes).await.unwrap()
    }

    async fn write(&self, write: Write) -> Outcome {
        self.commit(&[write]).await.remove(0)
    }

    async fn due(&self, after: Option<&Due>, until: i64, limit: usize) -> Vec<Due> {
        self.store.due(&self.node, after, until, limit).await.unwrap()
    }
}

impl Drop for User<'_> {
    fn drop(&mut self) {
        self.store.close(&self.node);
    }
}

fn token(number: u64) -> FencingToken {
    format!("0-{number:x}-0").parse().unwrap()
}

fn row(key: &str) -> RowId {
    RowId { kind: "lots".to_owned(), key: key.to_owned() }
}

fn claim(key: &str, number: u64) -> Write {
    Write { row: row(key), token: token(number), action: Action::Claim }
}

fn save(key: &str, number: u64, serial: i64, record: impl Into<Bytes>) -> Write {
    Write { action: Action::Save { serial, record: record.into(), due: None }, ..claim(key, number) }
}

fn remind(key: &str, number: u64, at: i64) -> Write {
    Write { action: Action::Save { serial: 1, record: Bytes::new(), due: Some(at) }, ..claim(key, number) }
}

fn remove(key: &str, number: u64) -> Write {
    Write { action: Action::Remove, ..claim(key, number) }
}

fn claimed(record: impl Into<Bytes>) -> Outcome {
    Outcome::Claimed(Some(record.into()))
}

/// Returns text that a database cannot compress.
fn noise(length: usize, seed: u32) -> String {
    let numbers =
        std::iter::successors(Some(seed), |n| Some(n.wrapping_mul(1_664_525).wrapping_add(1_013_904_223)));
    numbers.take(length).map(|number| char::from((number >> 25) as u8)).collect()
}

/// Returns why a store does not open.
async fn refusal(store: &dyn StateStore, sharing: Sharing) -> StateError {
    User::open(store, sharing).await.err().expect("the store has opened")
}

#[track_caller]
fn assert_rejected(error: StateError, words: &str) {
    assert!(matches!(&error, StateError::Rejected(reason) if reason.contains(words)), "{error:?}");
}

#[track_caller]
fn assert_unavailable(result: Result<impl Debug, StateError>, words: &str) {
    assert!(matches!(&result, Err(StateError::Unavailable(reason)) if reason.contains(words)), "{result:?}");
}

/// Both stores are empty, and `neighbor` is another database.
async fn check_contract(store: &dyn StateStore, neighbor: &dyn StateStore) {
    let users = join_all((0..4).map(|_| User::member(store))).await;
    let user = &users[0];
    assert!(!user.id.is_empty() && user.id.chars().all(|c| c.is_ascii_alphanumeric()), "{}", user.id);
    assert!(users.iter().all(|other| other.id == user.id));
    assert_eq!(store.open(&user.node, Sharing::Members).await.as_ref(), Ok(&user.id));

    check_fencing(user, &users[1]).await;
    check_batches(user).await;
    check_names(user).await;
    check_limits(user).await;
    check_reminders(user).await;
    check_races(&users).await;

    let stranger = User::open(neighbor, Sharing::Alone).await.unwrap();
    assert_ne!(stranger.id, user.id);
    assert_eq!(stranger.write(claim("a", 1)).await, BLANK);
}

async fn check_fencing(old: &User<'_>, new: &User<'_>) {
    assert_eq!(old.write(save("a", 9, 1, "unclaimed")).await, FENCED);
    assert_eq!(old.write(claim("a", 9)).await, BLANK);
    assert_eq!(old.write(claim("a", 9)).await, Outcome::Fenced(Some(token(9))));
    assert_eq!(old.write(save("a", 9, 2, "second")).await, Outcome::Done);
    assert_eq!(old.write(save("a", 9, 2, "second")).await, Outcome::Done);
    assert_eq!(old.write(save("a", 9, 1, "late")).await, FENCED);
    assert_eq!(new.write(save("a", 16, 3, "unclaimed")).await, FENCED);

    assert_eq!(new.write(claim("a", 16)).await, claimed("second"));
    assert_eq!(old.write(claim("a", 10)).await, Outcome::Fenced(Some(token(16))));
    assert_eq!(old.write(save("a", 9, 3, "stale")).await, FENCED);
    assert_eq!(old.write(remove("a", 9)).await, FENCED);
    assert_eq!(new.write(claim("a", 17)).await, claimed("second"));
    assert_eq!(new.write(save("a", 17, 1, "")).await, Outcome::Done);
    assert_eq!(new.write(claim("a", 18)).await, claimed(""));

    assert_eq!(new.write(remove("a", 18)).await, Outcome::Done);
    assert_eq!(new.write(remove("a", 18)).await, Outcome::Done);
    assert_eq!(new.write(save("a", 18, 1, "late")).await, FENCED);
    assert_eq!(new.write(claim("a", 19)).await, BLANK);
    assert_eq!(new.write(claim("a", 20)).await, BLANK);
}

async fn check_batches(user: &User<'_>) {
    assert_eq!(user.commit(&[]).await, []);
    user.commit(&["b1", "b2", "b3", "b4", "b5"].map(|key| claim(key, 5))).await;
    user.write(save("b3", 5, 1, "three")).await;
    let mixed = [
        remove("b5", 5),
        claim("b6", 1),
        claim("b3", 6),
        save("b1", 4, 1, ""),
        claim("b4", 2),
        save("b2", 5, 1, ""),
    ];
    let expected =
        [Outcome::Done, BLANK, claimed("three"), FENCED, Outcome::Fenced(Some(token(5))), Outcome::Done];
    assert_eq!(user.commit(&mixed).await, expected);

    // Records of every size up to 1 KiB, in an order that is not that of the keys.
    let keys: Vec<_> = (0..1024).map(|number| format!("c{number}")).collect();
    let record = |index: usize| vec![index as u8; index];
    let claims = |number| keys.iter().map(|key| claim(key, number)).collect::<Vec<_>>();
    assert_eq!(user.commit(&claims(1)).await, vec![BLANK; 1024]);
    let saves: Vec<_> = keys.iter().enumerate().map(|(index, key)| save(key, 1, 1, record(index))).collect();
    assert_eq!(user.commit(&saves).await, vec![Outcome::Done; 1024]);
    assert!(user.commit(&claims(2)).await.into_iter().eq((0..1024).map(record).map(claimed)));
}

async fn check_names(user: &User<'_>) {
    let keys = ["", "\0", "d", "d\0", "d\0e", "d ", "D", "é", "e\u{301}", "🦀", "'\\%{},\"", "NULL"];
    user.commit(&keys.map(|key| claim(key, 1))).await;
    user.commit(&keys.map(|key| save(key, 1, 1, key))).await;
    assert_eq!(user.commit(&keys.map(|key| claim(key, 2))).await, keys.map(claimed));

    let of_kind =
        |kind: &str, write: Write| Write { row: RowId { kind: kind.to_owned(), ..write.row }, ..write };
    let square = |number| {
        [("x", "1"), ("x", "2"), ("y", "1"), ("y", "2")].map(|(kind, key)| of_kind(kind, claim(key, number)))
    };
    assert_eq!(user.commit(&square(2)).await, [BLANK; 4]);
    user.commit(&[of_kind("x", remove("1", 2)), of_kind("y", remove("2", 2))]).await;
    let kept = Outcome::Fenced(Some(token(2)));
    assert_eq!(user.commit(&square(1)).await, [BLANK, kept.clone(), kept, BLANK]);
}

async fn check_limits(user: &User<'_>) {
    let longest = RowId { kind: noise(1024, 1), key: noise(1024, 2) };
    let of_longest = |write| Write { row: longest.clone(), ..write };
    assert_eq!(
        user.commit(&[claim(&noise(9000, 3), 1), of_longest(claim("", 1))]).await,
        [Outcome::Refused, BLANK]
    );
    assert_eq!(user.write(of_longest(remind("", 1, 0))).await, Outcome::Done);
    assert_eq!(user.due(None, 0, 9).await, [Due { at: 0, row: longest.clone() }]);

    let too_large = Bytes::from(vec![7; RECORD_BYTES_MAX + 1]);
    let largest = too_large.slice(1..);
    user.commit(&[claim("e1", 1), claim("e2", 1)]).await;
    let writes =
        [save("e1", 1, 1, too_large), save("e2", 1, 0, ""), of_longest(save("", 1, 2, largest.clone()))];
    assert_eq!(user.commit(&writes).await, [Outcome::Refused, Outcome::Refused, Outcome::Done]);
    assert!(user.write(of_longest(claim("", 2))).await == claimed(largest));
}

async fn check_reminders(user: &User<'_>) {
    let sorted = [
        (i64::MIN, "r9"),
        (-1, "r8"),
        (5, "R"),
        (5, "r"),
        (5, "r\0"),
        (5, "r\0\0"),
        (5, "rz"),
        (5, "ré"),
        (6, "r0"),
        (i64::MAX, "r1"),
    ];
    user.commit(&sorted.map(|(_, key)| claim(key, 1))).await;
    user.commit(&sorted.map(|(at, key)| remind(key, 1, at))).await;
    let expected = sorted.map(|(at, key)| Due { at, row: row(key) });
    assert_eq!(user.due(None, i64::MAX, usize::MAX).await, expected);
    assert_eq!(user.due(None, 5, 100).await, expected[..8]);
    assert_eq!(user.due(None, 5, 0).await, []);
    assert_eq!(user.due(expected.last(), 5, 100).await, []);
    for (index, after) in expected.iter().enumerate() {
        let rest = &expected[index + 1..];
        assert_eq!(user.due(Some(after), i64::MAX, 2).await, rest[..rest.len().min(2)]);
    }

    // A claim and a fenced save keep the reminder. A save replaces it, and a removal ends it.
    let changes =
        [claim("r9", 2), remind("r8", 2, 9), save("R", 1, 2, ""), remove("r", 1), remind("r1", 1, 0)];
    user.commit(&changes).await;
    let keys: Vec<_> = user.due(None, 5, 4).await.into_iter().map(|due| due.row.key).collect();
    assert_eq!(keys, ["r9", "r8", "r1", "r\0"]);
}

/// All users take the same keys from each other at once, and mix claims with saves.
async fn check_races(users: &[User<'_>]) {
    for round in 0..8 {
        let keys: Vec<_> = (0..64).map(|number| format!("race{round}-{number}")).collect();
        let racing = users.iter().zip(1..).map(async |(user, number)| {
            let mut claims: Vec<_> = keys.iter().map(|key| claim(key, number)).collect();
            claims.rotate_left(16 * number as usize % 64);
            let (first, second) = claims.split_at(32);
            let saves = |claims: &[Write]| -> Vec<_> {
                claims.iter().map(|claim| save(&claim.row.key, number, 1, number.to_string())).collect()
            };
            let mut outcomes = user.commit(first).await;
            outcomes.extend(user.commit(&[second, &saves(first)].concat()).await.drain(..32));
            user.commit(&saves(second)).await;
            for outcome in outcomes {
                match outcome {
                    Outcome::Claimed(record) => assert!(record < Some(number.to_string().into())),
                    Outcome::Fenced(holder) => assert!(holder > Some(token(number))),
                    outcome => panic!("a claim has ended with {outcome:?}"),
                }
            }
        });
        join_all(racing).await;
        let claims: Vec<_> = keys.iter().map(|key| claim(key, 100)).collect();
        assert_eq!(users[0].commit(&claims).await, vec![claimed(users.len().to_string()); 64]);
    }
}

/// `one` and `other` are separate stores for the same database.
async fn check_exclusion(one: &dyn StateStore, other: &dyn StateStore) {
    let alone = User::open(one, Sharing::Alone).await.unwrap();
    assert_eq!(one.open(&alone.node, Sharing::Alone).await.as_ref(), Ok(&alone.id));
    let refusals =
        [refusal(one, Sharing::Alone), refusal(other, Sharing::Alone), refusal(other, Sharing::Members)];
    for error in join_all(refusals).await {
        assert_rejected(error, "no lease store");
    }
    assert_eq!(alone.write(claim("alone", 1)).await, BLANK);
    one.close(&alone.node);
    assert_rejected(alone.try_commit(&[]).await.unwrap_err(), "closed");

    let first = User::member(other).await;
    let second = User::member(other).await;
    drop(first);
    assert_rejected(refusal(one, Sharing::Alone).await, "no lease store");
    drop(second);
    assert_eq!(User::open(one, Sharing::Alone).await.unwrap().id, alone.id);
}

#[tokio::test]
async fn simulated_store_keeps_the_contract() {
    let stores = [SimulatedStore::new(), SimulatedStore::new()];
    for store in &stores {
        store.serve(&Node::builder().start().await.unwrap());
    }
    check_contract(&stores[0], &stores[1]).await;
}

#[tokio::test]
async fn simulated_store_refuses_writes_and_keeps_its_rows_through_a_restart() {
    let store = SimulatedStore::new();
    assert_unavailable(Err::<(), _>(refusal(&store, Sharing::Members).await), "no node serves it");
    let server = Node::builder().start().await.unwrap();
    store.serve(&server);
    let user = User::member(&store).await;
    user.write(claim("a", 1)).await;
    user.write(save("a", 1, 1, "kept")).await;
    store.refuse_writes(true);
    assert_unavailable(user.try_commit(&[remove("a", 1)]).await, "refuses writes");
    assert_eq!(store.commits(), 2);
    assert_eq!(store.rows(), 1);
    assert_eq!(store.record("lots", "a"), Some("kept".into()));

    store.refuse_writes(false);
    server.shutdown().await;
    store.serve(&Node::builder().start().await.unwrap());
    assert_eq!(User::member(&store).await.id, user.id);
    assert_eq!(user.write(claim("a", 2)).await, claimed("kept"));
}

#[test]
fn invalid_urls_are_refused() {
    for url in
        ["", "state.db", "mysql://db", "sqlite:", "sqlite::memory:", "sqlite:a?mode=rwc", "postgres:db"]
    {
        assert!(matches!(from_url(url), Err(StateError::InvalidUrl(_))), "{url}");
    }
}
