//! Writes the files and directories that the tasks of a group share. All of it blocks.

use std::collections::BTreeMap;
use std::fs::{self, OpenOptions};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::io::{self, Seek, Write};
use std::net::IpAddr;
use std::path::{Path, PathBuf};

use mesos_task_options::messages::{EDITED_FILES, Edit, Service};
use mesos_task_options::template::{self, Inputs, Template};
use mesos_task_options::{File, OnChange, SHARED_DIRECTORY, directory_path, file_path};

const DEFAULT_MODE: u32 = 0o644;

pub(super) struct Renderer {
    sandbox: PathBuf,
    files: Vec<Rendered>,
    /// The number of directories that are still to be created.
    directories: Option<usize>,
    inputs: Inputs,
    /// The address that replaces a loopback address of an endpoint.
    host: Option<String>,
    /// The hash of the latest edit.
    edit: Option<u64>,
}

struct Rendered {
    options: File,
    /// `None` for a literal file.
    template: Option<Result<Template, template::Error>>,
    /// Whether the content is still that of an earlier template.
    is_edited: bool,
    /// What the file holds, once it exists.
    content: Option<Vec<u8>>,
}

/// The state of the files after an attempt to render them.
#[derive(Debug, Default)]
pub(super) struct Outcome {
    /// Whether all files exist.
    pub(super) is_complete: bool,
    pub(super) has_dependencies: bool,
    pub(super) is_editable: bool,
    /// Whether an edit has changed a file.
    pub(super) has_edited: bool,
    /// The reactions to the files that have been rewritten.
    pub(super) changes: Vec<OnChange>,
    pub(super) restart_hash: u64,
    pub(super) hashes: BTreeMap<String, u64>,
    pub(super) error: Option<String>,
}

