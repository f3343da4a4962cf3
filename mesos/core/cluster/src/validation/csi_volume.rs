//! Validation of container volumes of the type CSI_VOLUME.

use mesos_api::v1::secret::Type as SecretType;
use mesos_api::v1::volume::Mode;
use mesos_api::v1::volume::source::CsiVolume;
use mesos_api::v1::volume::source::csi_volume::volume_capability::access_mode::Mode as AccessMode;

use super::{ValidationResult, command};

/// Validates the source of a volume that is mounted with `mode`. Errors never include a secret's value.
pub(super) fn csi_volume(volume: &CsiVolume, mode: Mode) -> ValidationResult {
    if volume.plugin_name.is_empty() {
        return Err("'source.csi_volume.plugin_name' must not be empty".to_owned());
    }
    let Some(provisioning) = &volume.static_provisioning else {
        return Err("'source.csi_volume.static_provisioning' is not set".to_owned());
    };
    let invalid = |field: &str, problem: &str| {
        Err(format!("'source.csi_volume.static_provisioning.{field}' {problem}"))
    };
    if provisioning.volume_id.is_empty() {
        return invalid("volume_id", "must not be empty");
    }
    let capability = &provisioning.volume_capability;
    if capability.access_type.is_none() {
        return invalid("volume_capability", "must have 'block' or 'mount' set");
    }
    match capability.access_mode.mode() {
        AccessMode::Unknown => return invalid("volume_capability.access_mode.mode", "is unknown"),
        access @ (AccessMode::SingleNodeReaderOnly | AccessMode::MultiNodeReaderOnly) if mode == Mode::Rw => {
            let problem = format!("is {}, which requires the volume's 'mode' to be RO", access.as_str_name());
            return invalid("volume_capability.access_mode.mode", &problem);
        }
        _ => {}
    }
    for (field, secrets) in [
        ("node_stage_secrets", &provisioning.node_stage_secrets),
        ("node_publish_secrets", &provisioning.node_publish_secrets),
    ] {
        for (key, secret) in secrets {
            let checked = match secret.r#type() {
                SecretType::Unknown => Err("Secret must have the type REFERENCE or VALUE".to_owned()),
                _ => command::secret(secret),
            };
            checked.or_else(|error| invalid(&format!("{field}[{key}]"), &format!("is invalid: {error}")))?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use crate::validation::container::volume;

    const VALID: &str = r#"{"container_path":"d","mode":"RW","source":{"type":"CSI_VOLUME","csi_volume":{
        "plugin_name":"p","static_provisioning":{"volume_id":"v",
        "volume_capability":{"mount":{},"access_mode":{"mode":"SINGLE_NODE_WRITER"}},
        "node_stage_secrets":{"a":{"type":"REFERENCE","reference":{"name":"n"}}},
        "node_publish_secrets":{"b":{"type":"VALUE","value":{"data":"eA=="}}}}}}}"#;

    fn check(json: &str) -> Result<(), String> {
        volume(&mesos_api::json::from_str(json).unwrap())
    }

    #[test]
    fn mount_block_and_read_only_volumes_are_accepted() {
        assert_eq!(check(VALID), Ok(()));
        assert_eq!(check(&VALID.replace("mount", "block")), Ok(()));
        assert_eq!(check(&VALID.replace("WRITER", "READER_ONLY").replace("RW", "RO")), Ok(()));
    }

    #[test]
    fn each_error_names_its_field() {
        for (from, to, expected) in [
            ("csi_volume", "other", "'source.csi_volume' is not set"),
            (r#""p""#, r#""""#, "plugin_name' must not be empty"),
            ("static_provisioning", "other", "static_provisioning' is not set"),
            (r#""v""#, r#""""#, "volume_id' must not be empty"),
            ("mount", "other", "volume_capability' must have 'block' or 'mount'"),
            ("SINGLE_NODE_WRITER", "UNKNOWN", "access_mode.mode' is unknown"),
            ("WRITER", "READER_ONLY", "'mode' to be RO"),
            ("SINGLE_NODE_WRITER", "MULTI_NODE_READER_ONLY", "'mode' to be RO"),
            ("REFERENCE", "VALUE", "node_stage_secrets[a]' is invalid"),
            ("VALUE", "REFERENCE", "node_publish_secrets[b]' is invalid"),
            ("VALUE", "UNKNOWN", "node_publish_secrets[b]' is invalid"),
        ] {
            let error = check(&VALID.replace(from, to)).unwrap_err();
            assert!(error.contains(expected), "{error} instead of {expected}");
        }
    }
}
