//! The secret store: `/api/ext/v1/secrets` for operators, and the route at which agents get values.

use std::sync::Arc;

use libprocess::http::{Request, Response};
use libprocess::{Pid, Upid};
use mesos_access::{Action, Object, Subject};
use mesos_api::ext::v1::secret_call::Type;
use mesos_api::ext::v1::{SecretCall, SecretInfo, SecretResponse, StoredSecret};
use mesos_api::v1::{AgentId, TimeInfo};
use mesos_auth::{MastersKey, Role};
use mesos_cluster::OperatorAction;
use mesos_daemon::media;
use mesos_daemon::requests::AUDIT;
use mesos_daemon::security::secrets::Lookup;
use tracing::info;

use crate::gate::{self, Rejection};
use crate::operator_actions;
use crate::process::MasterProcess;
use crate::view::View;

const VALUE_BYTES_MAX: usize = 64 << 10;
const USE: &[Action] = &[Action::RegisterFramework];

/// Handles an operator's call. The first check that fails determines the error response.
pub(crate) async fn call(master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    let view = gate::enter(&master, &request).await?;
    let call: SecretCall = media::decode_call(&request)?;
    let content_type = media::acceptable(&request)?;
    require_store(&view)?;
    let kind = call.r#type();
    let names =
        || Ok::<_, Rejection>((required(call.role.clone(), "role")?, required(call.name.clone(), "name")?));
    let action = match kind {
        Type::Unknown => return required(None, "type"),
        Type::ListSecrets => {
            let secrets = list(&master, &request, &view, call.role.as_deref()).await?;
            return Ok(media::respond(content_type, &SecretResponse { secrets }));
        }
        Type::SetSecret => {
            let (role, name) = names()?;
            let updated = Some(TimeInfo { nanoseconds: master.node().now().as_nanos() });
            let info = SecretInfo { role, name, updated, principal: gate::subject(&request).principal };
            let encrypted = encrypt(&master, &view, &info, &required(call.value, "value")?).await?;
            OperatorAction::SetSecret(Arc::new(StoredSecret { info, encrypted }))
        }
        Type::RemoveSecret => OperatorAction::RemoveSecret(names()?),
    };
    operator_actions::run(&master, &request, action).await?;
    Ok(media::respond(content_type, &SecretResponse::default()))
}

fn required<T>(value: Option<T>, field: &str) -> Result<T, Rejection> {
    value.ok_or_else(|| {
        Response::bad_request(format!(
            "Failed to validate ext::SecretCall: Expecting '{field}' to be present"
        ))
    })
}

async fn list(
    master: &Pid<MasterProcess>,
    request: &Request,
    view: &View,
    only: Option<&str>,
) -> Result<Vec<SecretInfo>, Rejection> {
    let approvers = gate::approvers(master, request, USE).await?;
    let may_use = |role: &str| approvers.allow(Action::RegisterFramework, || Object::of_value(role));
    if let Some(role) = only.filter(|role| !may_use(role)) {
        return Err(Response::forbidden(format!("Not authorized to use role '{role}'")));
    }
    let is_listed = |role: &str| only.is_none_or(|only| only == role) && may_use(role);
    let listed: Vec<&StoredSecret> = view
        .snapshot
        .secrets
        .values()
        .map(Arc::as_ref)
        .filter(|secret| is_listed(&secret.info.role))
        .collect();
    if !listed.is_empty() {
        require_readable(&key(master, view).await?, &listed)?;
    }
    Ok(listed.into_iter().map(|secret| secret.info.clone()).collect())
}

/// A secret that was encrypted with another key is of no use to a task.
fn require_readable(key: &MastersKey, secrets: &[&StoredSecret]) -> Result<(), Rejection> {
    let unreadable =
        secrets.iter().filter(|secret| key.decrypt(&context(&secret.info), &secret.encrypted).is_err());
    let names: Vec<_> =
        unreadable.map(|it| format!("'{}' of role '{}'", it.info.name, it.info.role)).collect();
    if names.is_empty() {
        return Ok(());
    }
    Err(Response::conflict(format!(
        "The leading master's masters.key cannot decrypt {}; restore that file, or set these secrets again",
        names.join(", ")
    )))
}

