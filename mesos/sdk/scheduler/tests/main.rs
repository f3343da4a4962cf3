//! Tests of the scheduler library against a fake master.

use std::sync::Arc;
use std::time::Duration;

use libprocess::http::{Reply, Request, Response, StatusCode, Writer, pipe};
use libprocess::{Clock, Context, Node, Pid, Process, Time};
use mesos_api::v1::scheduler::{Call, Event, call, event};
use mesos_api::v1::{FrameworkInfo, Offer, OfferId, OperationState, OperationStatus, TaskState, TaskStatus};
use mesos_api::{ContentType, recordio};
use mesos_scheduler::{Config, Driver, Scheduler};
use tokio::sync::mpsc;

/// A master that sends scripted responses and records the calls it receives.
struct FakeMaster {
    content_type: ContentType,
    /// Responses to the next subscription attempts. Once it is empty, subscriptions succeed.
    refusals: Vec<Response>,
    stream: Option<Writer>,
    seen: mpsc::UnboundedSender<Call>,
    subscriptions: u32,
}

impl Process for FakeMaster {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.route("api/v1/scheduler", "Accepts scheduler calls.", |master, _cx, request| {
            master.respond(&request)
        });
    }
}

impl FakeMaster {
    fn respond(&mut self, request: &Request) -> Reply {
        assert_eq!(request.header("content-type"), Some(self.content_type.name()));
        let call: Call = self.content_type.decode(&request.body).unwrap();
        let kind = call.r#type();
        self.seen.send(call).unwrap();
        if kind != call::Type::Subscribe {
            let expected = format!("stream-{}", self.subscriptions);
            assert_eq!(request.header("mesos-stream-id"), Some(expected.as_str()));
            return Response::accepted().into();
        }
        if !self.refusals.is_empty() {
            return self.refusals.remove(0).into();
        }
        self.subscriptions += 1;
        let (writer, reader) = pipe(1 << 20);
        self.stream = Some(writer);
        let mut subscribed = Event { ..Event::default() };
        subscribed.set_type(event::Type::Subscribed);
        subscribed.subscribed = Some(event::Subscribed {
            framework_id: "f-1".into(),
            heartbeat_interval_seconds: Some(15.0),
            ..Default::default()
        });
        self.tell(&subscribed);
        Response::stream(self.content_type.name(), reader)
            .with_header("Mesos-Stream-Id", format!("stream-{}", self.subscriptions))
            .into()
    }

    fn tell(&self, event: &Event) {
        let record = recordio::encode(&self.content_type.encode(event));
        assert!(self.stream.as_ref().unwrap().write(record));
    }
}

#[derive(Debug, PartialEq)]
enum Seen {
    Subscribed(String),
    Disconnected,
    Offers(usize),
    Update(TaskState),
    Operation(OperationState),
    Error(String),
}

struct Framework(mpsc::UnboundedSender<Seen>);

impl Scheduler for Framework {
    fn subscribed(&mut self, _driver: &Driver, subscribed: event::Subscribed) {
        self.0.send(Seen::Subscribed(subscribed.framework_id.value)).unwrap();
    }

    fn disconnected(&mut self, _driver: &Driver) {
        self.0.send(Seen::Disconnected).unwrap();
    }

    fn offers(&mut self, driver: &Driver, offers: Vec<Offer>) {
        self.0.send(Seen::Offers(offers.len())).unwrap();
        driver.decline(offers.into_iter().map(|offer| offer.id), None);
    }

    fn update(&mut self, _driver: &Driver, status: TaskStatus) {
        self.0.send(Seen::Update(status.state())).unwrap();
    }

    fn operation_update(&mut self, _driver: &Driver, status: OperationStatus) {
        self.0.send(Seen::Operation(status.state())).unwrap();
    }

    fn error(&mut self, _driver: &Driver, text: String) {
        self.0.send(Seen::Error(text)).unwrap();
    }
}

struct Fixture {
    clock: Clock,
    master: Pid<FakeMaster>,
    calls: mpsc::UnboundedReceiver<Call>,
    seen: mpsc::UnboundedReceiver<Seen>,
    running: mesos_scheduler::Running,
}

