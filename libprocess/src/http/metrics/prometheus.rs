//! The `/metrics` endpoint for Prometheus.

use std::collections::BTreeMap;
use std::fmt::Write;

use crate::http::{Reply, Request, Response};
use crate::metrics::{Described, DescribedKind, Kind, Metrics};

/// The text format that all Prometheus versions support.
const CONTENT_TYPE: &str = "text/plain; version=0.0.4; charset=utf-8";

/// The OpenMetrics media type, which is used only if the client lists it explicitly.
const OPEN_METRICS: &str = "application/openmetrics-text";

/// The names of a timer's statistics in a snapshot, and the corresponding quantiles.
const QUANTILES: [(&str, &str); 8] = [
    ("min", "0"),
    ("p50", "0.5"),
    ("p90", "0.9"),
    ("p95", "0.95"),
    ("p99", "0.99"),
    ("p999", "0.999"),
    ("p9999", "0.9999"),
    ("max", "1"),
];

/// Responds with all metrics in the Prometheus text format, or in OpenMetrics if the `Accept` header lists
/// it.
///
/// Names, units, labels and help texts come from [`Metrics::describe`]. A metric without a description uses
/// its [snapshot](super::snapshot) name, with `_` in place of characters that Prometheus does not allow, such
/// as `/`, and the conventional suffix for its kind.
///
/// Timers are exported as summaries in seconds. Their quantiles cover the samples in the window, with 0 as
/// the minimum and 1 as the maximum; the sum and count cover all samples. The rate limit and
/// `timeout=DURATION` work as they do for a snapshot.
pub fn text(metrics: &Metrics, request: Request) -> Reply {
    let timeout = match super::timeout(&request) {
        Ok(timeout) => timeout,
        Err(rejection) => return rejection.into(),
    };
    let metrics = metrics.clone();
    Reply::later(async move {
        let (kinds, numbers) = metrics.page(timeout).await;
        let text = to_text(&numbers, &kinds, &metrics.described());
        let is_named = request.header("accept").is_some_and(|accept| accept.contains(OPEN_METRICS));
        if is_named && request.accepts(OPEN_METRICS) {
            let content_type = format!("{OPEN_METRICS}; version=1.0.0; charset=utf-8");
            return Response::ok().with_body(&content_type, to_open_metrics(&text));
        }
        Response::ok().with_body(CONTENT_TYPE, text)
    })
}

/// Converts the Prometheus text format to OpenMetrics: strips `_total` from the names of counter families,
/// and adds `UNIT` lines and the `EOF` marker.
fn to_open_metrics(text: &str) -> String {
    let (mut open, mut help) = (String::new(), "");
    for line in text.split_terminator('\n') {
        if let Some(rest) = line.strip_prefix("# HELP ") {
            help = rest.split_once(' ').map_or("", |(_, help)| help);
        } else if let Some((name, kind)) = line.strip_prefix("# TYPE ").and_then(|it| it.split_once(' ')) {
            let (name, kind) = match (kind, name.strip_suffix("_total")) {
                ("counter", Some(family)) if !text.contains(&format!("# TYPE {family} ")) => (family, kind),
                // As an OpenMetrics counter, its samples could not keep the name that they have in the text
                // format.
                ("counter", _) => (name, "unknown"),
                _ => (name, kind),
            };
            let _ = writeln!(open, "# HELP {name} {}\n# TYPE {name} {kind}", help.replace('"', "\\\""));
            if let Some((_, unit @ ("seconds" | "bytes" | "ratio"))) = name.rsplit_once('_') {
                let _ = writeln!(open, "# UNIT {name} {unit}");
            }
        } else {
            let _ = writeln!(open, "{line}");
        }
    }
    open + "# EOF\n"
}

fn to_text(
    snapshot: &BTreeMap<String, f64>,
    kinds: &BTreeMap<String, Kind>,
    described: &[Described],
) -> String {
    let mut page = Exposition::default();
    for (name, value) in snapshot {
        let kind = match kinds.get(name) {
            Some(kind) => *kind,
            // A timer's statistics are exported as part of the timer.
            None if statistic(name)
                .is_some_and(|timer| matches!(kinds.get(timer), Some(Kind::Timer { .. }))) =>
            {
                continue;
            }
            // A system metric, or a metric that was registered while the values were being collected.
            None => Kind::Gauge,
        };
        let of_kind = match kind {
            Kind::Counter => DescribedKind::Counter,
            Kind::Gauge => DescribedKind::Gauge,
            Kind::Timer { .. } => DescribedKind::Timer,
        };
        let mut of_this_kind = described.iter().filter(|row| row.kind == of_kind);
        let known = of_this_kind.find_map(|row| Some((row, row.labels(name)?)));
        let metric = match known {
            Some((row, _)) if row.name.is_empty() => continue,
            Some((row, found)) => Metric::described(row, &found),
            None => Metric::derived(name, of_kind),
        };
        let samples = samples(name, *value, kind, snapshot);
        page.add(metric, of_kind, samples);
    }
    page.text()
}

