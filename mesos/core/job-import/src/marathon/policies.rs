//! Converts the settings for restarts and upgrades.

use crate::Error;
use crate::job_file::{JobFile, SECONDS_MAX, duration};
use crate::node::Node;

/// Reads a number of seconds, and limits it to what a job file allows.
pub(super) fn seconds(field: &Node<'_>, default: u32, min: u32) -> Result<u32, Error> {
    Ok(field.clamp(field.integer()?.unwrap_or(default), min, SECONDS_MAX))
}

pub(super) fn restart(app: &Node<'_>, file: &mut JobFile) -> Result<(), Error> {
    let grace_period = app.get("taskKillGracePeriodSeconds")?;
    if grace_period.is_present() {
        file.set("kill_grace_period", duration(seconds(&grace_period, 0, 0)?));
    }
    let delay = seconds(&app.get("backoffSeconds")?, 1, 1)?;
    if delay != 1 {
        file.set_in("restart", "delay", duration(delay));
    }
    let max_delay = seconds(&app.get("maxLaunchDelaySeconds")?, 300, delay)?;
    file.set_in("restart", "max_delay", duration(max_delay));

    let unreachable = app.get("unreachableStrategy")?;
    if unreachable.value == "disabled" {
        unreachable.report("a task without a volume is replaced; set a long restart.unreachable_delay");
        return Ok(());
    }
    let unreachable_delay = seconds(&unreachable.get("inactiveAfterSeconds")?, 0, 0)?;
    if unreachable_delay > 0 {
        file.set_in("restart", "unreachable_delay", duration(unreachable_delay));
    }
    Ok(())
}

/// Converts the fractions in `upgradeStrategy`, which both default to 1, to numbers of instances.
pub(super) fn update(
    app: &Node<'_>,
    count: u32,
    min_healthy_max: u32,
    file: &mut JobFile,
) -> Result<(), Error> {
    let strategy = app.get("upgradeStrategy")?;
    let healthy = strategy.get("minimumHealthCapacity")?;
    let fraction = healthy.number()?.unwrap_or(1.0);
    let min_healthy = ((fraction * f64::from(count)).ceil() as u32).min(min_healthy_max);
    if fraction != 1.0 || count > 1 {
        file.set_in("update", "min_healthy", min_healthy);
        healthy.report(format!("became update.min_healthy = {min_healthy}, which does not scale with count"));
    }
    let extra = strategy.get("maximumOverCapacity")?;
    let Some(fraction) = extra.number()?.filter(|it| *it != 1.0) else { return Ok(()) };
    let instances = (fraction * f64::from(count)) as u32;
    // Marathon adds one instance if it can neither stop nor add any.
    if instances == 0 && min_healthy < count {
        file.set_in("update", "stop_first", true);
        file.set_in("update", "parallel", count - min_healthy);
        return Ok(());
    }
    let instances = instances.max(1);
    file.set_in("update", "parallel", instances);
    extra.report(format!(
        "became update.parallel = {instances}; without a volume, a new task starts beside the old one"
    ));
    Ok(())
}
