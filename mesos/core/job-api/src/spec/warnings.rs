//! Settings that are valid, but often do not do what their author expects.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use super::validate::is_shell_variable;
use super::variables::port_variable;
use super::{OnChange, Spec};

/// The ways in which a definition can refer to the sandbox.
const SANDBOX_REFERENCES: [&str; 2] = ["MESOS_SANDBOX", "/mnt/mesos/sandbox"];

impl Spec {
    /// Returns the likely mistakes in this definition.
    pub fn warnings(&self) -> Vec<String> {
        let mut warnings = self.relative_paths();
        warnings.extend(self.hidden_volume());
        warnings.extend(self.unseen_downloads());
        warnings.extend(self.signal_to_shell());
        warnings.extend(self.unexpanded_port());
        warnings.extend(self.dropped_variables());
        for doubt in self.try_templates().unwrap_or_default() {
            let line = doubt.template_line.unwrap_or(1);
            warnings.push(format!(
                "{} could not be checked with sample values: line {line}: {}",
                doubt.field, doubt.text
            ));
        }
        warnings
    }

    /// Returns a warning about the variables that a shell may not pass on.
    fn dropped_variables(&self) -> Option<String> {
        let mut names = BTreeSet::new();
        for (_, program) in self.programs().filter(|(_, program)| program.command.is_some()) {
            let own = program.own_env.into_iter().flat_map(BTreeMap::keys);
            names.extend(
                self.env.keys().chain(self.secrets.keys()).chain(own).filter(|it| !is_shell_variable(it)),
            );
        }
        let names: Vec<_> = names.into_iter().map(|name| format!("'{}'", name.escape_debug())).collect();
        (!names.is_empty()).then(|| {
            format!(
                "the shell of 'command' may drop {}, as dash does with names that are not letters, digits and '_': \
                 start the program with 'args'",
                names.join(", ")
            )
        })
    }

    /// Only edition 2 mounts the volumes in the order of their paths.
    fn hidden_volume(&self) -> Option<String> {
        if self.has_oci_images() {
            return None;
        }
        self.volumes.iter().enumerate().find_map(|(index, inner)| {
            let mut later = self.volumes.iter().skip(index + 1);
            let outer = later.find(|outer| Path::new(&inner.path).starts_with(&outer.path))?;
            Some(format!(
                "volume '{}' may hide '{}', and get its data: list the outer one first, or use edition = 2",
                outer.path, inner.path
            ))
        })
    }

    fn unseen_downloads(&self) -> Option<String> {
        let is_affected = self.has_oci_images() && self.image.is_some() && !self.uris.is_empty();
        let is_named = self.texts().any(|text| SANDBOX_REFERENCES.iter().any(|it| text.contains(it)));
        (is_affected && !self.starts_in_sandbox() && !is_named).then(|| {
            "the files of 'uris' are in $MESOS_SANDBOX, not in the image's working directory: use that path, or set \
             working_dir = \".\""
                .to_owned()
        })
    }

    pub(super) fn relative_paths(&self) -> Vec<String> {
        if self.image.is_none() || self.starts_in_sandbox() {
            return Vec::new();
        }
        let is_missed = |path: &str| !path.starts_with('/') && !self.refers_to(path);
        let volumes = self.volumes.iter().filter(|volume| is_missed(&volume.path)).map(|volume| {
            format!(
                "volume '{0}' is mounted at $MESOS_SANDBOX/{0}, not in the image's working directory, and \
                 data written elsewhere is lost with the task: set 'path' to the absolute path that the \
                 program writes to",
                volume.path
            )
        });
        let files = self.files.iter().filter(|file| is_missed(&file.path)).map(|file| {
            format!(
                "file '{0}' is at $MESOS_SANDBOX/{0}, not in the image's working directory: use an absolute path",
                file.path
            )
        });
        volumes.chain(files).collect()
    }

    fn starts_in_sandbox(&self) -> bool {
        let is_sandbox =
            |path: &String| !path.starts_with('/') || SANDBOX_REFERENCES.iter().any(|it| path.contains(it));
        self.working_dir.as_ref().is_some_and(is_sandbox)
    }

    fn texts(&self) -> impl Iterator<Item = &String> {
        self.command.iter().chain(&self.args).chain(&self.entrypoint_args).chain(self.env.values())
    }

    /// Returns whether the definition names a path of the sandbox. Under edition 1 any mention of the sandbox counts,
    /// because that is often the directory.
    fn refers_to(&self, path: &str) -> bool {
        let names = |text: &str, sandbox: &str| {
            let text = text.replace(['}', '"'], "");
            let forms = [format!("{sandbox}/{path}"), format!("cd ${sandbox}"), format!("cd {sandbox}")];
            if self.has_oci_images() {
                forms.iter().any(|it| text.contains(it))
            } else {
                text.contains(sandbox)
            }
        };
        self.texts().any(|text| SANDBOX_REFERENCES.iter().any(|sandbox| names(text, sandbox)))
    }

    fn signal_to_shell(&self) -> Option<String> {
        let mut words = self.command.as_ref()?.split(|it: char| it.is_whitespace() || ";&|(".contains(it));
        let is_prepared = words.any(|word| word == "exec" || word == "trap");
        let is_signal = |reaction| matches!(reaction, OnChange::Signal(_));
        let file = self
            .files
            .iter()
            .find(|file| (is_signal(file.on_change) || is_signal(file.on_edit)) && !is_prepared)?;
        Some(format!(
            "the signal for file '{}' goes to the shell of 'command', and kills the task: start the program with \
             'exec', or use 'args'",
            file.path
        ))
    }

    fn unexpanded_port(&self) -> Option<String> {
        let arguments = || self.args.iter().chain(&self.entrypoint_args);
        let has_shell = arguments().any(|argument| argument.starts_with('-') && argument.ends_with('c'));
        let mut references = self.ports.keys().map(|name| format!("${{{}}}", port_variable(name)));
        let unexpanded =
            references.find(|reference| arguments().any(|argument| argument.contains(reference)))?;
        (!self.expand && !has_shell)
            .then(|| format!("{unexpanded} in the arguments stays literal without expand = true"))
    }
}
