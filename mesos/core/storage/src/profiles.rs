//! Disk profiles: operator-defined names for classes of storage.

use std::collections::BTreeMap;

use mesos_api::csi::v1::VolumeCapability;
use mesos_api::csi::v1::volume_capability::access_mode::Mode;
use mesos_api::csi::v1::volume_capability::{AccessMode, AccessType, BlockVolume, MountVolume};
use serde_json::{Map, Value};

/// The limit on the combined size of `mount_flags`, in bytes.
const MOUNT_FLAGS_MAX: usize = 4096;

/// The definition of a disk profile.
#[derive(Debug, Clone, PartialEq)]
pub struct Profile {
    /// The access type and access mode of the profile's volumes.
    pub capability: VolumeCapability,
    /// The parameters passed to the plugin when a volume is created.
    pub parameters: BTreeMap<String, String>,
    selector: Selector,
}

/// The resource providers that a profile applies to.
#[derive(Debug, Clone, PartialEq, Eq)]
enum Selector {
    /// All providers. Profiles written for Mesos 1.5.0 have no selector.
    All,
    /// The listed providers, by type and name.
    Providers(Vec<(String, String)>),
    PluginType(String),
}

/// Profiles by name.
pub type Mapping = BTreeMap<String, Profile>;

impl Profile {
    /// Creates a profile that applies to all providers.
    #[must_use]
    pub fn new(capability: VolumeCapability, parameters: BTreeMap<String, String>) -> Self {
        Self { capability, parameters, selector: Selector::All }
    }

    /// Returns whether the profile applies to the provider with this type and name, and this plugin type.
    #[must_use]
    pub fn is_for(&self, provider: (&str, &str), plugin_type: &str) -> bool {
        match &self.selector {
            Selector::All => true,
            Selector::Providers(providers) => {
                providers.iter().any(|(kind, name)| (kind.as_str(), name.as_str()) == provider)
            }
            Selector::PluginType(wanted) => wanted == plugin_type,
        }
    }
}

/// Parses the file format of the URI disk profile adaptor, `{"profile_matrix": {NAME: {"volume_capabilities":
/// {...}, "create_parameters": {...}}}}`, using the protobuf JSON mapping. Unknown keys are ignored.
///
/// ```
/// let mapping = mesos_storage::profiles::parse(r#"{"profile_matrix": {"fast": {"volume_capabilities": {
///     "mount": {"fs_type": "xfs"}, "access_mode": {"mode": "SINGLE_NODE_WRITER"}}}}}"#)?;
/// assert!(mapping["fast"].capability.access_mode.is_some());
/// # Ok::<(), String>(())
/// ```
///
/// # Errors
///
/// Returns a message that names the invalid profile and the cause.
pub fn parse(text: &str) -> Result<Mapping, String> {
    parse_each(text)?.into_iter().map(|(name, profile)| Ok((name, profile?))).collect()
}

fn parse_each(text: &str) -> Result<BTreeMap<String, Result<Profile, String>>, String> {
    let value: Value = serde_json::from_str(text.trim_start_matches('\u{feff}'))
        .map_err(|error| format!("failed to parse disk profiles as JSON: {error}"))?;
    let all = value.as_object().ok_or("invalid disk profiles: expected a JSON object")?;
    let Some(matrix) = field(all, "profile_matrix") else { return Ok(BTreeMap::new()) };
    let matrix = matrix.as_object().ok_or("'profile_matrix' must be an object")?;
    let profile = |(name, manifest): (&String, &Value)| {
        let manifest = manifest.as_object().ok_or("expected an object".to_owned()).and_then(read_profile);
        (name.clone(), manifest.map_err(|error| format!("invalid disk profile '{name}': {error}")))
    };
    Ok(matrix.iter().map(profile).collect())
}

/// Adds the new profiles in `text` to the known ones, and returns the problems found. A problem with one
/// profile does not affect the others. Known profiles never change, because existing disks may use them.
pub fn update(known: &mut Mapping, text: &str) -> Vec<String> {
    let parsed = match parse_each(text) {
        Ok(parsed) => parsed,
        Err(problem) => return vec![problem],
    };
    let missing = known.keys().filter(|name| !parsed.contains_key(*name));
    let mut problems: Vec<_> = missing
        .map(|name| {
            format!("disk profile '{name}' is missing; profiles cannot be removed because they may be in use")
        })
        .collect();
    for (name, profile) in parsed {
        match (profile, known.get(&name)) {
            (Err(problem), _) => problems.push(problem),
            (Ok(profile), None) => drop(known.insert(name, profile)),
            (Ok(profile), Some(same)) if profile == *same => {}
            (Ok(_), Some(_)) => problems.push(format!(
                "disk profile '{name}' has changed; profiles are immutable because existing disks may use them"
            )),
        }
    }
    problems
}

