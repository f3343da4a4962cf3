//! A subscriber that records spans, shared by all trace tests.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::{Mutex, Once};

use libprocess::trace::{TARGET, TraceContext};
use libprocess::{Node, Process};
use tracing::field::{Field, Visit};
use tracing::span::{Attributes, Id};
use tracing::{Level, Subscriber};
use tracing_subscriber::filter::Targets;
use tracing_subscriber::layer::{Context, Layer, SubscriberExt};
use tracing_subscriber::registry::LookupSpan;

/// A recorded span.
#[derive(Clone, Debug)]
pub(super) struct RecordedSpan {
    pub(super) name: &'static str,
    pub(super) fields: BTreeMap<&'static str, String>,
    /// The index of its parent among the recorded spans.
    parent: Option<usize>,
    /// The index of the span that it is linked to.
    follows: Option<usize>,
}

impl RecordedSpan {
    pub(super) fn field(&self, name: &str) -> &str {
        self.fields.get(name).map_or("", String::as_str)
    }

    pub(super) fn follows(&self) -> Option<Self> {
        self.follows.map(|place| SPANS.lock().unwrap()[place].clone())
    }

    pub(super) fn parent(&self) -> Option<Self> {
        self.parent.map(|place| SPANS.lock().unwrap()[place].clone())
    }
}

static SPANS: Mutex<Vec<RecordedSpan>> = Mutex::new(Vec::new());

struct Recorder;

struct Place(usize);

impl<S: Subscriber + for<'a> LookupSpan<'a>> Layer<S> for Recorder {
    fn on_new_span(&self, attributes: &Attributes<'_>, id: &Id, context: Context<'_, S>) {
        let span = context.span(id).unwrap();
        let parent = span.parent().and_then(|parent| Some(parent.extensions().get::<Place>()?.0));
        let mut recorded = RecordedSpan { name: span.name(), fields: BTreeMap::new(), parent, follows: None };
        attributes.record(&mut recorded);
        let mut all = SPANS.lock().unwrap();
        span.extensions_mut().insert(Place(all.len()));
        all.push(recorded);
    }

    fn on_follows_from(&self, id: &Id, follows: &Id, context: Context<'_, S>) {
        let place = |id| context.span(id).unwrap().extensions().get::<Place>().unwrap().0;
        SPANS.lock().unwrap()[place(id)].follows = Some(place(follows));
    }
}

impl Visit for RecordedSpan {
    fn record_str(&mut self, field: &Field, value: &str) {
        self.fields.insert(field.name(), value.to_owned());
    }

    fn record_debug(&mut self, field: &Field, value: &dyn fmt::Debug) {
        self.fields.insert(field.name(), format!("{value:?}"));
    }
}

/// Installs the recording subscriber, once.
pub(super) fn subscribe() {
    static ONCE: Once = Once::new();
    ONCE.call_once(|| {
        let wanted = Targets::new().with_target(TARGET, Level::TRACE).with_target("trace", Level::INFO);
        let subscriber = tracing_subscriber::registry().with(Recorder).with(wanted);
        tracing::subscriber::set_global_default(subscriber).unwrap();
    });
}

/// Returns the spans recorded so far in a trace.
pub(super) fn handled(context: TraceContext) -> Vec<RecordedSpan> {
    let trace_id = format!("{:032x}", context.trace_id());
    let all = SPANS.lock().unwrap();
    all.iter().filter(|recorded| recorded.field("trace_id") == trace_id).cloned().collect()
}

/// Returns the only span that a process has handled in a trace.
pub(super) fn handled_by(context: TraceContext, pid: &impl fmt::Display) -> RecordedSpan {
    let by = |recorded: &RecordedSpan| recorded.field("pid") == pid.to_string();
    let mut found: Vec<_> = handled(context).into_iter().filter(by).collect();
    assert_eq!(found.len(), 1, "{found:?}");
    found.remove(0)
}

/// Asserts that, according to their ids, the first span is a child of the second.
pub(super) fn assert_child_of(below: &RecordedSpan, above: &RecordedSpan) {
    assert_eq!(below.field("parent_id"), above.field("span_id"), "{below:?} {above:?}");
    assert_ne!(below.field("span_id"), above.field("span_id"));
}

pub(super) struct Quiet;

impl Process for Quiet {}

pub(super) async fn node() -> Node {
    subscribe();
    Node::builder().start().await.unwrap()
}
