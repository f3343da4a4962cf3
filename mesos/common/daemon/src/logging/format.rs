//! What a line of the log looks like: text for people, or JSON for programs.

use std::fmt::{self, Write};

use serde_json::{Map, Value};
use tracing::field::{Field, Visit};
use tracing::{Event, Subscriber};
use tracing_subscriber::Layer;
use tracing_subscriber::field::RecordFields;
use tracing_subscriber::fmt::format::{DefaultFields, Writer};
use tracing_subscriber::fmt::time::{FormatTime, SystemTime};
use tracing_subscriber::fmt::{FmtContext, FormatEvent, FormatFields, MakeWriter};
use tracing_subscriber::registry::LookupSpan;

/// Writes each event as one line.
pub(super) fn layer<S, W>(json: bool, colour: bool, writer: W) -> Box<dyn Layer<S> + Send + Sync>
where
    S: Subscriber + for<'a> LookupSpan<'a>,
    W: for<'a> MakeWriter<'a> + Send + Sync + 'static,
{
    let layer = tracing_subscriber::fmt::layer().with_ansi(colour && !json).with_writer(writer);
    if json { layer.event_format(Json).boxed() } else { layer.fmt_fields(Plain).boxed() }
}

/// Fields as text. Much in them is from others, whose line breaks would forge lines, and whose escape codes would
/// reach the terminal of who reads the log.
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

/// An event as an object, in the form that `tracing` has made common.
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
    use crate::logging::file::LogFile;

    /// What is logged while something is done.
    pub(crate) fn logged(json: bool, work: impl FnOnce()) -> String {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("log");
        let layer = layer(json, false, LogFile::open(path.clone()).unwrap());
        tracing::subscriber::with_default(tracing_subscriber::registry().with(layer), work);
        std::fs::read_to_string(path).unwrap()
    }

    fn say() {
        let name = "a\n INFO audit: \"b\"\x1b[2J\u{9b}";
        tracing::warn!(target: "here", %name, count = 3, good = true, "of {name}");
    }

    #[test]
    fn text_of_others_forges_no_line_and_reaches_no_terminal() {
        let log = logged(false, say);
        assert!(!log.trim_end().contains(char::is_control), "{log:?}");
        assert!(log.ends_with("name=a\\n INFO audit: \"b\"\\u{1b}[2J\\u{9b} count=3 good=true\n"), "{log:?}");
    }

    #[test]
    fn json_is_an_object_on_each_line_with_fields_of_their_own_types() {
        let log = logged(true, say);
        assert_eq!(log.lines().count(), 1, "{log}");
        let mut line: Value = serde_json::from_str(&log).unwrap();
        assert!(line["timestamp"].take().as_str().is_some_and(|time| time.ends_with('Z')), "{log}");
        let name = "a\n INFO audit: \"b\"\x1b[2J\u{9b}";
        let fields = json!({ "message": format!("of {name}"), "name": name, "count": 3, "good": true });
        assert_eq!(line, json!({ "timestamp": null, "level": "WARN", "target": "here", "fields": fields }));
    }
}
