//! Finds the GPUs that the agent offers.

use std::path::PathBuf;

use libprocess::Node;
use mesos_linux_containerizer::gpus::Gpus;
use stout::error::chain;
use tracing::{info, warn};

use crate::error::{StartError, invalid};
use crate::flags::AgentFlags;
use crate::host_resources;

/// The GPUs of the `gpu/nvidia` isolator, if it is enabled.
#[derive(Debug)]
pub(crate) struct HostGpus(pub(super) Option<Gpus>);

impl HostGpus {
    /// Finds the usable GPUs, and checks that there are as many as `--resources` declares.
    pub(crate) async fn find(node: &Node, flags: &AgentFlags) -> Result<Self, StartError> {
        if !are_isolated(flags) {
            if flags.nvidia_gpu_devices.is_some() {
                warn!("--nvidia_gpu_devices has no effect without gpu/nvidia in --isolation");
            }
            return Ok(Self(None));
        }
        let declared = host_resources::declared_gpus(flags).map_err(invalid("resources"))?;
        if declared == Some(0.0) {
            return Ok(Self(Some(Gpus::default())));
        }
        let directories: Vec<PathBuf> = flags.cdi_spec_dirs.split(',').map(|it| it.trim().into()).collect();
        let selection = flags.nvidia_gpu_devices.clone();
        let flag = if selection.is_some() { "nvidia_gpu_devices" } else { "isolation" };
        let found = node.run_blocking(move || {
            let mut gpus =
                Gpus::discover(&directories, selection.as_deref()).map_err(|error| chain(&error))?;
            let problems = gpus.remove_unusable();
            Ok::<_, String>((gpus, problems))
        });
        let (gpus, problems) = found.await.map_err(invalid(flag))?.map_err(invalid(flag))?;
        check(declared, gpus.count(), &problems)?;
        for problem in problems {
            warn!(problem, "not offering a GPU");
        }
        info!(usable = gpus.count(), declared, "found GPUs");
        Ok(Self(Some(gpus)))
    }

    /// Returns their number, which is 0 without the isolator.
    pub(crate) fn count(&self) -> usize {
        self.0.as_ref().map_or(0, Gpus::count)
    }
}

pub(super) fn are_isolated(flags: &AgentFlags) -> bool {
    flags.isolation.split(',').any(|name| name.trim() == "gpu/nvidia")
}

fn check(declared: Option<f64>, usable: usize, problems: &[String]) -> Result<(), StartError> {
    let reasons: String = problems.iter().map(|problem| format!(". {problem}")).collect();
    match declared {
        Some(count) if count.fract() != 0.0 => Err(invalid("resources")("gpus must be a whole number".to_owned())),
        Some(count) if count > usable as f64 => {
            Err(invalid("resources")(format!("gpus is {count}, but the number of usable GPUs is {usable}{reasons}")))
        }
        None if usable == 0 && problems.is_empty() => Err(invalid("isolation")(
            "'gpu/nvidia' cannot be used: this host has no GPU; install its driver, or set gpus:0 in --resources"
                .to_owned(),
        )),
        _ => Ok(()),
    }
}
