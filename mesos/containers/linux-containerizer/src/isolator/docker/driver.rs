//! A client for Docker volume plugins, which speak JSON over HTTP on a socket discovered by plugin name.

use std::path::{Path, PathBuf};
use std::time::Duration;

use reqwest::header::{ACCEPT, CONTENT_TYPE};
use reqwest::{Client, RequestBuilder};
use serde_json::Value;

use crate::isolator::BoxError;
use crate::isolator::module::wait;

/// The timeout for plugin calls. It is long because a plugin may have to attach a cloud disk.
const CALL_TIMEOUT: Duration = Duration::from_secs(120);

const RESPONSE_SIZE_MAX: usize = 64 << 10;
const SPEC_SIZE_MAX: u64 = 4096;
const MEDIA_TYPE: &str = "application/vnd.docker.plugins.v1.2+json";

/// A plugin's response, or the error that it reported.
pub(super) type PluginResult = Result<Value, String>;

/// A discovered volume plugin.
pub(super) struct Driver {
    name: String,
    client: Client,
    host: String,
}

impl Driver {
    /// Finds a plugin in a colon-separated list of directories.
    pub(super) fn find(directories: &str, name: &str) -> Result<Self, BoxError> {
        let address = std::env::split_paths(directories)
            .flat_map(|directory| [directory.clone(), directory.join(name)])
            .find_map(|directory| address_in(&directory, name))
            .ok_or_else(|| format!("neither {name}.sock nor {name}.spec was found in {directories}"))?;
        let client =
            Client::builder().no_proxy().redirect(reqwest::redirect::Policy::none()).timeout(CALL_TIMEOUT);
        let (client, host) = match address.trim().split_once("://") {
            Some(("unix", path)) => (client.unix_socket(PathBuf::from(path)), "plugin"),
            Some(("tcp" | "http", host)) => (client, host),
            _ => return Err(format!("{name}.spec must contain unix://PATH or tcp://HOST:PORT").into()),
        };
        Ok(Self { name: name.to_owned(), client: client.build()?, host: host.to_owned() })
    }

    /// Calls a plugin method. After an outer error, it is unknown whether the call took effect.
    pub(super) fn call(&self, method: &str, request: &Value) -> Result<PluginResult, BoxError> {
        let name = &self.name;
        let post = self.client.post(format!("http://{}/{method}", self.host)).body(request.to_string());
        let reply = wait(Self::send(post))?.map_err(|problem| {
            let cause = stout::error::root_cause(&*problem);
            format!("driver '{name}' did not respond to {method}: {cause}")
        })?;
        Ok(reply.map_err(|reason| format!("driver '{name}' rejected {method}: {reason:.500}")))
    }

    async fn send(post: RequestBuilder) -> Result<PluginResult, BoxError> {
        let mut response = post.header(ACCEPT, MEDIA_TYPE).header(CONTENT_TYPE, MEDIA_TYPE).send().await?;
        let mut body = Vec::new();
        while let Some(chunk) = response.chunk().await? {
            body.extend_from_slice(&chunk);
            if body.len() > RESPONSE_SIZE_MAX {
                return Err("the response is too large".into());
            }
        }
        let reply: Value = serde_json::from_slice(&body).unwrap_or_default();
        Ok(match reply["Err"].as_str().filter(|reason| !reason.is_empty()) {
            Some(reason) => Err(reason.to_owned()),
            None if response.status().is_success() => Ok(reply),
            None => Err(format!("{} {}", response.status(), String::from_utf8_lossy(&body))),
        })
    }
}

fn address_in(directory: &Path, name: &str) -> Option<String> {
    let socket = directory.join(format!("{name}.sock"));
    match socket.exists() {
        true => Some(format!("unix://{}", socket.display())),
        false => stout::fs::read_text(directory.join(format!("{name}.spec")), SPEC_SIZE_MAX).ok(),
    }
}