/// Returns the name of the timer, if `name` has the form of a timer statistic.
fn statistic(name: &str) -> Option<&str> {
    let (timer, statistic) = name.rsplit_once('/')?;
    let known = statistic == "count" || QUANTILES.iter().any(|(name, _)| *name == statistic);
    known.then_some(timer)
}

/// A sample line: its name suffix, its quantile label if any, and its value.
type Sample = (&'static str, Option<&'static str>, f64);

fn samples(name: &str, value: f64, kind: Kind, snapshot: &BTreeMap<String, f64>) -> Vec<Sample> {
    let Kind::Timer { count, sum_ms } = kind else { return vec![("", None, value)] };
    let known = QUANTILES.iter().filter_map(|(statistic, share)| {
        Some(("", Some(*share), *snapshot.get(&format!("{name}/{statistic}"))?))
    });
    let mut samples: Vec<Sample> = known.collect();
    samples.extend([("_sum", None, sum_ms), ("_count", None, count as f64)]);
    samples
}

/// The Prometheus name and metadata of a metric.
struct Metric {
    name: String,
    /// The formatted labels, without the surrounding braces.
    labels: String,
    help: String,
    factor: f64,
}

impl Metric {
    fn described(row: &Described, found: &[(&str, &str)]) -> Self {
        let (name, fixed) = row.name.split_once('{').unwrap_or((row.name, ""));
        let mut labels = fixed.trim_end_matches('}').to_owned();
        for (name, value) in found {
            let comma = if labels.is_empty() { "" } else { "," };
            // Writing to a `String` cannot fail.
            let _ = write!(labels, "{comma}{name}=\"{}\"", escape(value));
        }
        Self { name: name.to_owned(), labels, help: row.help.to_owned(), factor: row.factor }
    }

    /// Derives the metadata of a metric that has no description.
    fn derived(name: &str, kind: DescribedKind) -> Self {
        let sanitized = sanitize(name);
        let (sanitized, factor) = match kind {
            DescribedKind::Counter => (format!("{}_total", sanitized.trim_end_matches("_total")), 1.0),
            // The `_total` suffix is reserved for counters.
            DescribedKind::Gauge => (sanitized.trim_end_matches("_total").to_owned(), 1.0),
            DescribedKind::Timer => (format!("{}_seconds", sanitized.trim_end_matches("_ms")), 1e-3),
        };
        let help = format!("'{name}' in /metrics/snapshot.");
        Self { name: sanitized, labels: String::new(), help, factor }
    }
}

/// The output, grouped by metric family.
#[derive(Default)]
struct Exposition(BTreeMap<String, Family>);

struct Family {
    kind: DescribedKind,
    help: String,
    /// The sample lines, keyed by their labels.
    lines: BTreeMap<String, String>,
}

impl Exposition {
    fn add(&mut self, metric: Metric, kind: DescribedKind, samples: Vec<Sample>) {
        // Sanitized names can collide, and Prometheus rejects the whole scrape if it contains duplicates.
        let is_free = |name: &str| {
            let family = self.0.get(name);
            family.is_none_or(|family| family.kind == kind && !family.lines.contains_key(&metric.labels))
        };
        let mut name = metric.name.clone();
        let mut count = 1_usize;
        while !is_free(&name) {
            count += 1;
            name = format!("{}_{count}", metric.name);
        }
        let mut lines = String::new();
        for (ending, share, value) in samples {
            let value = if ending == "_count" { value } else { value * metric.factor };
            let quantile = share.map(|share| format!("quantile=\"{share}\""));
            let labels =
                [Some(metric.labels.as_str()).filter(|labels| !labels.is_empty()), quantile.as_deref()];
            let labels: Vec<&str> = labels.into_iter().flatten().collect();
            let labels = if labels.is_empty() { String::new() } else { format!("{{{}}}", labels.join(",")) };
            let _ = writeln!(lines, "{name}{ending}{labels} {value}");
        }
        let family = self.0.entry(name);
        let family = family.or_insert_with(|| Family { kind, help: metric.help, lines: BTreeMap::new() });
        family.lines.insert(metric.labels, lines);
    }

    fn text(&self) -> String {
        let mut text = String::new();
        for (name, family) in &self.0 {
            let kind = match family.kind {
                DescribedKind::Counter => "counter",
                DescribedKind::Gauge => "gauge",
                DescribedKind::Timer => "summary",
            };
            let help = family.help.replace('\\', "\\\\").replace('\n', "\\n");
            let _ = writeln!(text, "# HELP {name} {help}\n# TYPE {name} {kind}");
            text.extend(family.lines.values().map(String::as_str));
        }
        text
    }
}

/// Escapes a label value.
fn escape(value: &str) -> String {
    value.replace('\\', "\\\\").replace('"', "\\\"").replace('\n', "\\n")
}

