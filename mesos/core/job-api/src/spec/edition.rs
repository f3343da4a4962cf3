//! Editions, and the keys of edition 2, under which an image runs as it does under Docker.

use mesos_api::oci::{self, ProcessOptions};
use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::Value;

use super::validate::require;
use super::{Problem, Program, Spec};

const NAME_BYTES_MAX: usize = 128;
const PATH_BYTES_MAX: usize = 4096;

/// A set of defaults.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(with = "u8"))]
pub enum Edition {
    /// Images run as in Mesos.
    #[default]
    First = 1,
    /// Images run as under Docker.
    Second = 2,
}

impl Serialize for Edition {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_u8(*self as u8)
    }
}

impl<'de> Deserialize<'de> for Edition {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let value = Value::deserialize(deserializer)?;
        match value.as_u64().or_else(|| value.as_str()?.trim().parse().ok()) {
            Some(1) => Ok(Self::First),
            Some(2) => Ok(Self::Second),
            _ => Err(Error::custom("expected 1 or 2")),
        }
    }
}

/// The user of the processes in a job's images.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(untagged)]
pub enum ImageUser {
    /// Whether it is each image's `USER`, and not the job's `user`.
    OfImage(bool),
    /// `USER[:GROUP]`, where each part is a name in the image or an ID.
    Named(String),
}

impl<'de> Deserialize<'de> for ImageUser {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        match Value::deserialize(deserializer)? {
            Value::Bool(is_used) => Ok(Self::OfImage(is_used)),
            Value::String(name) => Ok(Self::Named(name.trim().to_owned())),
            Value::Number(id) if id.is_u64() => Ok(Self::Named(id.to_string())),
            _ => Err(Error::custom(r#"expected true, false, or a user such as "app" or "999:999""#)),
        }
    }
}

impl Spec {
    /// Returns whether this job has an image under edition 2, which needs support from the agent.
    pub fn has_oci_images(&self) -> bool {
        self.edition == Edition::Second && self.images().next().is_some()
    }

    pub(crate) fn oci_user(&self) -> oci::User {
        match &self.image_user {
            None | Some(ImageUser::OfImage(false)) => oci::User::OfCommand,
            Some(ImageUser::OfImage(true)) => oci::User::OfImage,
            Some(ImageUser::Named(name)) => oci::User::Named(name.clone()),
        }
    }

    /// Returns what the agent is told about a program that has an image under edition 2.
    pub fn process_options(&self, program: Program<'_>) -> Option<ProcessOptions> {
        let image = program.image.filter(|_| self.edition == Edition::Second)?;
        let mut options = ProcessOptions::default();
        options.user = self.oci_user();
        // A name is from the job's own image.
        let is_name = options.user.to_authorize().is_some_and(|user| user == "root");
        if is_name && self.image.as_ref().is_some_and(|own| own != image) {
            options.user = oci::User::OfImage;
        }
        options.stop_signal = program.stop_signal.cloned();
        options.working_dir = program.working_dir.cloned();
        options.prepares_volumes = self.image.is_some() && !program.is_sidecar;
        Some(options)
    }

    pub(super) fn validate_edition(&self) -> Result<(), Problem> {
        let check_edition = |is_set: bool, field: &str, has_image: bool| {
            require(!is_set || self.edition == Edition::Second, field, "requires edition = 2")?;
            require(!is_set || has_image, field, "requires 'image'")
        };
        let has_image = self.images().next().is_some();
        check_edition(self.image_user.is_some(), "image_user", has_image)?;
        check_edition(self.image_credentials.is_some(), "image_credentials", has_image)?;
        if let Some(ImageUser::Named(user)) = &self.image_user {
            let is_part = |part: &str| {
                !part.is_empty() && !part.contains(|it: char| it.is_whitespace() || it.is_control())
            };
            let is_valid =
                user.len() <= NAME_BYTES_MAX && user.split(':').count() <= 2 && user.split(':').all(is_part);
            require(is_valid, "image_user", "expected USER or USER:GROUP, each a name or an ID")?;
        }
        let is_name = self
            .image_credentials
            .as_ref()
            .is_none_or(|name| name.len() <= NAME_BYTES_MAX && !name.contains('{'));
        require(is_name, "image_credentials", "expected the name of a stored secret, not its value")?;
        for (prefix, program) in self.programs() {
            let field = &format!("{prefix}stop_signal");
            check_edition(program.stop_signal.is_some(), field, program.image.is_some())?;
            let is_signal = program.stop_signal.is_none_or(|name| oci::signal_number(name).is_some());
            require(is_signal, field, "expected a signal such as SIGINT or SIGQUIT")?;

            let field = &format!("{prefix}working_dir");
            check_edition(program.working_dir.is_some(), field, program.image.is_some())?;
            let path = program.working_dir.map_or("", String::as_str);
            require(path.len() < PATH_BYTES_MAX, field, "has more than 4095 bytes")?;
            require(!path.starts_with('$'), field, r#"is not expanded; write "." for the sandbox"#)?;
        }
        Ok(())
    }

    /// Returns what edition 2 would change for a job that has an image and an earlier edition.
    pub fn edition_2_changes(&self) -> Vec<String> {
        if self.edition == Edition::Second || self.images().next().is_none() {
            return Vec::new();
        }
        let has_arguments = self.programs().any(|(_, program)| !program.entrypoint_args.is_empty());
        let has_sandbox_files = !self.uris.is_empty() || !self.relative_paths().is_empty();
        let changes = [
            (self.user.is_none(), "the program runs as the image's USER, with its groups"),
            (true, "a stop sends the image's stop signal, and only to the main process"),
            (true, "the directory is / and not the sandbox, unless the image sets one"),
            (
                has_sandbox_files,
                "relative paths then miss the files in the sandbox, unless you set working_dir = \".\"",
            ),
            (
                true,
                "the program gets HOME from the image, none of the agent's variables, and Docker's capabilities",
            ),
            (has_arguments, "entrypoint_args replace the whole command of an image without an entrypoint"),
            (
                self.is_stateful(),
                "an empty volume gets the image's files, and existing files keep their owner: set user = \"root\" if root has written them",
            ),
            (
                self.members().next().is_some(),
                "the task, each init step and each sidecar are limited to their own resources",
            ),
        ];
        changes.into_iter().filter(|(applies, _)| *applies).map(|(_, text)| text.to_owned()).collect()
    }
}
