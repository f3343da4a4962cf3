//! Parsing of `--modules` and `--modules_dir`.

use std::collections::BTreeMap;

use mesos_api::v0;

use crate::{FixedResourceEstimator, ListedFlags, LoadQosController, ModuleError};

/// The modules configured for a daemon, by name.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Catalogue {
    modules: BTreeMap<String, Vec<(String, String)>>,
}

/// The size limit for a module list file, which holds only parameters.
const FILE_BYTES_MAX: u64 = 1 << 20;

impl Catalogue {
    /// Parses the flags. `elsewhere` names the daemon's built-in modules that are defined outside this crate.
    ///
    /// # Errors
    ///
    /// Fails if the JSON is not in the Mesos format, lists a module twice, or lists a module that requires a
    /// native library.
    pub fn read(flags: &ListedFlags, elsewhere: &[&str]) -> Result<Self, ModuleError> {
        let invalid = |text: String| ModuleError::Catalogue(text);
        let mut lists = Vec::new();
        if let Some(value) = &flags.modules {
            lists.push((String::from("--modules"), value.0.to_string()));
        }
        if let Some(directory) = &flags.modules_dir {
            if flags.modules.is_some() {
                return Err(invalid("--modules and --modules_dir are mutually exclusive".to_owned()));
            }
            let failed = |error| invalid(format!("failed to read '{}': {error}", directory.display()));
            let entries: Result<Vec<_>, _> = std::fs::read_dir(directory).map_err(failed)?.collect();
            let mut files: Vec<_> = entries.map_err(failed)?.into_iter().map(|entry| entry.path()).collect();
            files.sort();
            for file in files.into_iter().filter(|file| file.is_file()) {
                let text = stout::fs::read_text(&file, FILE_BYTES_MAX)
                    .map_err(|error| invalid(error.to_string()))?;
                lists.push((file.display().to_string(), text));
            }
        }
        let mut catalogue = Self::default();
        for (place, text) in lists {
            let list: v0::Modules = mesos_api::json::from_slice(text.as_bytes())
                .map_err(|error| invalid(format!("{place}: {error}")))?;
            catalogue.add(list, elsewhere)?;
        }
        Ok(catalogue)
    }

    fn add(&mut self, list: v0::Modules, elsewhere: &[&str]) -> Result<(), ModuleError> {
        let built_in = [FixedResourceEstimator::NAME, LoadQosController::NAME];
        for module in list.libraries.into_iter().flat_map(|library| library.modules) {
            let name = module.name.unwrap_or_default();
            let parameters: Vec<(String, String)> =
                module.parameters.into_iter().map(|parameter| (parameter.key, parameter.value)).collect();
            let is_remote = parameters.iter().any(|(key, _)| key == "endpoint" || key == "command");
            if !is_remote && !built_in.iter().chain(elsewhere).any(|known| *known == name) {
                let all: Vec<&str> = elsewhere.iter().chain(&built_in).copied().collect();
                return Err(ModuleError::Native { name, built_in: all.join(", ") });
            }
            if self.modules.contains_key(&name) {
                return Err(ModuleError::Catalogue(format!("module '{name}' is listed twice")));
            }
            self.modules.insert(name, parameters);
        }
        Ok(())
    }

    /// Returns a module's parameters as name-value pairs, or an empty slice if the module is not listed.
    #[must_use]
    pub fn parameters(&self, name: &str) -> &[(String, String)] {
        self.modules.get(name).map_or(&[], Vec::as_slice)
    }

    /// Returns the names of the listed modules.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.modules.keys().map(String::as_str)
    }

    /// Returns whether a module is listed.
    #[must_use]
    pub fn has(&self, name: &str) -> bool {
        self.modules.contains_key(name)
    }

    /// Returns a module's parameters, or an error if the module is not listed.
    pub(crate) fn listed(&self, name: &str) -> Result<&[(String, String)], ModuleError> {
        self.modules.get(name).map(Vec::as_slice).ok_or_else(|| {
            let known: Vec<&str> = self.modules.keys().map(String::as_str).collect();
            ModuleError::Unknown { name: name.to_owned(), known: known.join(", ") }
        })
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::ModuleList;

    fn one(name: &str, parameters: Value) -> Value {
        json!({ "libraries": [{ "file": "lib.so", "modules": [{ "name": name, "parameters": parameters }] }] })
    }

    fn read(modules: Value) -> Result<Catalogue, String> {
        let flags = ListedFlags { modules: Some(ModuleList(modules)), ..ListedFlags::default() };
        Catalogue::read(&flags, &["org_logger"]).map_err(|error| error.to_string())
    }

    #[test]
    fn built_in_and_remote_modules_are_listed_with_their_parameters() {
        let size = json!([{ "key": "size", "value": "5MB" }]);
        let catalogue = read(one("org_logger", size)).unwrap();
        assert_eq!(catalogue.parameters("org_logger"), [("size".to_owned(), "5MB".to_owned())]);
        assert_eq!(catalogue.parameters("other"), []);
        assert!(read(one("safe", json!([{ "key": "endpoint", "value": "unix:///s" }]))).is_ok());
    }

    #[test]
    fn native_duplicate_and_malformed_modules_are_rejected() {
        let error = read(one("org_native", json!([]))).unwrap_err();
        assert!(
            error.contains("'org_native' requires a native library") && error.contains("org_logger"),
            "{error}"
        );
        let module = json!({ "name": "org_logger" });
        let twice = json!({ "libraries": [{ "modules": [module, module] }] });
        assert_eq!(read(twice).unwrap_err(), "module 'org_logger' is listed twice");
        assert!(read(json!({ "libraries": 1 })).unwrap_err().contains("--modules"));
    }

    #[test]
    fn modules_dir_is_read_and_errors_name_the_invalid_file() {
        let directory = tempfile::tempdir().unwrap();
        let write = |name: &str, text: String| std::fs::write(directory.path().join(name), text).unwrap();
        write("a.json", one("org_logger", json!([])).to_string());
        let flags = ListedFlags { modules_dir: Some(directory.path().to_owned()), ..ListedFlags::default() };
        assert!(Catalogue::read(&flags, &["org_logger"]).is_ok());
        write("b.json", "{".to_owned());
        let error = Catalogue::read(&flags, &["org_logger"]).unwrap_err().to_string();
        assert!(error.contains("b.json"), "{error}");
        let both = ListedFlags { modules: Some(ModuleList(json!({}))), ..flags };
        assert!(Catalogue::read(&both, &[]).unwrap_err().to_string().contains("mutually exclusive"));
    }
}
