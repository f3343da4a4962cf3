//! The process that tells subscribers what happens.

use std::collections::BTreeMap;
use std::sync::Arc;

use libprocess::metrics::{Counter, Gauge, Metrics};
use libprocess::{Context, FutureError, Pid, Process};
use mesos_api::media::ContentType;
use mesos_cluster::Observation;
use mesos_daemon::stream::{EventStream, record};
use stout::Time;
use tracing::{info, warn};

use super::shifts::Shifts;
use super::subscriber::Subscriber;
use super::tape::Tape;
use crate::authorization::Visibility;
use crate::draft::Document;
use crate::operator_api;
use crate::perform::HEARTBEAT_INTERVAL;
use crate::process::MasterProcess;
use crate::scribe::{Order, Page};
use crate::view::View;

/// So many subscribers hear of everything at once. More of them take turns, and each hears together what has happened
/// since its last one: writing to so many connections costs more than what is written.
const PROMPT_MAX: usize = 16;

/// Tells subscribers what happens.
pub(super) struct Herald {
    master: Pid<MasterProcess>,
    channels: Vec<Channel>,
    /// How many bytes of events are kept for those who have not read them yet.
    bytes_max: usize,
    last_id: u64,
    /// While they go round, the next one is on its way.
    shifts: Shifts,
    /// Whether it is about to tell all of them.
    tells_all: bool,
    subscribed: Option<Gauge>,
    cut_off: Option<Counter>,
}

/// Those who see the same in the same form.
struct Channel {
    content_type: ContentType,
    visibility: Visibility,
    tape: Tape,
    subscribers: BTreeMap<u64, Subscriber>,
}

impl Process for Herald {
    const ID_PREFIX: &'static str = "herald";

    fn finalize(&mut self, _cx: &mut Context<Self>) {
        for Channel { tape, subscribers, .. } in &mut self.channels {
            for subscriber in subscribers.values_mut() {
                // Its turn will not come any more.
                subscriber.feed(tape);
                subscriber.stream.close();
            }
        }
    }
}

impl Herald {
    pub(super) fn new(master: Pid<MasterProcess>, metrics: &Metrics, bytes_max: usize) -> Self {
        let subscribed = metrics.gauge("master/operator_event_stream_subscribers");
        let cut_off = metrics.counter("master/operator_event_stream_subscribers_cut_off");
        Self {
            master,
            channels: Vec::new(),
            bytes_max,
            last_id: 0,
            shifts: Shifts::new(),
            tells_all: false,
            subscribed: subscribed.inspect_err(|error| warn!(%error, "leaving out a metric")).ok(),
            cut_off: cut_off.inspect_err(|error| warn!(%error, "leaving out a metric")).ok(),
        }
    }

    /// Somebody wants to hear of everything, beginning with the state in `view`.
    pub(super) fn subscribe(
        &mut self,
        cx: &mut Context<Self>,
        stream: EventStream,
        visibility: Visibility,
        view: Arc<View>,
    ) {
        self.last_id += 1;
        let (id, content_type) = (self.last_id, stream.content_type());
        info!(subscriber = id, "an operator subscribed");
        cx.run(stream.closed(), move |herald, _cx, ()| herald.left(id));
        let channel = self.channel(content_type, &visibility);
        channel.subscribers.insert(id, Subscriber::new(stream, channel.tape.end()));
        self.count();
        let scribe = view.identity.scribe.clone();
        let order = Order { page: Page::Subscribed(content_type), packed: false, view, visibility };
        let state = scribe.ask_future(|scribe, cx| scribe.write(cx, order));
        cx.run(state, move |herald, cx, state| herald.begin(cx, id, state));
    }

    /// The channel for those who see just this.
    fn channel(&mut self, content_type: ContentType, visibility: &Visibility) -> &mut Channel {
        let fits = |channel: &Channel| {
            channel.content_type == content_type && channel.visibility.is_surely(visibility)
        };
        let at = self.channels.iter().position(fits).unwrap_or_else(|| {
            let (visibility, tape) = (visibility.clone(), Tape::new(self.bytes_max));
            self.channels.push(Channel { content_type, visibility, tape, subscribers: BTreeMap::new() });
            self.channels.len() - 1
        });
        &mut self.channels[at]
    }

    fn find(&mut self, id: u64) -> Option<(&Tape, &mut Subscriber)> {
        self.channels.iter_mut().find_map(|channel| Some((&channel.tape, channel.subscribers.get_mut(&id)?)))
    }

    fn begin(&mut self, cx: &mut Context<Self>, id: u64, state: Result<Document, FutureError>) {
        let Some((_, subscriber)) = self.find(id) else { return };
        match state {
            Ok(state) => subscriber.begin(state),
            Err(error) => return subscriber.stream.fail(&format!("failed to write out the state: {error}")),
        }
        self.feed(cx, id);
        cx.delay(HEARTBEAT_INTERVAL, move |herald, cx| herald.beat(cx, id));
    }