/// Looks up a field by its `.proto` name or by its camel-case JSON name.
fn field<'a>(object: &'a Map<String, Value>, name: &str) -> Option<&'a Value> {
    let mut camel = String::new();
    for part in name.split('_') {
        let mut letters = part.chars();
        match letters.next() {
            Some(first) if !camel.is_empty() => camel.extend(first.to_uppercase()),
            first => camel.extend(first),
        }
        camel.push_str(letters.as_str());
    }
    object.get(name).or_else(|| object.get(&camel)).filter(|value| !value.is_null())
}

fn read_profile(manifest: &Map<String, Value>) -> Result<Profile, String> {
    let capability = field(manifest, "volume_capabilities").and_then(Value::as_object);
    let capability = read_capability(capability.ok_or("'volume_capabilities' is required")?)?;
    let parameters = match field(manifest, "create_parameters") {
        Some(value) => strings("create_parameters", value)?,
        None => BTreeMap::new(),
    };
    Ok(Profile { capability, parameters, selector: read_selector(manifest)? })
}

fn strings(name: &str, value: &Value) -> Result<BTreeMap<String, String>, String> {
    let invalid = || format!("'{name}' must be an object of strings");
    let entries = value.as_object().ok_or_else(invalid)?.iter();
    entries.map(|(key, value)| Ok((key.clone(), value.as_str().ok_or_else(invalid)?.to_owned()))).collect()
}

fn text(object: &Map<String, Value>, name: &str) -> Result<String, String> {
    match field(object, name) {
        None => Ok(String::new()),
        Some(value) => value.as_str().map(str::to_owned).ok_or_else(|| format!("'{name}' must be a string")),
    }
}

fn read_capability(object: &Map<String, Value>) -> Result<VolumeCapability, String> {
    let mode = field(object, "access_mode").and_then(Value::as_object).ok_or("'access_mode' is required")?;
    let mode = match field(mode, "mode") {
        Some(Value::String(name)) => Mode::from_str_name(name),
        Some(Value::Number(number)) => number
            .as_i64()
            .and_then(|number| i32::try_from(number).ok())
            .and_then(|it| Mode::try_from(it).ok()),
        _ => None,
    };
    let mode =
        mode.filter(|mode| *mode != Mode::Unknown).ok_or("'access_mode.mode' is missing or unknown")?;
    let access_type = match (field(object, "block"), field(object, "mount")) {
        (Some(_), Some(_)) => return Err("'block' and 'mount' are mutually exclusive".to_owned()),
        (Some(_), None) => Some(AccessType::Block(BlockVolume {})),
        (None, Some(mount)) => Some(AccessType::Mount(read_mount(mount)?)),
        (None, None) => return Err("'access_type' is required: set 'block' or 'mount'".to_owned()),
    };
    Ok(VolumeCapability { access_mode: Some(AccessMode { mode: mode.into() }), access_type })
}

fn read_mount(mount: &Value) -> Result<MountVolume, String> {
    let mount = mount.as_object().ok_or("'mount' must be an object")?;
    let flags = match field(mount, "mount_flags") {
        None => Vec::new(),
        Some(flags) => {
            let flags = flags.as_array().ok_or("'mount_flags' must be a list")?.iter();
            let flags = flags.map(|flag| flag.as_str().map(str::to_owned));
            flags.collect::<Option<Vec<_>>>().ok_or("'mount_flags' must be a list of strings")?
        }
    };
    if flags.iter().map(String::len).sum::<usize>() > MOUNT_FLAGS_MAX {
        return Err(format!("'mount_flags' exceeds the limit of {MOUNT_FLAGS_MAX} bytes"));
    }
    Ok(MountVolume { fs_type: text(mount, "fs_type")?, mount_flags: flags, ..MountVolume::default() })
}

