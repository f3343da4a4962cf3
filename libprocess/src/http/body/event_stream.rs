//! Server-sent events, which browsers read with `EventSource`.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use crate::Node;
use crate::http::{Response, Writer, pipe};

/// Creates a stream of server-sent events, and returns its sender and the response to send to the client.
///
/// At most `bytes_max` bytes are buffered for a slow client. Beyond that the client is disconnected. A
/// browser then reconnects automatically and sends the id of the last event that it received in the
/// `Last-Event-ID` header.
///
/// ```
/// use std::time::Duration;
///
/// use libprocess::http::{Event, Events, Response, events};
/// use libprocess::{Context, Process};
///
/// /// Notifies every connected browser of printed pages.
/// #[derive(Default)]
/// struct Printer {
///     watchers: Vec<Events>,
/// }
///
/// impl Printer {
///     fn print(&mut self, page: u64) {
///         let event = Event::new(format!("page {page}")).name("printed").id(page.to_string());
///         self.watchers.retain(|watcher| watcher.send(&event));
///     }
/// }
///
/// impl Process for Printer {
///     fn initialize(&mut self, cx: &mut Context<Self>) {
///         cx.route("watch", "Streams printed pages as server-sent events.", |printer, cx, _request| {
///             let (watcher, response) = events(64 << 10);
///             watcher.keep_alive(cx.node(), Duration::from_secs(15));
///             printer.watchers.push(watcher);
///             response
///         });
///     }
/// }
/// ```
pub fn events(bytes_max: usize) -> (Events, Response) {
    let (writer, reader) = pipe(bytes_max);
    let response = Response::stream("text/event-stream", reader).with_header("cache-control", "no-store");
    (Events { writer: Arc::new(writer) }, response)
}

/// The sending half of a server-sent event stream. Dropping it ends the stream.
#[derive(Debug)]
pub struct Events {
    writer: Arc<Writer>,
}

impl Events {
    /// Sends an event. Returns `false` if the client has disconnected or was dropped for being too slow, in
    /// which case the stream is closed.
    pub fn send(&self, event: &Event) -> bool {
        self.writer.write(event.to_string())
    }

    /// Sends a one-line comment, which browsers ignore. The return value is the same as for [`Events::send`].
    pub fn comment(&self, text: &str) -> bool {
        self.writer.write(format!(": {}\n\n", one_line(text)))
    }

    /// Sends an empty comment periodically until the stream ends. This keeps intermediaries from closing the
    /// connection as idle, and detects clients that disappear without closing it.
    pub fn keep_alive(&self, node: &Node, every: Duration) {
        let clock = node.clock().clone();
        let closed = self.writer.closed();
        let writer = Arc::downgrade(&self.writer);
        let heartbeats = async move {
            // Ends when the writer is dropped or a write fails.
            while clock.sleep(every).await.is_ok()
                && writer.upgrade().is_some_and(|writer| writer.write(":\n\n"))
            {}
        };
        // The task ends with the stream, so it does not need to be joined.
        let _running = node.run(async move {
            tokio::select! {
                () = closed => {}
                () = heartbeats => {}
            }
        });
    }

    /// Returns whether the stream is closed.
    pub fn is_closed(&self) -> bool {
        self.writer.is_closed()
    }

    /// Waits until the stream is closed. The future does not borrow `self`.
    pub fn closed(&self) -> impl Future<Output = ()> + Send + 'static {
        self.writer.closed()
    }
}

impl Drop for Events {
    fn drop(&mut self) {
        // Close explicitly, because the keep-alive task may be holding a reference to the writer.
        self.writer.close();
    }
}

/// A server-sent event. Its `Display` output is the wire format.
///
/// ```
/// use libprocess::http::Event;
///
/// let event = Event::new("two\nlines").name("log").id("7");
/// assert_eq!(event.to_string(), "event: log\nid: 7\ndata: two\ndata: lines\n\n");
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Event {
    name: Option<String>,
    id: Option<String>,
    retry: Option<Duration>,
    data: String,
}

impl Event {
    /// Creates an event with the given data, which may span multiple lines.
    pub fn new(data: impl Into<String>) -> Self {
        Self { data: data.into(), ..Self::default() }
    }

    /// Sets the event type, as a single line. Browsers default to `message`.
    #[must_use]
    pub fn name(mut self, name: &str) -> Self {
        self.name = Some(one_line(name));
        self
    }

    /// Sets the event id, as a single line. The browser sends it back when it reconnects.
    #[must_use]
    pub fn id(mut self, id: impl AsRef<str>) -> Self {
        self.id = Some(one_line(id.as_ref()));
        self
    }

    /// Sets the browser's reconnection delay for the rest of the stream.
    #[must_use]
    pub fn retry(mut self, wait: Duration) -> Self {
        self.retry = Some(wait);
        self
    }
}

impl fmt::Display for Event {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(name) = &self.name {
            writeln!(f, "event: {name}")?;
        }
        if let Some(id) = &self.id {
            writeln!(f, "id: {id}")?;
        }
        if let Some(wait) = self.retry {
            writeln!(f, "retry: {}", wait.as_millis())?;
        }
        for line in self.data.replace("\r\n", "\n").split(['\n', '\r']) {
            writeln!(f, "data: {line}")?;
        }
        writeln!(f)
    }
}

/// Replaces the characters that would end the line or make browsers ignore it.
fn one_line(text: &str) -> String {
    text.replace(['\r', '\n', '\0'], " ")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Clock;
    use crate::http::Body;
    use libprocess_stout::Time;

    #[test]
    fn text_cannot_inject_fields() {
        let event = Event::new("a\r\nid: 8\rb").name("x\ndata: y").id("1\0").retry(Duration::from_secs(2));
        let expected = "event: x data: y\nid: 1 \nretry: 2000\ndata: a\ndata: id: 8\ndata: b\n\n";
        assert_eq!(event.to_string(), expected);
        assert_eq!(Event::new("").to_string(), "data: \n\n");
    }

    #[tokio::test]
    async fn stream_is_kept_alive_and_ends_with_its_writer() {
        let clock = Clock::paused(Time::EPOCH);
        let node = Node::builder().clock(clock.clone()).start().await.unwrap();
        let (events, response) = events(1024);
        assert_eq!(response.headers["content-type"], "text/event-stream");
        let Body::Stream(mut reader) = response.body else { panic!("no stream") };
        events.keep_alive(&node, Duration::from_secs(15));
        assert!(events.send(&Event::new("1")));
        assert!(events.comment("hello"));
        clock.settle().await;
        clock.advance(Duration::from_secs(15)).await;
        clock.settle().await;
        for expected in ["data: 1\n\n", ": hello\n\n", ":\n\n"] {
            assert_eq!(reader.read().await.unwrap().unwrap(), expected);
        }
        drop(events);
        assert_eq!(reader.read().await, None);
        node.shutdown().await;
    }
}
