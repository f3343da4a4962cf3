//! How an agent is told which extensions it has.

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

    /// Flags are shown to many, and parameters can be secrets.
    fn to_text(&self) -> Option<String> {
        let mut shown = self.0.clone();
        hide(&mut shown, &["libraries", "modules", "parameters"]);
        shown.to_text()
    }
}

/// Hides the values at the end of a path of arrays.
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
    /// Which modules there are.
    pub struct ListedFlags {
        "Modules" {
            /// Modules and their parameters, as the JSON that Mesos takes. Some of Mesos' own are built in; others are
            /// programs that speak gRPC, reached by the parameter endpoint, or started by the parameter command. The page on
            /// modules has more.
            #[flag(file)]
            modules: Option<ModuleList>,

            /// Directory whose files are read in the place of --modules, in alphabetical order.
            modules_dir: Option<PathBuf>,
        }
    }
}

stout::flags! {
    /// Which extensions an agent has, by Mesos' names.
    pub struct ModuleFlags {
        use listed: ListedFlags;

        "Modules" {
            /// Modules that add labels to tasks and variables to executors, separated by commas; each sees what those
            /// before it have made.
            hooks: Option<String>,

            /// The module that knows the values of secrets that are only named.
            secret_resolver: Option<String>,

            /// Says what of the agent can be lent to those who do without it at any time:
            /// org_apache_mesos_FixedResourceEstimator, or another module. Without it, nothing.
            resource_estimator: Option<String>,

            /// How often the estimator is asked.
            #[flag(check(at_least(Duration::from_millis(1))))]
            oversubscribed_resources_interval: Duration = Duration::from_secs(15),

            /// Takes back what was lent: org_apache_mesos_LoadQoSController, or another module. Without it, nobody.
            qos_controller: Option<String>,

            /// The least time between two questions to it; it is at least a second.
            qos_correction_interval_min: Duration = Duration::ZERO,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_of_parameters_are_not_shown() {
        let text =
            r#"{"libraries":[{"modules":[{"name":"m","parameters":[{"key":"token","value":"hunter2"}]}]}]}"#;
        let list = ModuleList::from_text(text).unwrap();
        assert_eq!(list.to_text().unwrap(), text.replace("hunter2", "(hidden)"));
    }
}
