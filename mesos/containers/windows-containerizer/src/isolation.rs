//! The isolators `windows/cpu` and `windows/mem`.

use std::io;
use std::str::FromStr;

use mesos_containerizer_api::{ContainerError, Id, Limits};
use mesos_windows::Job;

const CPU: &str = "windows/cpu";
const MEMORY: &str = "windows/mem";

/// The isolators that are enabled whether or not they are listed.
const IMPLIED: [&str; 3] = ["filesystem/windows", "environment_secret", "volume/sandbox_path"];

/// The value of `--isolation`. The default sets no caps.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Isolation {
    cpu: bool,
    memory: bool,
}

impl FromStr for Isolation {
    type Err = String;

    fn from_str(names: &str) -> Result<Self, String> {
        let mut isolation = Self::default();
        for name in names.split(',').map(str::trim).filter(|name| !name.is_empty() && !IMPLIED.contains(name))
        {
            match name {
                CPU => isolation.cpu = true,
                MEMORY => isolation.memory = true,
                "process" => isolation = Self { cpu: true, memory: true },
                _ => {
                    let others = IMPLIED.join(", ");
                    return Err(format!(
                        "the isolator '{name}' is not available on Windows, which has {CPU}, {MEMORY}, {others}"
                    ));
                }
            }
        }
        Ok(isolation)
    }
}

/// An error limiting a job object.
#[derive(Debug, thiserror::Error)]
#[error("failed to set a cap of {cap}")]
struct CapError {
    cap: String,
    source: io::Error,
}

impl Isolation {
    /// Sets the caps of a root container. A resource that it lacks gets the lowest cap.
    pub(crate) fn apply(self, id: &Id, job: &Job, limits: Limits) -> Result<(), ContainerError> {
        let failed = |isolator, cap, source| ContainerError::Isolator {
            id: id.to_string(),
            isolator,
            source: Box::new(CapError { cap, source }),
        };
        let (cpus, bytes) = (limits.cpus.unwrap_or(0.0), limits.mem_bytes.unwrap_or(0));
        if self.cpu {
            job.limit_cpu(cpus).map_err(|error| failed(CPU, format!("{cpus:.3} CPUs"), error))?;
        }
        if self.memory {
            job.limit_memory(bytes)
                .map_err(|error| failed(MEMORY, stout::Bytes(bytes).to_string(), error))?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_select_the_caps() {
        for (names, cpu, memory) in
            [("process", true, true), (" windows/mem,", false, true), ("filesystem/windows", false, false)]
        {
            assert_eq!(names.parse(), Ok(Isolation { cpu, memory }));
        }
        assert!("windows/cpu,cgroups/cpu".parse::<Isolation>().unwrap_err().contains("'cgroups/cpu'"));
    }
}
