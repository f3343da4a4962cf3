use std::collections::BTreeSet;

use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};

use super::*;

const GRACE: u64 = 30;
const LIMIT: u64 = 100;
const TIMED_OUT: (TaskState, Option<Reason>) =
    (TaskState::TaskFailed, Some(Reason::MaxCompletionTimeReached));

fn secs(seconds: u64) -> Duration {
    Duration::from_secs(seconds)
}

fn info(seconds: u64) -> DurationInfo {
    DurationInfo { nanoseconds: secs(seconds).as_nanos() as i64 }
}

fn started() -> Input {
    Input::Started { data: None, check_status: None }
}

fn exited(code: i32) -> Input {
    Input::Exited(Exit {
        is_success: code == 0,
        code: Some(code),
        message: format!("exit {code}"),
        failure_reason: Some(Reason::CommandExecutorFailed),
        verdict: Verdict::default(),
    })
}

/// An executor with a virtual clock, which records the effects.
struct Run {
    life: Lifecycle,
    now: Time,
    timers: BTreeSet<Time>,
    effects: Vec<(i64, Effect)>,
}

impl Run {
    fn waiting(has_limit: bool, keys: &[&str]) -> Self {
        let mut task = TaskInfo {
            kill_policy: Some(KillPolicy { grace_period: Some(info(GRACE)) }),
            max_completion_time: has_limit.then(|| info(LIMIT)),
            ..TaskInfo::default()
        };
        for key in keys {
            labels::add(&mut task.labels, key, "true");
        }
        let life = Lifecycle::new(&task, &"executor".into(), true, secs(3));
        Self { life, now: Time::EPOCH, timers: BTreeSet::new(), effects: Vec::new() }
    }

    fn running(has_limit: bool, keys: &[&str]) -> Self {
        let mut run = Self::waiting(has_limit, keys);
        run.apply(Input::Starting).apply(started());
        run
    }

    fn apply(&mut self, input: Input) -> &mut Self {
        for effect in self.life.apply(input, self.now) {
            if let Effect::WakeAt(time) = effect {
                assert!(time >= self.now);
                self.timers.insert(time);
            }
            self.effects.push((self.now.as_secs(), effect));
        }
        self
    }

    fn wait(&mut self, seconds: u64) -> &mut Self {
        let end = self.now + secs(seconds);
        while let Some(time) = self.timers.first().copied().filter(|time| *time <= end) {
            self.timers.remove(&time);
            self.now = time;
            self.apply(Input::Wake);
        }
        self.now = end;
        self
    }

    fn signals(&self) -> Vec<(i64, Signal)> {
        let signal = |(time, effect): &(i64, Effect)| match effect {
            Effect::Signal(signal) => Some((*time, *signal)),
            _ => None,
        };
        self.effects.iter().filter_map(signal).collect()
    }

    fn statuses(&self) -> Vec<&TaskStatus> {
        let statuses = self.effects.iter().filter_map(|(_, effect)| match effect {
            Effect::Update(status) | Effect::End(status) => Some(status),
            _ => None,
        });
        statuses.collect()
    }

    fn states(&self) -> Vec<TaskState> {
        self.statuses().iter().map(|status| status.state()).collect()
    }

    fn last(&self) -> (TaskState, Option<Reason>) {
        let status = self.statuses().pop().unwrap();
        (status.state(), status.reason.map(|_| status.reason()))
    }
}

#[test]
fn terminal_state_follows_from_the_kill_and_the_exit_code() {
    for (is_killed, code, expected) in [
        (false, 0, (TaskState::TaskFinished, None)),
        (false, 1, (TaskState::TaskFailed, Some(Reason::CommandExecutorFailed))),
        (true, 0, (TaskState::TaskKilled, None)),
        (true, 1, (TaskState::TaskKilled, None)),
    ] {
        let mut run = Run::running(false, &[]);
        if is_killed {
            run.apply(Input::Kill(None));
        }
        assert_eq!(run.apply(exited(code)).last(), expected);
    }
}

#[test]
fn verdict_of_the_agent_takes_precedence() {
    let (state, reason) = (TaskState::TaskFailed, Reason::ContainerLimitationMemory);
    let verdict = Verdict { state: Some(state.into()), reason: Some(reason.into()), limitation: None };
    let mut run = Run::running(false, &[]);
    run.apply(Input::Kill(None)).apply(Input::Exited(Exit { verdict, ..Exit::default() }));
    assert_eq!(run.last(), (state, Some(reason)));
}

