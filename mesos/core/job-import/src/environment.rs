//! Variables and arguments. Every imported job sets `expand`, so literal text is escaped.

use std::collections::HashSet;

use crate::job_file::JobFile;
use crate::node::Node;

/// The variables of a job.
pub(crate) struct Environment {
    /// The variables that the job server sets for ports.
    reserved: HashSet<String>,
}

impl Environment {
    pub(crate) fn new(reserved: HashSet<String>, file: &mut JobFile) -> Self {
        file.set("expand", true);
        Self { reserved }
    }

    /// Returns whether the job can define the variable. If not, reports `field`.
    pub(crate) fn accept(&self, name: &str, field: &Node<'_>, file: &JobFile) -> bool {
        let problem = if name.is_empty() || name.contains(['=', '\0']) {
            "not a valid variable name"
        } else if name.starts_with("MESOS_JOB_") {
            "the prefix MESOS_JOB_ is reserved; rename the variable"
        } else if name.starts_with("MESOS_OCI_") {
            "the prefix MESOS_OCI_ is reserved; rename the variable"
        } else if self.is_defined(name, file) {
            "a port or another entry already defines this variable"
        } else if file.has("command") && !is_shell_variable(name) {
            "a shell drops variables with such a name; rename it, or use args instead of command"
        } else {
            return true;
        };
        field.report(problem);
        false
    }

    /// Defines a variable that the source system sets, unless the job has its own.
    pub(crate) fn provide(&self, name: &str, template: &str, file: &mut JobFile) {
        if !self.is_defined(name, file) {
            file.set_in("env", name, template);
        }
    }

    /// Defines the variables `<prefix>RESOURCE_*` with the amounts that a task requests.
    pub(crate) fn provide_amounts(&self, prefix: &str, amounts: &[(&str, f64)], file: &mut JobFile) {
        for (name, amount) in amounts {
            self.provide(&format!("{prefix}RESOURCE_{name}"), &format!("{amount:?}"), file);
        }
    }

    fn is_defined(&self, name: &str, file: &JobFile) -> bool {
        self.reserved.contains(name) || file.has_in("env", name) || file.has_in("secrets", name)
    }
}

fn is_shell_variable(name: &str) -> bool {
    let starts_with_digit = name.starts_with(|first: char| first.is_ascii_digit());
    !starts_with_digit && name.chars().all(|it| it.is_ascii_alphanumeric() || it == '_')
}

/// Protects literal text from expansion.
pub(crate) fn escape(text: &str) -> String {
    text.replace("${", "$${")
}

/// Sets `args` or `entrypoint_args`, unless there are no arguments.
pub(crate) fn set_arguments(key: &str, arguments: &[String], file: &mut JobFile) {
    if !arguments.is_empty() {
        file.set(key, arguments.iter().map(|it| escape(it)).collect::<Vec<_>>());
    }
}
