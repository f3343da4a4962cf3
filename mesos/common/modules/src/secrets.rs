//! Resolution of secret references.

use std::fmt;
use std::sync::Arc;

use mesos_api::v1::{CommandInfo, ContainerInfo, Image, Secret, secret, volume};

use crate::wire::ResolveSecretRequest;
use crate::{Requester, SecretResolver};

/// Replaces secret references with their values.
#[derive(Clone)]
pub struct Secrets {
    module: String,
    resolver: Arc<dyn SecretResolver>,
}

impl Secrets {
    /// Wraps `resolver`. `module` is the name to use in error messages.
    pub fn new(module: impl Into<String>, resolver: Arc<dyn SecretResolver>) -> Self {
        Self { module: module.into(), resolver }
    }

    /// Resolves the secrets in a command's environment and in its container's volumes and images.
    ///
    /// # Errors
    ///
    /// Returns a message with the name of the secret that could not be resolved and the cause. This applies
    /// regardless of the module's `on_failure` policy, so that nothing is launched without its secrets.
    pub async fn resolve(
        &self,
        command: &mut CommandInfo,
        container: Option<&mut ContainerInfo>,
    ) -> Result<(), String> {
        self.resolve_for(&Requester::default(), command, container).await
    }

    /// Like [`resolve`](Self::resolve), and passes the requester's identity to the resolver.
    ///
    /// # Errors
    ///
    /// See [`resolve`](Self::resolve).
    pub async fn resolve_for(
        &self,
        requester: &Requester,
        command: &mut CommandInfo,
        container: Option<&mut ContainerInfo>,
    ) -> Result<(), String> {
        for secret in secrets(command, container) {
            if secret.r#type() != secret::Type::Reference {
                continue;
            }
            let name = secret.reference.as_ref().map(|reference| reference.name.clone()).unwrap_or_default();
            let request = ResolveSecretRequest { secret: Some(secret.clone()) };
            let response =
                self.resolver.resolve_secret(requester.request(request)).await.map_err(|status| {
                    format!(
                        "module '{}' failed to resolve secret '{name}': {}",
                        self.module,
                        status.message()
                    )
                })?;
            let data = response.into_inner().value;
            *secret = Secret {
                r#type: Some(secret::Type::Value.into()),
                value: Some(secret::Value { data }),
                ..Secret::default()
            };
        }
        Ok(())
    }
}

impl fmt::Debug for Secrets {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("Secrets").field("module", &self.module).finish_non_exhaustive()
    }
}

/// Returns all secrets of a command and its container, of any type.
fn secrets<'a>(
    command: &'a mut CommandInfo,
    container: Option<&'a mut ContainerInfo>,
) -> impl Iterator<Item = &'a mut Secret> {
    fn of_image(image: Option<&mut Image>) -> Option<&mut Secret> {
        image?.docker.as_mut()?.config.as_mut()
    }
    fn of_source(source: &mut volume::Source) -> impl Iterator<Item = &mut Secret> {
        let csi = source.csi_volume.iter_mut().flat_map(|volume| &mut volume.static_provisioning);
        let of_csi = csi
            .flat_map(|csi| csi.node_stage_secrets.values_mut().chain(csi.node_publish_secrets.values_mut()));
        source.secret.iter_mut().chain(of_csi)
    }
    let variables = command.environment.iter_mut().flat_map(|environment| &mut environment.variables);
    let of_variables = variables.filter_map(|variable| variable.secret.as_mut());
    let (image, volumes) = match container {
        Some(container) => {
            (container.mesos.as_mut().and_then(|mesos| mesos.image.as_mut()), &mut container.volumes[..])
        }
        None => (None, &mut [][..]),
    };
    let of_volumes = volumes.iter_mut().flat_map(|volume| {
        volume.source.iter_mut().flat_map(of_source).chain(of_image(volume.image.as_mut()))
    });
    of_variables.chain(of_image(image)).chain(of_volumes)
}

#[cfg(test)]
mod tests {
    use mesos_api::json;
    use tonic::{Response, Status};

