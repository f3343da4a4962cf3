//! The `/state` document.

use mesos_daemon::model::{AgentInfo, Domain, MasterCapabilities, MasterInfo};
use mesos_daemon::version::version_info;
use serde::ser::{Serialize, SerializeMap, Serializer};

use super::agent::{self, Brief};
use super::framework::frameworks;
use super::selection::Selection;
use super::text::{close, element, list, open};
use crate::authorization::Visibility;
use crate::document::{DocumentBuilder, ItemFormat};
use crate::view::View;

/// Builds the document with the full cluster state.
pub(crate) fn state<'a>(view: &'a View, visibility: &Visibility, with_flags: bool) -> DocumentBuilder<'a> {
    let snapshot = &view.snapshot;
    let mut builder = DocumentBuilder::default();
    open(builder.text(), &Head { view, with_flags });
    list(&mut builder, "slaves", |builder| {
        if visibility.every_role() {
            builder.items(snapshot.agents.values(), ItemFormat::json(agent::write));
            return;
        }
        for agent in snapshot.agents.values() {
            element(builder.text(), &Brief::new(agent, |role| visibility.role(role)));
        }
    });
    list(&mut builder, "recovered_slaves", |builder| {
        snapshot.recovered_agents.values().for_each(|info| element(builder.text(), &AgentInfo(info)));
    });
    frameworks(&mut builder, snapshot, visibility, None, &Selection::default());
    // Obsolete and always empty, but clients expect them.
    list(&mut builder, "orphan_tasks", |_| {});
    list(&mut builder, "unregistered_frameworks", |_| {});
    close(builder.text());
    builder
}

/// The fields that describe the master itself.
struct Head<'a> {
    view: &'a View,
    /// Whether the client may view the flags.
    with_flags: bool,
}

impl Serialize for Head<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut map = serializer.serialize_map(None)?;
        write_version(&mut map)?;
        self.write_master(&mut map)?;
        if self.with_flags {
            self.write_flags(&mut map)?;
        }
        map.end()
    }
}

fn write_version<M: SerializeMap>(map: &mut M) -> Result<(), M::Error> {
    let version = version_info();
    map.serialize_entry("version", &version.version)?;
    for (name, value) in [
        ("git_sha", &version.git_sha),
        ("git_branch", &version.git_branch),
        ("git_tag", &version.git_tag),
        ("build_date", &version.build_date),
    ] {
        if let Some(value) = value {
            map.serialize_entry(name, value)?;
        }
    }
    map.serialize_entry("build_time", &version.build_time.unwrap_or(0.0))?;
    map.serialize_entry("build_user", version.build_user())
}

impl Head<'_> {
    fn write_master<M: SerializeMap>(&self, map: &mut M) -> Result<(), M::Error> {
        let view = self.view;
        let info = &view.identity.info;
        map.serialize_entry("start_time", &view.identity.start_time.as_secs_f64())?;
        if let Some(time) = view.elected_time {
            map.serialize_entry("elected_time", &time.as_secs_f64())?;
        }
        map.serialize_entry("id", &info.id)?;
        map.serialize_entry("pid", info.pid())?;
        map.serialize_entry("hostname", info.hostname())?;
        map.serialize_entry("capabilities", &MasterCapabilities(&info.capabilities))?;
        let agents = view.snapshot.agents.len();
        let active = view.snapshot.agents.values().filter(|agent| agent.is_active()).count();
        // Mesos writes these counts as floating-point numbers.
        map.serialize_entry("activated_slaves", &(active as f64))?;
        map.serialize_entry("deactivated_slaves", &(agents.saturating_sub(active) as f64))?;
        map.serialize_entry("unreachable_slaves", &(view.snapshot.unreachable_agents.len() as f64))?;
        if let Some(domain) = &info.domain {
            map.serialize_entry("domain", &Domain(domain))?;
        }
        if let Some(leader) = view.leader() {
            map.serialize_entry("leader", leader.pid())?;
            map.serialize_entry("leader_info", &MasterInfo(leader))?;
        }
        Ok(())
    }

    fn write_flags<M: SerializeMap>(&self, map: &mut M) -> Result<(), M::Error> {
        let flags = &self.view.identity.flags;
        if let Some(cluster) = &flags.cluster {
            map.serialize_entry("cluster", cluster)?;
        }
        if let Some(dir) = &flags.logging.log_dir {
            map.serialize_entry("log_dir", &dir.to_string_lossy())?;
        }
        if let Some(file) = &flags.logging.external_log_file {
            map.serialize_entry("external_log_file", &file.to_string_lossy())?;
        }
        map.serialize_entry("flags", &stout::flags::to_json(flags))
    }
}