async fn fixture(content_type: ContentType, refusals: Vec<Response>) -> Fixture {
    let clock = Clock::paused(Time::EPOCH);
    let node = Node::builder().clock(clock.clone()).start().await.unwrap();
    let (calls, received) = mpsc::unbounded_channel();
    let master = FakeMaster { content_type, refusals, stream: None, seen: calls, subscriptions: 0 };
    let master = node.spawn_as("master", master).unwrap();
    master.ask(|_, _| ()).await.unwrap();
    let (tell, seen) = mpsc::unbounded_channel();
    let framework = FrameworkInfo { user: "u".into(), name: "n".into(), ..Default::default() };
    let mut config = Config::new(node.address().to_string(), framework);
    config.content_type = content_type;
    let running = mesos_scheduler::start(&node, config, Framework(tell));
    Fixture { clock, master, calls: received, seen, running }
}

impl Fixture {
    async fn seen(&mut self) -> Seen {
        tokio::time::timeout(Duration::from_secs(20), self.seen.recv()).await.expect("an event").unwrap()
    }

    async fn call(&mut self) -> Call {
        tokio::time::timeout(Duration::from_secs(20), self.calls.recv()).await.expect("a call").unwrap()
    }

    /// Advances the clock until a call arrives. It polls because socket I/O takes real time.
    async fn call_after(&mut self, step: Duration) -> Call {
        for _ in 0..2000 {
            self.clock.advance(step).await;
            if let Ok(call) = self.calls.try_recv() {
                return call;
            }
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
        panic!("timed out waiting for a call");
    }
}

fn update() -> Event {
    let mut status = TaskStatus {
        task_id: "t".into(),
        agent_id: Some("a".into()),
        uuid: Some(vec![7; 16]),
        ..Default::default()
    };
    status.set_state(TaskState::TaskRunning);
    let mut event = Event { update: Some(event::Update { status }), ..Event::default() };
    event.set_type(event::Type::Update);
    event
}

#[tokio::test]
async fn offers_and_updates_reach_the_framework_and_its_calls_reach_the_master() {
    for content_type in [ContentType::Json, ContentType::Protobuf] {
        let mut fixture = fixture(content_type, Vec::new()).await;
        assert_eq!(fixture.call().await.r#type(), call::Type::Subscribe);
        assert_eq!(fixture.seen().await, Seen::Subscribed("f-1".into()));
        let offer = Offer {
            id: OfferId { value: "o".into() },
            framework_id: "f-1".into(),
            agent_id: "a".into(),
            hostname: "h".into(),
            ..Default::default()
        };
        let mut offers = Event { offers: Some(event::Offers { offers: vec![offer] }), ..Event::default() };
        offers.set_type(event::Type::Offers);
        fixture.master.tell(move |master, _cx| {
            master.tell(&offers);
            master.tell(&update());
        });
        assert_eq!(fixture.seen().await, Seen::Offers(1));
        assert_eq!(fixture.seen().await, Seen::Update(TaskState::TaskRunning));
        let decline = fixture.call().await;
        assert_eq!(decline.framework_id, Some("f-1".into()));
        assert_eq!(decline.decline.unwrap().offer_ids[0].value, "o");
        let acknowledge = fixture.call().await.acknowledge.unwrap();
        assert_eq!(acknowledge.uuid, [7; 16]);
    }
}

#[tokio::test]
async fn operation_update_is_acknowledged_only_if_it_has_a_uuid() {
    let mut fixture = fixture(ContentType::Json, Vec::new()).await;
    fixture.call().await;
    fixture.seen().await;
    let mut status = OperationStatus { operation_id: Some("o".into()), ..OperationStatus::default() };
    status.set_state(OperationState::OperationFinished);
    let news = OperationStatus { uuid: Some([7; 16].into()), ..status.clone() };
    for status in [status, news] {
        let update = event::UpdateOperationStatus { status };
        let mut event = Event { update_operation_status: Some(update), ..Event::default() };
        event.set_type(event::Type::UpdateOperationStatus);
        fixture.master.tell(move |master, _cx| master.tell(&event));
        assert_eq!(fixture.seen().await, Seen::Operation(OperationState::OperationFinished));
    }
    // The status without a UUID is a reconciliation response, which needs no acknowledgment.
    let acknowledge = fixture.call().await.acknowledge_operation_status.unwrap();
    assert_eq!((acknowledge.operation_id, acknowledge.uuid), ("o".into(), vec![7; 16]));
}

#[tokio::test]
async fn broken_subscription_is_renewed_with_the_framework_id() {
    let mut fixture = fixture(ContentType::Protobuf, Vec::new()).await;
    assert_eq!(fixture.call().await.framework_id, None);
    assert_eq!(fixture.seen().await, Seen::Subscribed("f-1".into()));
    fixture.master.ask(|master, _cx| master.stream = None).await.unwrap();
    assert_eq!(fixture.seen().await, Seen::Disconnected);
    let again = fixture.call_after(Duration::from_millis(500)).await;
    assert_eq!(again.framework_id, Some("f-1".into()));
    assert_eq!(fixture.seen().await, Seen::Subscribed("f-1".into()));
}

#[tokio::test]
async fn missed_heartbeats_cause_resubscription() {
    let mut fixture = fixture(ContentType::Protobuf, Vec::new()).await;
    fixture.call().await;
    fixture.seen().await;
    let again = fixture.call_after(Duration::from_secs(5)).await;
    assert_eq!(again.r#type(), call::Type::Subscribe);
    assert_eq!(fixture.seen().await, Seen::Disconnected);
}

/// A scheduler that only reports why it is not subscribed.
struct Waiting(mpsc::UnboundedSender<String>);

impl Scheduler for Waiting {
    fn offers(&mut self, _driver: &Driver, _offers: Vec<Offer>) {}

    fn unavailable(&mut self, _driver: &Driver, reason: String) {
        self.0.send(reason).unwrap();
    }
}

#[tokio::test]
async fn unresponsive_master_is_reported_and_retried() {
    let node = Node::builder().start().await.unwrap();
    let silent = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = silent.local_addr().unwrap().to_string();
    let framework = FrameworkInfo { user: "u".into(), name: "n".into(), ..Default::default() };
    let mut config = Config::new(&address, framework);
    config.answer_wait_max = Duration::from_millis(20);
    config.retry_wait_min = Duration::from_millis(1);
    let (tell, mut reasons) = mpsc::unbounded_channel();
    let running = mesos_scheduler::start(&node, config, Waiting(tell));
    for _ in 0..2 {
        let _connection = silent.accept().await.unwrap();
        let reason = reasons.recv().await.unwrap();
        assert!(reason.contains("no response") && reason.contains(&address), "{reason}");
    }
    running.driver().stop();
    running.wait().await.unwrap();
}

#[tokio::test]
async fn unavailable_master_is_retried_and_rejection_is_fatal() {
    let refusals = vec![Response::service_unavailable("later"), Response::bad_request("no user")];
    let mut fixture = fixture(ContentType::Json, refusals).await;
    fixture.call().await;
    fixture.call_after(Duration::from_millis(500)).await;
    let Seen::Error(text) = fixture.seen().await else { panic!("expected a fatal error") };
    assert!(text.contains("400") && text.contains("no user"), "{text}");
    assert!(fixture.running.wait().await.is_err());
}

#[tokio::test]
async fn teardown_completes_after_the_master_responds() {
    let mut fixture = fixture(ContentType::Protobuf, Vec::new()).await;
    fixture.call().await;
    fixture.seen().await;
    fixture.running.driver().teardown();
    let teardown = fixture.call().await;
    assert_eq!((teardown.r#type(), teardown.framework_id), (call::Type::Teardown, Some("f-1".into())));
    assert_eq!(fixture.running.wait().await.unwrap(), Some("f-1".into()));
}

#[tokio::test]
async fn teardown_without_a_subscription_fails() {
    let mut fixture = fixture(ContentType::Json, vec![Response::service_unavailable("later")]).await;
    fixture.call().await;
    fixture.running.driver().teardown();
    let reason = fixture.running.wait().await.unwrap_err().to_string();
    assert!(reason.contains("no master"), "{reason}");
}

#[tokio::test]
async fn follower_redirects_to_the_leader() {
    let node = Node::builder().start().await.unwrap();
    let location = format!("//{}/master/api/v1/scheduler", node.address());
    let (calls, mut received) = mpsc::unbounded_channel();
    let leader = FakeMaster {
        content_type: ContentType::Protobuf,
        refusals: Vec::new(),
        stream: None,
        seen: calls,
        subscriptions: 0,
    };
    node.spawn_as("master", leader).unwrap();
    let location = Arc::new(location);
    let follower_location = Arc::clone(&location);
    let mut fixture = fixture(
        ContentType::Protobuf,
        vec![
            Response::new(StatusCode::TEMPORARY_REDIRECT).with_header("Location", follower_location.as_str()),
        ],
    )
    .await;
    fixture.call().await;
    for _ in 0..2000 {
        fixture.clock.advance(Duration::from_millis(500)).await;
        if received.try_recv().is_ok() {
            return;
        }
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
    panic!("the leader received no call");
}