#[derive(Debug, thiserror::Error)]
enum RenderError {
    #[error(transparent)]
    Template(#[from] template::Error),
    #[error(transparent)]
    Write(#[from] io::Error),
}

impl Renderer {
    pub(super) fn new(
        sandbox: PathBuf,
        files: Vec<File>,
        directories: usize,
        inputs: Inputs,
        host: Option<String>,
    ) -> Self {
        let files = files.into_iter().map(|options| Rendered {
            template: parse(&options),
            options,
            is_edited: false,
            content: None,
        });
        Self { sandbox, files: files.collect(), directories: Some(directories), inputs, host, edit: None }
    }

    pub(super) fn edit(&mut self, mut edit: Edit) {
        self.edit = Some(edit.hash);
        for file in self.files.iter_mut().filter(|file| file.options.on_edit.is_some()) {
            if let Some(template) =
                edit.templates.remove(&file.options.name).filter(|it| *it != file.options.template)
            {
                file.options.template = template;
                file.template = parse(&file.options);
                file.is_edited = true;
            }
        }
    }

    pub(super) fn receive(&mut self, mut service: Service) {
        if !self.files.iter().flat_map(Rendered::jobs).any(|job| job == service.job) {
            return;
        }
        for task in &mut service.tasks {
            let is_loopback = task.host.parse().is_ok_and(|address: IpAddr| address.is_loopback());
            if let Some(host) = self.host.as_ref().filter(|_| is_loopback) {
                task.host.clone_from(host);
            }
        }
        self.inputs.services.insert(service.job.clone(), service);
    }

    /// Rewrites the files that are outdated. A file that cannot be rendered keeps its content.
    pub(super) fn refresh(&mut self) -> Outcome {
        let mut outcome = Outcome::default();
        if let Some(count) = self.directories {
            if let Err(error) = create_directories(&self.sandbox, count) {
                outcome.error = Some(format!("Failed to create the shared directories: {error}"));
                return outcome;
            }
            self.directories = None;
        }
        let mut hasher = DefaultHasher::new();
        for (index, file) in self.files.iter_mut().enumerate() {
            let File { on_change, on_edit, .. } = file.options;
            let on_edit = on_edit.filter(|_| file.is_edited);
            match file.refresh(&self.sandbox.join(file_path(index)), &self.inputs) {
                Ok(true) => {
                    outcome.changes.push(on_edit.unwrap_or(on_change));
                    outcome.has_edited |= on_edit.is_some();
                }
                Ok(false) => {}
                Err(error) => {
                    outcome.error = Some(format!("Failed to render '{}': {error}", file.options.name))
                }
            }
            if on_change == OnChange::Restart {
                file.content.hash(&mut hasher);
            }
        }
        let mut hashes: BTreeMap<_, _> =
            self.inputs.services.iter().map(|(job, service)| (job.clone(), service.hash)).collect();
        if let Some(hash) = self.edit.filter(|_| self.files.iter().all(|file| !file.is_edited)) {
            hashes.insert(EDITED_FILES.to_owned(), hash);
        }
        Outcome {
            is_editable: self.files.iter().any(|file| file.options.on_edit.is_some()),
            is_complete: self.files.iter().all(|file| file.content.is_some()),
            has_dependencies: self.files.iter().flat_map(Rendered::jobs).next().is_some(),
            restart_hash: hasher.finish(),
            hashes,
            ..outcome
        }
    }
}

fn parse(file: &File) -> Option<Result<Template, template::Error>> {
    (!file.is_literal).then(|| Template::parse(&file.template))
}

impl Rendered {
    fn jobs(&self) -> impl Iterator<Item = &str> {
        self.template
            .iter()
            .flatten()
            .flat_map(Template::dependencies)
            .map(|dependency| dependency.job.as_str())
    }

    /// Returns whether the file has changed.
    fn refresh(&mut self, path: &Path, inputs: &Inputs) -> Result<bool, RenderError> {
        if !self.jobs().all(|job| inputs.services.contains_key(job)) {
            return Ok(false);
        }
        let content = match &self.template {
            Some(template) => template.as_ref().map_err(Clone::clone)?.render(inputs)?,
            None => self.options.template.clone().into_bytes(),
        };
        let is_outdated = self.content.as_ref() != Some(&content);
        if is_outdated {
            overwrite(path, &content, self.options.mode.unwrap_or(DEFAULT_MODE))?;
            self.content = Some(content);
        }
        self.is_edited = false;
        Ok(is_outdated)
    }
}

/// Other users of the host cannot enter the parent. A program in a container may have switched to any user, and reaches
/// the contents through mounts.
fn create_directories(sandbox: &Path, count: usize) -> io::Result<()> {
    let parent = sandbox.join(SHARED_DIRECTORY);
    fs::create_dir_all(&parent)?;
    mesos_os::set_mode(&parent, 0o700)?;
    for path in (0..count).map(|index| sandbox.join(directory_path(index))) {
        fs::create_dir_all(&path)?;
        mesos_os::set_mode(&path, 0o777)?;
    }
    Ok(())
}

/// Writes in place, because a mount of the file would not follow a rename.
fn overwrite(path: &Path, content: &[u8], mode: u32) -> io::Result<()> {
    // The agent may have opened the file to the group of an image's user.
    let current = fs::metadata(path).ok().map(|file| file.permissions());
    if current.is_some() && mode & 0o200 == 0 {
        mesos_os::set_mode(path, mode | 0o200)?;
    }
    let mut file = OpenOptions::new().write(true).create(true).truncate(false).open(path)?;
    match current {
        Some(permissions) => fs::set_permissions(path, permissions)?,
        None => mesos_os::set_mode(path, mode)?,
    }
    // The file grows first, so that a full disk leaves the old content.
    let old_length = file.seek(io::SeekFrom::End(0))?;
    let (start, growth) =
        content.split_at(content.len().min(usize::try_from(old_length).unwrap_or(usize::MAX)));
    if let Err(error) = file.write_all(growth) {
        file.set_len(old_length)?;
        return Err(error);
    }
    file.rewind()?;
    file.write_all(start)?;
    file.set_len(content.len() as u64)
}

#[cfg(test)]
mod tests {
    use mesos_task_options::messages::ServiceTask;

    use super::*;

    fn service(hosts: &[&str]) -> Service {
        let task = |host: &&str| ServiceTask {
            instance: 0,
            task_id: "db.0.1".to_owned(),
            host: (*host).to_owned(),
            ports: [("sql".to_owned(), 5)].into(),
        };
        Service { job: "db".to_owned(), hash: hosts.len() as u64, tasks: hosts.iter().map(task).collect() }
    }

    #[test]
    fn edit_is_confirmed_once_its_file_is_written() {
        let sandbox = tempfile::tempdir().unwrap();
        let on_edit = Some(OnChange::Signal(1));
        let files = vec![
            File { name: "a".to_owned(), template: "{{ 1 }}".to_owned(), on_edit, ..File::default() },
            File {
                name: "b".to_owned(),
                template: "{{ 1 }}".to_owned(),
                is_literal: true,
                ..File::default()
            },
        ];
        let mut renderer = Renderer::new(sandbox.path().to_owned(), files, 0, Inputs::default(), None);
        let content = |index| fs::read_to_string(sandbox.path().join(file_path(index))).unwrap();
        assert!(renderer.refresh().is_complete);
        assert_eq!([content(0), content(1)], ["1", "{{ 1 }}"]);

        let mut edit = |hash, template: &str| {
            renderer.edit(Edit { hash, templates: [("a".to_owned(), template.to_owned())].into() });
            let outcome = renderer.refresh();
            (outcome.hashes.get(EDITED_FILES).copied(), outcome.changes)
        };
        assert_eq!(edit(1, "{{ 1 }}"), (Some(1), vec![]));
        assert_eq!(edit(2, "{{ env.NONE }}"), (None, vec![]));
        assert_eq!(edit(3, "{{ 3 }}"), (Some(3), vec![OnChange::Signal(1)]));
        assert_eq!(content(0), "3");
    }

    #[test]
    fn file_follows_its_endpoints_and_survives_a_failed_template() {
        let sandbox = tempfile::tempdir().unwrap();
        let template = "{{ endpoints('db', 'sql')[0] }}".to_owned();
        let files = vec![File {
            name: "app.conf".to_owned(),
            template,
            on_change: OnChange::Restart,
            ..File::default()
        }];
        let mut renderer = Renderer::new(
            sandbox.path().to_owned(),
            files,
            1,
            Inputs::default(),
            Some("172.30.0.1".to_owned()),
        );
        let content = || fs::read_to_string(sandbox.path().join(file_path(0))).unwrap();
        assert!(!renderer.refresh().is_complete);
        assert!(sandbox.path().join(directory_path(0)).is_dir());

        renderer.receive(service(&["127.0.0.1"]));
        let first = renderer.refresh();
        assert!(first.is_complete);
        assert_eq!(content(), "172.30.0.1:5");

        renderer.receive(service(&[]));
        let failed = renderer.refresh();
        assert!(failed.error.unwrap().starts_with("Failed to render 'app.conf': line 1"));
        assert_eq!(failed.restart_hash, first.restart_hash);
        assert_eq!(content(), "172.30.0.1:5");

        renderer.receive(service(&["10.0.0.2", "10.0.0.3"]));
        let changed = renderer.refresh();
        assert_eq!(changed.changes, [OnChange::Restart]);
        assert_ne!(changed.restart_hash, first.restart_hash);
        assert_eq!(content(), "10.0.0.2:5");
    }
}
