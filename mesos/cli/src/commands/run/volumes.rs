//! The volumes of `mesos run --volume`.

use std::time::Duration;

use anyhow::{Context as _, bail};
use futures::stream::{self, Stream, StreamExt as _};
use mesos_api::ext::v1::StorageVolume;
use mesos_api::v1::agent::Call;
use mesos_api::v1::master::response::get_agents::Agent;
use mesos_api::v1::volume::Mode;
use mesos_api::v1::{Resource, Volume};
use mesos_resources::{Resources, roles};

use crate::api::Api;
use crate::args::{Run, VolumeMount};
use crate::commands::agent_name::agents;
use crate::commands::launcher::Attachments;
use crate::commands::volumes::{describe_agent, describe_users, resource};
use crate::output::plain;

/// Interval between checks for the tasks that use the volumes, until the task is launched.
const USERS_POLL_INTERVAL: Duration = Duration::from_secs(1);

/// The volumes of a task, which are all on one agent.
pub(super) struct Volumes {
    /// The role to subscribe in.
    pub(super) role: String,
    pub(super) attachments: Attachments,
    agent: Api,
}

impl Volumes {
    /// Looks up the volumes on the master. Returns `None` if the task has none.
    pub(super) async fn find(master: &Api, args: &Run) -> anyhow::Result<Option<Self>> {
        let Some((first, others)) = args.volumes.split_first() else { return Ok(None) };
        let agents = agents(master).await?;
        let Placement { agent, role, resources } = place(&agents, first, others, args.role.as_deref())?;
        let attachments = Attachments {
            agent: agent.agent_info.id.clone().unwrap_or_default(),
            resources: Resources::from_protos(resources)?,
        };
        let agent = master.agent(agent)?;
        if args.volumes.iter().any(|mount| mount.read_only) {
            require_read_only_mounts(&agent).await?;
        }
        Ok(Some(Self { role, attachments, agent }))
    }

    /// Yields a message periodically while another task uses one of the volumes.
    pub(super) fn waits(&self) -> impl Stream<Item = String> {
        stream::repeat(()).filter_map(move |()| async move {
            tokio::time::sleep(USERS_POLL_INTERVAL).await;
            let storage = self.agent.storage().await.ok()?;
            let mut exclusive = self.attachments.resources.to_protos();
            exclusive.retain(|it| it.shared.is_none());
            let is_awaited = |volume: &&StorageVolume| {
                let is_same = |it: &Resource| {
                    (resource::name(it), resource::id(it)) == (volume.name.as_deref(), volume.id.as_deref())
                        && resource::role(it) == volume.role.as_deref().unwrap_or("*")
                };
                !volume.users.is_empty() && exclusive.iter().any(is_same)
            };
            let provided = storage.providers.iter().flat_map(|provider| &provider.volumes);
            let used = provided.chain(&storage.volumes).find(is_awaited)?;
            let name = plain(used.name.as_deref().unwrap_or(used.id()));
            Some(format!("waiting for volume '{name}', which is in use by {}", describe_users(&used.users)))
        })
    }
}

/// Fails unless the agent mounts volumes. Otherwise it links them, and a link cannot be read-only.
async fn require_read_only_mounts(agent: &Api) -> anyhow::Result<()> {
    let call = Call::get_flags();
    let response = agent.call_agent(&call).await.context("failed to check that the agent supports ':ro'")?;
    let flags = response.get_flags.unwrap_or_default().flags;
    if !flags.iter().any(|flag| flag.name == "isolation" && flag.value().contains("filesystem/linux")) {
        bail!("':ro' requires an agent with --isolation=filesystem/linux");
    }
    Ok(())
}

/// The agent, role and volume resources to launch a task with.
struct Placement<'a> {
    agent: &'a Agent,
    role: String,
    resources: Vec<Resource>,
}

fn place<'a>(
    agents: &'a [Agent],
    first: &VolumeMount,
    others: &[VolumeMount],
    role: Option<&str>,
) -> anyhow::Result<Placement<'a>> {
    let (agent, volume) = locate(agents, &first.name, role)?;
    let mut found = vec![(first, volume)];
    for mount in others {
        let (other, volume) = locate(agents, &mount.name, role)?;
        if other.agent_info.id != agent.agent_info.id {
            bail!(
                "a task cannot use volumes on different agents: '{}' is on {}, and '{}' is on {}",
                first.name,
                describe_agent(agent),
                mount.name,
                describe_agent(other)
            );
        }
        if found.iter().any(|(_, earlier)| *earlier == volume) {
            bail!("volume '{}' is given more than once (--volume)", mount.name);
        }
        found.push((mount, volume));
    }
    let mut candidates = role.into_iter().chain(found.iter().map(|(_, volume)| resource::role(volume)));
    let Some(role) = candidates.find(|role| found.iter().all(|(_, volume)| is_usable_by(volume, role)))
    else {
        let describe = |(mount, volume): &(&VolumeMount, &Resource)| {
            format!("'{}' is reserved for {}", mount.name, plain(resource::role(volume)))
        };
        bail!(
            "a task cannot use volumes of different roles: {}",
            found.iter().map(describe).collect::<Vec<_>>().join(", ")
        );
    };
    let resources = found.iter().map(|(mount, volume)| attached(volume, mount)).collect();
    Ok(Placement { agent, role: role.to_owned(), resources })
}

