//! Checks that the dashboard and alerts in `mesos/docs/monitoring` query only metrics that the daemons
//! export.

mod cluster;
mod queries;

use std::collections::{BTreeMap, BTreeSet};
use std::process::Command;

use libprocess::metrics::DescribedKind;
use mesos_daemon::monitoring::METRICS;

use crate::workspace::root;
use queries::{Query, alerts, dashboard, parse_exposition};

/// Labels that Prometheus adds to every series.
const TARGET_LABELS: [&str; 2] = ["instance", "job"];

/// Returns the labels of each Prometheus metric, according to the metrics table.
fn labels() -> BTreeMap<String, BTreeSet<&'static str>> {
    let mut names = BTreeMap::from([("up".to_owned(), BTreeSet::from(TARGET_LABELS))]);
    for row in METRICS
        .iter()
        .chain(&mesos_job_server::METRICS)
        .chain(&mesos_daemon::security::sync::METRICS)
        .filter(|row| !row.name.is_empty())
    {
        let (name, fixed) = row.name.split_once('{').unwrap_or((row.name, ""));
        let fixed = fixed.split(',').filter_map(|label| Some(label.split_once('=')?.0));
        let parts = row.metric.split('{').skip(1).filter_map(|part| Some(part.split_once('}')?.0));
        let labels: BTreeSet<&str> = fixed.chain(parts).chain(TARGET_LABELS).collect();
        let is_timer = row.kind == DescribedKind::Timer;
        if is_timer {
            for ending in ["_sum", "_count"] {
                names.insert(format!("{name}{ending}"), labels.clone());
            }
        }
        names
            .entry(name.to_owned())
            .or_default()
            .extend(labels.into_iter().chain(is_timer.then_some("quantile")));
    }
    names
}

/// Returns an error for each metric or label in a query that no daemon exports.
fn errors(query: &Query, known: &BTreeMap<String, BTreeSet<&'static str>>) -> Vec<String> {
    let mut errors = Vec::new();
    for series in &query.series {
        let Some(known) = known.get(&series.name) else {
            errors.push(format!("{}: unknown metric {}", query.source, series.name));
            continue;
        };
        let asked = series.labels.iter().map(|(label, _)| label).chain(&query.grouped_by);
        let unknown = asked.filter(|label| !known.contains(label.as_str()));
        errors.extend(unknown.map(|label| format!("{}: {} has no label {label}", query.source, series.name)));
    }
    errors
}

#[test]
fn queries_use_only_known_metrics_and_labels() {
    let known = labels();
    let queries = dashboard().into_iter().chain(alerts());
    let found: Vec<String> = queries.flat_map(|query| errors(&query, &known)).collect();
    assert!(found.is_empty(), "{found:#?}");
    // Unknown metrics and labels are detected.
    for (text, part) in [
        ("sum(mesos_master_agent)", "unknown metric mesos_master_agent"),
        ("rate(mesos_master_agents{status=\"active\"}[5m])", "no label status"),
        ("sum by (status) (mesos_master_agents)", "no label status"),
        ("mesos_master_agents / on (role) mesos_master_elected", "no label role"),
        ("mesos_master_agents{quantile=\"0.5\"}", "no label quantile"),
    ] {
        let found = errors(&Query::new("here", text), &known).join("\n");
        assert!(found.contains(part), "{text}: {found:?}");
    }
}

/// A query with a misspelled state or resource would silently never match.
#[tokio::test]
async fn queries_use_only_exported_label_values() {
    let cluster = cluster::TestCluster::start().await;
    let mut known: BTreeMap<String, BTreeSet<(String, String)>> = BTreeMap::new();
    for series in cluster.pages().await.iter().flat_map(|page| parse_exposition(page)) {
        known.entry(series.name).or_default().extend(series.labels);
    }
    cluster.shutdown().await;
    let mut compared = 0;
    for query in dashboard().into_iter().chain(alerts()) {
        for series in query.series {
            // Skip series that exist only per role, framework and so on: their label values are not fixed.
            let Some(known) = known.get(&series.name) else { continue };
            let labels = series.labels.into_iter();
            for (label, values) in labels.filter(|(label, _)| !TARGET_LABELS.contains(&label.as_str())) {
                for value in values.split('|') {
                    let one = (label.clone(), value.to_owned());
                    assert!(
                        known.contains(&one),
                        "{}: no series of {} has the label {one:?}",
                        query.source,
                        series.name
                    );
                    compared += 1;
                }
            }
        }
    }
    assert!(compared > 10, "only {compared} values were compared");
}

#[test]
fn alert_rules_pass_promtool_checks_and_tests() {
    let directory = root().join("mesos/docs/monitoring");
    for arguments in [["check", "rules", "alerts.yml"], ["test", "rules", "alerts-test.yml"]] {
        let Ok(run) = Command::new("promtool").args(arguments).current_dir(&directory).output() else {
            return mesos_testing::skip("promtool is not installed (Debian package: prometheus)");
        };
        let output = [run.stdout, run.stderr].concat();
        assert!(run.status.success(), "{}", String::from_utf8_lossy(&output));
    }
}

#[tokio::test]
async fn prometheus_evaluates_every_query() {
    let cluster = cluster::TestCluster::start().await;
    let Some(prometheus) = cluster::Prometheus::start(&cluster) else {
        cluster.shutdown().await;
        return mesos_testing::skip("prometheus is not installed (Debian package: prometheus)");
    };
    prometheus.until_rules_are_healthy(alerts().len()).await;
    let pages = cluster.pages().await;
    let exported: BTreeSet<String> =
        pages.iter().flat_map(|page| parse_exposition(page)).map(|series| series.name).collect();
    for query in dashboard() {
        // A query for series that a cluster without frameworks does not export must still be valid.
        let expect_data = query.series.iter().all(|series| exported.contains(&series.name));
        prometheus.until_query_succeeds(&query, expect_data).await;
    }
    drop(prometheus);
    cluster.shutdown().await;
}
