//! What `mesos local` prints once its cluster is ready.

use mesos_daemon::logging::log_file_path;
use mesos_local::Cluster;
use serde_json::json;

use super::{LOG_NAME, LocalFlags};
use crate::output::{Style, line};

pub(super) fn announce(flags: &LocalFlags, cluster: &Cluster) -> anyhow::Result<()> {
    if flags.json {
        let agents: Vec<_> = cluster.agents().iter().map(ToString::to_string).collect();
        return line(&json!({ "master": cluster.master().to_string(), "agents": agents }).to_string());
    }
    if Style::of_stdout() == Style::Terminal {
        return line(&for_terminal(flags, cluster));
    }
    line(&format!("master {}", cluster.master()))?;
    for agent in cluster.agents() {
        line(&format!("agent {agent}"))?;
    }
    line("ready")
}

fn for_terminal(flags: &LocalFlags, cluster: &Cluster) -> String {
    let master = cluster.master();
    let agents = match cluster.agents().as_slice() {
        [only] => format!("Agent   {only}"),
        all => format!("Agents  {}; list them with 'mesos agents --master {master}'", all.len()),
    };
    let log = match log_file_path(&flags.logging, LOG_NAME) {
        Some(path) => path.display().to_string(),
        None => "standard error".to_owned(),
    };
    format!(
        "The cluster is ready. Press Ctrl-C to stop it.

  Web UI  http://{master}
  {agents}
  Log     {log}

Run a task from another terminal:

  mesos run --master {master} 'echo hello'"
    )
}
