//! Validation and settings of a storage provider's configuration.

use std::time::Duration;

use mesos_api::v1::ResourceProviderInfo;
use mesos_api::v1::resource_provider_info::Storage;
use mesos_resources::{Resource, Scalar};
use mesos_storage::disks::Owner;
use mesos_storage::provider::Settings;
use stout::{Bytes, duration};

use crate::manager::validate_type_and_name;
use crate::services::{check_containers, variable};

/// The variables in the plugin's command that hold the provider's [`Settings`].
const CAPACITY_VARIABLE: &str = "MESOS_CSI_CAPACITY";
const REFRESH_VARIABLE: &str = "MESOS_CSI_REFRESH_INTERVAL";

/// The longest refresh interval, which also stands for disabling the refresh.
const NEVER: Duration = Duration::from_hours(365 * 24);

/// Validates the configuration of a storage provider.
///
/// # Errors
///
/// Returns a message that names the invalid field.
pub fn check(info: &ResourceProviderInfo) -> Result<(), String> {
    validate_type_and_name(&info.r#type, &info.name)?;
    let storage = info.storage.as_ref().ok_or("'storage' is required")?;
    let plugin = &storage.plugin;
    if !plugin.endpoints.is_empty() || plugin.target_path_root.is_some() || plugin.target_path_exists() {
        return Err(
            "storage.plugin: 'endpoints' and 'target_path_*' apply only to --csi_plugin_config_dir".into()
        );
    }
    validate_type_and_name(&plugin.r#type, &plugin.name)
        .map_err(|error| format!("storage.plugin: {error}"))?;
    check_containers(plugin, "storage.plugin.containers")?;
    let owner = Owner { id: "id".into(), reservations: info.default_reservations.clone() };
    Resource::from_proto(owner.pool("profile", Scalar::from_f64(1.0)))
        .map_err(|error| format!("'default_reservations' is invalid: {error}"))?;
    settings(storage).map(drop)
}

pub(super) fn settings(storage: &Storage) -> Result<Settings, String> {
    let plugin = &storage.plugin;
    let mut settings = Settings::default();
    if let Some(text) = variable(plugin, CAPACITY_VARIABLE) {
        let capacity: Bytes =
            text.parse().map_err(|error| format!("invalid {CAPACITY_VARIABLE}: {error}"))?;
        settings.assumed_capacity = capacity.bytes();
    }
    if let Some(text) = variable(plugin, REFRESH_VARIABLE) {
        let interval =
            duration::parse(text).map_err(|error| format!("invalid {REFRESH_VARIABLE}: {error}"))?;
        if interval.is_zero() {
            return Err(format!("invalid {REFRESH_VARIABLE}: it must be greater than zero"));
        }
        settings.refresh_interval = interval.min(NEVER);
    }
    if let Some(seconds) = storage.reconciliation_interval_seconds {
        let interval = Duration::try_from_secs_f64(seconds)
            .map_err(|_| "'storage.reconciliation_interval_seconds' must be a number that is not negative")?;
        settings.refresh_interval = if interval.is_zero() { NEVER } else { interval.min(NEVER) };
    }
    Ok(settings)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn info(json: &str) -> ResourceProviderInfo {
        mesos_api::json::from_slice(json.as_bytes()).unwrap()
    }

    const GOOD: &str = r#"{"type":"org.apache.mesos.rp.local.storage","name":"test","storage":{"plugin":{
        "type":"org.apache.mesos.csi.test","name":"local","containers":[
        {"services":["CONTROLLER_SERVICE","NODE_SERVICE"]}]}}}"#;

    #[test]
    fn containers_are_named_after_provider_plugin_and_services() {
        let info = info(GOOD);
        check(&info).unwrap();
        let plugin = &info.storage.as_ref().unwrap().plugin;
        let id = crate::services::container_id(
            &super::super::container_id_prefix(&info),
            plugin,
            &plugin.containers[0],
        );
        let expected = "org-apache-mesos-rp-local-storage-test--org-apache-mesos-csi-test-local--\
                        CONTROLLER_SERVICE-NODE_SERVICE";
        assert_eq!(id.value, expected);
    }

    #[test]
    fn configuration_error_names_the_invalid_field() {
        let variable = |name: &str, value: &str| {
            format!(
                r#"],"command":{{"environment":{{"variables":[{{"name":"{name}","value":"{value}"}}]}}}}}}]"#
            )
        };
        let rows = [
            (r#""name":"test""#, r#""name":"te-st""#, "'te-st'"),
            (r#""name":"local""#, r#""name":"""#, "storage.plugin: "),
            (r#","NODE_SERVICE""#, "", "no container in 'storage.plugin.containers' provides NODE_SERVICE"),
            (
                r#""name":"test""#,
                r#""name":"test","default_reservations":[{"role":"r"}]"#,
                "'default_reservations'",
            ),
            ("]}]", &variable(CAPACITY_VARIABLE, "much"), CAPACITY_VARIABLE),
            ("]}]", &variable(REFRESH_VARIABLE, "0secs"), REFRESH_VARIABLE),
        ];
        for (from, to, expected) in rows {
            let error = check(&info(&GOOD.replace(from, to))).unwrap_err();
            assert!(error.contains(expected), "{error}");
        }
        assert_eq!(check(&info(r#"{"type":"a","name":"b"}"#)), Err("'storage' is required".to_owned()));
    }

    #[test]
    fn reconciliation_interval_of_later_mesos_versions_sets_the_refresh_interval() {
        let interval = |seconds: &str| {
            let json = GOOD.replace(
                r#""storage":{"#,
                &format!(r#""storage":{{"reconciliation_interval_seconds":{seconds},"#),
            );
            let info = info(&json);
            settings(&info.storage.unwrap()).map(|settings| settings.refresh_interval)
        };
        assert_eq!((interval("2.5"), interval("0")), (Ok(Duration::from_millis(2500)), Ok(NEVER)));
        assert!(interval("-1").unwrap_err().contains("'storage.reconciliation_interval_seconds'"));
    }
}
