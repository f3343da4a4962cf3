//! What images are called.

mod grammar;

use std::fmt;
use std::path::PathBuf;
use std::str::FromStr;

use serde::{Deserialize, Serialize};
use stout::flags::{FilePolicy, FlagValue};

/// The registry that is meant where none is named.
pub const DOCKER_HUB: &str = "docker.io";

/// All that is the same registry.
const DOCKER_HUB_HOSTS: [&str; 4] =
    [DOCKER_HUB, "index.docker.io", "registry-1.docker.io", "registry.docker.io"];

/// The same registry under one name.
pub(crate) fn canonical_host(host: &str) -> String {
    let host = host.to_ascii_lowercase();
    if DOCKER_HUB_HOSTS.contains(&host.as_str()) { DOCKER_HUB.to_owned() } else { host }
}

/// Where images come from whose names tell no registry: the flag `--docker_registry`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Source {
    /// A registry.
    Registry {
        /// Its host, with a port if it has one.
        host: String,
        /// Whether it speaks plain HTTP.
        plain_http: bool,
    },
    /// A directory with archives of images, and directories in the layout of OCI.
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
                return Err("images in HDFS are not supported: copy them to a directory and name that".into());
            }
            Some((scheme, _)) => return Err(format!("'{scheme}' is neither http nor https")),
            None => (false, text),
        };
        let host = rest.trim_end_matches('/');
        if host.contains('/') {
            return Err(format!("'{host}' has a path: put it in front of the names of images instead"));
        }
        let valid = host.chars().all(|c| c.is_ascii_alphanumeric() || "-.:[]".contains(c));
        if host.is_empty() || !valid {
            return Err(format!(
                "'{host}' is neither a host, a URL such as https://host:port, nor an absolute path"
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

/// An image: `[REGISTRY/]REPOSITORY[:TAG][@DIGEST]`, with all that was left out filled in.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct ImageName {
    /// Empty for an image in a directory.
    registry: String,
    repository: String,
    tag: Option<String>,
    digest: Option<String>,
}

/// Why a text is not the name of an image.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("'{name}' is not the name of an image: {problem}")]
pub struct InvalidName {
    /// The text.
    pub name: String,
    /// What is wrong with it.
    pub problem: String,
}

impl ImageName {
    /// Reads a name. What it leaves out is the registry of `source`, and the tag `latest`.
    ///
    /// # Errors
    ///
    /// The text breaks the rules for names.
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
            return Err(invalid("a repository has no upper-case letters"));
        }
        let is_official = registry == DOCKER_HUB && !repository.contains('/');
        let repository = if is_official { format!("library/{repository}") } else { repository.to_owned() };
        let tag = tag.or(digest.is_none().then_some("latest")).map(str::to_owned);
        let digest = digest.map(str::to_ascii_lowercase);
        Ok(Self { registry, repository, tag, digest })
    }

    /// The registry; empty for an image in a directory.
    pub fn registry(&self) -> &str {
        &self.registry
    }

    /// The image's name in the registry.
    pub fn repository(&self) -> &str {
        &self.repository
    }

    /// The tag; `None` only when there is a digest.
    pub fn tag(&self) -> Option<&str> {
        self.tag.as_deref()
    }

    /// The digest of the manifest, which nobody can put another image behind.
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

/// Whether the first part of a name is a registry: it has a dot or a port, or is `localhost`.
fn names_registry(text: &str) -> bool {
    text.split_once('/').is_some_and(|(first, _)| first.contains(['.', ':']) || first == "localhost")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_a_name_leaves_out_is_filled_in() {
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
    fn what_is_no_name_is_refused() {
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
