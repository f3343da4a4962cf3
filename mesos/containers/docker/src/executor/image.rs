//! Pulls an image unless the engine already has it.

use mesos_images::{Credentials, Login};

use super::BoxError;
use crate::translate::Plan;

/// Sandbox files in which a task can supply its own registry credentials through the fetcher.
const CONFIGS: [&str; 2] = [".docker/config.json", ".dockercfg"];
const CONFIG_SIZE_MAX: u64 = 1 << 20;

/// Pulls the image if it is missing or a pull is forced. Dropping the future cancels the pull.
pub(super) async fn ensure_present(plan: &Plan) -> Result<(), BoxError> {
    let image = plan.image.to_string();
    if !plan.force_pull && plan.engine.image(&image).await?.is_some() {
        return Ok(());
    }
    let login = fetched_login(plan)?.or_else(|| plan.login.clone());
    eprintln!("Pulling {image}");
    Ok(plan.engine.pull(&image, login, plan.pull_timeout).await?)
}

fn fetched_login(plan: &Plan) -> Result<Option<Login>, BoxError> {
    let Some(name) = CONFIGS.iter().find(|name| plan.sandbox.join(name).is_file()) else { return Ok(None) };
    let text = stout::fs::read_text(plan.sandbox.join(name), CONFIG_SIZE_MAX)?;
    let credentials =
        Credentials::parse(&text).map_err(|error| format!("invalid {name} in the sandbox: {error}"))?;
    Ok(credentials.login(plan.image.registry()).cloned())
}
