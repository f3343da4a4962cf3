//! Renders responses to read requests outside the master actor, at low CPU priority.
//!
//! Concurrency is limited regardless of the number of clients. A request shares a render in progress if that
//! covers its view. Equivalent queued requests are coalesced and all receive the newest view that any of them
//! asked for. The fragments of the last document of each kind are cached for the next render, subject to a
//! time limit and a size limit.

mod flights;

use std::collections::{HashMap, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use libprocess::{Context, Future, Node, Pid, Process, Promise};
use mesos_api::media::ContentType;
use mesos_daemon::background;
use stout::Time;

use crate::authorization::Visibility;
use crate::draft::{Document, Draft, Shelf};
use crate::operator_api::{self, Part};
use crate::state_json::{self, Summary};
use crate::view::View;
use flights::{Flights, Request};

/// The limits on concurrent document renders and on other concurrent jobs.
const PAGES_MAX: usize = 2;
const WORKS_MAX: usize = 2;

/// The time after which an unused document is evicted from the cache.
const KEPT_FOR: Duration = Duration::from_secs(60);

/// A kind of document that is requested often enough to be cached.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Page {
    /// `/state`.
    State { with_flags: bool },
    /// `/state-summary`.
    Summary,
    /// The response to a v1 API call.
    Call(Part, ContentType),
    /// The first event of a `SUBSCRIBE` call.
    Subscribed(ContentType),
}

impl Page {
    /// Returns another kind of document that contains the same fragments.
    fn kin(self) -> Option<Self> {
        match self {
            Self::Subscribed(form) => Some(Self::Call(Part::State, form)),
            Self::Call(Part::State, form) => Some(Self::Subscribed(form)),
            Self::State { with_flags } => Some(Self::State { with_flags: !with_flags }),
            Self::Summary | Self::Call(..) => None,
        }
    }

    fn draft<'a>(self, view: &'a View, visibility: &Visibility) -> Draft<'a> {
        match self {
            Self::State { with_flags } => state_json::state(view, visibility, with_flags),
            Self::Summary => {
                let mut draft = Draft::default();
                *draft.text() = state_json::to_vec(&Summary { view, visibility });
                draft
            }
            Self::Call(part, form) => operator_api::response(part, form, &view.snapshot, visibility),
            Self::Subscribed(form) => operator_api::subscribed(form, &view.snapshot, visibility),
        }
    }
}

/// A request to render a document.
#[derive(Clone, Debug)]
pub(crate) struct Order {
    pub(crate) page: Page,
    /// Whether the client accepts gzip.
    pub(crate) packed: bool,
    /// The view to render. The response may reflect a later one.
    pub(crate) view: Arc<View>,
    pub(crate) visibility: Visibility,
}

impl Request for Order {
    fn is_like(&self, other: &Self) -> bool {
        // A subscriber's events start right after this view, so its state must match the view exactly.
        let exact = matches!(self.page, Page::Subscribed(_));
        self.page == other.page
            && self.packed == other.packed
            && (!exact || self.view.version == other.view.version)
            && self.visibility.is_surely(&other.visibility)
    }

    fn moment(&self) -> u64 {
        self.view.version
    }
}

/// The last rendering of a document for clients that may view everything.
struct Kept {
    shelf: Arc<Shelf>,
    version: u64,
    packed: bool,
    document: Document,
    asked_for: Time,
}

type Work = Box<dyn FnOnce() + Send>;

/// The actor that schedules rendering and owns the cache.
pub(crate) struct Scribe {
    /// The maximum size of the cached text in bytes.
    bytes_max: usize,
    kept: HashMap<Page, Kept>,
    pages: Flights<Order, Promise<Document>>,
    writing: usize,
    works: VecDeque<Work>,
    working: usize,
    /// Whether an eviction pass is scheduled.
    tidies: bool,
}

impl Process for Scribe {
    const ID_PREFIX: &'static str = "scribe";
}

impl Scribe {
    pub(crate) fn start(node: &Node, bytes_max: usize) -> Pid<Self> {
        node.spawn(Self {
            bytes_max,
            kept: HashMap::new(),
            pages: Flights::new(),
            writing: 0,
            works: VecDeque::new(),
            working: 0,
            tidies: false,
        })
    }

    /// Renders a document.
    pub(crate) fn write(&mut self, cx: &mut Context<Self>, order: Order) -> Future<Document> {
        if let Some(document) = self.written(&order, cx.now()) {
            return Future::ready(document);
        }
        let (promise, document) = Promise::pair();
        self.pages.add(order, promise);
        self.write_on(cx);
        document
    }