#[test]
fn grace_period_is_that_of_the_call_the_task_or_the_executor() {
    for (of_call, has_policy, expected) in [(Some(secs(60)), true, 60), (None, true, 30), (None, false, 3)] {
        let mut run = Run::waiting(false, &[]);
        if !has_policy {
            run.life = Lifecycle::new(&TaskInfo::default(), &"executor".into(), true, secs(3));
        }
        run.apply(Input::Starting).apply(started()).apply(Input::Kill(of_call)).wait(1000);
        assert_eq!(run.signals(), [(0, Signal::Stop), (expected, Signal::Kill)]);
    }
    let negative = KillPolicy { grace_period: Some(DurationInfo { nanoseconds: -1 }) };
    assert_eq!(grace_period(Some(&negative)), Some(Duration::ZERO));
    assert_eq!(grace_period(Some(&KillPolicy::default())), None);
}

#[test]
fn another_kill_can_only_shorten_the_grace_period() {
    let mut run = Run::running(false, &[]);
    run.apply(Input::Kill(None)).wait(5).apply(Input::Kill(Some(secs(5))));
    run.apply(Input::Kill(Some(secs(600)))).wait(1000);
    assert_eq!(run.signals(), [(0, Signal::Stop), (10, Signal::Kill)]);
}

#[test]
fn max_completion_time_kills_at_once() {
    let mut run = Run::running(true, &[]);
    run.wait(1000).apply(exited(137));
    assert_eq!(run.signals(), [(100, Signal::Stop), (100, Signal::Kill)]);
    assert_eq!(run.states(), [TaskState::TaskRunning, TaskState::TaskFailed]);
    assert_eq!(run.last(), TIMED_OUT);
}

#[test]
fn graceful_timeout_has_the_grace_period_and_fails_even_after_a_clean_exit() {
    let mut run = Run::running(true, &[GRACEFUL_TIMEOUT_LABEL]);
    run.wait(110).apply(Input::Kill(None)).wait(1000).apply(exited(0));
    assert_eq!(run.signals(), [(100, Signal::Stop), (130, Signal::Kill)]);
    assert_eq!(run.states(), [TaskState::TaskRunning, TaskState::TaskKilling, TaskState::TaskFailed]);
    assert_eq!(run.last(), TIMED_OUT);
}

#[test]
fn time_limit_does_not_cut_an_earlier_kill_short() {
    let mut run = Run::running(true, &[]);
    run.wait(90).apply(Input::Kill(None)).wait(1000).apply(exited(137));
    assert_eq!(run.signals(), [(90, Signal::Stop), (120, Signal::Kill)]);
    assert_eq!(run.last(), (TaskState::TaskKilled, None));
}

#[test]
fn grace_period_counts_from_the_stop_signal_that_arrives() {
    let mut run = Run::running(false, &[]);
    run.apply(Input::Kill(None));
    for _ in 0..60 {
        run.apply(Input::SignalLost(Signal::Stop)).wait(1);
    }
    run.wait(GRACE).apply(Input::SignalLost(Signal::Kill)).wait(1000);
    assert_eq!(run.signals()[60..], [(60, Signal::Stop), (90, Signal::Kill), (91, Signal::Kill)]);
}

#[test]
fn task_that_starts_in_spite_of_a_kill_is_signaled_again() {
    let mut run = Run::waiting(false, &[]);
    run.apply(Input::Starting).apply(Input::Kill(None)).wait(10).apply(started()).wait(1000);
    assert_eq!(run.signals(), [(0, Signal::Stop), (10, Signal::Stop), (40, Signal::Kill)]);
    assert_eq!(run.states(), [TaskState::TaskKilling]);
}

#[test]
fn restarted_task_is_unhealthy_until_it_has_run_for_a_while() {
    let mut run = Run::waiting(false, &[]);
    run.life.enable_restarts();
    run.apply(Input::Starting).apply(started()).apply(exited(1)).wait(5);
    // This restart fails, and the next one succeeds.
    run.apply(exited(2)).wait(5).apply(started()).wait(1000);
    let statuses: Vec<_> = run.statuses().iter().map(|status| (status.healthy, status.message())).collect();
    let failed = |message| (Some(false), message);
    assert_eq!(
        statuses,
        [(None, ""), failed("exit 1"), failed("exit 2"), failed("exit 2"), (Some(true), "")]
    );
    assert_eq!(run.effects.iter().filter(|(_, effect)| *effect == Effect::Restart).count(), 2);
}

