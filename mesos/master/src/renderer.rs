//! Renders responses to read requests outside the master actor, at low CPU priority.
//!
//! Concurrency is limited regardless of the number of clients. A request shares a render in progress if that
//! covers its view. Equivalent queued requests are coalesced and all receive the newest view that any of them
//! asked for. The fragments of the last document of each kind are cached for the next render, subject to a
//! time limit and a size limit.
//!
//! Rendering threads have a high nice value but not the kernel's idle policy, under which they would starve
//! exactly when an operator needs to inspect a busy master.

mod request_queue;

use std::collections::{HashMap, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use libprocess::{Context, Future, Node, Pid, Process, Promise};
use mesos_api::media::ContentType;
use mesos_daemon::background;
use stout::Time;

use crate::authorization::Visibility;
use crate::document::{Document, DocumentBuilder, FragmentCache};
use crate::operator_api::{self, Part};
use crate::state_json::{self, Summary};
use crate::view::View;
use request_queue::{Request, RequestQueue};

/// The limits on concurrent document renders and on other concurrent jobs.
const RENDERS_MAX: usize = 2;
const JOBS_MAX: usize = 2;

/// The time after which an unused document is evicted from the cache.
const CACHE_TTL: Duration = Duration::from_secs(60);

/// A kind of document that is requested often enough to be cached.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) enum DocumentKind {
    /// `/state`.
    State { with_flags: bool },
    /// `/state-summary`.
    Summary,
    /// The response to a v1 API call.
    Call(Part, ContentType),
    /// The first event of a `SUBSCRIBE` call.
    Subscribed(ContentType),
}

impl DocumentKind {
    /// Returns another kind of document that contains the same fragments.
    fn sibling(self) -> Option<Self> {
        match self {
            Self::Subscribed(content_type) => Some(Self::Call(Part::State, content_type)),
            Self::Call(Part::State, content_type) => Some(Self::Subscribed(content_type)),
            Self::State { with_flags } => Some(Self::State { with_flags: !with_flags }),
            Self::Summary | Self::Call(..) => None,
        }
    }

    fn build<'a>(self, view: &'a View, visibility: &Visibility) -> DocumentBuilder<'a> {
        match self {
            Self::State { with_flags } => state_json::state(view, visibility, with_flags),
            Self::Summary => {
                let mut builder = DocumentBuilder::default();
                *builder.text() = state_json::to_vec(&Summary { view, visibility });
                builder
            }
            Self::Call(part, content_type) => {
                operator_api::response(part, content_type, &view.snapshot, visibility)
            }
            Self::Subscribed(content_type) => {
                operator_api::subscribed(content_type, &view.snapshot, visibility)
            }
        }
    }
}

/// A request to render a document.
#[derive(Clone, Debug)]
pub(crate) struct RenderRequest {
    pub(crate) kind: DocumentKind,
    /// Whether the client accepts gzip.
    pub(crate) compressed: bool,
    /// The view to render. The response may reflect a later one.
    pub(crate) view: Arc<View>,
    pub(crate) visibility: Visibility,
}

impl Request for RenderRequest {
    fn is_equivalent(&self, other: &Self) -> bool {
        // A subscriber's events start right after this view, so its state must match the view exactly.
        let exact = matches!(self.kind, DocumentKind::Subscribed(_));
        self.kind == other.kind
            && self.compressed == other.compressed
            && (!exact || self.view.version == other.view.version)
            && self.visibility.is_known_equal(&other.visibility)
    }

    fn version(&self) -> u64 {
        self.view.version
    }
}

/// The last rendering of a document for clients that may view everything.
struct CacheEntry {
    cache: Arc<FragmentCache>,
    version: u64,
    compressed: bool,
    document: Document,
    last_used: Time,
}

type Job = Box<dyn FnOnce() + Send>;

/// The actor that schedules rendering and owns the cache.
pub(crate) struct StateRenderer {
    /// The maximum size of the cached text in bytes.
    bytes_max: usize,
    cached: HashMap<DocumentKind, CacheEntry>,
    renders: RequestQueue<RenderRequest, Promise<Document>>,
    running_renders: usize,
    jobs: VecDeque<Job>,
    running_jobs: usize,
    /// Whether an eviction pass is scheduled.
    eviction_scheduled: bool,
}

impl Process for StateRenderer {
    const ID_PREFIX: &'static str = "scribe";
}

impl StateRenderer {
    pub(crate) fn start(node: &Node, bytes_max: usize) -> Pid<Self> {
        node.spawn(Self {
            bytes_max,
            cached: HashMap::new(),
            renders: RequestQueue::new(),
            running_renders: 0,
            jobs: VecDeque::new(),
            running_jobs: 0,
            eviction_scheduled: false,
        })
    }

    /// Renders a document.
    pub(crate) fn render(&mut self, cx: &mut Context<Self>, request: RenderRequest) -> Future<Document> {
        if let Some(document) = self.cached_document(&request, cx.now()) {
            return Future::ready(document);
        }
        let (promise, document) = Promise::pair();
        self.renders.add(request, promise);
        self.start_renders(cx);
        document
    }