/// Converts a name to one that Prometheus accepts: ASCII letters, digits and `_`, not starting with a digit.
fn sanitize(name: &str) -> String {
    let fits = |c: char| if c.is_ascii_alphanumeric() { c } else { '_' };
    let sanitized: String = name.chars().map(fits).collect();
    if sanitized.starts_with(|c: char| c.is_ascii_digit()) || sanitized.is_empty() {
        format!("_{sanitized}")
    } else {
        sanitized
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Clock;
    use libprocess_stout::Time;
    use std::time::Duration;

    async fn page(metrics: &Metrics) -> String {
        let response = text(metrics, Request::get("/metrics")).response().await;
        assert_eq!(response.headers["content-type"], CONTENT_TYPE);
        String::from_utf8(response.body.full().unwrap().to_vec()).unwrap()
    }

    fn contains(page: &str, all: &[&str]) {
        for expected in all {
            assert!(page.contains(expected), "no {expected:?} in\n{page}");
        }
    }

    #[tokio::test]
    async fn undescribed_metric_gets_a_name_for_its_kind() {
        let metrics = Metrics::with_rate(Clock::paused(Time::EPOCH), None);
        let launches = metrics.counter("master/launches").unwrap();
        let _same = metrics.counter("master_launches").unwrap();
        let load = metrics.gauge("9/load-ü").unwrap();
        let run = metrics.timer("run", Some(Duration::from_secs(60))).unwrap();
        let _silent = metrics.timer("silent", None).unwrap();
        launches.add(3);
        load.set(0.25);
        run.record(Duration::from_millis(1));
        run.record(Duration::from_millis(3));
        let page = page(&metrics).await;
        contains(
            &page,
            &[
                "# HELP master_launches_total 'master/launches' in /metrics/snapshot.\n\
                 # TYPE master_launches_total counter\nmaster_launches_total 3\n",
                "# TYPE master_launches_total_2 counter\nmaster_launches_total_2 0\n",
                "# TYPE _9_load__ gauge\n_9_load__ 0.25\n",
                "# TYPE run_seconds summary\nrun_seconds{quantile=\"0\"} 0.001\nrun_seconds{quantile=\"0.5\"} 0.002\n",
                "run_seconds{quantile=\"1\"} 0.003\nrun_seconds_sum 0.004\nrun_seconds_count 2\n",
                "# TYPE system_cpus gauge\n",
            ],
        );
        assert!(!page.contains("silent") && !page.contains("p50"), "{page}");
    }

    #[tokio::test]
    async fn described_metric_uses_its_name_labels_and_unit() {
        const TABLE: &[Described] = &[
            Described::gauge("tasks_{state}", "tasks{live=\"yes\"}", "Tasks that live."),
            Described::counter("tasks_{state}", "tasks_ended_total", "Tasks that have ended."),
            Described::gauge("old", "", ""),
        ];
        let metrics = Metrics::with_rate(Clock::paused(Time::EPOCH), None);
        metrics.describe(TABLE);
        let names = ["tasks_running", "tasks_a\"b\\\n", "old"];
        let _gauges = names.map(|name| metrics.gauge(name).unwrap());
        let _counters = ["tasks_lost", "tasks_failed"].map(|name| metrics.counter(name).unwrap());
        let page = page(&metrics).await;
        contains(
            &page,
            &[
                "# HELP tasks Tasks that live.\n# TYPE tasks gauge\ntasks{live=\"yes\",state=\"a\\\"b\\\\\\n\"} 0\n\
                 tasks{live=\"yes\",state=\"running\"} 0\n",
                "# TYPE tasks_ended_total counter\ntasks_ended_total{state=\"failed\"} 0\n\
                 tasks_ended_total{state=\"lost\"} 0\n",
            ],
        );
        assert!(!page.contains("old"), "{page}");
    }

    #[tokio::test]
    async fn open_metrics_is_served_on_request() {
        let metrics = Metrics::with_rate(Clock::paused(Time::EPOCH), None);
        let _sent = metrics.counter("sent_bytes").unwrap();
        let mut request = Request::get("/metrics");
        request.headers.insert("accept", format!("{OPEN_METRICS};version=1.0.0,*/*;q=0.1").parse().unwrap());
        let response = text(&metrics, request).response().await;
        assert!(response.headers["content-type"].to_str().unwrap().starts_with(OPEN_METRICS));
        let page = String::from_utf8(response.body.full().unwrap().to_vec()).unwrap();
        contains(&page, &["# TYPE sent_bytes counter\n# UNIT sent_bytes bytes\nsent_bytes_total 0\n"]);
        assert!(page.ends_with("\n# EOF\n"), "{page}");
    }

    #[tokio::test]
    async fn timeout_must_be_a_duration() {
        let metrics = Metrics::with_rate(Clock::paused(Time::EPOCH), None);
        let response = text(&metrics, Request::get("/metrics?timeout=soon")).response().await;
        assert_eq!(response.status, 400);
    }
}
