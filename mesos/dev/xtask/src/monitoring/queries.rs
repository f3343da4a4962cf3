//! Extracts the series and labels from the dashboard and alert queries. PromQL syntax is validated
//! separately, by Prometheus itself.

use serde_json::Value;

use crate::workspace::read;

/// A Prometheus metric name with its label values, either exported or queried.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Series {
    pub(super) name: String,
    pub(super) labels: Vec<(String, String)>,
}

/// A PromQL query and the panel or alert that contains it.
pub(super) struct Query {
    pub(super) source: String,
    pub(super) text: String,
    pub(super) series: Vec<Series>,
    /// The labels that the query groups by or joins on.
    pub(super) grouped_by: Vec<String>,
}

impl Query {
    pub(super) fn new(source: &str, text: &str) -> Self {
        let (mut series, mut grouped_by) = (Vec::new(), Vec::new());
        let mut rest = text;
        while let Some(at) = rest.find(is_name_char) {
            let (found, after) = parse_series(&rest[at..]);
            rest = after;
            match found.name.as_str() {
                "by" | "without" | "on" | "ignoring" => {
                    let labels = after.split_once('(').and_then(|(_, labels)| labels.split_once(')'));
                    let (labels, after) = labels.unwrap_or_else(|| panic!("{source}: no labels: {text}"));
                    grouped_by.extend(labels.split(',').map(|label| label.trim().to_owned()));
                    rest = after;
                }
                name if name == "up" || name.starts_with("mesos_") => series.push(found),
                // Functions and numbers.
                _ => {}
            }
        }
        assert!(!series.is_empty(), "{source} does not query any metric: {text}");
        Self { source: source.to_owned(), text: text.to_owned(), series, grouped_by }
    }
}

fn is_name_char(c: char) -> bool {
    c.is_ascii_alphanumeric() || c == '_'
}

/// Parses `name{label="value"}` at the start of `text` and returns it with the remaining text.
fn parse_series(text: &str) -> (Series, &str) {
    let (name, mut rest) = text.split_at(text.find(|c: char| !is_name_char(c)).unwrap_or(text.len()));
    let mut labels = Vec::new();
    if let Some(inner) = rest.strip_prefix('{') {
        rest = inner;
        while !rest.starts_with('}') {
            let (label, value) = rest.split_once('"').unwrap_or_else(|| panic!("no value: {text}"));
            let mut escaped = false;
            let end = value.find(|c: char| {
                let ends = c == '"' && !escaped;
                escaped = c == '\\' && !escaped;
                ends
            });
            let end = end.unwrap_or_else(|| panic!("unterminated label value: {text}"));
            labels.push((label.trim_matches(|c: char| !is_name_char(c)).to_owned(), value[..end].to_owned()));
            rest = value[end + 1..].trim_start_matches([',', ' ']);
        }
        rest = &rest[1..];
    }
    (Series { name: name.to_owned(), labels }, rest)
}

/// Returns the dashboard's queries, with the Grafana variables substituted.
pub(super) fn dashboard() -> Vec<Query> {
    let board: Value = serde_json::from_str(&read("mesos/docs/monitoring/dashboard.json")).expect("JSON");
    let panels = board["panels"].as_array().expect("panels");
    let queries = panels.iter().flat_map(|panel| {
        let source = panel["title"].as_str().unwrap_or_default();
        let targets = panel["targets"].as_array().into_iter().flatten();
        targets.map(move |target| {
            let text = target["expr"].as_str().expect("an expression");
            Query::new(source, &text.replace("$job", ".+").replace("$__rate_interval", "1m"))
        })
    });
    queries.collect()
}

/// Returns the alert queries. Each must be on the same line as its `expr` key.
pub(super) fn alerts() -> Vec<Query> {
    let page = read("mesos/docs/monitoring/alerts.yml");
    let after = |key: &str| -> Vec<String> {
        page.lines().filter_map(|line| line.trim_start().strip_prefix(key)).map(str::to_owned).collect()
    };
    let (names, queries) = (after("- alert: "), after("expr: "));
    assert!(!names.is_empty() && names.len() == queries.len(), "each alert must have a single-line 'expr'");
    names.iter().zip(&queries).map(|(name, text)| Query::new(name, text)).collect()
}

/// Parses the series in a `/metrics` response.
pub(super) fn parse_exposition(page: &str) -> Vec<Series> {
    page.lines().filter(|line| !line.starts_with('#')).map(|line| parse_series(line).0).collect()
}

#[test]
fn query_is_parsed_into_series_and_grouping_labels() {
    let query =
        Query::new("here", r#"topk(3, max by (a, b) (mesos_x{c=~"d|\"e}", f!="g"}[1m])) / on (h) up"#);
    let labels = vec![("c".to_owned(), r#"d|\"e}"#.to_owned()), ("f".to_owned(), "g".to_owned())];
    let up = Series { name: "up".to_owned(), labels: Vec::new() };
    assert_eq!(query.series, [Series { name: "mesos_x".to_owned(), labels }, up]);
    assert_eq!(query.grouped_by, ["a", "b", "h"]);
}