    /// Returns the cached document if it is still current.
    fn cached_document(&mut self, request: &RenderRequest, now: Time) -> Option<Document> {
        let cached = self.cached.get_mut(&request.kind)?;
        cached.last_used = now;
        let is_same = cached.version == request.view.version && cached.compressed == request.compressed;
        (is_same && request.visibility.is_everything()).then(|| cached.document.clone())
    }

    fn start_renders(&mut self, cx: &mut Context<Self>) {
        while self.running_renders < RENDERS_MAX {
            let Some((number, request)) = self.renders.begin(Promise::is_wanted) else { return };
            self.running_renders += 1;
            let cached = self.cached.get(&request.kind);
            let cached = cached.or_else(|| self.cached.get(&request.kind.sibling()?));
            let cache = cached.map(|cached| Arc::clone(&cached.cache)).unwrap_or_default();
            let write = move || {
                let RenderRequest { kind, compressed, view, visibility } = request;
                background::run(|| {
                    kind.build(&view.restricted(&visibility), &visibility).write(&cache, compressed)
                })
            };
            cx.run_blocking(write, move |renderer, cx, rendered| {
                renderer.running_renders -= 1;
                renderer.deliver(cx, number, rendered);
                renderer.start_renders(cx);
            });
        }
    }

    fn deliver(&mut self, cx: &mut Context<Self>, number: u64, rendered: Option<(Document, FragmentCache)>) {
        let Some((request, waiting)) = self.renders.end(number) else { return };
        let Some((document, cache)) = rendered else {
            waiting.into_iter().for_each(|promise| promise.fail("failed to build the response"));
            return;
        };
        waiting.into_iter().for_each(|promise| promise.set(document.clone()));
        // Clients with restricted visibility reuse matching fragments but never populate the cache.
        if !request.visibility.is_everything() {
            return;
        }
        let mut old: Vec<CacheEntry> = self.cached.remove(&request.kind).into_iter().collect();
        if cache.bytes() <= self.bytes_max {
            let (version, compressed, last_used) = (request.view.version, request.compressed, cx.now());
            let cached = CacheEntry { cache: Arc::new(cache), version, compressed, document, last_used };
            self.cached.insert(request.kind, cached);
        }
        while self.cached.values().map(|cached| cached.cache.bytes()).sum::<usize>() > self.bytes_max {
            let oldest = self.cached.iter().min_by_key(|(_, cached)| cached.last_used).map(|(kind, _)| *kind);
            old.extend(oldest.and_then(|kind| self.cached.remove(&kind)));
        }
        drop_in_background(cx, (old, request));
        self.schedule_eviction(cx);
    }

    fn schedule_eviction(&mut self, cx: &Context<Self>) {
        if self.cached.is_empty() || std::mem::replace(&mut self.eviction_scheduled, true) {
            return;
        }
        cx.delay(CACHE_TTL, |renderer, cx| {
            renderer.eviction_scheduled = false;
            let now = cx.now();
            let old = renderer.cached.extract_if(|_, cached| now - cached.last_used >= CACHE_TTL);
            let old: Vec<CacheEntry> = old.map(|(_, cached)| cached).collect();
            drop_in_background(cx, old);
            renderer.schedule_eviction(cx);
        });
    }

    fn start_jobs(&mut self, cx: &mut Context<Self>) {
        while self.running_jobs < JOBS_MAX {
            let Some(work) = self.jobs.pop_front() else { return };
            self.running_jobs += 1;
            let work = move || {
                // If the job panics, its promise is abandoned, which notifies the caller.
                let _ = background::run(work);
            };
            cx.run_blocking(work, |renderer, cx, ()| {
                renderer.running_jobs -= 1;
                renderer.start_jobs(cx);
            });
        }
    }
}

/// The position at which a job joins the queue.
#[derive(Clone, Copy, Debug)]
pub(crate) enum QueuePosition {
    /// Ahead of the jobs that are already queued.
    Front,
    Back,
}

/// Queues a slow job to run at low CPU priority. The future is abandoned if the job panics.
pub(crate) fn work<T: Send + 'static>(
    renderer: &Pid<StateRenderer>,
    position: QueuePosition,
    work: impl FnOnce() -> T + Send + 'static,
) -> Future<T> {
    let (promise, done) = Promise::pair();
    renderer.tell(move |renderer, cx| {
        let work = Box::new(move || promise.set(work()));
        match position {
            QueuePosition::Front => renderer.jobs.push_front(work),
            QueuePosition::Back => renderer.jobs.push_back(work),
        }
        renderer.start_jobs(cx);
    });
    done
}

/// Drops a large value on a background thread, because freeing it may be slow.
fn drop_in_background(cx: &Context<StateRenderer>, old: impl Send + 'static) {
    cx.run_blocking(|| background::run(|| drop(old)), |_, _, _| {});
}
