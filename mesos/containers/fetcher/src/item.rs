//! Validation of a command's URIs, which resolves each to a source and a destination.

use std::path::{Component, Path, PathBuf};

use mesos_api::redact;
use mesos_api::v1::command_info::Uri;
use stout::path::Style;
use url::Url;

use crate::FetchError;
use crate::checksum::Checksum;
use crate::download::SCHEMES;
use crate::error::ItemError;

/// The source of a URI's content.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Source {
    /// A local file.
    Local(PathBuf),
    /// An HTTP or FTP URL.
    Web(Url),
    /// Any other URI, which is passed to the Hadoop client.
    Hadoop(String),
}

/// The action applied to a file after it is fetched.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum PostAction {
    Keep,
    Extract,
    MakeExecutable,
}

/// One URI to fetch.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Item {
    /// The URI without its credentials, for messages.
    pub(crate) uri: String,
    pub(crate) source: Source,
    /// A relative path that stays inside the sandbox.
    pub(crate) output: PathBuf,
    pub(crate) action: PostAction,
    pub(crate) checksum: Option<Checksum>,
    /// The whole URI, if the file is to be cached. Other credentials must not find the same file.
    pub(crate) cache_key: Option<String>,
}

impl Item {
    pub(crate) fn new(uri: &Uri, frameworks_home: Option<&Path>) -> Result<Self, FetchError> {
        let value = uri.value.trim_start();
        let is_local = value.split_once("://").is_none_or(|(scheme, _)| scheme.eq_ignore_ascii_case("file"));
        let value = &*if is_local { Style::NATIVE.with_slashes(value) } else { value.into() };
        let invalid = |problem: String| FetchError {
            uri: redact::uri(&uri.value).into_owned(),
            source: ItemError::Invalid(problem),
        };
        if value.is_empty() {
            return Err(invalid("the URI is empty".into()));
        }
        if let Some(rejected) = value.chars().find(|c| matches!(c, '\\' | '\'') || c.is_control()) {
            return Err(invalid(format!("the URI contains the forbidden character {rejected:?}")));
        }
        let (location, checksum) = Checksum::split(value).map_err(invalid)?;
        let source = source(location, frameworks_home).map_err(invalid)?;
        let output = match uri.output_file.as_deref() {
            Some(file) => sandbox_relative(&Style::NATIVE.with_slashes(file))
                .map_err(|problem| invalid(format!("output_file '{file}' {problem}")))?,
            None => sandbox_relative(base_name(location, &source).map_err(invalid)?)
                .map_err(|problem| invalid(format!("the file name {problem}")))?,
        };
        let action = if uri.executable.unwrap_or(false) {
            PostAction::MakeExecutable
        } else if uri.extract.unwrap_or(true) {
            PostAction::Extract
        } else {
            PostAction::Keep
        };
        let cache_key = uri.cache().then(|| value.to_owned());
        Ok(Self { uri: redact::uri(value).into_owned(), source, output, action, checksum, cache_key })
    }
}

fn source(uri: &str, frameworks_home: Option<&Path>) -> Result<Source, String> {
    let Some((scheme, rest)) = uri.split_once("://") else {
        let path =
            uri.strip_prefix("file:").map_or_else(|| Style::NATIVE.local_path(uri).into(), decoded_path);
        return match frameworks_home {
            _ if path.has_root() => Ok(Source::Local(path)),
            Some(home) if !home.is_empty() => Ok(Source::Local(home.join(path))),
            _ => Err("a relative path requires --frameworks_home".into()),
        };
    };
    match scheme.to_ascii_lowercase().as_str() {
        "file" => {
            let path = decoded_path(rest.trim_prefix("localhost"));
            if !path.has_root() {
                return Err("a file URI requires an absolute path".into());
            }
            Ok(Source::Local(path))
        }
        scheme if SCHEMES.contains(&scheme) => match rest.split_once('/') {
            Some((authority, path)) if !authority.is_empty() && !path.is_empty() => {
                Url::parse(uri).map(Source::Web).map_err(|error| format!("invalid URL: {error}"))
            }
            _ => Err("the URI has no path".into()),
        },
        // Exclude URIs that the client could parse as an option.
        _ if scheme.starts_with(|c: char| c.is_ascii_alphabetic()) => Ok(Source::Hadoop(uri.to_owned())),
        _ => Err(format!("invalid scheme '{scheme}'")),
    }
}

/// Percent-decodes the path of a file URI, unless a file has that very name, which is what Mesos fetches.
fn decoded_path(text: &str) -> PathBuf {
    let literal = PathBuf::from(Style::NATIVE.local_path(text));
    match percent_encoding::percent_decode_str(text).decode_utf8() {
        Ok(decoded) if decoded != text && !literal.exists() => Style::NATIVE.local_path(&decoded).into(),
        _ => literal,
    }
}

/// Returns the last path segment, without the query or fragment.
fn base_name<'a>(uri: &'a str, source: &Source) -> Result<&'a str, String> {
    let path = match source {
        Source::Local(_) | Source::Hadoop(_) => uri.trim_end_matches('/'),
        Source::Web(_) => uri.split(['?', '#']).next().unwrap_or(uri),
    };
    match path.rsplit('/').next() {
        Some(name) if !name.is_empty() => Ok(name),
        _ => Err("the URI has no file name".into()),
    }
}

