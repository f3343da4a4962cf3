//! A test fixture: a master on its own node, with an HTTP client.

use std::time::Duration;

use libprocess::http::{Client, ClientResponse, HeaderMap, Method};
use libprocess::{Clock, Node, Time};
use mesos_api::recordio;
use mesos_daemon::logging::Verbosity;
use mesos_master::{Components, Flags, Master};
use mesos_registrar::Registrar;
use serde_json::{Value, json};

/// The real-time timeout for anything that a test waits for.
pub(crate) const TIMEOUT: Duration = Duration::from_secs(20);

/// A master under test.
pub(crate) struct Fixture {
    pub(crate) node: Node,
    pub(crate) master: Master,
    client: Client,
}

/// A fully read HTTP response.
#[derive(Debug)]
pub(crate) struct TestResponse {
    pub(crate) status: u16,
    pub(crate) headers: HeaderMap,
    pub(crate) body: Vec<u8>,
}

impl TestResponse {
    pub(crate) fn text(&self) -> &str {
        std::str::from_utf8(&self.body).unwrap()
    }

    pub(crate) fn json(&self) -> Value {
        assert_eq!(self.status, 200, "{}", self.text());
        serde_json::from_slice(&self.body).unwrap_or_else(|error| panic!("{error}: {}", self.text()))
    }
}

impl Fixture {
    pub(crate) async fn start() -> Self {
        let fixture = Self::with(Clock::system(), Flags::default(), |_| {}).await;
        // The master drops messages until it has recovered.
        fixture.recovered().await;
        fixture
    }

    /// Starts a master with a paused clock.
    pub(crate) async fn paused(flags: Flags) -> Self {
        let fixture =
            Self::with(Clock::paused(Time::from_nanos(1_500_000_000_000_000_000)), flags, |_| {}).await;
        fixture.recovered().await;
        fixture
    }

    pub(crate) async fn with(clock: Clock, flags: Flags, change: impl FnOnce(&mut Components)) -> Self {
        let node = Master::prepare(Node::builder().clock(clock)).start().await.unwrap();
        let mut components = Components::new(&node, &flags, Verbosity::default()).unwrap();
        change(&mut components);
        let master = Master::start_with(&node, flags, components).unwrap();
        Self { node, master, client: Client::new() }
    }

    /// Starts a master with a custom registrar.
    pub(crate) async fn with_registrar(registrar: impl FnOnce(&Node) -> Registrar) -> Self {
        let node = Master::prepare(Node::builder()).start().await.unwrap();
        let flags = Flags::default();
        let components = Components::new(&node, &flags, Verbosity::default()).unwrap();
        let registrar = registrar(&node);
        let components = Components { registrar, ..components };
        let master = Master::start_with(&node, flags, components).unwrap();
        Self { node, master, client: Client::new() }
    }

    /// Returns the value of a metric, if it exists.
    pub(crate) async fn metric(&self, name: &str) -> Option<f64> {
        self.node.metrics().snapshot(None).await.get(name).copied()
    }

    /// Waits until the master has recovered its registry.
    pub(crate) async fn recovered(&self) {
        let health = json!({"type": "GET_HEALTH"});
        while self.post("/api/v1", &health).await.status == 503 {
            tokio::task::yield_now().await;
        }
    }

    pub(crate) async fn open(
        &self,
        method: Method,
        path: &str,
        headers: &[(&str, &str)],
        body: Vec<u8>,
    ) -> ClientResponse {
        let mut map = HeaderMap::new();
        for (name, value) in headers {
            map.insert(name.parse::<libprocess::http::header::HeaderName>().unwrap(), value.parse().unwrap());
        }
        let url = format!("http://{}{path}", self.node.address());
        tokio::time::timeout(TIMEOUT, self.client.request(method, &url, map, body)).await.unwrap().unwrap()
    }

    pub(crate) async fn ask(
        &self,
        method: Method,
        path: &str,
        headers: &[(&str, &str)],
        body: Vec<u8>,
    ) -> TestResponse {
        let response = self.open(method, path, headers, body).await;
        let (status, headers) = (response.status.as_u16(), response.headers.clone());
        let body = tokio::time::timeout(TIMEOUT, response.bytes(64 << 20)).await.unwrap().unwrap();
        TestResponse { status, headers, body: body.to_vec() }
    }

    pub(crate) async fn get(&self, path: &str) -> TestResponse {
        self.ask(Method::GET, path, &[], Vec::new()).await
    }

    /// Posts a call as JSON.
    pub(crate) async fn post(&self, path: &str, call: &Value) -> TestResponse {
        self.ask(Method::POST, path, JSON, call.to_string().into_bytes()).await
    }

    /// Sends an operator call that must succeed, and returns the response.
    pub(crate) async fn operator(&self, call: Value) -> Value {
        self.post("/api/v1", &call).await.json()
    }

