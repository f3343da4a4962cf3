//! Image names.

mod grammar;

use std::fmt;
use std::path::PathBuf;
use std::str::FromStr;

use serde::{Deserialize, Serialize};
use stout::flags::{FilePolicy, FlagValue};

/// The default registry.
pub const DOCKER_HUB: &str = "docker.io";

/// The host names that all refer to Docker Hub.
const DOCKER_HUB_HOSTS: [&str; 4] =
    [DOCKER_HUB, "index.docker.io", "registry-1.docker.io", "registry.docker.io"];

/// Returns the canonical name of a registry host.
pub(crate) fn canonical_host(host: &str) -> String {
    let host = host.to_ascii_lowercase();
    if DOCKER_HUB_HOSTS.contains(&host.as_str()) { DOCKER_HUB.to_owned() } else { host }
}

/// The source of images whose names include no registry, from `--docker_registry`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Source {
    /// A registry.
    Registry {
        /// The host, with an optional port.
        host: String,
        /// Whether to use plain HTTP.
        plain_http: bool,
    },
    /// A directory of image archives and OCI layouts.
    Directory(PathBuf),
}

impl Default for Source {
    fn default() -> Self {
        Source::Registry { host: DOCKER_HUB.to_owned(), plain_http: false }
    }
}

impl FromStr for Source {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if text.starts_with('/') {
            return Ok(Source::Directory(text.into()));
        }
        let (plain_http, rest) = match text.split_once("://") {
            Some(("https", rest)) => (false, rest),
            Some(("http", rest)) => (true, rest),
            Some(("hdfs", _)) => {
                return Err(
                    "images in HDFS are not supported; copy them to a local directory and specify its path"
                        .into(),
                );
            }
            Some((scheme, _)) => {
                return Err(format!("unsupported scheme '{scheme}': expected http or https"));
            }
            None => (false, text),
        };
        let host = rest.trim_end_matches('/');
        if host.contains('/') {
            return Err(format!(
                "registry '{host}' must not have a path; add the path to the image names instead"
            ));
        }
        let valid = host.chars().all(|c| c.is_ascii_alphanumeric() || "-.:[]".contains(c));
        if host.is_empty() || !valid {
            return Err(format!(
                "invalid registry '{host}': expected a host, a URL such as https://host:port, or an \
                 absolute path"
            ));
        }
        Ok(Source::Registry { host: canonical_host(host), plain_http })
    }
}

impl fmt::Display for Source {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Source::Registry { host, .. } if host == DOCKER_HUB => {
                f.write_str("https://registry-1.docker.io")
            }
            Source::Registry { host, plain_http: false } => write!(f, "https://{host}"),
            Source::Registry { host, plain_http: true } => write!(f, "http://{host}"),
            Source::Directory(path) => write!(f, "{}", path.display()),
        }
    }
}

impl FlagValue for Source {
    const HINT: &'static str = "URL";
    const FILE: FilePolicy = FilePolicy::Never;

    fn from_text(text: &str) -> Result<Self, String> {
        text.parse()
    }

    fn to_text(&self) -> Option<String> {
        Some(self.to_string())
    }
}

/// An image name, `[REGISTRY/]REPOSITORY[:TAG][@DIGEST]`, with defaults filled in.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct ImageName {
    /// Empty for an image in a directory.
    registry: String,
    repository: String,
    tag: Option<String>,
    digest: Option<String>,
}

/// An error parsing an image name.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("'{name}' is not a valid image name: {problem}")]
pub struct InvalidName {
    /// The invalid name.
    pub name: String,
    /// The rule that the name violates.
    pub problem: String,
}

impl ImageName {
    /// Parses a name. The registry defaults to that of `source`, and the tag to `latest`.
    ///
    /// # Errors
    ///
    /// Fails if the text is not a valid image name.
    pub fn parse(text: &str, source: &Source) -> Result<Self, InvalidName> {
        let invalid = |problem: &str| InvalidName {
            name: text.chars().take(300).collect(),
            problem: problem.to_owned(),
        };
        let grammar::Reference { name, tag, digest } = grammar::parse(text).map_err(invalid)?;
        let (registry, repository) = match (name.split_once('/').filter(|_| names_registry(name)), source) {
            (Some((host, repository)), _) => (canonical_host(host), repository),
            (None, Source::Registry { host, .. }) => (canonical_host(host), name),
            (None, Source::Directory(_)) => (String::new(), name),
        };
        if repository.contains(|c: char| c.is_ascii_uppercase()) {
            return Err(invalid("the repository must not contain uppercase letters"));
        }
        let is_official = registry == DOCKER_HUB && !repository.contains('/');
        let repository = if is_official { format!("library/{repository}") } else { repository.to_owned() };
        let tag = tag.or(digest.is_none().then_some("latest")).map(str::to_owned);
        let digest = digest.map(str::to_ascii_lowercase);
        Ok(Self { registry, repository, tag, digest })
    }

