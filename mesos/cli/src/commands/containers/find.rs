//! Resolves container names and locates their sandboxes.

use anyhow::{Context as _, bail};
use mesos_api::v1::ContainerId;
use mesos_api::v1::agent::{Call, call, response};
use serde_json::Value;

use crate::api::Api;
use crate::args::containers::ContainerName;
use crate::sandbox::Sandbox;

/// Formats a container ID with its parents, as `parent.child`.
pub(super) fn name(id: &ContainerId) -> String {
    match &id.parent {
        Some(parent) => format!("{}.{}", name(parent), id.value),
        None => id.value.clone(),
    }
}

/// Builds the call that lists all live containers, including nested and standalone ones.
pub(super) fn all() -> Call {
    let get_containers = call::GetContainers { show_nested: Some(true), show_standalone: Some(true) };
    Call::get_containers(get_containers)
}

pub(super) async fn live_containers(agent: &Api) -> anyhow::Result<Vec<response::get_containers::Container>> {
    Ok(agent.call_agent(&all()).await?.get_containers.unwrap_or_default().containers)
}

/// Resolves a full container ID or a unique prefix. A terminated container matches only by its full ID.
pub(super) async fn find(agent: &Api, typed: &ContainerName) -> anyhow::Result<ContainerId> {
    let ids = live_containers(agent).await?.into_iter().map(|container| container.container_id);
    let found: Vec<ContainerId> = ids.filter(|id| name(id).starts_with(&typed.0)).collect();
    let id = typed.id();
    // The full ID of a terminated container may also be a prefix of live containers' IDs.
    if !found.is_empty() && !found.contains(&id) && agent.call_agent(&super::wait_call(&id)).await.is_ok() {
        return Ok(id);
    }
    choose(found, typed)
}

fn choose(mut found: Vec<ContainerId>, typed: &ContainerName) -> anyhow::Result<ContainerId> {
    if found.iter().any(|id| name(id) == typed.0) {
        return Ok(typed.id());
    }
    // A prefix that matches a container also matches its nested containers; ignore those.
    let names: Vec<String> = found.iter().map(name).collect();
    let is_within =
        |inner: &str, outer: &str| inner.strip_prefix(outer).is_some_and(|rest| rest.starts_with('.'));
    found.retain(|id| !names.iter().any(|outer| is_within(&name(id), outer)));
    match found.len() {
        0 => Ok(typed.id()),
        1 => Ok(found.remove(0)),
        count => {
            let names: Vec<String> = found.iter().take(5).map(name).collect();
            let more = if count > names.len() { ", ..." } else { "" };
            bail!(
                "'{}' matches {count} containers; use a longer ID prefix: {}{more}",
                typed.0,
                names.join(", ")
            )
        }
    }
}

/// Returns the agent's debug information on container states, or `None` if the agent is an older Mesos.
pub(super) async fn states(agent: &Api) -> Option<Vec<Value>> {
    let body = agent.read(agent.get("/containerizer/debug").await.ok()?).await.ok()?;
    let body: Value = serde_json::from_slice(&body).ok()?;
    body["containers"].as_array().cloned()
}

/// Locates the sandbox of a container, even if it has terminated.
pub(super) async fn sandbox(agent: &Api, id: &ContainerId) -> anyhow::Result<Sandbox> {
    let reported =
        states(agent).await.context("the agent does not report the sandbox paths of its containers")?;
    let mut rest = String::new();
    let mut next = Some(id);
    while let Some(outer) = next {
        let entry = reported.iter().find(|entry| {
            let id = mesos_api::json::v0::from_value::<ContainerId>(&entry["container_id"]);
            id.is_ok_and(|id| id == *outer)
        });
        if let Some(directory) = entry.and_then(|entry| entry["log_directory"].as_str()) {
            return Ok(Sandbox::at(agent.clone(), format!("{directory}{rest}")));
        }
        rest = format!("/containers/{}{rest}", outer.value);
        next = outer.parent.as_deref();
    }
    // Fall back to the location of a terminated standalone container.
    let flags = agent.call_agent(&Call::get_flags()).await?.get_flags.unwrap_or_default().flags;
    let work_dir = flags.into_iter().find(|flag| flag.name == "work_dir").and_then(|flag| flag.value);
    let work_dir = work_dir.context("the agent does not report its --work_dir")?;
    Ok(Sandbox::at(agent.clone(), format!("{work_dir}{rest}")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unique_id_prefix_selects_container() {
        let typed = |text: &str| text.parse::<ContainerName>().unwrap();
        let ids = ["ab", "ab.x", "ac", "b.y.z"].map(|text| typed(text).id());
        let check = |text: &str| {
            let typed = typed(text);
            let found = ids.iter().filter(|id| name(id).starts_with(&typed.0)).cloned().collect();
            choose(found, &typed).map(|id| name(&id)).ok()
        };
        assert_eq!(check("ab").as_deref(), Some("ab"));
        assert_eq!(check("b").as_deref(), Some("b.y.z"));
        assert_eq!(check("a"), None);
        assert_eq!(check("gone").as_deref(), Some("gone"));
    }
}