async fn encrypt(
    master: &Pid<MasterProcess>,
    view: &View,
    info: &SecretInfo,
    value: &[u8],
) -> Result<Vec<u8>, Rejection> {
    if value.len() > VALUE_BYTES_MAX {
        return Err(Response::bad_request(format!("A secret cannot exceed {} KiB", VALUE_BYTES_MAX >> 10)));
    }
    key(master, view).await?.encrypt(&context(info), value).map_err(failed)
}

/// Gives an agent a secret of a role whose resources are in use on it.
pub(crate) async fn resolve(master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    let Some((Role::Agent, sender)) = request.certificate.as_deref().and_then(Role::of) else {
        return Err(Response::forbidden("This endpoint requires the certificate of an agent"));
    };
    let view = gate::enter(&master, &request).await?;
    require_store(&view)?;
    let Lookup { agent_id, principal, role, name } =
        serde_json::from_slice(&request.body).map_err(|error| Response::bad_request(error.to_string()))?;
    let agent = view.snapshot.agents.get(&AgentId { value: agent_id });
    let agent = agent.ok_or_else(|| Response::service_unavailable("The agent is not registered"))?;
    let address = agent.peer.pid.parse::<Upid>().map_err(failed)?.address();
    let registered = master.node().access_policy().and_then(|policy| policy.certificate(address));
    let mut used = agent.used.values().flat_map(|used| used.iter());
    if registered.is_none_or(|certificate| Role::of(&certificate) != Some((Role::Agent, sender)))
        || !used.any(|resource| resource.allocation_role() == Some(&role))
    {
        return Err(Response::forbidden(format!("This agent has no task of role '{role}'")));
    }
    let authorizer = gate::ask(&master, |master, _cx| Arc::clone(&master.authorizer)).await?;
    let own = agent.used.keys().filter_map(|id| view.snapshot.frameworks.get(id));
    let mut subjects = own.map(|framework| Subject::of_framework(&framework.info));
    let subject = subjects.find(|it| it.principal == principal && !it.claims.is_empty());
    let subject = subject.unwrap_or_else(|| Subject::maybe_named(principal.clone()));
    if !authorizer
        .authorize(&subject, Action::RegisterFramework, Object::of_value(&*role))
        .await
        .map_err(failed)?
    {
        return Err(Response::forbidden(format!("Not authorized to use role '{role}'")));
    }
    let secret = view.snapshot.secrets.get(&(role.clone(), name.clone())).ok_or_else(|| {
        Response::not_found().with_text(format!("Role '{role}' has no such secret; see 'mesos secrets list'"))
    })?;
    let value =
        key(&master, &view).await?.decrypt(&context(&secret.info), &secret.encrypted).map_err(failed)?;
    info!(target: AUDIT, role, name, principal, agent = sender, "secret read");
    Ok(Response::ok().with_body("application/octet-stream", value))
}

fn require_store(view: &View) -> Result<(), Rejection> {
    match view.identity.flags.access.is_secure() {
        true => Ok(()),
        false => Err(Response::bad_request("The secret store requires --profile=secure")),
    }
}

/// The key is read for each use, because an operator may add it to the directory of a running master.
async fn key(master: &Pid<MasterProcess>, view: &View) -> Result<MastersKey, Rejection> {
    let directory = view.identity.flags.access.security_dir.clone();
    master.node().run_blocking(move || MastersKey::read(&directory)).await.map_err(failed)?.map_err(failed)
}

/// Binds a value to its role and name. A role has no spaces.
fn context(info: &SecretInfo) -> String {
    format!("secret {} {}", info.role, info.name)
}

fn failed(error: impl std::fmt::Display) -> Rejection {
    Response::internal_server_error(error.to_string())
}
