//! The master's web UI, as static files embedded in the binary.
//!
//! The files are served as they are, with no build or bundling step, and load nothing from other hosts. The
//! UI gets all cluster state from the master's HTTP API.
//!
//! ```
//! let page = mesos_webui::find("index.html").unwrap();
//! assert_eq!(page.media_type, "text/html; charset=utf-8");
//! assert!(page.bytes.starts_with(b"<!doctype html>"));
//! assert!(mesos_webui::find("../Cargo.toml").is_none());
//! ```

#![forbid(unsafe_code)]

/// An embedded file.
#[derive(Clone, Copy, Debug)]
pub struct Asset {
    /// The relative path, such as `pages/tasks.js`.
    pub path: &'static str,
    /// The value of the `Content-Type` header.
    pub media_type: &'static str,
    /// The file contents.
    pub bytes: &'static [u8],
}

/// The UI's `Content-Security-Policy` header. It allows only same-origin resources, so text that is
/// mistakenly interpreted as HTML cannot run scripts.
pub const SECURITY_POLICY: &str = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; \
     connect-src 'self'; manifest-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

/// Returns the asset at `path`, if there is one.
#[must_use]
pub fn find(path: &str) -> Option<&'static Asset> {
    ASSETS.iter().find(|asset| asset.path == path)
}

macro_rules! assets {
    ($($path:literal: $media_type:expr,)*) => {
        /// All embedded files.
        pub const ASSETS: &[Asset] = &[$(Asset {
            path: $path,
            media_type: $media_type,
            bytes: include_bytes!(concat!("../assets/", $path)),
        },)*];
    };
}

const CSS: &str = "text/css; charset=utf-8";
const HTML: &str = "text/html; charset=utf-8";
const SCRIPT: &str = "text/javascript; charset=utf-8";
const SVG: &str = "image/svg+xml";

assets! {
    "api.js": SCRIPT,
    "chart.js": SCRIPT,
    "counter.js": SCRIPT,
    "dom.js": SCRIPT,
    "format.js": SCRIPT,
    "icon.svg": SVG,
    "index.html": HTML,
    "jobs.html": HTML,
    "jobs.js": SCRIPT,
    "login.js": SCRIPT,
    "main.js": SCRIPT,
    "pages/agent.js": SCRIPT,
    "pages/agents.js": SCRIPT,
    "pages/conditions.js": SCRIPT,
    "pages/drain.js": SCRIPT,
    "pages/events.js": SCRIPT,
    "pages/files.js": SCRIPT,
    "pages/framework.js": SCRIPT,
    "pages/frameworks.js": SCRIPT,
    "pages/job.js": SCRIPT,
    "pages/jobs.js": SCRIPT,
    "pages/jobs/common.js": SCRIPT,
    "pages/jobs/explanation.js": SCRIPT,
    "pages/jobs/files.js": SCRIPT,
    "pages/jobs/history.js": SCRIPT,
    "pages/jobs/memory.js": SCRIPT,
    "pages/jobs/output.js": SCRIPT,
    "pages/jobs/server.js": SCRIPT,
    "pages/log.js": SCRIPT,
    "pages/maintenance.js": SCRIPT,
    "pages/master.js": SCRIPT,
    "pages/offers.js": SCRIPT,
    "pages/overview.js": SCRIPT,
    "pages/problems.js": SCRIPT,
    "pages/role.js": SCRIPT,
    "pages/roles.js": SCRIPT,
    "pages/storage.js": SCRIPT,
    "pages/storage/model.js": SCRIPT,
    "pages/storage/views.js": SCRIPT,
    "pages/task.js": SCRIPT,
    "pages/tasks.js": SCRIPT,
    "parts.js": SCRIPT,
    "pulse.js": SCRIPT,
    "session.js": SCRIPT,
    "style.css": CSS,
    "table.js": SCRIPT,
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;
    use std::path::Path;

    use super::*;

    fn files(directory: &Path, prefix: &str, found: &mut BTreeSet<String>) {
        for entry in std::fs::read_dir(directory).unwrap().flatten() {
            let path = format!("{prefix}{}", entry.file_name().to_str().unwrap());
            if entry.path().is_dir() {
                files(&entry.path(), &format!("{path}/"), found);
            } else {
                found.insert(path);
            }
        }
    }

    #[test]
    fn every_asset_is_embedded() {
        let mut found = BTreeSet::new();
        files(&Path::new(env!("CARGO_MANIFEST_DIR")).join("assets"), "", &mut found);
        let embedded: BTreeSet<String> = ASSETS.iter().map(|asset| asset.path.to_owned()).collect();
        assert_eq!(found, embedded, "left: the files in assets, right: those listed in lib.rs");
    }

    /// No asset refers to an external URL, and every import resolves to an embedded file.
    #[test]
    fn assets_load_only_other_assets() {
        for asset in ASSETS.iter().filter(|asset| asset.media_type != SVG) {
            let text = std::str::from_utf8(asset.bytes).unwrap();
            let urls = text.split(['\'', '"', '`', ' ']).filter(|part| part.contains("://"));
            // The SVG namespace is an identifier and is never fetched.
            let external: Vec<&str> = urls.filter(|url| *url != "http://www.w3.org/2000/svg").collect();
            assert!(external.is_empty(), "{} refers to {external:?}", asset.path);
            let fixed = text.lines().filter_map(|line| line.split_once(" from '")?.1.strip_suffix("';"));
            let later = text.split("import('").skip(1).filter_map(|rest| rest.split('\'').next());
            let imports = fixed.chain(later);
            for import in imports {
                let mut parts: Vec<&str> = asset.path.split('/').collect();
                parts.pop();
                for part in import.split('/').filter(|part| *part != ".") {
                    match part {
                        ".." => assert!(parts.pop().is_some(), "{} imports {import}", asset.path),
                        name => parts.push(name),
                    }
                }
                let target = parts.join("/");
                assert!(find(&target).is_some(), "{} imports {import}, which does not exist", asset.path);
            }
        }
    }

    /// The content security policy blocks inline scripts and styles, so the UI must not rely on them.
    #[test]
    fn assets_have_no_inline_code_or_html_injection() {
        let page = std::str::from_utf8(find("index.html").unwrap().bytes).unwrap();
        for forbidden in ["<style", "style=", "onclick", "javascript:", "<script>"] {
            assert!(!page.contains(forbidden), "{forbidden}");
        }
        for asset in ASSETS.iter().filter(|asset| asset.media_type == SCRIPT) {
            let text = std::str::from_utf8(asset.bytes).unwrap();
            for forbidden in ["innerHTML", "outerHTML", "insertAdjacentHTML", "document.write", "eval("] {
                assert!(
                    !text.contains(forbidden),
                    "{} uses {forbidden}, which can interpret text as markup or code",
                    asset.path
                );
            }
        }
    }
}