    /// Sends one of them what there is for it, now and each time that it has taken that.
    fn feed(&mut self, cx: &mut Context<Self>, id: u64) {
        let Some((tape, subscriber)) = self.find(id) else { return };
        subscriber.behind = subscriber.feed(tape);
        if subscriber.behind {
            wait_for(cx, id, &subscriber.stream);
        }
    }

    /// A heartbeat, now or when it has taken what it was sent.
    fn beat(&mut self, cx: &mut Context<Self>, id: u64) {
        let Some((_, subscriber)) = self.find(id) else { return };
        subscriber.is_owed_heartbeat = true;
        if !subscriber.behind {
            self.feed(cx, id);
        }
        cx.delay(HEARTBEAT_INTERVAL, move |herald, cx| herald.beat(cx, id));
    }

    fn left(&mut self, id: u64) {
        for channel in &mut self.channels {
            if channel.subscribers.remove(&id).is_some() {
                info!(subscriber = id, "an operator's stream ended");
                self.master.tell(|master, _cx| master.subscribers.left());
            }
        }
        self.channels.retain(|channel| !channel.subscribers.is_empty());
        self.count();
    }

    fn len(&self) -> usize {
        self.channels.iter().map(|channel| channel.subscribers.len()).sum()
    }

    fn count(&self) {
        if let Some(subscribed) = &self.subscribed {
            subscribed.set(self.len() as f64);
        }
    }

    /// Something has happened.
    pub(super) fn observe(&mut self, cx: &mut Context<Self>, observation: &Observation) {
        let mut cut_off = 0;
        for channel in &mut self.channels {
            let visibility = &channel.visibility;
            if operator_api::is_visible(observation, visibility) {
                let event = operator_api::event(observation, visibility);
                if channel.tape.push(record(channel.content_type, &event)) {
                    cut_off += channel.cut_off_the_late();
                }
            }
        }
        if let Some(counter) = self.cut_off.as_ref().filter(|_| cut_off > 0) {
            counter.add(cut_off);
        }
        if self.len() <= PROMPT_MAX {
            if !std::mem::replace(&mut self.tells_all, true) {
                // Behind what else has happened by now: a burst leaves together, and does not pile up before the herald.
                cx.pid().tell(Self::tell_all);
            }
        } else if let Some(due) = self.shifts.owe_all(cx.now()) {
            await_shift(cx, due);
        }
    }

    fn tell_all(&mut self, cx: &mut Context<Self>) {
        self.tells_all = false;
        self.tell(cx, |_| true);
    }

    fn work_shift(&mut self, cx: &mut Context<Self>) {
        let (shift, next) = self.shifts.begin(cx.now());
        self.tell(cx, |id| shift.has(id));
        if let Some(due) = next {
            await_shift(cx, due);
        }
    }

    /// Tells those whose turn it is what is new.
    fn tell(&mut self, cx: &mut Context<Self>, has_turn: impl Fn(u64) -> bool) {
        for Channel { tape, subscribers, .. } in &mut self.channels {
            let mut read_by_all = tape.end();
            for (id, subscriber) in subscribers {
                if has_turn(*id) && !subscriber.behind {
                    subscriber.behind = subscriber.feed(tape);
                    if subscriber.behind {
                        wait_for(cx, *id, &subscriber.stream);
                    }
                }
                read_by_all = read_by_all.min(subscriber.next);
            }
            tape.forget_before(read_by_all);
        }
    }
}

impl Channel {
    /// Cuts off those who have not read what is not on the tape any more; says how many that are.
    fn cut_off_the_late(&mut self) -> u64 {
        let mut late = 0;
        for (id, subscriber) in &mut self.subscribers {
            if !self.tape.reaches(subscriber.next) {
                warn!(subscriber = id, "cutting off an operator who does not read what happens");
                subscriber.cut_off();
                late += 1;
            }
        }
        late
    }
}

fn await_shift(cx: &Context<Herald>, due: Time) {
    match due.checked_duration_since(cx.now()).filter(|wait| !wait.is_zero()) {
        Some(wait) => drop(cx.delay(wait, Herald::work_shift)),
        // A timer would wait for the next tick.
        None => cx.pid().tell(Herald::work_shift),
    }
}

/// Goes on with a subscriber when it has taken what it was sent.
fn wait_for(cx: &Context<Herald>, id: u64, stream: &Arc<EventStream>) {
    let stream = Arc::clone(stream);
    cx.run(async move { stream.drained().await }, move |herald, cx, ()| herald.feed(cx, id));
}