    /// Returns the cached document if it is still current.
    fn written(&mut self, order: &Order, now: Time) -> Option<Document> {
        let kept = self.kept.get_mut(&order.page)?;
        kept.asked_for = now;
        let is_same = kept.version == order.view.version && kept.packed == order.packed;
        (is_same && order.visibility.is_everything()).then(|| kept.document.clone())
    }

    fn write_on(&mut self, cx: &mut Context<Self>) {
        while self.writing < PAGES_MAX {
            let Some((number, order)) = self.pages.begin(Promise::is_wanted) else { return };
            self.writing += 1;
            let kept = self.kept.get(&order.page);
            let kept = kept.or_else(|| self.kept.get(&order.page.kin()?));
            let shelf = kept.map(|kept| Arc::clone(&kept.shelf)).unwrap_or_default();
            let write = move || {
                let Order { page, packed, view, visibility } = order;
                background::run(|| page.draft(&view, &visibility).write(&shelf, packed))
            };
            cx.run_blocking(write, move |scribe, cx, written| {
                scribe.writing -= 1;
                scribe.deliver(cx, number, written);
                scribe.write_on(cx);
            });
        }
    }

    fn deliver(&mut self, cx: &mut Context<Self>, number: u64, written: Option<(Document, Shelf)>) {
        let Some((order, waiting)) = self.pages.end(number) else { return };
        let Some((document, shelf)) = written else {
            waiting.into_iter().for_each(|promise| promise.fail("failed to build the response"));
            return;
        };
        waiting.into_iter().for_each(|promise| promise.set(document.clone()));
        // Clients with restricted visibility reuse matching fragments but never populate the cache.
        if !order.visibility.is_everything() {
            return;
        }
        let mut old: Vec<Kept> = self.kept.remove(&order.page).into_iter().collect();
        if shelf.bytes() <= self.bytes_max {
            let (version, packed, asked_for) = (order.view.version, order.packed, cx.now());
            let kept = Kept { shelf: Arc::new(shelf), version, packed, document, asked_for };
            self.kept.insert(order.page, kept);
        }
        while self.kept.values().map(|kept| kept.shelf.bytes()).sum::<usize>() > self.bytes_max {
            let oldest = self.kept.iter().min_by_key(|(_, kept)| kept.asked_for).map(|(page, _)| *page);
            old.extend(oldest.and_then(|page| self.kept.remove(&page)));
        }
        throw_away(cx, (old, order));
        self.tidy_later(cx);
    }

    fn tidy_later(&mut self, cx: &Context<Self>) {
        if self.kept.is_empty() || std::mem::replace(&mut self.tidies, true) {
            return;
        }
        cx.delay(KEPT_FOR, |scribe, cx| {
            scribe.tidies = false;
            let now = cx.now();
            let old = scribe.kept.extract_if(|_, kept| now - kept.asked_for >= KEPT_FOR);
            let old: Vec<Kept> = old.map(|(_, kept)| kept).collect();
            throw_away(cx, old);
            scribe.tidy_later(cx);
        });
    }

    fn work_on(&mut self, cx: &mut Context<Self>) {
        while self.working < WORKS_MAX {
            let Some(work) = self.works.pop_front() else { return };
            self.working += 1;
            let work = move || {
                // If the job panics, its promise is abandoned, which notifies the caller.
                let _ = background::run(work);
            };
            cx.run_blocking(work, |scribe, cx, ()| {
                scribe.working -= 1;
                scribe.work_on(cx);
            });
        }
    }
}

/// The position at which a job joins the queue.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Turn {
    /// Ahead of the jobs that are already queued.
    Next,
    Last,
}

/// Queues a slow job to run at low CPU priority. The future is abandoned if the job panics.
pub(crate) fn work<T: Send + 'static>(
    scribe: &Pid<Scribe>,
    turn: Turn,
    work: impl FnOnce() -> T + Send + 'static,
) -> Future<T> {
    let (promise, done) = Promise::pair();
    scribe.tell(move |scribe, cx| {
        let work = Box::new(move || promise.set(work()));
        match turn {
            Turn::Next => scribe.works.push_front(work),
            Turn::Last => scribe.works.push_back(work),
        }
        scribe.work_on(cx);
    });
    done
}

/// Drops a large value on a background thread, because freeing it may be slow.
fn throw_away(cx: &Context<Scribe>, old: impl Send + 'static) {
    cx.run_blocking(|| background::run(|| drop(old)), |_, _, _| {});
}
