//! `mesos doctor`. [`machine`] and [`cluster`] gather facts, [`judge`] turns them into findings without any
//! I/O, and [`report`] prints those.

mod cluster;
mod finding;
mod judge;
mod machine;
mod report;

use std::process::ExitCode;
use std::time::Duration;

use anyhow::Context as _;

use crate::args::Doctor;
use crate::output::line;
use cluster::Cluster;
pub(super) use cluster::replicas_in;
use machine::Machine;
use report::Report;

/// A fact, or the reason why it could not be established.
type Fact<T> = Result<T, String>;

pub(super) async fn doctor(args: Doctor) -> anyhow::Result<ExitCode> {
    // The master can come from a default, which clap's own check does not count.
    for (flag, is_given) in [("--agent", !args.agent.is_empty()), ("--rollback", args.rollback.is_some())] {
        if is_given && args.master.is_none() {
            crate::output::note(&format!("error: {flag} requires --master"));
            return Ok(ExitCode::from(crate::daemon::USAGE));
        }
    }
    let machine = Machine::gather(&args.work_dir, args.timeout).await;
    let cluster = match &args.master {
        Some(master) => Some(Cluster::gather(master, &args).await),
        None => None,
    };
    let report = Report::new(&machine, cluster.as_ref(), args.strict);
    line(&if args.json { report.json() } else { report.text() })?;
    Ok(if report.passed() { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

/// Formats an error with its causes.
fn reason(error: anyhow::Error) -> String {
    format!("{error:#}")
}

/// Limits the total time of `work`, which the timeouts of its single reads do not.
async fn within<T>(limit: Duration, work: impl Future<Output = anyhow::Result<T>>) -> anyhow::Result<T> {
    let timed_out = || format!("timed out after {} (--timeout)", stout::duration::format(limit));
    tokio::time::timeout(limit, work).await.ok().with_context(timed_out)?
}
