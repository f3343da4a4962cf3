//! Tests of the supervisor's state machine, without actors.

use std::time::Duration;

use super::*;
use crate::supervision::Backoff;

fn at(secs: u64) -> Time {
    Time::EPOCH + Duration::from_secs(secs)
}

fn panicked() -> Exit {
    Exit::Panicked("oops".into())
}

/// Returns all effects that are due at `now`.
fn effects(plan: &mut Plan, now: Time) -> Vec<Effect> {
    std::iter::from_fn(|| next(plan, now)).collect()
}

/// Returns the next effect, for children that start at once.
fn next(plan: &mut Plan, now: Time) -> Option<Effect> {
    match plan.next(now)? {
        Effect::StartInOrder(key) => {
            plan.started(key);
            Some(Effect::Start(key))
        }
        Effect::StartupFinished(outcome) => {
            assert_eq!(outcome, Ok(()));
            next(plan, now)
        }
        effect => Some(effect),
    }
}

/// Returns a plan with one running child per character: `p` is permanent, `t` is transient, and any other is
/// temporary.
fn running(strategy: Strategy, kinds: &str) -> Plan {
    let mut plan = Plan::new(strategy);
    for kind in kinds.chars() {
        let restart = match kind {
            'p' => Restart::Permanent,
            't' => Restart::Transient,
            _ => Restart::Temporary,
        };
        plan.add_initial(kind.to_string(), restart, at(0));
    }
    let started: Vec<_> = (0..kinds.len() as Key).map(Effect::Start).collect();
    assert_eq!(effects(&mut plan, at(0)), started);
    plan
}

#[test]
fn restart_depends_on_the_policy_and_the_exit_reason() {
    for (kind, exit, again) in [
        ("p", Exit::Normal, true),
        ("p", panicked(), true),
        ("t", Exit::Normal, false),
        ("t", panicked(), true),
        ("t", Exit::Failed("x".into()), true),
        ("-", Exit::Normal, false),
        ("-", panicked(), false),
    ] {
        let mut plan = running(Strategy::OneForOne, kind);
        plan.ended(0, &exit, at(1));
        let expected = if again { Effect::Start(0) } else { Effect::Forget(0) };
        assert_eq!(effects(&mut plan, at(1)), [expected], "{kind} {exit}");
    }
}

/// Returns all effects that are due, reporting an immediate exit for each child that is asked to stop.
fn effects_with_ends(plan: &mut Plan, now: Time) -> Vec<Effect> {
    let mut all = Vec::new();
    while let Some(effect) = next(plan, now) {
        if let Effect::End(key) = effect {
            assert_eq!(plan.next(now), None, "children stop one at a time");
            plan.ended(key, &panicked(), now);
        }
        all.push(effect);
    }
    all
}

#[test]
fn strategies_restart_one_all_or_the_later_children() {
    use Effect::{End, Forget, Start};
    for (strategy, expected) in [
        (Strategy::OneForOne, vec![Start(1)]),
        (
            Strategy::OneForAll,
            vec![End(4), End(3), Forget(3), End(2), End(0), Start(0), Start(1), Start(2), Start(4)],
        ),
        (Strategy::RestForOne, vec![End(4), End(3), Forget(3), End(2), Start(1), Start(2), Start(4)]),
    ] {
        let mut plan = running(strategy, "ppt-p");
        plan.pace.limit = Some(Limit { restarts_max: 1, within: Duration::from_secs(10) });
        plan.ended(1, &panicked(), at(1));
        let all = effects_with_ends(&mut plan, at(1));
        assert_eq!(all, expected, "{strategy:?}");
        assert_eq!(plan.restarts.len(), 1, "stopped siblings do not count as restarts");
    }
}

#[test]
fn backoff_delays_all_children_that_restart_together() {
    let mut plan = running(Strategy::OneForAll, "pp");
    plan.pace.backoff = Some(Backoff::exponential(Duration::from_secs(10), Duration::from_secs(60)));
    plan.ended(1, &panicked(), at(1));
    assert_eq!(effects_with_ends(&mut plan, at(1)), [Effect::End(0), Effect::Wake(at(11))]);
    assert_eq!(effects(&mut plan, at(10)), [], "the wakeup is already scheduled");
    assert_eq!(effects(&mut plan, at(11)), [Effect::Start(0), Effect::Start(1)]);
}

#[test]
fn failure_during_a_restart_extends_it_to_more_children() {
    let mut plan = running(Strategy::RestForOne, "pppp");
    plan.ended(2, &panicked(), at(1));
    assert_eq!(effects(&mut plan, at(1)), [Effect::End(3)]);
    plan.ended(0, &panicked(), at(1));
    plan.ended(3, &Exit::Normal, at(1));
    let all = effects_with_ends(&mut plan, at(1));
    assert_eq!(all[..2], [Effect::End(1), Effect::Start(0)]);
    assert_eq!(all[2..], [Effect::Start(1), Effect::Start(2), Effect::Start(3)]);
}

