//! Clocks that disagree.

use super::time_span;
use crate::commands::doctor::cluster::{ClockOffset, Cluster, Daemon};
use crate::commands::doctor::finding::{Finding, THIS_MACHINE};

/// The largest difference between two clocks that is not a finding.
const SKEW_SECS_MAX: f64 = 2.0;

/// The system clock of a daemon's machine, or of this one.
#[derive(Clone, Copy)]
struct Clock<'a> {
    owner: &'a str,
    offset: ClockOffset,
}

pub(super) fn judge(cluster: &Cluster) -> Vec<Finding> {
    let mut clocks = vec![Clock { owner: THIS_MACHINE, offset: ClockOffset { min: 0.0, max: 0.0 } }];
    clocks.extend(cluster.daemons.iter().filter_map(|daemon| {
        let offset = *daemon.observation.as_ref()?.clock.as_ref().ok()?;
        Some(Clock { owner: &daemon.name, offset })
    }));
    let mut findings = skewed(clocks);
    findings.extend(cluster.daemons.iter().filter_map(changed));
    findings
}

/// Compares each clock with the median, so that one wrong clock is one finding even if it is this machine's.
fn skewed(mut clocks: Vec<Clock<'_>>) -> Vec<Finding> {
    clocks.sort_by(|one, other| midpoint(one.offset).total_cmp(&midpoint(other.offset)));
    let Some(median) = clocks.get(clocks.len() / 2) else { return Vec::new() };
    clocks.iter().filter_map(|clock| skew(clock, median)).collect()
}

/// Reports only a difference that the measurement error cannot explain.
fn skew(clock: &Clock<'_>, reference: &Clock<'_>) -> Option<Finding> {
    let direction = if clock.offset.min - reference.offset.max > SKEW_SECS_MAX {
        "ahead of"
    } else if reference.offset.min - clock.offset.max > SKEW_SECS_MAX {
        "behind"
    } else {
        return None;
    };
    let difference = time_span((midpoint(clock.offset) - midpoint(reference.offset)).round());
    Some(Finding::error(
        "clock-skew",
        clock.owner,
        format!("its clock is {difference} {direction} that of {}", reference.owner),
        "synchronize the clocks with NTP, then restart the daemons whose clock has changed",
    ))
}

fn midpoint(offset: ClockOffset) -> f64 {
    f64::midpoint(offset.min, offset.max)
}

fn changed(daemon: &Daemon) -> Option<Finding> {
    let offset = daemon.metrics()?.clock_offset_secs.filter(|offset| offset.abs() > SKEW_SECS_MAX)?;
    let direction = if offset > 0.0 { "ahead of" } else { "behind" };
    let problem = format!(
        "its timestamps are {} {direction} its system clock, which has changed since the daemon started",
        time_span(offset)
    );
    Some(Finding::error("clock-changed", &daemon.name, problem, "restart the daemon"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn subjects(offsets: &[(&str, f64, f64)]) -> Vec<String> {
        let clocks =
            offsets.iter().map(|&(owner, min, max)| Clock { owner, offset: ClockOffset { min, max } });
        skewed(clocks.collect()).into_iter().map(|finding| finding.subject).collect()
    }

    #[test]
    fn slow_response_is_not_skew() {
        assert_eq!(subjects(&[("here", 0.0, 0.0), ("slow", -9.0, 0.5), ("fast", -0.5, 0.5)]), [""; 0]);
    }

    #[test]
    fn clock_that_differs_from_the_median_is_reported() {
        assert_eq!(subjects(&[("here", 0.0, 0.0), ("a", 2.1, 3.1), ("b", -0.5, 0.5)]), [""; 0]);
        assert_eq!(subjects(&[("here", 0.0, 0.0), ("a", 2.6, 3.6), ("b", -0.5, 0.5)]), ["a"]);
        assert_eq!(subjects(&[("here", 0.0, 0.0), ("a", 60.0, 61.0), ("b", 60.2, 61.2)]), ["here"]);
    }
}
