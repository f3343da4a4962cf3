//! Flags that configure modules.

use std::path::PathBuf;
use std::time::Duration;

use serde_json::Value;
use stout::flags::{FilePolicy, FlagValue, at_least};

/// The value of `--modules`.
#[derive(Debug, Clone, PartialEq)]
pub struct ModuleList(pub Value);

impl FlagValue for ModuleList {
    const HINT: &'static str = Value::HINT;
    const FILE: FilePolicy = Value::FILE;

    fn from_text(text: &str) -> Result<Self, String> {
        Value::from_text(text).map(Self)
    }

    /// Redacts parameter values, because flags are widely visible and parameters can contain secrets.
    fn to_text(&self) -> Option<String> {
        let mut shown = self.0.clone();
        hide(&mut shown, &["libraries", "modules", "parameters"]);
        shown.to_text()
    }
}

/// Redacts the `value` fields of the objects at the end of a path of nested arrays.
fn hide(value: &mut Value, path: &[&str]) {
    let Some((name, below)) = path.split_first() else {
        if let Some(value) = value.get_mut("value") {
            *value = "(hidden)".into();
        }
        return;
    };
    let members = value.get_mut(name).and_then(Value::as_array_mut);
    members.into_iter().flatten().for_each(|member| hide(member, below));
}

stout::flags! {
    /// Flags that list the available modules.
    pub struct ListedFlags {
        "Modules" {
            /// Modules and their parameters, in the Mesos JSON format. Some Mesos modules are built in. Any
            /// other module is a gRPC server: set its 'endpoint' parameter to connect to it, or its 'command'
            /// parameter to launch it. See the modules documentation for details.
            #[flag(file)]
            modules: Option<ModuleList>,

            /// Directory of module list files, read in alphabetical order. Cannot be used with --modules.
            modules_dir: Option<PathBuf>,
        }
    }
}

stout::flags! {
    /// Flags that select an agent's extensions. They have the same names as in Mesos.
    pub struct ModuleFlags {
        use listed: ListedFlags;

        "Modules" {
            /// Comma-separated hook modules, which add labels to tasks and environment variables to
            /// executors. Each hook sees the changes made by the previous ones.
            hooks: Option<String>,

            /// Module that resolves secret references to their values.
            secret_resolver: Option<String>,

            /// Module that estimates the unused resources to offer as revocable (oversubscription), such as
            /// org_apache_mesos_FixedResourceEstimator. If unset, no revocable resources are offered.
            resource_estimator: Option<String>,

            /// Interval at which the resource estimator is polled.
            #[flag(check(at_least(Duration::from_millis(1))))]
            oversubscribed_resources_interval: Duration = Duration::from_secs(15),

            /// Module that reclaims revocable resources by killing containers, such as
            /// org_apache_mesos_LoadQoSController. If unset, no QoS corrections are made.
            qos_controller: Option<String>,

            /// Minimum interval between polls of the QoS controller. Values below one second are treated as
            /// one second.
            qos_correction_interval_min: Duration = Duration::ZERO,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parameter_values_are_redacted() {
        let text =
            r#"{"libraries":[{"modules":[{"name":"m","parameters":[{"key":"token","value":"hunter2"}]}]}]}"#;
        let list = ModuleList::from_text(text).unwrap();
        assert_eq!(list.to_text().unwrap(), text.replace("hunter2", "(hidden)"));
    }
}