    /// Sends an operator call that must return 200 with an empty body.
    pub(crate) async fn operator_ok(&self, call: Value) {
        let response = self.post("/api/v1", &call).await;
        assert_eq!((response.status, response.text()), (200, ""));
    }

    /// Launches tasks on an offer.
    pub(crate) async fn launch(&self, scheduler: &Scheduler, offer: &Value, tasks: Value) {
        let accept = json!({"type": "ACCEPT", "accept": {"offer_ids": [offer["id"]],
            "operations": [{"type": "LAUNCH", "launch": {"task_infos": tasks}}]}});
        self.call(scheduler, accept).await;
    }

    /// Subscribes a framework with the given `FrameworkInfo`.
    pub(crate) async fn subscribe(&self, framework_info: Value) -> Scheduler {
        let mut call = json!({"type": "SUBSCRIBE", "subscribe": {"framework_info": framework_info}});
        if let Some(id) = call["subscribe"]["framework_info"].get("id").cloned() {
            call["framework_id"] = id;
        }
        let response =
            self.open(Method::POST, "/api/v1/scheduler", JSON, call.to_string().into_bytes()).await;
        assert_eq!(response.status, 200);
        let stream_id = response.header("mesos-stream-id").unwrap().to_owned();
        Scheduler { events: Events::new(response), stream_id, framework_id: Value::Null }
    }

    /// Subscribes a framework with the default role and waits for `SUBSCRIBED`.
    pub(crate) async fn framework(&self) -> Scheduler {
        let mut scheduler = self.subscribe(json!({"user": "u", "name": "test"})).await;
        scheduler.expect_subscribed().await;
        scheduler
    }

    /// Sends a scheduler call that must be accepted.
    pub(crate) async fn call(&self, scheduler: &Scheduler, call: Value) {
        let response = self.scheduler_call(scheduler, call).await;
        assert_eq!((response.status, response.text()), (202, ""));
    }

    pub(crate) async fn scheduler_call(&self, scheduler: &Scheduler, mut call: Value) -> TestResponse {
        call["framework_id"] = scheduler.framework_id.clone();
        let headers = [JSON[0], ("Mesos-Stream-Id", &scheduler.stream_id)];
        self.ask(Method::POST, "/api/v1/scheduler", &headers, call.to_string().into_bytes()).await
    }
}

pub(crate) const JSON: &[(&str, &str)] = &[("Content-Type", "application/json")];

/// A scheduler that subscribed over HTTP.
pub(crate) struct Scheduler {
    pub(crate) events: Events,
    pub(crate) stream_id: String,
    pub(crate) framework_id: Value,
}

impl Scheduler {
    /// Reads SUBSCRIBED and the first heartbeat.
    pub(crate) async fn expect_subscribed(&mut self) {
        let subscribed = self.events.next().await;
        assert_eq!(subscribed["type"], "SUBSCRIBED", "{subscribed}");
        self.framework_id = subscribed["subscribed"]["framework_id"].clone();
        assert_eq!(self.events.next().await, json!({"type": "HEARTBEAT"}));
    }

    /// Returns the first offer of the next `OFFERS` event.
    pub(crate) async fn offer(&mut self) -> Value {
        let event = self.events.expect("OFFERS").await;
        event["offers"]["offers"][0].clone()
    }
}

/// A stream of JSON events.
pub(crate) struct Events {
    response: ClientResponse,
    decoder: recordio::Decoder,
    ready: Vec<Vec<u8>>,
}

impl Events {
    pub(crate) fn new(response: ClientResponse) -> Self {
        Self { response, decoder: recordio::Decoder::default(), ready: Vec::new() }
    }

    /// Returns the next event, or `None` at the end of the stream.
    pub(crate) async fn try_next(&mut self) -> Option<Value> {
        while self.ready.is_empty() {
            let chunk = tokio::time::timeout(TIMEOUT, self.response.chunk())
                .await
                .expect("timed out waiting for an event")?;
            self.ready = self.decoder.push(&chunk.unwrap()).unwrap();
        }
        let record = self.ready.remove(0);
        assert!(!record.contains(&b'\n'), "a record contains a line feed");
        Some(serde_json::from_slice(&record).unwrap())
    }

    pub(crate) async fn next(&mut self) -> Value {
        self.try_next().await.expect("the stream closed unexpectedly")
    }

    /// Skips heartbeats and returns the next event, which must have the given type.
    pub(crate) async fn expect(&mut self, r#type: &str) -> Value {
        loop {
            let event = self.next().await;
            if event["type"] == r#type {
                return event;
            }
            assert_eq!(event["type"], "HEARTBEAT", "{event}");
        }
    }

    /// Returns the next raw chunk of the response body.
    pub(crate) async fn chunk(&mut self) -> Option<Result<Vec<u8>, String>> {
        let chunk = tokio::time::timeout(TIMEOUT, self.response.chunk())
            .await
            .expect("timed out waiting for a chunk")?;
        Some(chunk.map(|chunk| chunk.to_vec()).map_err(|error| error.to_string()))
    }
}
