//! Settings that are valid, but often do not do what their author expects.

use super::Spec;

/// The ways in which a definition can refer to the sandbox.
const SANDBOX_REFERENCES: [&str; 2] = ["MESOS_SANDBOX", "/mnt/mesos/sandbox"];

impl Spec {
    /// Returns the likely mistakes in this definition.
    pub fn warnings(&self) -> Vec<String> {
        if self.image.is_none() || self.refers_to_sandbox() {
            return Vec::new();
        }
        let relative = self.volumes.iter().filter(|volume| !volume.has_absolute_path());
        relative
            .map(|volume| {
                format!(
                    "volume '{0}' is mounted at $MESOS_SANDBOX/{0}, not in the image's working directory, and \
                     data written elsewhere is lost with the task: set 'path' to the absolute path that the \
                     program writes to",
                    volume.path
                )
            })
            .collect()
    }

    fn refers_to_sandbox(&self) -> bool {
        let mut texts =
            self.command.iter().chain(&self.args).chain(&self.entrypoint_args).chain(self.env.values());
        texts.any(|text| SANDBOX_REFERENCES.iter().any(|reference| text.contains(reference)))
    }
}
