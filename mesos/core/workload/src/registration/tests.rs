use mesos_api::v1::AgentInfo;

use super::Effect::*;
use super::*;
use crate::Workload;

const SECOND: Duration = Duration::from_secs(1);

struct Machine(Registration);

impl Machine {
    /// Returns an agent that has detected a leader.
    fn new(id: Option<&str>, authentication: Option<AuthenticationBackoff>) -> Self {
        let info = AgentInfo { id: id.map(AgentId::from), ..AgentInfo::default() };
        let workload = Workload::new(crate::Options::new("/w", "10.0.0.1:5051"), info, [7; 32]);
        let options = Options { backoff_factor: SECOND, authentication };
        let mut machine = Self(Registration::new(options, &workload));
        assert_eq!(machine.apply(Input::LeaderElected), started());
        machine
    }

    fn requesting(id: Option<&str>) -> Self {
        let mut machine = Self::new(id, None);
        assert_eq!(machine.apply(Input::Elapsed), [Request, up_to(2)]);
        machine
    }

    fn registered() -> Self {
        let mut machine = Self::requesting(Some("S0"));
        assert_eq!(machine.confirm("S0")[1..], connected("S0"));
        machine
    }

    fn apply(&mut self, input: Input) -> Vec<Effect> {
        let mut effects = Vec::new();
        self.0.apply(input, &mut effects);
        effects
    }

    fn confirm(&mut self, id: &str) -> Vec<Effect> {
        self.apply(Input::Confirmed(Confirmation::new(id.into(), None, Vec::new())))
    }

    fn receive_message(&mut self) -> Vec<Effect> {
        self.apply(Input::Message(Box::new(message())))
    }
}

fn message() -> crate::Input {
    crate::Input::ShutdownFramework("F".into())
}

fn up_to(seconds: u32) -> Effect {
    Wait(Delay::UpTo(seconds * SECOND))
}

fn started() -> [Effect; 4] {
    [Cancel, Disconnect, up_to(1), WatchNetwork]
}

fn connected(id: &str) -> [Effect; 4] {
    let reconcile = deliver(crate::Input::Reconcile(Vec::new()));
    [Wait(Delay::Exactly(PING_TIMEOUT)), WatchNetwork, Connect(id.into()), reconcile]
}

#[test]
fn request_is_repeated_with_doubling_delays() {
    let mut machine = Machine::requesting(None);
    for limit in [4, 8, 16, 32, 60, 60] {
        assert_eq!(machine.apply(Input::Elapsed), [Request, up_to(limit)]);
    }
}

#[test]
fn only_a_timeout_raises_the_authentication_timeout() {
    let mut machine = Machine::new(None, Some(AuthenticationBackoff::new(5 * SECOND, 60 * SECOND, SECOND)));
    assert_eq!(machine.apply(Input::Elapsed), [Authenticate(5 * SECOND)]);
    assert_eq!(machine.apply(Input::AuthenticationFailed), [up_to(1)]);
    assert_eq!(machine.apply(Input::Elapsed), [Authenticate(5 * SECOND)]);
    assert_eq!(machine.apply(Input::AuthenticationTimedOut), [up_to(2)]);
    assert_eq!(machine.apply(Input::Elapsed), [Authenticate(10 * SECOND)]);
    assert_eq!(machine.apply(Input::Authenticated), [Request, up_to(2)]);
    machine.apply(Input::LeaderElected);
    assert_eq!(machine.apply(Input::Elapsed), [Relink, Authenticate(5 * SECOND)]);
}

#[test]
fn messages_wait_until_the_id_is_checkpointed() {
    let mut machine = Machine::requesting(None);
    assert_eq!(machine.confirm("S0"), [Cancel, Effect::Checkpoint("S0".into())]);
    assert_eq!(machine.receive_message(), []);
    assert_eq!(machine.confirm("S0"), []);
    assert_eq!(machine.apply(Input::CheckpointFailed), [Effect::Checkpoint("S0".into())]);
    let effects = machine.apply(Input::Checkpointed("S0".into()));
    assert_eq!(effects[..4], connected("S0"));
    assert_eq!(effects[4..], [deliver(message())]);
    assert_eq!(machine.receive_message(), [deliver(message())]);
}

#[test]
fn id_and_messages_of_a_previous_leader_are_discarded() {
    let mut machine = Machine::requesting(None);
    machine.confirm("S0");
    machine.receive_message();
    machine.apply(Input::LeaderElected);
    machine.apply(Input::Elapsed);
    assert_eq!(machine.confirm("S1"), [Cancel], "only one write is in flight");
    assert_eq!(machine.apply(Input::Checkpointed("S0".into())), [Effect::Checkpoint("S1".into())]);
    assert_eq!(machine.apply(Input::Checkpointed("S1".into())), connected("S1"));
}

#[test]
fn wrong_id_is_never_checkpointed() {
    let effects = Machine::requesting(Some("S0")).confirm("S1");
    assert_eq!(effects, [Cancel, deliver(crate::Input::Registered("S1".into()))]);
}

#[test]
fn registered_agent_reregisters_on_a_new_connection_when_it_loses_its_master() {
    for input in [Input::Elapsed, Input::LinkBroken, Input::Ping { connected: false }, Input::Restart] {
        let mut machine = Machine::registered();
        assert!(machine.apply(input.clone()).ends_with(&started()), "{input:?}");
        assert_eq!(machine.apply(Input::Elapsed), [Relink, Request, up_to(2)]);
        assert_eq!(machine.confirm("S0")[1..], connected("S0"));
    }
}

#[test]
fn confirmation_of_a_master_that_has_exited_is_followed_by_another_request() {
    let mut machine = Machine::requesting(Some("S0"));
    assert_eq!(machine.apply(Input::LinkBroken), []);
    assert!(machine.confirm("S0").ends_with(&started()));
}

#[test]
fn ping_restarts_its_timer_and_ends_one_backoff() {
    let mut machine = Machine::registered();
    assert_eq!(machine.apply(Input::Ping { connected: true }), connected("S0")[..2]);
    machine.apply(Input::Restart);
    assert_eq!(machine.apply(Input::Ping { connected: false }), started());
    assert_eq!(machine.apply(Input::Ping { connected: false }), []);
}

#[test]
fn agent_without_a_leader_does_nothing() {
    let mut machine = Machine::registered();
    assert_eq!(machine.apply(Input::LeaderLost), [Cancel, Disconnect]);
    assert_eq!(machine.apply(Input::Restart), []);
    assert_eq!(machine.0.ping_timeout(), None);
}

#[test]
fn leaving_agent_waits_for_the_response_to_its_request() {
    let left = [Cancel, Unregister("S0".into()), Shutdown];
    assert_eq!(Machine::registered().apply(Input::Leave), left);
    let confirmed = Input::Confirmed(Confirmation::new("S0".into(), None, Vec::new()));
    for (id, end) in [(None, confirmed), (Some("S0"), Input::Elapsed), (Some("S0"), Input::Leave)] {
        let mut machine = Machine::requesting(id);
        assert!(machine.apply(Input::Leave).ends_with(&[Wait(Delay::Exactly(LEAVE_TIMEOUT))]));
        assert_eq!(machine.apply(Input::LeaderElected), [Disconnect], "the timer keeps running");
        assert_eq!(machine.apply(end), left);
        assert_eq!(machine.confirm("S0"), []);
    }
}