    /// Returns the registry, which is empty for an image in a directory.
    pub fn registry(&self) -> &str {
        &self.registry
    }

    /// Returns the repository within the registry.
    pub fn repository(&self) -> &str {
        &self.repository
    }

    /// Returns whether both names have the same registry and repository.
    pub fn shares_repository(&self, other: &Self) -> bool {
        self.registry == other.registry && self.repository == other.repository
    }

    /// Returns the tag, which is `None` only if there is a digest.
    pub fn tag(&self) -> Option<&str> {
        self.tag.as_deref()
    }

    /// Returns the manifest digest, which identifies the image immutably.
    pub fn digest(&self) -> Option<&str> {
        self.digest.as_deref()
    }
}

impl fmt::Display for ImageName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if !self.registry.is_empty() {
            write!(f, "{}/", self.registry)?;
        }
        write!(f, "{}", self.repository)?;
        if let Some(tag) = &self.tag {
            write!(f, ":{tag}")?;
        }
        self.digest.iter().try_for_each(|digest| write!(f, "@{digest}"))
    }
}

/// Returns whether a name's first component is a registry, which means that it has a dot or a port or is
/// `localhost`.
fn names_registry(text: &str) -> bool {
    text.split_once('/').is_some_and(|(first, _)| first.contains(['.', ':']) || first == "localhost")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn default_registry_needs_no_dot_or_port() {
        let name = ImageName::parse("app", &"https://myregistry".parse().unwrap()).unwrap();
        assert_eq!((name.registry(), name.repository()), ("myregistry", "app"));
    }

    #[test]
    fn omitted_name_components_get_defaults() {
        let digest = format!("sha256:{}", "a".repeat(64));
        let by_digest = format!("busybox@{digest}");
        let hub = "https://registry-1.docker.io";
        let own = "http://127.0.0.1:5000";
        for (source, name, expected) in [
            (hub, "busybox", "docker.io/library/busybox:latest"),
            (hub, "a/b:1", "docker.io/a/b:1"),
            (hub, "index.docker.io/a/b", "docker.io/a/b:latest"),
            (hub, "localhost/b", "localhost/b:latest"),
            (hub, by_digest.as_str(), &format!("docker.io/library/{by_digest}")),
            (own, "busybox", "127.0.0.1:5000/busybox:latest"),
            (own, "other:1/a/b:2", "other:1/a/b:2"),
            (own, "docker.io/busybox", "docker.io/library/busybox:latest"),
            ("/images", "busybox", "busybox:latest"),
            ("/images", "a/b:2", "a/b:2"),
            ("/images", "quay.io/a/b", "quay.io/a/b:latest"),
        ] {
            let name = ImageName::parse(name, &source.parse().unwrap()).unwrap();
            assert_eq!(name.to_string(), expected, "{source}");
        }
    }

    #[test]
    fn invalid_names_are_rejected() {
        for name in
            ["", "../etc/passwd", "/a", "a//b", "A", "a:b:c", "a@sha256:12", "a b", "a/../b", "a:../b"]
        {
            for source in ["docker.io", "/images", "http://r:1"] {
                assert!(ImageName::parse(name, &source.parse().unwrap()).is_err(), "{source} {name}");
            }
        }
    }

    #[test]
    fn sources_are_registries_and_directories() {
        let registry = |host: &str, plain_http| Ok(Source::Registry { host: host.into(), plain_http });
        assert_eq!("https://registry-1.docker.io".parse::<Source>(), registry("docker.io", false));
        assert_eq!("http://10.0.0.1:5000/".parse::<Source>(), registry("10.0.0.1:5000", true));
        assert_eq!("registry.example:5000".parse::<Source>(), registry("registry.example:5000", false));
        assert_eq!("/images".parse::<Source>(), Ok(Source::Directory("/images".into())));
        for text in ["https://registry-1.docker.io", "http://10.0.0.1:5000", "https://r", "/images"] {
            assert_eq!(text.parse::<Source>().unwrap().to_string(), text);
        }
        for wrong in ["", "hdfs://h/images", "ftp://h", "https://h/path", "https://user@h", "a b"] {
            assert!(wrong.parse::<Source>().is_err(), "{wrong}");
        }
    }
}
