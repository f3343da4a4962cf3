//! Route configuration.

use std::borrow::Cow;
use std::time::Duration;

/// A path served by a process, with the settings for requests to it. Pass it with a handler to
/// [`Context::route_with`] or [`Context::serve_with`].
///
/// A path segment in braces, as in `tasks/{id}`, matches any single segment. The handler finds its decoded
/// value in the request's [parameters](super::Request::params). If several routes match, the longest wins;
/// ties go to the route whose earlier segments are literal.
///
/// ```
/// use std::time::Duration;
///
/// use libprocess::http::{Response, Route};
/// use libprocess::{Context, Process};
///
/// struct Tasks;
///
/// impl Process for Tasks {
///     fn initialize(&mut self, cx: &mut Context<Self>) {
///         let task = Route::new("tasks/{id}")
///             .help("Returns one task as text.")
///             .realm("operators")
///             .body_bytes_max(64 << 10)
///             .response_timeout(Duration::from_secs(5))
///             .concurrent_max(100);
///         cx.route_with(task, |_tasks, _cx, request| {
///             Response::text(format!("task {}", request.params.get("id").unwrap_or_default()))
///         });
///     }
/// }
/// ```
///
/// [`Context::route_with`]: crate::Context::route_with
/// [`Context::serve_with`]: crate::Context::serve_with
#[derive(Clone, Debug)]
#[must_use = "a route has no effect until it is passed to `Context::route_with` with a handler"]
pub struct Route {
    /// The path without leading or trailing slashes.
    pub(crate) path: String,
    pub(crate) help: Cow<'static, str>,
    pub(crate) operations: Vec<super::Operation>,
    pub(crate) realm: Option<String>,
    pub(crate) streams_body: bool,
    /// If set, only bodies of this media type are streamed.
    pub(crate) streamed_media: Option<&'static str>,
    pub(crate) body_bytes_max: Option<usize>,
    pub(crate) body_idle_timeout: Option<Duration>,
    pub(crate) response_timeout: Option<Duration>,
    pub(crate) concurrent_max: Option<usize>,
    pub(crate) directory: bool,
    /// Whether a client that closes its side of the connection may still be waiting for the response.
    pub(crate) allows_half_close: bool,
    pub(crate) cancels_on_disconnect: bool,
    pub(crate) is_builtin: bool,
}

impl Route {
    /// Creates a route that requires no authentication and uses the server's default limits.
    pub fn new(path: &str) -> Self {
        Self {
            path: path.trim_matches('/').to_owned(),
            help: Cow::Borrowed(""),
            operations: Vec::new(),
            realm: None,
            streams_body: false,
            streamed_media: None,
            body_bytes_max: None,
            body_idle_timeout: None,
            response_timeout: None,
            concurrent_max: None,
            directory: false,
            allows_half_close: true,
            cancels_on_disconnect: false,
            is_builtin: false,
        }
    }

    /// Describes the route's methods in `/help?format=json`.
    pub fn operations(mut self, operations: &[super::Operation]) -> Self {
        self.operations = operations.to_vec();
        self
    }

    /// Sets the description shown by `/help`. Line breaks are preserved.
    pub fn help(mut self, help: impl Into<Cow<'static, str>>) -> Self {
        self.help = help.into();
        self
    }

    /// Sets the authentication realm. If the node has an [`Authenticator`](super::Authenticator) for the
    /// realm, every request is authenticated before the handler runs.
    pub fn realm(mut self, realm: impl Into<String>) -> Self {
        self.realm = Some(realm.into());
        self
    }

    /// Sets the maximum size of a request body, overriding
    /// [`Limits::request_bytes_max`](super::Limits::request_bytes_max). Larger requests are rejected with
    /// 413.
    pub fn body_bytes_max(mut self, bytes: usize) -> Self {
        self.body_bytes_max = Some(bytes);
        self
    }

    /// Streams the request body. The handler is called as soon as the headers arrive, and reads the body
    /// through [`Request::take_body`](super::Request::take_body). Unread data applies backpressure to the
    /// client. The body size is unlimited unless [`Route::body_bytes_max`] is set.
    pub fn stream_body(mut self) -> Self {
        self.streams_body = true;
        self
    }

    /// Like [`Route::stream_body`], but only for requests whose `Content-Type` is `media`, in any letter
    /// case and with any parameters. Other
    /// requests reach the handler with their complete body.
    pub fn stream_body_of(mut self, media: &'static str) -> Self {
        self.streamed_media = Some(media);
        self.stream_body()
    }

    /// Sets the idle timeout for reading a streamed body, overriding
    /// [`Limits::body_wait_max`](super::Limits::body_wait_max).
    pub fn body_idle_timeout(mut self, wait: Duration) -> Self {
        self.body_idle_timeout = Some(wait);
        self
    }

    /// Sets the response timeout. If it expires, the server abandons the reply and responds with 504.
    ///
    /// The timeout runs on the node's clock, from the end of the request (or of its headers, if the body is
    /// streamed) until the response headers are ready.
    pub fn response_timeout(mut self, wait: Duration) -> Self {
        self.response_timeout = Some(wait);
        self
    }

    /// Drops the future of the response as soon as the client disconnects. Use it for a long poll.
    ///
    /// By default the future gets [30 to 60 seconds](super::Limits::half_closed_wait_max) more, during which its connection
    /// counts against the limits. A handler that holds an actor finishes in any case.
    #[doc(alias = "long_poll")]
    pub fn cancel_on_disconnect(mut self) -> Self {
        self.cancels_on_disconnect = true;
        self
    }

    /// Limits the number of requests in flight. A streaming response counts until it ends. Requests over the
    /// limit are rejected with 503.
    pub fn concurrent_max(mut self, requests: usize) -> Self {
        self.concurrent_max = Some(requests);
        self
    }

    /// Makes the route also match its path with a trailing slash, like a directory. Otherwise the trailing
    /// slash denotes a subpath, which has no handler.
    pub fn directory(mut self) -> Self {
        self.directory = true;
        self
    }
}