/// Converts `file` to a relative path that cannot escape the directory that it is joined to.
fn sandbox_relative(file: &str) -> Result<PathBuf, &'static str> {
    if file.contains(['\\', '\'', '\0']) {
        return Err("contains a forbidden character");
    }
    let mut path = PathBuf::new();
    for component in Path::new(file).components() {
        match component {
            Component::Normal(part) if Style::NATIVE.is_valid_name(&part.to_string_lossy()) => {
                path.push(part)
            }
            Component::Normal(_) => return Err("is reserved or has a character that this system forbids"),
            Component::CurDir => {}
            Component::ParentDir | Component::RootDir | Component::Prefix(_) => {
                return Err("is not within the sandbox");
            }
        }
    }
    if path.is_empty() || file.ends_with('/') { Err("is empty or names a directory") } else { Ok(path) }
}

#[cfg(test)]
mod tests {
    use stout::error::chain;

    use super::*;

    fn uri(value: &str) -> Uri {
        Uri { value: value.into(), ..Default::default() }
    }

    fn check(value: &str, expected: Result<(Source, &str), &str>) {
        let found = Item::new(&uri(value), Some(Path::new("/home/frameworks")));
        match (found, expected) {
            (Ok(item), Ok((source, output))) => {
                assert_eq!((item.source, item.output), (source, PathBuf::from(output)), "{value}");
            }
            (Err(error), Err(text)) => {
                let error = chain(&error);
                assert!(error.contains(text) && error.contains(value.trim_start()), "{value}: {error}");
            }
            (found, _) => panic!("{value}: {found:?}"),
        }
    }

    #[test]
    fn uri_resolves_to_a_source_and_a_file_name() {
        let local = |path: &str| Source::Local(PathBuf::from(path));
        let web = |uri: &str| Source::Web(uri.parse().unwrap());
        check("/a/b.tgz", Ok((local("/a/b.tgz"), "b.tgz")));
        check("  /a/b", Ok((local("/a/b"), "b")));
        check("file:///a/b", Ok((local("/a/b"), "b")));
        check("file://localhost/a/b", Ok((local("/a/b"), "b")));
        check("file:///a%20b/%C3%A9", Ok((local("/a b/é"), "%C3%A9")));
        check("file:/a%20b/100%", Ok((local("/a b/100%"), "100%")));
        check("/a%20b", Ok((local("/a%20b"), "a%20b")));
        check("b/c", Ok((local("/home/frameworks/b/c"), "c")));
        check("http://h:80/x/y.zip?a=/b#c", Ok((web("http://h:80/x/y.zip?a=/b#c"), "y.zip")));
        check("s3a://b/x/", Ok((Source::Hadoop("s3a://b/x/".into()), "x")));
        check("/a#b=c", Ok((local("/a#b=c"), "a#b=c")));
        check("https://h/x", Ok((web("https://h/x"), "x")));
        check("HTTP://h/x", Ok((web("HTTP://h/x"), "x")));
    }

    #[test]
    fn file_whose_name_looks_percent_encoded_is_found() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("a%20b");
        std::fs::write(&path, "").unwrap();
        check(&format!("file://{}", path.display()), Ok((Source::Local(path), "a%20b")));
    }

    #[test]
    fn invalid_uris_are_rejected_with_the_reason() {
        check("", Err("empty"));
        check("file://a/b", Err("absolute path"));
        check("http://h", Err("no path"));
        check("http://h/", Err("no path"));
        check("http://h/a/", Err("has no file name"));
        check("ftp://h:x/a", Err("invalid port"));
        check("-D://h/a", Err("invalid scheme"));
        check("/a#sha256=abc", Err("64 hexadecimal digits"));
        check("/a/it's", Err("character '\\''"));
        #[cfg(unix)]
        check("/a/b\\c", Err("character '\\\\'"));
        check("http://h/a/b\\c", Err("character '\\\\'"));
        check("/a/..", Err("not within the sandbox"));
        check("/", Err("has no file name"));
    }

    #[test]
    fn relative_path_requires_frameworks_home() {
        let error = chain(&Item::new(&uri("a"), None).unwrap_err());
        assert_eq!(error, "failed to fetch 'a': a relative path requires --frameworks_home");
    }

    #[test]
    fn output_file_stays_in_the_sandbox() {
        for (file, expected) in [
            ("a/b", Some("a/b")),
            ("./a", Some("a")),
            ("", None),
            ("/a", None),
            ("../a", None),
            ("a/../../b", None),
            ("a/", None),
            ("a'b", None),
        ] {
            let uri = Uri { output_file: Some(file.into()), ..uri("/x") };
            let output = Item::new(&uri, None).ok().map(|item| item.output);
            assert_eq!(output, expected.map(PathBuf::from), "{file}");
        }
    }

    #[test]
    fn executable_takes_precedence_over_extract() {
        let action = |executable, extract| {
            Item::new(&Uri { executable, extract, ..uri("/x") }, None).map(|item| item.action).ok()
        };
        assert_eq!(action(None, None), Some(PostAction::Extract));
        assert_eq!(action(Some(true), Some(true)), Some(PostAction::MakeExecutable));
        assert_eq!(action(Some(false), Some(false)), Some(PostAction::Keep));
    }
}
