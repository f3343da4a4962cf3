//! Generates the monitoring page.

use mesos_daemon::monitoring::METRICS;

/// Returns the page, with a row for each Prometheus metric.
pub(super) fn page() -> String {
    let mut page = String::from(
        "# Monitoring\n\n\
         Every daemon exports metrics at two endpoints. Both require permission to read `/metrics/snapshot`.\n\n\
         * `/metrics/snapshot` returns JSON with the metric names and units of Mesos. With `?timeout=DURATION`, metrics that take\n\
         \x20 longer to collect are omitted.\n\
         * `/metrics` returns the Prometheus text format (OpenMetrics if the `Accept` header requests it), with labels, base units\n\
         \x20 and help text.\n\n\
         Both are rate limited to two requests per second; further requests wait. To change the limit, set the environment variable\n\
         `LIBPROCESS_METRICS_SNAPSHOT_ENDPOINT_RATE_LIMIT`, for example to `10/1secs`.\n\n\
         ## Prometheus and Grafana\n\n\
         Add the masters, agents and job servers to the Prometheus configuration:\n\n\
         ```yaml\n\
         scrape_configs:\n\
         - job_name: mesos\n\
         \x20 static_configs:\n\
         \x20 - targets: ['master1:5050', 'master2:5050', 'agent1:5051', 'master1:5052']\n\
         ```\n\n\
         A dashboard and alerting rules are included. Tests check that both query only metrics that exist.\n\n\
         * [dashboard.json](monitoring/dashboard.json) is a Grafana dashboard. Import it with *Dashboards*, *New*, *Import*.\n\
         * [alerts.yml](monitoring/alerts.yml) contains Prometheus alerting rules. Add it to `rule_files`. The\n\
         \x20 [operations guide](operating.md) explains how to respond to each alert.\n\n\
         ## Metrics\n\n\
         The Mesos 1.5 metrics `log_storage/diff_ms`, `port_mapping/...` and `scheduler/...` are not exported. Image metrics are\n\
         exported only when `--image_providers` is set.\n\n\
         This table is generated from the code. A placeholder in braces in a Mesos metric name becomes a Prometheus label.\n\n\
         | `/metrics/snapshot` | `/metrics` | Description |\n\
         |---|---|---|\n",
    );
    let rows = METRICS.iter().chain(&mesos_job_server::METRICS).chain(&mesos_daemon::security::sync::METRICS);
    for row in rows.filter(|row| !row.name.is_empty()) {
        page += &format!("| `{}` | `{}` | {} |\n", row.metric, row.name, row.help);
    }
    page
}
