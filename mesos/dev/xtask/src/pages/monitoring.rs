//! What there is to be watched.

use mesos_daemon::monitoring::METRICS;

/// The page, with a row for each name that Prometheus reads.
pub(super) fn page() -> String {
    let mut page = String::from(
        "# Monitoring\n\n\
         Each master and each agent tells its numbers at two places, to whoever may read `/metrics/snapshot`:\n\n\
         * `/metrics/snapshot`: JSON, with the names and units of Mesos. `?timeout=DURATION` leaves out what takes longer.\n\
         * `/metrics`: text for Prometheus (OpenMetrics if `Accept` asks for it), with labels, base units and an explanation of each name.\n\n\
         Both are answered twice a second at most; others wait. The environment variable\n\
         `LIBPROCESS_METRICS_SNAPSHOT_ENDPOINT_RATE_LIMIT` changes that, as in `10/1secs`.\n\n\
         ```yaml\n\
         scrape_configs:\n\
         - job_name: mesos\n\
         \x20 static_configs:\n\
         \x20 - targets: ['master1:5050', 'master2:5050', 'agent1:5051']\n\
         ```\n\n\
         Ready for use:\n\n\
         * [dashboard.json](monitoring/dashboard.json) for Grafana: *Dashboards*, *New*, *Import*;\n\
         * [alerts.yml](monitoring/alerts.yml) for Prometheus, named under `rule_files`. What to do about each alert is in\n\
         \x20 [operating](operating.md#alerts).\n\n\
         Tests hold both to the metrics that there are. Of those that Mesos 1.5 has, `log_storage/diff_ms`, `port_mapping/...`\n\
         and `scheduler/...` are not here; those of images are where `--image_providers` is set.\n\n\
         This table is made from the code. What stands in braces in a name of Mesos is a label for Prometheus.\n\n\
         | `/metrics/snapshot` | `/metrics` | |\n|---|---|---|\n",
    );
    for row in METRICS.iter().filter(|row| !row.name.is_empty()) {
        page += &format!("| `{}` | `{}` | {} |\n", row.metric, row.name, row.help);
    }
    page
}
