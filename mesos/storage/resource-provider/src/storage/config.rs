//! Validation and settings of a storage provider's configuration.

use std::time::Duration;

use mesos_api::v1::environment::Variable;
use mesos_api::v1::{CsiPluginInfo, ResourceProviderInfo};
use mesos_resources::{Resource, Scalar};
use mesos_storage::disks::Owner;
use mesos_storage::provider::Settings;
use serde_json::Value;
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
    let plugin = &info.storage.as_ref().ok_or("'storage' is required")?.plugin;
    validate_type_and_name(&plugin.r#type, &plugin.name)
        .map_err(|error| format!("storage.plugin: {error}"))?;
    check_containers(plugin, "storage.plugin.containers")?;
    let owner = Owner { id: "id".into(), reservations: info.default_reservations.clone() };
    Resource::from_proto(owner.pool("profile", Scalar::from_f64(1.0)))
        .map_err(|error| format!("'default_reservations' is invalid: {error}"))?;
    settings(plugin).map(drop)
}

pub(super) fn settings(plugin: &CsiPluginInfo) -> Result<Settings, String> {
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
    Ok(settings)
}

/// Carries over `storage.reconciliation_interval_seconds` of Mesos 1.9, for which the Mesos 1.5 message has no
/// field. `json` is the document that `info` was read from.
///
/// # Errors
///
/// Returns a message that names the invalid field.
pub fn parse_later_fields(info: &mut ResourceProviderInfo, json: &Value) -> Result<(), String> {
    let Some(seconds) = json.pointer("/storage/reconciliation_interval_seconds").filter(|it| !it.is_null())
    else {
        return Ok(());
    };
    let interval = seconds.as_f64().and_then(|seconds| Duration::try_from_secs_f64(seconds).ok());
    let interval =
        interval.ok_or("'storage.reconciliation_interval_seconds' must be a number that is not negative")?;
    let value = Some(duration::format(if interval.is_zero() { NEVER } else { interval }));
    for container in info.storage.iter_mut().flat_map(|storage| &mut storage.plugin.containers) {
        let variables =
            &mut container.command.get_or_insert_default().environment.get_or_insert_default().variables;
        variables.retain(|variable| variable.name != REFRESH_VARIABLE);
        variables.push(Variable {
            name: REFRESH_VARIABLE.to_owned(),
            value: value.clone(),
            ..Variable::default()
        });
    }
    Ok(())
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
            let mut info = info(&json);
            parse_later_fields(&mut info, &serde_json::from_str(&json).unwrap())?;
            settings(&info.storage.unwrap().plugin).map(|settings| settings.refresh_interval)
        };
        assert_eq!((interval("2.5"), interval("0")), (Ok(Duration::from_millis(2500)), Ok(NEVER)));
        assert!(interval("-1").unwrap_err().contains("'storage.reconciliation_interval_seconds'"));
    }
}
