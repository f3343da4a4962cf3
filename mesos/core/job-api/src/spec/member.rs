//! The entries of `init` and `sidecars`.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::{Requests, Spec, is_default, values};

/// An init step or a sidecar. It has the job's user, network, volumes, files and variables.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields, expecting = "a table")]
pub struct Member {
    /// Its name within the job.
    pub name: String,
    /// A container image. Defaults to the job's.
    pub image: Option<String>,
    /// A shell command.
    pub command: Option<String>,
    /// A program and its arguments, as an alternative to `command`.
    pub args: Vec<String>,
    /// The arguments that follow the image's entrypoint, as another alternative.
    pub entrypoint_args: Vec<String>,
    /// Environment variables in addition to the job's.
    #[serde(deserialize_with = "values::texts")]
    pub env: BTreeMap<String, String>,
    /// A replacement for its image's stop signal.
    #[serde(skip_serializing_if = "is_default")]
    pub stop_signal: Option<String>,
    /// A replacement for its image's directory. With the job's image, it defaults to the job's.
    #[serde(skip_serializing_if = "is_default")]
    pub working_dir: Option<String>,
    /// Its resources, in addition to the job's.
    pub resources: Requests,
    /// Whether a sidecar that exits starts again by itself, instead of failing the task.
    #[serde(skip_serializing_if = "is_default")]
    pub restart_alone: bool,
}

/// What the task or one other member of an instance runs.
#[derive(Clone, Copy)]
pub struct Program<'a> {
    /// Its image, or else the job's.
    pub image: Option<&'a String>,
    /// Its shell command.
    pub command: Option<&'a String>,
    /// Its program and arguments.
    pub args: &'a [String],
    /// The arguments for the image's entrypoint.
    pub entrypoint_args: &'a [String],
    /// The signal that asks it to stop.
    pub stop_signal: Option<&'a String>,
    /// Its directory.
    pub working_dir: Option<&'a String>,
    /// Whether it runs beside the task.
    pub is_sidecar: bool,
    /// The variables that it has in addition to the job's.
    pub own_env: Option<&'a BTreeMap<String, String>>,
}

impl Spec {
    /// Returns what the task runs.
    pub fn program(&self) -> Program<'_> {
        Program {
            image: self.image.as_ref(),
            command: self.command.as_ref(),
            args: &self.args,
            entrypoint_args: &self.entrypoint_args,
            stop_signal: self.stop_signal.as_ref(),
            working_dir: self.working_dir.as_ref(),
            is_sidecar: false,
            own_env: None,
        }
    }

    /// Returns what an init step or a sidecar runs.
    pub fn program_of<'a>(&'a self, member: &'a Member) -> Program<'a> {
        Program {
            image: member.image.as_ref().or(self.image.as_ref()),
            command: member.command.as_ref(),
            args: &member.args,
            entrypoint_args: &member.entrypoint_args,
            stop_signal: member.stop_signal.as_ref(),
            working_dir: member
                .working_dir
                .as_ref()
                .or(self.working_dir.as_ref().filter(|_| member.image.is_none())),
            is_sidecar: self.sidecars.iter().any(|sidecar| sidecar.name == member.name),
            own_env: Some(&member.env),
        }
    }

    /// Returns each member with the path of its table.
    pub(crate) fn members_by_field(&self) -> impl Iterator<Item = (String, &Member)> {
        let lists = [("init", &self.init), ("sidecars", &self.sidecars)].into_iter();
        lists.flat_map(|(key, list)| {
            list.iter().zip(0..).map(move |(it, index)| (format!("{key}[{index}]"), it))
        })
    }

    /// Returns each program with the prefix of its fields.
    pub(crate) fn programs(&self) -> impl Iterator<Item = (String, Program<'_>)> {
        let members = self.members_by_field().map(|(field, member)| (field + ".", self.program_of(member)));
        [(String::new(), self.program())].into_iter().chain(members)
    }
}
