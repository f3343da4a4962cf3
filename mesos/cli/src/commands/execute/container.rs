//! Builds a `ContainerInfo` from the flags of `mesos execute`.

use anyhow::{Context as _, ensure};
use mesos_api::v1::container_info::{DockerInfo, MesosInfo, Type, docker_info};
use mesos_api::v1::{ContainerInfo, Image, LinuxInfo, NetworkInfo, Volume, image};
use mesos_api::{Message, json};
use serde_json::Value;

use super::ExecuteFlags;
use crate::commands::command_info::image_container;

/// Returns the container described by the flags, or `None` if no container flag is set.
pub(super) fn container(flags: &ExecuteFlags) -> anyhow::Result<Option<ContainerInfo>> {
    let names = flags.networks.iter().flat_map(|names| names.split(',')).map(str::trim);
    let network = |name: &str| NetworkInfo { name: Some(name.to_owned()), ..NetworkInfo::default() };
    let linux = LinuxInfo {
        effective_capabilities: read("effective_capabilities", flags.effective_capabilities.as_deref())?,
        bounding_capabilities: read("bounding_capabilities", flags.bounding_capabilities.as_deref())?,
        ..LinuxInfo::default()
    };
    let bare = ContainerInfo { r#type: Type::Mesos as i32, ..ContainerInfo::default() };
    let mut container = ContainerInfo {
        volumes: flags.volumes.as_deref().map(volumes).transpose()?.unwrap_or_default(),
        network_infos: names.filter(|name| !name.is_empty()).map(network).collect(),
        linux_info: (linux != LinuxInfo::default()).then_some(linux),
        rlimit_info: read("rlimits", flags.rlimits.as_deref())?,
        ..bare.clone()
    };
    ensure!(
        flags.docker_image.is_none() || flags.appc_image.is_none(),
        "--docker_image and --appc_image are mutually exclusive"
    );
    if flags.containerizer == "docker" {
        let image = flags.docker_image.clone().context("--containerizer=docker requires --docker_image")?;
        ensure!(
            container.network_infos.len() <= 1,
            "--containerizer=docker supports only one network in --networks"
        );
        let network = container.network_infos.first().map(|_| docker_info::Network::User as i32);
        container.r#type = Type::Docker as i32;
        container.docker = Some(DockerInfo { image, network, ..DockerInfo::default() });
    } else if let Some(name) = &flags.docker_image {
        container.mesos = image_container(name).mesos;
    } else if let Some(name) = &flags.appc_image {
        let appc = Some(image::Appc { name: name.clone(), ..Default::default() });
        let image = Some(Image { r#type: image::Type::Appc as i32, appc, ..Image::default() });
        container.mesos = Some(MesosInfo { image });
    }
    Ok((container != bare).then_some(container))
}

fn read<M: Message>(flag: &str, text: Option<&str>) -> anyhow::Result<Option<M>> {
    text.map(json::from_str).transpose().with_context(|| format!("invalid --{flag}"))
}

fn volumes(text: &str) -> anyhow::Result<Vec<Volume>> {
    let all: Vec<Value> = serde_json::from_str(text).context("--volumes is not a JSON array")?;
    all.iter().map(|one| json::from_value(one).context("--volumes contains an invalid Volume")).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn container_is_built_from_flags() {
        assert_eq!(container(&ExecuteFlags::default()).unwrap(), None);
        let volumes = json!([{ "mode": "RO", "container_path": "c", "host_path": "/h" }]);
        let capabilities = json!({ "capabilities": ["NET_RAW"] });
        let rlimits = json!({ "rlimits": [{ "type": "RLMT_NOFILE", "hard": 9, "soft": 8 }] });
        let flags = ExecuteFlags {
            networks: Some("a,b".into()),
            volumes: Some(volumes.to_string()),
            effective_capabilities: Some(capabilities.to_string()),
            bounding_capabilities: Some(capabilities.to_string()),
            rlimits: Some(rlimits.to_string()),
            appc_image: Some("old".into()),
            ..ExecuteFlags::default()
        };
        let expected = json!({
            "type": "MESOS",
            "volumes": volumes,
            "network_infos": [{ "name": "a" }, { "name": "b" }],
            "linux_info": { "effective_capabilities": capabilities, "bounding_capabilities": capabilities },
            "rlimit_info": rlimits,
            "mesos": { "image": { "type": "APPC", "appc": { "name": "old" } } },
        });
        assert_eq!(container(&flags).unwrap(), Some(json::from_value(&expected).unwrap()));
    }

    #[test]
    fn docker_containerizer_accepts_only_one_network() {
        let flags = |networks: &str| ExecuteFlags {
            containerizer: "docker".into(),
            docker_image: Some("busybox".into()),
            networks: Some(networks.into()),
            ..ExecuteFlags::default()
        };
        let docker = container(&flags("a")).unwrap().unwrap().docker.unwrap();
        assert_eq!(docker.network(), docker_info::Network::User);
        assert!(container(&flags("a,b")).unwrap_err().to_string().contains("--networks"));
    }
}