#[test]
fn task_that_has_never_started_is_not_restarted() {
    let mut run = Run::waiting(false, &[]);
    run.life.enable_restarts();
    assert_eq!(run.apply(Input::Starting).apply(exited(1)).states(), [TaskState::TaskFailed]);
}

/// Returns any input, also one that no executor would produce in the task's state.
fn random_input(rng: &mut Xoshiro256PlusPlus) -> Input {
    match rng.random_range(0..40) {
        0..8 => Input::Starting,
        8..16 => started(),
        16..19 => Input::Checked(CheckStatusInfo::default()),
        19..22 => Input::Healthy,
        22..25 => Input::Unhealthy { message: None, is_fatal: rng.random_bool(0.3) },
        25..27 => Input::Kill(rng.random_bool(0.5).then(|| secs(rng.random_range(0..60)))),
        27..29 => Input::SignalLost(Signal::Stop),
        29..31 => Input::SignalLost(Signal::Kill),
        31..34 => exited(rng.random_range(0..2)),
        34 if rng.random_bool(0.3) => Input::Abandon("abandoned".to_owned()),
        _ => Input::Wake,
    }
}

fn assert_effects_are_in_order(run: &Run, seed: u64) {
    let (mut has_checks, mut is_signaled, mut is_killing, mut has_ended) = (false, false, false, false);
    for (_, effect) in &run.effects {
        let is_allowed = match effect {
            _ if has_ended => false,
            Effect::Update(status) if status.state() == TaskState::TaskKilling => {
                !is_signaled && !std::mem::replace(&mut is_killing, true)
            }
            Effect::Update(status) => status.state() == TaskState::TaskRunning && !is_signaled,
            Effect::StartChecks => !is_signaled && !std::mem::replace(&mut has_checks, true),
            Effect::StopChecks => std::mem::take(&mut has_checks),
            Effect::Signal(Signal::Stop) => {
                is_signaled = true;
                !has_checks
            }
            Effect::Signal(Signal::Kill) => is_signaled,
            Effect::Restart => !is_signaled && !has_checks,
            Effect::WakeAt(_) | Effect::Log(_) => true,
            Effect::End(status) => {
                has_ended = true;
                let fits = match status.state() {
                    TaskState::TaskFinished => !is_signaled,
                    state => matches!(state, TaskState::TaskFailed | TaskState::TaskKilled),
                };
                fits && !has_checks
            }
        };
        assert!(is_allowed, "seed {seed}: {effect:?} in {:#?}", run.effects);
    }
    assert!(has_ended, "seed {seed}: {:#?}", run.effects);
}

#[test]
fn any_inputs_lead_to_one_terminal_update_and_nothing_after_it() {
    let mut endings = BTreeSet::new();
    for seed in 0..2000 {
        let mut rng = Xoshiro256PlusPlus::seed_from_u64(seed);
        let has_limit = rng.random_bool(0.5);
        let mut run =
            Run::waiting(has_limit, rng.random_bool(0.5).then_some(GRACEFUL_TIMEOUT_LABEL).as_slice());
        if rng.random_bool(0.3) {
            run.life.enable_restarts();
        }
        for _ in 0..rng.random_range(0..40) {
            run.apply(random_input(&mut rng)).wait(rng.random_range(0..20));
        }

        // The timers alone must take a kill or a time limit as far as SIGKILL.
        if !(has_limit && run.life.is_running()) {
            run.apply(Input::Kill(None));
        }
        run.wait(LIMIT + 2 * GRACE);
        let is_forced = run.signals().last().is_some_and(|(_, signal)| *signal == Signal::Kill);
        assert!(is_forced || run.life.phase == Phase::Ended, "seed {seed}: {:#?}", run.effects);

        run.apply(exited(0));
        for _ in 0..10 {
            run.apply(random_input(&mut rng)).wait(20);
        }
        assert_effects_are_in_order(&run, seed);
        endings.insert(run.last());
    }
    // Finished, killed, failed, abandoned and timed out.
    assert_eq!(endings.len(), 5, "{endings:?}");
}
