//! The rules for `init`, `sidecars` and `files`.

use std::collections::BTreeSet;

use mesos_task_options::template::TEMPLATE_BYTES_MAX;

use super::{
    NAME, Problem, is_name, require, validate_path, validate_program, validate_requests,
    validate_variable_name,
};
use crate::spec::{File, OnChange, Spec};

/// The maximum number of init steps and sidecars together, and of files.
const MEMBERS_MAX: usize = 16;
const FILES_MAX: usize = 32;
/// The maximum number of jobs whose endpoints the files of one job use.
const REFERENCED_JOBS_MAX: usize = 128;

impl Spec {
    pub(super) fn validate_members(&self) -> Result<(), Problem> {
        let mut names = BTreeSet::new();
        for (table, member) in self.members_by_field() {
            let check = |holds, key, problem| require(holds, &format!("{table}.{key}"), problem);
            require(names.len() < MEMBERS_MAX, &table, "a job has at most 16 init steps and sidecars")?;
            check(is_name(&member.name), "name", NAME)?;
            check(!member.name.starts_with("run-"), "name", "the prefix run- is reserved")?;
            check(names.insert(&member.name), "name", "is that of another init step or sidecar")?;
            check(
                !member.restart_alone || table.starts_with("sidecars"),
                "restart_alone",
                "applies only to a sidecar",
            )?;
            let has_arguments = !member.args.is_empty() || !member.entrypoint_args.is_empty();
            let is_distinct = member.image.is_some() || member.command.is_some() || has_arguments;
            check(is_distinct, "command", "is required without 'args', 'entrypoint_args' or 'image'")?;
            validate_program(self.program_of(member), &format!("{table}."))?;
            validate_requests(&member.resources, &format!("{table}."))?;
            for name in member.env.keys() {
                let field = &format!("{table}.env.{name}");
                validate_variable_name(name, field)?;
                let is_port =
                    self.ports.keys().flat_map(|port| self.variables_of_port(port)).any(|it| it == *name);
                let is_taken =
                    is_port || self.secrets.contains_key(name) || self.parameters.contains_key(name);
                require(!is_taken, field, "defines a variable that is already defined")?;
            }
        }
        Ok(())
    }

    pub(super) fn validate_files(&self) -> Result<(), Problem> {
        require(self.files.len() <= FILES_MAX, "files", "has more than 32 entries")?;
        for (index, file) in self.files.iter().enumerate() {
            self.validate_file_path(index, file)?;
            self.validate_content(index, file)?;
        }
        let references = self.references();
        if let Some(own) = references.iter().find(|it| it.is_to_own_instances() && !self.kind.is_service()) {
            let text = "only a service can list its instances".to_owned();
            return Err(Problem::in_template(own.file, own.dependency.line, text));
        }
        require(
            BTreeSet::from_iter(references.iter().map(|it| it.job(self))).len() <= REFERENCED_JOBS_MAX,
            "files",
            "use the endpoints of more than 128 jobs",
        )
    }

    fn validate_file_path(&self, index: usize, File { path, .. }: &File) -> Result<(), Problem> {
        let field = &format!("files[{index}].path");
        validate_path(path, field)?;
        require(!path.ends_with('/'), field, "expected the path of a file")?;
        require(self.image.is_some() || !path.starts_with('/'), field, "can be absolute only with an image")?;
        require(!["stdout", "stderr"].contains(&path.as_str()), field, "is that of the task's output")?;
        let contains = |outer: &str, inner: &str| format!("{inner}/").starts_with(&format!("{outer}/"));
        let mut earlier = self.files.iter().take(index).map(|other| other.path.as_str());
        let hides_file = earlier.any(|other| contains(other, path) || contains(path, other));
        let hides_volume =
            self.volumes.iter().any(|volume| contains(path, volume.path.trim_end_matches('/')));
        require(
            !hides_file && !hides_volume,
            field,
            "conflicts with the path of another file or of a volume",
        )?;
        // Without mounts the file is a link, which must not end up in the volume's data.
        let is_in_volume = self.volumes.iter().any(|volume| contains(&volume.path, path));
        require(!is_in_volume || path.starts_with('/'), field, "must not be inside a volume of the sandbox")
    }

    fn validate_content(&self, index: usize, file: &File) -> Result<(), Problem> {
        let source = match (&file.template, &file.source) {
            (Some(template), None) => template,
            (None, Some(_)) => {
                let text = "only the 'mesos job' commands read it; send its content as 'template'";
                return Err(Problem::new(format!("files[{index}].source"), text));
            }
            _ => {
                return Err(Problem::new(
                    format!("files[{index}]"),
                    "requires either 'template' or 'source'",
                ));
            }
        };
        let check = |holds, key, problem| require(holds, &format!("files[{index}].{key}"), problem);
        check(!file.is_editable() || self.kind.is_service(), "on_edit", "applies only to a service")?;
        let follows_endpoints = file.on_change != OnChange::default();
        check(
            !file.literal || !follows_endpoints,
            "on_change",
            "a literal file has no endpoints; use 'on_edit'",
        )?;
        check(
            !file.literal || source.len() <= TEMPLATE_BYTES_MAX,
            "template",
            "a file has at most 65536 bytes",
        )
    }
}
