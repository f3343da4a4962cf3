//! An instance with init steps, sidecars or files, which is a task group with an executor of its own.

use std::time::Duration;

use mesos_api::oci::ProcessOptions;
use mesos_api::v1::offer::operation::LaunchGroup;
use mesos_api::v1::{
    self, CommandInfo, ContainerInfo, Environment, ExecutorInfo, TaskGroupInfo, TaskInfo, container_info,
    executor_info,
};
use mesos_job_api::spec::{File, Interval, Member, Network, OnChange, Source};
use mesos_task_options::{self as options, SECRET_PREFIX, TaskOptions, labels};

use super::{GROUP_LABEL, Launch, duration, secret_variable};
use crate::fit::Shares;

/// What an executor needs to shut down, beyond the grace periods of its tasks.
const SHUTDOWN_MARGIN: Duration = Duration::from_secs(5);

impl Launch<'_> {
    pub(super) fn group(&self, shares: Shares) -> LaunchGroup {
        let spec = self.spec();
        let mut main = self.main_task(shares.task);
        labels::add(&mut main.labels, GROUP_LABEL, "main");
        TaskOptions { group: Some(self.order()), ..self.options() }.add_to(&mut main);
        let mut tasks = vec![main];
        for (member, resources) in spec.members().zip(shares.members) {
            tasks.push(TaskInfo {
                name: format!("{}.{}.{}", spec.name, self.index, member.name),
                task_id: self.member_id(member).into(),
                ..self.task_of(spec.program_of(member), resources)
            });
        }
        LaunchGroup { executor: self.executor(shares.executor), task_group: TaskGroupInfo { tasks } }
    }

    fn member_id(&self, member: &Member) -> String {
        format!("{}.{}", self.task.id, member.name)
    }

    fn order(&self) -> options::Group {
        let spec = self.spec();
        let member = |it: &Member| options::Member {
            name: it.name.clone(),
            task_id: self.member_id(it),
            restarts_alone: it.restart_alone,
        };
        options::Group {
            init: spec.init.iter().map(member).collect(),
            sidecars: spec.sidecars.iter().map(member).collect(),
            directories: spec.volumes.iter().filter(|volume| volume.source == Source::Temporary).count(),
            files: spec.files.iter().map(file).collect(),
        }
    }

    fn executor(&self, resources: Vec<v1::Resource>) -> ExecutorInfo {
        let spec = self.spec();
        let secrets = spec.secrets.iter().filter(|_| self.definition.files_use_secrets);
        let variables =
            secrets.map(|(name, secret)| secret_variable(format!("{SECRET_PREFIX}{name}"), secret));
        let environment = Some(Environment { variables: variables.collect() });
        let mut container =
            ContainerInfo { r#type: container_info::Type::Mesos.into(), ..ContainerInfo::default() };
        self.join_network(&mut container);
        let mut executor = ExecutorInfo {
            r#type: Some(executor_info::Type::Default.into()),
            executor_id: self.task.id.as_str().into(),
            framework_id: self.framework_id.map(Into::into),
            name: Some(format!("{}.{}", spec.name, self.index)),
            command: Some(CommandInfo { user: spec.user.clone(), environment, ..CommandInfo::default() }),
            container: (spec.network == Network::Bridge).then_some(container),
            resources,
            // The sidecars stop after the main task.
            shutdown_grace_period: Some(duration(Interval(spec.kill_grace_period.0 * 2 + SHUTDOWN_MARGIN))),
            ..ExecutorInfo::default()
        };
        if let Some(command) = executor.command.as_mut().filter(|_| spec.has_oci_images()) {
            let mut options = ProcessOptions::default();
            options.prepares_volumes = spec.image.is_some();
            options.add_to(command);
        }
        self.ask_for_digests(&mut executor.labels);
        executor
    }
}

fn file(file: &File) -> options::File {
    options::File {
        name: file.path.clone(),
        template: file.template.clone().unwrap_or_default(),
        on_change: reaction(file.on_change),
        is_literal: file.literal,
        mode: file.mode.map(|mode| mode.0),
        on_edit: file.is_editable().then(|| reaction(file.on_edit)),
    }
}

fn reaction(written: OnChange) -> options::OnChange {
    match written {
        OnChange::Restart => options::OnChange::Restart,
        OnChange::Nothing => options::OnChange::Nothing,
        OnChange::Signal(signal) => options::OnChange::Signal(signal as i32),
    }
}
