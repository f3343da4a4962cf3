//! Prometheus metadata for metrics.

/// The Prometheus metadata of a metric, or of all metrics whose names match a pattern: a name with a unit,
/// labels and help text. Register a table of these with [`Metrics::describe`](super::Metrics::describe).
///
/// A placeholder in braces in the metric name matches any text, and becomes a label of that name:
///
/// ```
/// use libprocess::Clock;
/// use libprocess::http::{Request, metrics::text};
/// use libprocess::metrics::{Described, Metrics};
///
/// const TABLE: &[Described] = &[
///     Described::gauge("rooms/{room}/mem", "house_memory_bytes", "Memory of a room.").times(1048576.0),
/// ];
///
/// # tokio::runtime::Builder::new_current_thread().build()?.block_on(async {
/// let metrics = Metrics::new(Clock::system());
/// metrics.describe(TABLE);
/// let memory = metrics.gauge("rooms/kitchen/mem")?;
/// memory.set(2.0);
/// let page = text(&metrics, Request::get("/metrics")).response().await;
/// let page = String::from_utf8_lossy(page.body.full().unwrap_or_default()).into_owned();
/// assert!(page.contains("# HELP house_memory_bytes Memory of a room.\n"));
/// assert!(page.contains("house_memory_bytes{room=\"kitchen\"} 2097152\n"));
/// # Ok::<(), libprocess::metrics::DuplicateMetric>(())
/// # })?;
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Described {
    /// The metric's name in a snapshot. A timer's name ends with `_ms`.
    pub metric: &'static str,
    /// The kind of metric that this applies to. A counter and a gauge may share a pattern.
    pub kind: DescribedKind,
    /// The Prometheus name, optionally followed by constant labels, as in `tasks{live="yes"}`. If it is
    /// empty, the metric is not exported.
    pub name: &'static str,
    /// A one-sentence description. Metrics with the same name share the help text of the first.
    pub help: &'static str,
    /// The scale factor that converts the value to the unit in the name.
    pub factor: f64,
}

/// The Prometheus type of a metric.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DescribedKind {
    /// A value that only increases.
    Counter,
    /// A value that can increase and decrease.
    Gauge,
    /// A summary of durations.
    Timer,
}

impl Described {
    /// Describes a counter. Its Prometheus name should end with `_total`.
    pub const fn counter(metric: &'static str, name: &'static str, help: &'static str) -> Self {
        Self { metric, kind: DescribedKind::Counter, name, help, factor: 1.0 }
    }

    /// Describes a gauge.
    pub const fn gauge(metric: &'static str, name: &'static str, help: &'static str) -> Self {
        Self { metric, kind: DescribedKind::Gauge, name, help, factor: 1.0 }
    }

    /// Describes a timer, which is exported in seconds.
    pub const fn timer(metric: &'static str, name: &'static str, help: &'static str) -> Self {
        Self { metric, kind: DescribedKind::Timer, name, help, factor: 1e-3 }
    }

    /// Multiplies the exported value by `factor`.
    #[must_use]
    pub const fn times(mut self, factor: f64) -> Self {
        self.factor *= factor;
        self
    }

    /// Returns the labels extracted from `name`, or `None` if it does not match the pattern.
    pub(crate) fn labels<'a>(&self, name: &'a str) -> Option<Vec<(&'static str, &'a str)>> {
        let (mut form, mut name) = (self.metric, name);
        let mut labels = Vec::new();
        while let Some((before, rest)) = form.split_once('{') {
            name = name.strip_prefix(before)?;
            let (label, rest) = rest.split_once('}')?;
            let next = rest.find('{').map_or(rest, |at| &rest[..at]);
            // The text after the last label must match the end of the name, even if it also occurs earlier.
            let at = if next.len() == rest.len() {
                name.len().checked_sub(next.len()).filter(|_| name.ends_with(next))?
            } else {
                name.find(next)?
            };
            if at == 0 {
                return None;
            }
            labels.push((label, &name[..at]));
            (form, name) = (rest, &name[at..]);
        }
        (form == name).then_some(labels)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn placeholders_become_labels() {
        let check = |form: &'static str, name: &str, expected: Option<&[(&str, &str)]>| {
            let labels = Described::gauge(form, "", "").labels(name);
            assert_eq!(labels.as_deref(), expected, "{name} as {form}");
        };
        check("master/uptime", "master/uptime", Some(&[]));
        check("master/uptime", "master/uptimes", None);
        check("tasks_{state}", "tasks_running", Some(&[("state", "running")]));
        check("tasks_{state}", "tasks_", None);
        check("roles/{role}/shares", "roles/a/shares/b/shares", Some(&[("role", "a/shares/b")]));
        check("roles/{role}/shares", "roles/a/share", None);
        check("{a}/s_{b}/r_{c}", "lost/s_master/r_x", Some(&[("a", "lost"), ("b", "master"), ("c", "x")]));
        check("{a}_x", "_x", None);
        check("{a}_x", "ü_x", Some(&[("a", "ü")]));
    }
}
