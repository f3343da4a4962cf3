//! Makes all tasks of a revision run the same bytes of an image, although its tag can move.
//!
//! The server has no access to registries. The revision's first task pulls by tag, and its agent reports the digest.
//! The other tasks wait for that, and name the digest.

use std::collections::BTreeMap;

use mesos_api::v1::task_status::Reason;
use mesos_api::v1::{Image, TaskState, TaskStatus, image};
use mesos_task_options::labels::{self, IMAGE_DIGEST_LABEL};
use stout::Time;

use crate::header::{Header, Version};
use crate::job::Job;
use crate::task::{Task, TaskName};

/// The digest of each image that has been resolved. An image that is not from a registry has none.
pub(crate) type Digests = BTreeMap<String, Option<String>>;

/// How one task gets its images.
pub(crate) struct ImageChoice<'a> {
    digests: Option<&'a Digests>,
    /// Whether the agent must pull the images without a digest even if it has copies.
    pulls: bool,
}

impl ImageChoice<'_> {
    pub(crate) fn image(&self, name: &str) -> Image {
        let digest = self.digests.and_then(|digests| digests.get(name)?.as_ref());
        let name = digest.map_or_else(|| name.to_owned(), |digest| format!("{name}@{digest}"));
        Image {
            r#type: image::Type::Docker.into(),
            cached: (self.pulls && !names_digest(&name)).then_some(false),
            docker: Some(image::Docker { name, ..Default::default() }),
            ..Image::default()
        }
    }
}

fn names_digest(image: &str) -> bool {
    image.contains('@')
}

/// Agents are not trusted with text that ends up in the tasks of other agents.
fn is_digest(text: &str) -> bool {
    let is_part = |part: &str| !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_alphanumeric());
    text.len() <= 160
        && text.split_once(':').is_some_and(|(algorithm, hash)| is_part(algorithm) && is_part(hash))
}

impl Header {
    /// Returns whether a version still has to learn a digest. One that an older server has stored never does.
    pub(crate) fn lacks_digests(&self, version: &Version) -> bool {
        let Some(digests) = self.digests.get(&version.revision) else { return false };
        version.spec.images().any(|image| !names_digest(image) && !digests.contains_key(image))
    }

    /// Returns whether two revisions are known to have different bytes under one tag.
    pub(crate) fn have_different_images(&self, one: u64, other: u64) -> bool {
        let (Some(one), Some(other)) = (self.digests.get(&one), self.digests.get(&other)) else {
            return false;
        };
        one.iter().any(|(image, digest)| other.get(image).is_some_and(|its| its != digest))
    }
}

impl Job {
    /// Returns whether new tasks of a version must wait for the one that resolves its images.
    pub(crate) fn awaits_digests(&self, version: &Version) -> bool {
        let is_resolving = |task: &Task| task.resolves_images && task.is_current(version.revision);
        // The first member of a cluster starts only when all have an address.
        let needs_peers = || self.header.is_bootstrapping() && version.spec.lists_own_instances();
        self.header.lacks_digests(version) && self.tasks().any(is_resolving) && !needs_peers()
    }

    pub(crate) fn image_choice(&self, version: &Version, task: &Task) -> ImageChoice<'_> {
        let pull = self.header.pull.as_ref().filter(|pull| version.spec.images().next() == Some(&pull.image));
        let is_requested = pull.is_some() && self.has_pulled_image(task);
        let pulls = if task.resolves_images {
            // The registry may be down, and an agent's copy is then the best there is.
            is_requested || self.launch_failures.is_empty()
        } else {
            is_requested && !self.pulled_on.contains(&task.agent)
        };
        ImageChoice { digests: self.header.digests.get(&version.revision), pulls }
    }

    /// Records the digest in the status of a task, or of another member of its group.
    pub(crate) fn record_digest(&mut self, name: TaskName<'_>, status: &TaskStatus, now: Time) {
        let Some(instance) = self.instances.get_mut(&name.key) else { return };
        let Some(task) = instance.tasks_mut().find(|task| task.resolves_images && task.id == name.id())
        else {
            return;
        };
        let digest = labels::value(status.labels.as_ref(), IMAGE_DIGEST_LABEL).filter(|text| is_digest(text));
        let has_started = matches!(status.state(), TaskState::TaskRunning | TaskState::TaskFinished);
        if digest.is_none() && !has_started {
            return;
        }
        if digest.is_none() && status.reason() == Reason::Reconciliation {
            // The status with the digest may be lost, so the others must not wait for it.
            task.edit().resolves_images = name.member.is_some();
            self.due = now;
            return;
        }
        let revision = task.revision;
        let Some(spec) = self.header.spec_of(revision) else { return };
        let member = spec.members().find(|member| Some(member.name.as_str()) == name.member);
        let image = member.map_or(spec.program(), |member| spec.program_of(member)).image.cloned();
        let Some((digests, image)) = self.header.digests.get(&revision).zip(image) else { return };
        if names_digest(&image) || digests.contains_key(&image) {
            return;
        }
        self.header.edit().digests.entry(revision).or_default().insert(image, digest.map(str::to_owned));
        self.due = now;
        for instance in self.instances.values_mut() {
            instance.renew_request();
        }
    }
}
