//! Gives a container its GPUs in the way that the engine supports.

use mesos_linux_containerizer::gpus::{Assignment, Driver, Edits};
use serde_json::Value;

use super::BoxError;
use crate::translate::{Plan, gpus};

pub(super) async fn add(plan: &Plan, body: &mut Value, assignment: Assignment) -> Result<(), BoxError> {
    let Assignment { cdi_names, mut edits } = assignment;
    if !cdi_names.is_empty() && gpus::supports_cdi(&plan.engine.info().await?) {
        gpus::request(body, &cdi_names);
        return Ok(());
    }
    if !edits.hooks.is_empty() {
        if !cdi_names.iter().all(|name| name.starts_with("nvidia.com/")) {
            return Err(
                "the GPU's CDI file has hooks, which require Docker 25 or later with CDI enabled".into()
            );
        }
        // The hooks make the libraries usable, so provide the driver as on a host without the file.
        edits = Edits::with_devices_of(edits);
    }
    if edits.mounts.is_empty() && edits.has_nvidia_device() {
        let image = plan.engine.image(&plan.image.to_string()).await?.unwrap_or_default();
        edits.append(&Driver::edits_for(&gpus::variables(&image, body))?);
    }
    gpus::apply(body, &edits);
    Ok(())
}
