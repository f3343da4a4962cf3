//! Container log configuration from `--container_logger` and `--modules`.

use mesos_containerizer_api::Logs;
use mesos_modules::Catalogue;

/// Returns the size limits and rotation settings for container logs: the logrotate logger's if it is
/// selected, and the defaults otherwise.
///
/// # Errors
///
/// Returns a message that names the invalid parameter.
pub(crate) fn logs(has_logger: bool, catalogue: &Catalogue) -> Result<Logs, String> {
    if !has_logger {
        return Ok(Logs::default());
    }
    let parameters = catalogue.parameters(Logs::LOGROTATE_MODULE);
    let pairs = parameters.iter().map(|(name, value)| (name.as_str(), value.as_str()));
    Logs::logrotate(pairs).map_err(|error| format!("{}: {error}", Logs::LOGROTATE_MODULE))
}

#[cfg(test)]
mod tests {
    use mesos_modules::{ListedFlags, ModuleList};
    use serde_json::json;

    use super::*;

    fn read(logger: bool, value: &str) -> Result<Logs, String> {
        let parameters = json!([{ "key": "max_stdout_size", "value": value }]);
        let module = json!({ "name": Logs::LOGROTATE_MODULE, "parameters": parameters });
        let list = json!({ "libraries": [{ "file": "liblogrotate.so", "modules": [module] }] });
        let modules = Some(ModuleList(list));
        let flags = ListedFlags { modules, ..ListedFlags::default() };
        logs(logger, &Catalogue::read(&flags, &[Logs::LOGROTATE_MODULE]).unwrap())
    }

    #[test]
    fn parameters_apply_only_if_the_logger_is_selected() {
        assert_eq!(read(true, "5MB").unwrap().stdout.size_max, Some(5 << 20));
        assert_eq!(read(false, "5MB"), Ok(Logs::default()));
        assert!(read(true, "1B").unwrap_err().contains("max_stdout_size"));
    }
}
