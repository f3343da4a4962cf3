//! Log line formats: human-readable text, or JSON.

use std::fmt::{self, Write};

use serde_json::{Map, Value};
use tracing::field::{Field, Visit};
use tracing::{Event, Level, Subscriber};
use tracing_subscriber::Layer;
use tracing_subscriber::field::RecordFields;
use tracing_subscriber::fmt::format::{DefaultFields, Format, Full, Writer};
use tracing_subscriber::fmt::time::{FormatTime, SystemTime};
use tracing_subscriber::fmt::{FmtContext, FormatEvent, FormatFields, MakeWriter};
use tracing_subscriber::registry::LookupSpan;

/// Returns a layer that writes each event as one line.
pub(super) fn layer<S, W>(json: bool, color: bool, writer: W) -> Box<dyn Layer<S> + Send + Sync>
where
    S: Subscriber + for<'a> LookupSpan<'a>,
    W: for<'a> MakeWriter<'a> + Send + Sync + 'static,
{
    let layer = tracing_subscriber::fmt::layer().with_ansi(color && !json).with_writer(writer);
    if json { layer.event_format(Json).boxed() } else { layer.fmt_fields(Plain).boxed() }
}

/// Returns a layer that writes text for the systemd journal.
pub(super) fn journal_layer<S, W>(writer: W) -> Box<dyn Layer<S> + Send + Sync>
where
    S: Subscriber + for<'a> LookupSpan<'a>,
    W: for<'a> MakeWriter<'a> + Send + Sync + 'static,
{
    let layer = tracing_subscriber::fmt::layer().with_ansi(false).with_writer(writer);
    layer.fmt_fields(Plain).event_format(Journal(Format::default().without_time())).boxed()
}

/// Formats an event without a timestamp, which the journal adds, and with the prefix that sets its priority.
struct Journal(Format<Full, ()>);

impl<S, N> FormatEvent<S, N> for Journal
where
    S: Subscriber + for<'a> LookupSpan<'a>,
    N: for<'a> FormatFields<'a> + 'static,
{
    fn format_event(
        &self,
        context: &FmtContext<'_, S, N>,
        mut writer: Writer<'_>,
        event: &Event<'_>,
    ) -> fmt::Result {
        let priority = match *event.metadata().level() {
            Level::ERROR => 3,
            Level::WARN => 4,
            Level::INFO => 6,
            _ => 7,
        };
        write!(writer, "<{priority}>")?;
        self.0.format_event(context, writer, event)
    }
}

/// Formats fields as text with control characters escaped. Many values are untrusted: a newline could forge a
/// log line, and an escape code could reach the reader's terminal.
struct Plain;

impl<'a> FormatFields<'a> for Plain {
    fn format_fields<R: RecordFields>(&self, writer: Writer<'a>, fields: R) -> fmt::Result {
        DefaultFields::new().format_fields(Writer::new(&mut Escaping(writer)), fields)
    }
}

struct Escaping<W>(W);

impl<W: Write> Write for Escaping<W> {
    fn write_str(&mut self, mut text: &str) -> fmt::Result {
        while let Some((at, control)) = text.char_indices().find(|(_, c)| c.is_control()) {
            write!(self.0, "{}{}", &text[..at], control.escape_default())?;
            text = &text[at + control.len_utf8()..];
        }
        self.0.write_str(text)
    }
}

/// Formats an event as a JSON object, in the layout that is conventional for `tracing`.
struct Json;

impl<S, N> FormatEvent<S, N> for Json
where
    S: Subscriber + for<'a> LookupSpan<'a>,
    N: for<'a> FormatFields<'a> + 'static,
{
    fn format_event(
        &self,
        _: &FmtContext<'_, S, N>,
        mut writer: Writer<'_>,
        event: &Event<'_>,
    ) -> fmt::Result {
        let mut fields = Members::default();
        event.record(&mut fields);
        let (level, target) = (event.metadata().level(), Value::from(event.metadata().target()));
        writer.write_str(r#"{"timestamp":""#)?;
        SystemTime.format_time(&mut writer)?;
        writeln!(writer, r#"","level":"{level}","target":{target},"fields":{}}}"#, Value::Object(fields.0))
    }
}

#[derive(Default)]
struct Members(Map<String, Value>);

impl Members {
    fn add(&mut self, field: &Field, value: impl Into<Value>) {
        self.0.insert(field.name().trim_start_matches("r#").to_owned(), value.into());
    }
}

impl Visit for Members {
    fn record_debug(&mut self, field: &Field, value: &dyn fmt::Debug) {
        self.add(field, format!("{value:?}"));
    }

    fn record_str(&mut self, field: &Field, value: &str) {
        self.add(field, value);
    }

    fn record_bool(&mut self, field: &Field, value: bool) {
        self.add(field, value);
    }

    fn record_i64(&mut self, field: &Field, value: i64) {
        self.add(field, value);
    }

    fn record_u64(&mut self, field: &Field, value: u64) {
        self.add(field, value);
    }

    fn record_f64(&mut self, field: &Field, value: f64) {
        self.add(field, value);
    }

    fn record_error(&mut self, field: &Field, value: &(dyn std::error::Error + 'static)) {
        let all = std::iter::successors(Some(value), |error| error.source());
        self.add(field, all.map(ToString::to_string).collect::<Vec<_>>().join(": "));
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use serde_json::json;
    use tracing_subscriber::layer::SubscriberExt;

    use super::*;

    /// Runs `work` and returns its log output.
    pub(crate) fn logged(json: bool, work: impl FnOnce()) -> String {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("log");
        let layer = layer(json, false, std::fs::File::create(&path).unwrap());
        tracing::subscriber::with_default(tracing_subscriber::registry().with(layer), work);
        std::fs::read_to_string(path).unwrap()
    }

    fn emit() {
        let name = "a\n INFO audit: \"b\"\x1b[2J\u{9b}";
        tracing::warn!(target: "here", %name, count = 3, good = true, "of {name}");
    }

    #[test]
    fn text_format_escapes_newlines_and_control_codes() {
        let log = logged(false, emit);
        assert!(!log.trim_end().contains(char::is_control), "{log:?}");
        assert!(log.ends_with("name=a\\n INFO audit: \"b\"\\u{1b}[2J\\u{9b} count=3 good=true\n"), "{log:?}");
    }

    #[test]
    fn journal_format_has_a_priority_and_no_timestamp() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("log");
        let layer = journal_layer(std::fs::File::create(&path).unwrap());
        tracing::subscriber::with_default(tracing_subscriber::registry().with(layer), emit);
        let log = std::fs::read_to_string(path).unwrap();
        assert!(log.starts_with("<4> WARN here: of a\\n"), "{log}");
        assert_eq!(log.lines().count(), 1, "{log}");
    }

    #[test]
    fn json_format_is_one_object_per_line_with_typed_fields() {
        let log = logged(true, emit);
        assert_eq!(log.lines().count(), 1, "{log}");
        let mut line: Value = serde_json::from_str(&log).unwrap();
        assert!(line["timestamp"].take().as_str().is_some_and(|time| time.ends_with('Z')), "{log}");
        let name = "a\n INFO audit: \"b\"\x1b[2J\u{9b}";
        let fields = json!({ "message": format!("of {name}"), "name": name, "count": 3, "good": true });
        assert_eq!(line, json!({ "timestamp": null, "level": "WARN", "target": "here", "fields": fields }));
    }
}