fn read_selector(manifest: &Map<String, Value>) -> Result<Selector, String> {
    let providers = field(manifest, "resource_provider_selector");
    match (providers, field(manifest, "csi_plugin_type_selector")) {
        (None, None) => Ok(Selector::All),
        (Some(_), Some(_)) => {
            Err("'resource_provider_selector' and 'csi_plugin_type_selector' are mutually exclusive"
                .to_owned())
        }
        (None, Some(selector)) => {
            let selector = selector.as_object().ok_or("'csi_plugin_type_selector' must be an object")?;
            Ok(Selector::PluginType(text(selector, "plugin_type")?))
        }
        (Some(selector), None) => {
            let selector = selector.as_object().ok_or("'resource_provider_selector' must be an object")?;
            let none = Vec::new();
            let list = field(selector, "resource_providers").and_then(Value::as_array).unwrap_or(&none);
            let one = |provider: &Value| {
                let provider =
                    provider.as_object().ok_or("each entry of 'resource_providers' must be an object")?;
                Ok::<_, String>((text(provider, "type")?, text(provider, "name")?))
            };
            Ok(Selector::Providers(list.iter().map(one).collect::<Result<_, _>>()?))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn manifest(text: &str) -> Result<Profile, String> {
        let mapping = parse(&format!(r#"{{"profile_matrix":{{"p":{{{text}}}}}}}"#))?;
        Ok(mapping["p"].clone())
    }

    const MOUNT: &str = r#""volume_capabilities":{"mount":{"mount_flags":["ro"]},"access_mode":{"mode":"SINGLE_NODE_WRITER"}}"#;

    #[test]
    fn snake_and_camel_case_keys_are_accepted_and_unknown_keys_ignored() {
        let snake = manifest(&format!(r#"{MOUNT},"create_parameters":{{"a":"b"}},"color":"red""#)).unwrap();
        let camel = r#""volumeCapabilities":{"mount":{"mountFlags":["ro"]},"accessMode":{"mode":1}},
            "createParameters":{"a":"b"}"#;
        assert_eq!(manifest(camel), Ok(snake));
        assert_eq!(parse("{}"), Ok(Mapping::new()));
    }

    #[test]
    fn invalid_profile_error_names_the_field() {
        let long = "x".repeat(5000);
        let flags = format!(
            r#""volume_capabilities":{{"mount":{{"mount_flags":["{long}"]}},"access_mode":{{"mode":1}}}}"#
        );
        let rows = [
            ("", "'volume_capabilities' is required"),
            (r#""volume_capabilities":{"mount":{}}"#, "'access_mode' is required"),
            (r#""volume_capabilities":{"mount":{},"access_mode":{"mode":"UNKNOWN"}}"#, "missing or unknown"),
            (r#""volume_capabilities":{"access_mode":{"mode":1}}"#, "'access_type' is required"),
            (flags.as_str(), "exceeds the limit of 4096 bytes"),
        ];
        for (text, expected) in rows {
            let error = manifest(text).unwrap_err();
            assert!(error.starts_with("invalid disk profile 'p'") && error.contains(expected), "{error}");
        }
        assert!(parse("[").is_err() && parse("[]").is_err());
    }

    #[test]
    fn selectors_restrict_a_profile_to_matching_providers() {
        let is_for = |selector: &str| {
            manifest(&format!("{MOUNT}{selector}")).unwrap().is_for(("type", "name"), "plugin")
        };
        let rows = [
            ("", true),
            (r#","resource_provider_selector":{"resource_providers":[{"type":"type","name":"name"}]}"#, true),
            (
                r#","resource_provider_selector":{"resource_providers":[{"type":"type","name":"other"}]}"#,
                false,
            ),
            (r#","resource_provider_selector":{}"#, false),
            (r#","csi_plugin_type_selector":{"plugin_type":"plugin"}"#, true),
            (r#","csi_plugin_type_selector":{"plugin_type":"other"}"#, false),
        ];
        for (selector, expected) in rows {
            assert_eq!(is_for(selector), expected, "{selector}");
        }
    }

    #[test]
    fn profiles_are_added_despite_problems_with_others() {
        let file = |profiles: &str| format!("\u{feff}{{\"profile_matrix\":{{{profiles}}}}}\r\n");
        let mut known = Mapping::new();
        assert_eq!(update(&mut known, &file(&format!(r#""a":{{{MOUNT}}},"b":{{{MOUNT}}}"#))), [""; 0]);
        let before = known["a"].clone();
        let changed = format!(r#""a":{{{MOUNT},"create_parameters":{{"a":"b"}}}},"c":{{}},"d":{{{MOUNT}}}"#);
        let problems = update(&mut known, &file(&changed)).join("\n");
        for expected in ["'b' is missing", "'a' has changed", "'c': 'volume_capabilities' is required"] {
            assert!(problems.contains(expected), "{problems}");
        }
        assert_eq!((known.keys().cloned().collect::<String>(), &known["a"]), ("abd".to_owned(), &before));
    }
}