    use super::*;
    use crate::Request;
    use crate::wire::ResolveSecretResponse;

    struct Vault;

    #[tonic::async_trait]
    impl SecretResolver for Vault {
        async fn resolve_secret(
            &self,
            request: Request<ResolveSecretRequest>,
        ) -> Result<Response<ResolveSecretResponse>, Status> {
            let reference =
                request.into_inner().secret.and_then(|secret| secret.reference).unwrap_or_default();
            match (reference.name.as_str(), reference.key.as_deref()) {
                ("db", key) => {
                    let value = format!("<{}>", key.unwrap_or("whole")).into_bytes();
                    Ok(Response::new(ResolveSecretResponse { value }))
                }
                _ => Err(Status::not_found("nothing of that name")),
            }
        }
    }

    #[tokio::test]
    async fn references_are_resolved_in_variables_images_and_volumes() {
        let named =
            |key: &str| format!(r#"{{"type":"REFERENCE","reference":{{"name":"db","key":"{key}"}}}}"#);
        let command = format!(
            r#"{{"environment":{{"variables":[{{"name":"A","type":"SECRET","secret":{}}},{{"name":"B","value":"b"}}]}}}}"#,
            named("variable")
        );
        let container = format!(
            r#"{{"type":"MESOS","mesos":{{"image":{{"type":"DOCKER","docker":{{"name":"i","config":{}}}}}}},
                "volumes":[{{"mode":"RO","container_path":"p","source":{{"type":"SECRET","secret":{}}}}}]}}"#,
            named("image"),
            named("volume")
        );
        let mut command: CommandInfo = json::from_str(&command).unwrap();
        let mut container: ContainerInfo = json::from_str(&container).unwrap();
        let safe = Secrets::new("safe", Arc::new(Vault));
        safe.resolve(&mut command, Some(&mut container)).await.unwrap();
        let values: Vec<_> = secrets(&mut command, Some(&mut container))
            .map(|secret| secret.value.clone().unwrap().data)
            .collect();
        assert_eq!(values, [&b"<variable>"[..], b"<image>", b"<volume>"]);
    }

    #[tokio::test]
    async fn references_are_resolved_in_csi_volumes() {
        use serde_json::json;
        let named = |key| {
            let secret = json!({ "type": "REFERENCE", "reference": { "name": "db", "key": key } });
            json!([{ "key": "password", "value": secret }])
        };
        let provisioning = json!({
            "volume_id": "v",
            "volume_capability": { "mount": {}, "access_mode": { "mode": "SINGLE_NODE_WRITER" } },
            "node_stage_secrets": named("stage"),
            "node_publish_secrets": named("publish"),
        });
        let source = json!({ "csi_volume": { "plugin_name": "p", "static_provisioning": provisioning } });
        let volumes = json!([{ "mode": "RW", "container_path": "p", "source": source }]);
        let mut container = json::from_value(&json!({ "type": "MESOS", "volumes": volumes })).unwrap();
        let safe = Secrets::new("safe", Arc::new(Vault));
        safe.resolve(&mut CommandInfo::default(), Some(&mut container)).await.unwrap();
        let csi =
            container.volumes.remove(0).source.unwrap().csi_volume.unwrap().static_provisioning.unwrap();
        let values = [csi.node_stage_secrets, csi.node_publish_secrets]
            .map(|all| all["password"].value.clone().unwrap().data);
        assert_eq!(values, [&b"<stage>"[..], b"<publish>"]);
    }

    #[tokio::test]
    async fn error_names_the_unknown_secret() {
        let text = r#"{"environment":{"variables":[{"name":"A","type":"SECRET",
            "secret":{"type":"REFERENCE","reference":{"name":"mail"}}}]}}"#;
        let mut command: CommandInfo = json::from_str(text).unwrap();
        let error = Secrets::new("safe", Arc::new(Vault)).resolve(&mut command, None).await.unwrap_err();
        assert_eq!(error, "module 'safe' failed to resolve secret 'mail': nothing of that name");
    }
}