#[test]
fn backoff_grows_and_resets_after_a_stable_run() {
    let mut plan = running(Strategy::OneForOne, "p");
    plan.pace.backoff = Some(Backoff::exponential(Duration::from_secs(1), Duration::from_secs(8)));
    let mut now = at(0);
    let mut fail = |plan: &mut Plan, after: u64| {
        now += Duration::from_secs(after);
        plan.ended(0, &panicked(), now);
        let effects = effects(plan, now);
        let [Effect::Wake(until)] = effects[..] else { panic!("{effects:?}") };
        let wait = until - now;
        now = until;
        assert_eq!(plan.next(now), Some(Effect::Start(0)));
        wait.as_secs()
    };
    // Each pair is the child's run time and the expected delay, in seconds.
    for (ran, expected) in [(0, 1), (7, 2), (0, 4), (0, 8), (0, 8), (8, 1), (0, 2)] {
        assert_eq!(fail(&mut plan, ran), expected);
    }
}

#[test]
fn exceeding_the_intensity_stops_all_in_reverse_and_names_the_child() {
    let mut plan = running(Strategy::OneForOne, "ptp");
    plan.pace.backoff = Some(Backoff::none());
    plan.pace.limit = Some(Limit { restarts_max: 2, within: Duration::from_secs(10) });
    // The first restart has left the period by the time of the last one.
    for secs in [1, 12, 22] {
        plan.ended(1, &panicked(), at(secs));
        assert_eq!(effects(&mut plan, at(secs)), [Effect::Start(1)]);
    }
    plan.ended(1, &Exit::Failed("no disk".into()), at(22));
    let all = effects_with_ends(&mut plan, at(22));
    let [Effect::Forget(1), Effect::End(2), Effect::Forget(2), Effect::End(0), Effect::Forget(0), last] =
        &all[..]
    else {
        panic!("{all:?}")
    };
    let Effect::Finish(Some(error)) = last else { panic!("{last:?}") };
    assert_eq!((error.child.as_str(), &error.last), ("t", &Exit::Failed("no disk".into())));
    assert_eq!(
        error.to_string(),
        "exceeded the limit of 2 restarts within 10s; child 't' exited last: no disk"
    );
    assert_eq!(plan.next(at(99)), None);
}

#[test]
fn stop_cancels_pending_restarts() {
    let mut plan = running(Strategy::OneForAll, "ppp");
    plan.pace.backoff = Some(Backoff::exponential(Duration::from_secs(1), Duration::from_secs(8)));
    plan.ended(1, &panicked(), at(1));
    assert_eq!(effects(&mut plan, at(1)), [Effect::End(2)]);
    plan.stop();
    assert_eq!(plan.next(at(1)), Some(Effect::Forget(1)));
    assert_eq!(plan.next(at(1)), None, "child 2 is still stopping");
    plan.ended(2, &Exit::Normal, at(1));
    let late = plan.add("late".into(), Restart::Permanent, at(1));
    let all = effects_with_ends(&mut plan, at(1));
    let expected =
        [Effect::Forget(2), Effect::Forget(late), Effect::End(0), Effect::Forget(0), Effect::Finish(None)];
    assert_eq!(all, expected);
}

#[test]
fn stopped_child_is_not_restarted() {
    let mut plan = running(Strategy::OneForOne, "pp");
    plan.end(0);
    assert_eq!(effects(&mut plan, at(1)), [Effect::End(0)]);
    plan.ended(1, &panicked(), at(1));
    assert_eq!(
        effects(&mut plan, at(1)),
        [Effect::Start(1)],
        "the restart does not wait for the stopping child"
    );
    plan.ended(0, &panicked(), at(2));
    assert_eq!(effects(&mut plan, at(2)), [Effect::Forget(0)]);
    assert_eq!(plan.state(0), None);
}

#[test]
fn child_added_during_the_startup_waits_only_if_it_depends_on_the_others() {
    for (strategy, waits) in [(Strategy::OneForOne, false), (Strategy::RestForOne, true)] {
        let mut plan = Plan::new(strategy);
        let [first, second] = ["a", "b"].map(|name| plan.add_initial(name.into(), Restart::Permanent, at(0)));
        assert_eq!(plan.next(at(0)), Some(Effect::StartInOrder(first)));
        let added = plan.add("added".into(), Restart::Permanent, at(0));
        assert_eq!(plan.next(at(0)), (!waits).then_some(Effect::Start(added)));
        assert_eq!(plan.next(at(0)), None);
        plan.started(first);
        assert_eq!(plan.next(at(1)), Some(Effect::StartInOrder(second)));
        plan.started(second);
        assert_eq!(plan.next(at(2)), Some(Effect::StartupFinished(Ok(()))));
        assert_eq!(plan.next(at(2)), waits.then_some(Effect::Start(added)));
    }
}
