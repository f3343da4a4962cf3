//! The files in `--csi_plugin_config_dir`.

use std::error::Error;
use std::path::{Path, PathBuf};

use mesos_api::ext::v1::CsiPluginConfig;
use mesos_api::ext::v1::csi_plugin_config::Endpoint;
use mesos_api::v1::environment::Variable;
use mesos_api::v1::{CommandInfo, CsiPluginContainerInfo, CsiPluginInfo, Environment};
use mesos_storage::disks::check_name;

use super::LoadError;
use crate::files;
use crate::services::check_containers;

/// The size limit for a configuration file.
const FILE_BYTES_MAX: u64 = 1 << 20;

/// The length limit for a plugin's type and for its name. Both are part of its container IDs.
const NAME_BYTES_MAX: usize = 80;

const FIELDS: [&str; 6] =
    ["type", "name", "containers", "endpoints", "target_path_root", "target_path_exists"];

/// Reads all files that are not hidden. Returns the valid configurations and the problems with the others.
pub(super) fn read_all(directory: &Path) -> Result<(Vec<CsiPluginConfig>, Vec<LoadError>), LoadError> {
    let mut paths = files::list(directory)?;
    paths.retain(|path| {
        path.is_file() && path.file_name().is_some_and(|it| !it.as_encoded_bytes().starts_with(b"."))
    });
    let (mut configs, mut problems) = (Vec::new(), Vec::new());
    for path in paths {
        match read(&path, &configs) {
            Ok(config) => configs.push(config),
            Err(source) => problems.push(LoadError::Invalid { path, source }),
        }
    }
    Ok((configs, problems))
}

fn read(path: &Path, others: &[CsiPluginConfig]) -> Result<CsiPluginConfig, Box<dyn Error + Send + Sync>> {
    let config = parse(&stout::fs::read_text(path, FILE_BYTES_MAX)?)?;
    if others.iter().any(|other| other.r#type == config.r#type) {
        return Err(format!("another file also has the 'type' '{}'", config.r#type).into());
    }
    Ok(config)
}

fn parse(text: &str) -> Result<CsiPluginConfig, String> {
    let config: CsiPluginConfig = mesos_api::json::from_str(text).map_err(|error| error.to_string())?;
    let fields: serde_json::Map<_, _> = serde_json::from_str(text).map_err(|error| error.to_string())?;
    if let Some(unknown) = fields.keys().find(|field| !FIELDS.contains(&field.as_str())) {
        return Err(format!("unknown field '{unknown}': expected one of {}", FIELDS.join(", ")));
    }
    check_name("type", &config.r#type, NAME_BYTES_MAX)?;
    check_name("name", config.name(), NAME_BYTES_MAX)?;
    if config.containers.is_empty() == config.endpoints.is_empty() {
        return Err("exactly one of 'containers' and 'endpoints' is required".to_owned());
    }
    if config.endpoints.iter().any(|it| !socket_url(it).starts_with("unix:///")) {
        return Err("'endpoints.endpoint' must be unix:///PATH or an absolute path".to_owned());
    }
    if config.target_path_root.as_ref().is_some_and(|root| !Path::new(root).is_absolute()) {
        return Err("'target_path_root' must be an absolute path".to_owned());
    }
    check_containers(
        &plugin_info(&config),
        if config.endpoints.is_empty() { "containers" } else { "endpoints" },
    )?;
    Ok(config)
}

/// Returns the state directory of the plugin with this type, unless no plugin can have that type.
pub(super) fn root(work_dir: &Path, kind: &str) -> Option<PathBuf> {
    check_name("type", kind, NAME_BYTES_MAX).is_ok().then(|| work_dir.join("csi/.external").join(kind))
}

fn socket_url(endpoint: &Endpoint) -> String {
    format!("unix://{}", endpoint.endpoint.trim_start_matches("unix://"))
}

/// Converts a configuration to the form that providers use, in which an endpoint is a container without a
/// program.
pub(super) fn plugin_info(config: &CsiPluginConfig) -> CsiPluginInfo {
    let container = |endpoint: &Endpoint| {
        let variable = Variable {
            name: "CSI_ENDPOINT".to_owned(),
            value: Some(socket_url(endpoint)),
            ..Variable::default()
        };
        let environment = Some(Environment { variables: vec![variable] });
        let command = Some(CommandInfo { environment, ..CommandInfo::default() });
        CsiPluginContainerInfo { services: vec![endpoint.csi_service], command, ..Default::default() }
    };
    let containers =
        config.containers.iter().cloned().chain(config.endpoints.iter().map(container)).collect();
    CsiPluginInfo {
        r#type: config.r#type.clone(),
        name: config.name().replace('.', "-"),
        containers,
        ..Default::default()
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    const GOOD: &str = r#"{"type":"nfs.csi.k8s.io","endpoints":[{"csi_service":"NODE_SERVICE","endpoint":"/run/csi.sock"}]}"#;

    #[test]
    fn configuration_error_names_the_invalid_field() {
        assert_eq!(parse(&format!("{GOOD}\r\n")).unwrap().name(), "default");
        let rows = [
            ("nfs.csi.k8s.io", "../up", "'type' must be"),
            (r#""type":"nfs.csi.k8s.io","#, "", "type"),
            ("NODE_", "CONTROLLER_", "in 'endpoints' provides NODE_SERVICE"),
            ("/run", "run", "'endpoints.endpoint'"),
            ("endpoints", "other", "unknown field 'other'"),
            ("]}", r#"],"containers":[{}]}"#, "exactly one of"),
            ("]}", r#"],"target_path_root":"mnt"}"#, "'target_path_root'"),
        ];
        for (from, to, expected) in rows {
            let error = parse(&GOOD.replace(from, to)).unwrap_err();
            assert!(error.contains(expected), "{error}");
        }
    }

    #[test]
    fn invalid_and_duplicate_files_do_not_affect_the_others() {
        let directory = tempfile::tempdir().unwrap();
        for (name, text) in
            [("a.json", &*format!("\u{feff}{GOOD}")), ("b.json", GOOD), ("c.json", "{"), (".a.json.swp", "{")]
        {
            fs::write(directory.path().join(name), text).unwrap();
        }
        let (configs, problems) = read_all(directory.path()).unwrap();
        assert_eq!((configs.len(), problems.len()), (1, 2));
        let problems: Vec<_> = problems.iter().map(ToString::to_string).collect();
        assert!(problems[0].contains("b.json") && problems[1].contains("c.json"), "{problems:?}");
    }
}