/// Returns the only volume with this name or CSI ID that `role`, if given, can use.
fn locate<'a>(
    agents: &'a [Agent],
    name: &str,
    role: Option<&str>,
) -> anyhow::Result<(&'a Agent, &'a Resource)> {
    let all = agents.iter().flat_map(|agent| agent.total_resources.iter().map(move |it| (agent, it)));
    let (usable, others): (Vec<_>, Vec<_>) = all
        .filter(|(_, it)| resource::is_attachable(it) && resource::is_named(it, name))
        .partition(|(_, it)| role.is_none_or(|role| is_usable_by(it, role)));
    match (usable.as_slice(), others.first()) {
        ([one], _) => Ok(*one),
        ([], None) => bail!(
            "unknown volume '{name}' (--volume): run 'mesos volumes' to list volumes, or 'mesos volumes \
             create' to create one"
        ),
        ([], Some((_, volume))) => bail!(
            "volume '{name}' is reserved for role '{}', so role '{}' (--role) cannot use it",
            plain(resource::role(volume)),
            role.unwrap_or_default()
        ),
        (several, _) => {
            let describe = |(agent, it): &(&Agent, &Resource)| {
                let id = resource::id(it).map(|id| format!(", CSI ID {}", plain(id))).unwrap_or_default();
                format!("\n  role {}, agent {}{id}", plain(resource::role(it)), describe_agent(agent))
            };
            let several: String = several.iter().map(describe).collect();
            bail!("'{name}' matches several volumes; select one with --role or by its CSI ID:{several}")
        }
    }
}

/// Returns whether the volume is offered to frameworks in `role`.
fn is_usable_by(volume: &Resource, role: &str) -> bool {
    let owner = resource::role(volume);
    owner == "*" || owner == role || roles::is_strict_subrole(role, owner)
}

fn attached(volume: &Resource, mount: &VolumeMount) -> Resource {
    let mode = if mount.read_only { Mode::Ro } else { Mode::Rw };
    let mut attached = volume.clone();
    attached.disk.get_or_insert_default().volume =
        Some(Volume { mode: mode as i32, container_path: mount.path.clone(), ..Volume::default() });
    attached
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::commands::agent_name::tests::agent;

    fn disk(role: &str, label: &str, disk: &Value) -> Resource {
        let labels = json!({ "labels": [{ "key": "mesos.volume", "value": label }] });
        let reservations = json!([{ "type": "DYNAMIC", "role": role, "labels": labels }]);
        let resource =
            json!({ "name": "disk", "type": "SCALAR", "reservations": reservations, "disk": disk });
        mesos_api::json::from_value(&resource).unwrap()
    }

    fn cluster() -> Vec<Agent> {
        let volume = |name: &str, role: &str| disk(role, "", &json!({ "persistence": { "id": name } }));
        let block = disk("db", "device", &json!({ "source": { "type": "BLOCK", "id": "csi-1" } }));
        let first =
            vec![volume("a", "db"), volume("b", "db/x"), volume("c", "web"), volume("twin", "db"), block];
        vec![
            Agent { total_resources: first, ..agent("S0", "one", "10.0.0.1:1") },
            Agent {
                total_resources: vec![volume("far", "db"), volume("twin", "web")],
                ..agent("S1", "two", "10.0.0.2:1")
            },
        ]
    }

    /// Returns the hostname and role of the placement, or the error.
    fn placed(names: &str, role: Option<&str>) -> String {
        let mounts: Vec<VolumeMount> =
            names.split(' ').map(|name| format!("{name}:p").parse().unwrap()).collect();
        match place(&cluster(), &mounts[0], &mounts[1..], role) {
            Ok(placement) => format!("{} {}", placement.agent.agent_info.hostname, placement.role),
            Err(error) => error.to_string(),
        }
    }

    #[test]
    fn task_runs_in_the_role_that_can_use_all_volumes() {
        assert_eq!(placed("a", None), "one db");
        assert_eq!(placed("a b", None), "one db/x");
        assert_eq!(placed("a", Some("db/y")), "one db/y");
        assert_eq!(placed("twin", Some("web")), "two web");
        assert_eq!(placed("csi-1", None), "one db");
    }

    #[test]
    fn impossible_placements_are_explained() {
        for (names, role, part) in [
            ("x", None, "unknown volume 'x'"),
            ("a", Some("web"), "reserved for role 'db', so role 'web'"),
            ("a c", None, "'a' is reserved for db, 'c' is reserved for web"),
            ("a far", None, "'a' is on one (S0), and 'far' is on two (S1)"),
            ("device csi-1", None, "more than once"),
            ("twin", None, "role db, agent one (S0)\n  role web, agent two (S1)"),
        ] {
            let problem = placed(names, role);
            assert!(problem.contains(part), "{names}: {problem}");
        }
    }

    #[test]
    fn block_volume_is_attached_with_its_path_and_mode() {
        let agents = cluster();
        let placement = place(&agents, &"device:dev:ro".parse().unwrap(), &[], None).unwrap();
        let volume = placement.resources[0].disk.clone().unwrap().volume.unwrap();
        assert_eq!((volume.container_path.as_str(), volume.mode()), ("dev", Mode::Ro));
    }
}
