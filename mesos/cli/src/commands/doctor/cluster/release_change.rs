//! The facts that matter when the cluster changes to another release.

use std::collections::BTreeMap;

use anyhow::Context as _;
use mesos_api::v1::master::Call;
use mesos_api::v1::master::response::get_frameworks::Framework;
use mesos_daemon::version::RELEASE;
use mesos_jobs::FRAMEWORK_LABEL;
use mesos_task_options::labels;

use super::{Cluster, Daemon};
use crate::api::Api;
use crate::args::job::Addresses;
use crate::args::{Doctor, EarlierRelease, Master};
use crate::commands::doctor::{Fact, reason};
use crate::commands::job::Client;
use crate::leader::Leader;

pub(crate) enum ReleaseChange {
    /// To the release of this command.
    Upgrade(Fact<Facts>),
    /// To the previous release.
    Rollback(Fact<Facts>),
    /// From a release before the previous one, which these daemons run.
    UnsupportedUpgrade(Vec<String>),
    /// To such a release.
    UnsupportedRollback,
}

#[derive(Default)]
pub(crate) struct Facts {
    /// The names of the frameworks that have tasks and do not checkpoint.
    pub(crate) unprotected_frameworks: Vec<String>,
    /// Before an upgrade: why this release would refuse the file of each job, or what it warns about.
    pub(crate) job_problems: BTreeMap<String, Result<Vec<String>, String>>,
}

fn is_older(daemon: &Daemon) -> bool {
    let number = |release: &str| release.parse::<stout::Version>().ok();
    let version = daemon.observation.as_ref().and_then(|it| it.version.as_ref().ok());
    version.is_some_and(|version| version.release.as_deref().and_then(number) < number(RELEASE))
}

impl ReleaseChange {
    pub(super) async fn gather(cluster: &Cluster, master: &Leader, args: &Doctor) -> Option<Self> {
        if args.rollback.is_some_and(|release| release != EarlierRelease::V0_1_3) {
            return Some(Self::UnsupportedRollback);
        }
        let is_unsupported =
            |daemon: &&Daemon| daemon.observation.as_ref().is_some_and(|it| it.is_unsupported_release);
        let unsupported: Vec<_> =
            cluster.daemons.iter().filter(is_unsupported).map(|it| it.name.clone()).collect();
        if !unsupported.is_empty() {
            return Some(Self::UnsupportedUpgrade(unsupported));
        }
        cluster.leader.as_ref().ok()?;
        let master = Master { master: master.clone(), timeout: args.timeout, login: args.login.clone() };
        if args.rollback.is_some() {
            let frameworks = frameworks(&master).await.map_err(reason);
            return Some(Self::Rollback(frameworks.map(|it| Facts::of_frameworks(&it))));
        }
        if !cluster.daemons.iter().any(is_older) {
            return None;
        }
        Some(Self::Upgrade(Facts::of_upgrade(&master, args).await.map_err(reason)))
    }
}

async fn frameworks(master: &Master) -> anyhow::Result<Vec<Framework>> {
    let response = Api::master(master).await?.call_master(Call::get_frameworks()).await?;
    Ok(response.get_frameworks.unwrap_or_default().frameworks)
}

impl Facts {
    fn of_frameworks(frameworks: &[Framework]) -> Self {
        let is_unprotected =
            |it: &&Framework| !it.framework_info.checkpoint() && !it.allocated_resources.is_empty();
        let names = frameworks.iter().filter(is_unprotected).map(|it| it.framework_info.name.clone());
        Self { unprotected_frameworks: names.collect(), ..Self::default() }
    }

    async fn of_upgrade(master: &Master, args: &Doctor) -> anyhow::Result<Self> {
        let frameworks = frameworks(master).await?;
        let mut facts = Self::of_frameworks(&frameworks);
        let is_job_server = |it: &Framework| labels::has(it.framework_info.labels.as_ref(), FRAMEWORK_LABEL);
        if frameworks.iter().any(is_job_server) || !args.job_server.is_empty() {
            let client = Client::at(&Addresses { server: args.job_server.clone() }, master).await?;
            facts.read_jobs(&client).await.context("cannot read the jobs")?;
        }
        Ok(facts)
    }

    async fn read_jobs(&mut self, client: &Client) -> anyhow::Result<()> {
        for job in client.jobs().await? {
            let spec = client.status(&job.name).await?.spec;
            let checked = spec.validate().map(|()| spec.warnings()).map_err(|problem| problem.to_string());
            self.job_problems.insert(job.name, checked);
        }
        Ok(())
    }
}
