//! What a framework needs to know about an agent before it launches a task there.
//!
//! An agent announces its features when it registers, and the master lists them at `/api/ext/v1/scheduler/agents`.

use std::collections::BTreeSet;

/// Something that only some agents can do.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Feature {
    /// Its executors act on [`TaskOptions`](crate::TaskOptions). Other executors ignore them without an error.
    TaskOptions,
    /// They know all of those options. A job server of release 0.1.3 requires this name for some of them.
    TaskOptions2,
    /// It runs Docker and OCI images with the Mesos containerizer.
    Images,
    /// It acts on [`ProcessOptions`](mesos_api::oci::ProcessOptions). Other agents ignore them without an error.
    OciProcess,
    /// It mounts host paths and read-only volumes.
    Mounts,
    /// It gives a container a private network.
    BridgeNetwork,
}

impl Feature {
    /// All features, which an agent of this release has if its flags enable them.
    pub const ALL: [Self; 6] = [
        Self::TaskOptions,
        Self::TaskOptions2,
        Self::Images,
        Self::OciProcess,
        Self::Mounts,
        Self::BridgeNetwork,
    ];

    /// Returns the name in announcements.
    pub fn name(self) -> &'static str {
        match self {
            Self::TaskOptions => "task_options",
            Self::TaskOptions2 => "task_options_2",
            Self::Images => "images",
            Self::OciProcess => "oci_process",
            Self::Mounts => "mounts",
            Self::BridgeNetwork => "bridge_network",
        }
    }

    /// Returns the known features among announced names.
    pub fn parse_all(names: &[String]) -> BTreeSet<Self> {
        Self::ALL.into_iter().filter(|feature| names.iter().any(|name| name == feature.name())).collect()
    }

    /// Returns what an agent without the feature lacks, and how it gets that.
    pub fn describe(self) -> &'static str {
        match self {
            Self::TaskOptions | Self::TaskOptions2 => {
                "support for init steps, sidecars, files and options of checks (release 0.1.3 or later)"
            }
            Self::Images => "image support (--image_providers=docker)",
            Self::OciProcess => {
                "support for images under edition 2 (release 0.1.3 or later, also on the masters)"
            }
            Self::Mounts => "support for mounts (--isolation=filesystem/linux)",
            Self::BridgeNetwork => "support for private networks (--bridge_network)",
        }
    }
}

/// The settings of an agent that determine its features.
#[derive(Clone, Copy, Debug)]
pub struct Settings<'a> {
    /// Whether it is an agent of this project, and not of Apache Mesos.
    pub has_extensions: bool,
    /// The value of `--image_providers`.
    pub image_providers: &'a str,
    /// The value of `--isolation`.
    pub isolation: &'a str,
    /// Whether `--bridge_network` is set.
    pub has_bridge: bool,
}

impl<'a> Settings<'a> {
    /// Reads the `flags` object in the `/flags` of an agent that announces no features.
    pub fn of_flags(flags: &'a serde_json::Value) -> Self {
        let text = |name: &str| flags[name].as_str().unwrap_or_default();
        Self {
            has_extensions: false,
            image_providers: text("image_providers"),
            isolation: text("isolation"),
            has_bridge: false,
        }
    }

    /// Returns the features of an agent with these settings.
    pub fn features(self) -> BTreeSet<Feature> {
        let lists = |list: &str, item: &str| list.split(',').any(|it| it.trim().eq_ignore_ascii_case(item));
        let has = |feature: &Feature| match feature {
            Feature::TaskOptions | Feature::TaskOptions2 => self.has_extensions,
            Feature::Images => lists(self.image_providers, "docker"),
            Feature::OciProcess => self.has_extensions && lists(self.image_providers, "docker"),
            Feature::Mounts => {
                let file_systems = ["filesystem/linux", "filesystem/shared"];
                self.has_bridge || file_systems.iter().any(|name| lists(self.isolation, name))
            }
            Feature::BridgeNetwork => self.has_bridge,
        };
        Feature::ALL.into_iter().filter(has).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn features_follow_from_the_flags() {
        let plain = Settings {
            has_extensions: false,
            image_providers: "",
            isolation: "posix/cpu",
            has_bridge: false,
        };
        assert_eq!(plain.features(), [].into());
        let images = Settings {
            image_providers: "appc, DOCKER",
            isolation: "docker/runtime, filesystem/linux",
            ..plain
        };
        assert_eq!(images.features(), [Feature::Images, Feature::Mounts].into());
        assert_eq!(
            Settings { has_bridge: true, ..plain }.features(),
            [Feature::Mounts, Feature::BridgeNetwork].into()
        );
    }

    #[test]
    fn unknown_names_are_ignored() {
        assert_eq!(
            Feature::parse_all(&["teleport".to_owned(), "images".to_owned()]),
            [Feature::Images].into()
        );
    }
}
