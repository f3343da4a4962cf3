//! Removal of the credentials in URIs, for messages, logs and endpoints.

use std::borrow::Cow;

use crate::v1::ExecutorInfo;
use crate::v1::HealthCheck;
use crate::v1::{CommandInfo, ContainerInfo, Image, ResourceProviderInfo, Secret};

/// Replaces the user name, the password, and signatures or tokens in the query of a URI with `***`.
///
/// ```
/// assert_eq!(mesos_api::redact::uri("https://me:secret@example.org/a"), "https://***@example.org/a");
/// ```
#[must_use]
pub fn uri(uri: &str) -> Cow<'_, str> {
    let uri = without_login(uri);
    let Some((start, query)) = uri.split_once('?').filter(|(start, _)| start.contains("://")) else {
        return uri;
    };
    let parameters = query.split('&').map(|parameter| match parameter.split_once('=') {
        Some((name, _)) if is_secret_name(&name.to_ascii_lowercase()) => format!("{name}={MASK}"),
        _ => parameter.to_owned(),
    });
    format!("{start}?{}", Vec::from_iter(parameters).join("&")).into()
}

fn is_secret_name(name: &str) -> bool {
    ["auth", "credential", "delegation", "jwt", "key", "password", "secret", "sig", "signature", "token"]
        .iter()
        .any(|suffix| name.ends_with(suffix))
}

fn without_login(uri: &str) -> Cow<'_, str> {
    let Some((scheme, rest)) = uri.split_once("://") else { return uri.into() };
    let authority = rest.split(['/', '?', '#']).next().unwrap_or(rest);
    let host = authority.rsplit('@').next().unwrap_or(authority);
    let is_port = |text: &str| text.parse::<u16>().is_ok();
    // A password with an unescaped '/' looks like an invalid port.
    let is_cut = !host.starts_with('[') && host.split_once(':').is_some_and(|(_, port)| !is_port(port));
    let end = if is_cut { rest.rfind('@') } else { authority.rfind('@') };
    // A name without a password is a token on the web, but a container in some Hadoop schemes.
    let is_web = ["http", "https", "ftp", "ftps"].iter().any(|web| web.eq_ignore_ascii_case(scheme.trim()));
    match end.map(|end| rest.split_at(end)) {
        Some((login, rest)) if is_web || login.contains(':') => format!("{scheme}://***{rest}").into(),
        _ => uri.into(),
    }
}

/// Returns a copy of `executor` without the credentials in the URIs of its command.
#[must_use]
pub fn executor(executor: &ExecutorInfo) -> ExecutorInfo {
    let mut executor = executor.clone();
    executor.command = executor.command.as_ref().map(command);
    executor.container = executor.container.as_ref().map(container);
    executor
}

/// Returns a copy of `check` for display, without the environment and URIs of its command.
#[must_use]
pub fn health_check(check: &HealthCheck) -> Box<HealthCheck> {
    let mut check = Box::new(check.clone());
    if let Some(command) = &mut check.command {
        (command.environment, command.uris) = (None, Vec::new());
    }
    check
}

const MASK: &str = "***";

/// Returns a command without the values of its secrets and the credentials in its URIs.
#[must_use]
pub fn command(command: &CommandInfo) -> CommandInfo {
    let mut command = command.clone();
    for each in &mut command.uris {
        each.value = uri(&each.value).into_owned();
    }
    command
        .environment
        .iter_mut()
        .flat_map(|it| &mut it.variables)
        .flat_map(|it| &mut it.secret)
        .for_each(mask);
    command
}

/// Returns a container without the values of its secrets and registry logins.
#[must_use]
pub fn container(container: &ContainerInfo) -> ContainerInfo {
    let mut container = container.clone();
    container.mesos.iter_mut().flat_map(|it| &mut it.image).for_each(mask_login);
    for volume in &mut container.volumes {
        volume.image.iter_mut().for_each(mask_login);
        let Some(source) = &mut volume.source else { continue };
        source.secret.iter_mut().for_each(mask);
        for csi in source.csi_volume.iter_mut().flat_map(|it| &mut it.static_provisioning) {
            csi.node_stage_secrets.values_mut().chain(csi.node_publish_secrets.values_mut()).for_each(mask);
        }
    }
    container
}

/// Returns a resource provider without the secrets of its plugin's containers.
#[must_use]
pub fn provider(provider: &ResourceProviderInfo) -> ResourceProviderInfo {
    let mut provider = provider.clone();
    for plugin in provider.storage.iter_mut().flat_map(|it| &mut it.plugin.containers) {
        plugin.command = plugin.command.as_ref().map(command);
        plugin.container = plugin.container.as_ref().map(container);
    }
    provider
}

fn mask(secret: &mut Secret) {
    secret.value.iter_mut().for_each(|value| value.data = MASK.into());
}

#[allow(deprecated, reason = "clients still set `credential`")]
fn mask_login(image: &mut Image) {
    let Some(docker) = &mut image.docker else { return };
    docker.config.iter_mut().for_each(mask);
    docker.credential.iter_mut().flat_map(|it| &mut it.secret).for_each(|secret| MASK.clone_into(secret));
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_credentials_are_replaced() {
        for (uri, expected) in [
            ("http://me:p%40ss@h:81/a", Some("http://***@h:81/a")),
            ("HTTPS://token@h/a@b", Some("HTTPS://***@h/a@b")),
            ("ftp://me:p@ss@[::1]/a", Some("ftp://***@[::1]/a")),
            ("s3n://key:se/cr+et@bucket/a", Some("s3n://***@bucket/a")),
            ("http://me:pa#ss@h/a", Some("http://***@h/a")),
            ("https://h/a?v=1&X-Amz-Signature=s&sig=t", Some("https://h/a?v=1&X-Amz-Signature=***&sig=***")),
            ("abfs://container@account/a", None),
            ("http://h:81/a@b", None),
            ("http://[::1]/a@b", None),
            ("/a:b@c", None),
        ] {
            assert_eq!(super::uri(uri), expected.unwrap_or(uri));
        }
    }
}
