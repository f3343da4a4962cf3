//! The sample requests for each service, and the rules for its responses.

use std::collections::BTreeMap;
use std::path::Path;

use libprocess::Failure;
use libprocess::http::Authentication;
use mesos_api::v1::environment::Variable;
use mesos_api::v1::{
    AgentInfo, CommandInfo, ContainerId, Environment, ExecutorInfo, FrameworkInfo, Resource, ResourceUsage,
    Secret, TaskInfo, resource_usage, secret,
};
use mesos_resources::Resources;
use tonic::{Code, Request, Response, Status};

use super::{Finding, Verdict};
use crate::access::{principal, read_acls};
use crate::remote::Remote;
use crate::wire::*;
use crate::{
    Allocator, Authenticator, Authorizer, CallError, ContainerLogger, DiskProfileAdaptor, Hook, Isolator,
    ObjectAuthorizer, QosController, Requester, ResourceEstimator, SecretResolver,
};

/// The name of everything in the sample requests.
const SAMPLE: &str = "mesos-module-test";

/// Whether a module may respond to a method with an error status.
#[derive(Clone, Copy, PartialEq)]
enum Rejection {
    Allowed,
    Never,
}

/// A description of a valid response, or its problem.
type Checked = Result<String, Failure>;

fn judge<A>(
    subject: &str,
    rejection: Rejection,
    result: Result<Response<A>, Status>,
    check: impl FnOnce(A) -> Checked,
) -> Finding {
    match result.map(|response| check(response.into_inner())) {
        Ok(Ok(text)) => Finding::new(subject, Verdict::Passed, text),
        Ok(Err(problem)) => Finding::new(subject, Verdict::Failed, problem.to_string()),
        Err(status) => judge_status(subject, rejection, &status),
    }
}

fn judge_status(subject: &str, rejection: Rejection, status: &Status) -> Finding {
    let text = format!("{:?}: {}", status.code(), status.message());
    match status.code() {
        Code::Unimplemented => Finding::new(subject, Verdict::Skipped, "not implemented"),
        _ if rejection == Rejection::Allowed && CallError::new(SAMPLE, status).is_rejection() => {
            Finding::new(subject, Verdict::Passed, format!("rejected the sample with {text}"))
        }
        _ => Finding::new(subject, Verdict::Failed, text),
    }
}

fn responded<A>(_: A) -> Checked {
    Ok("responded".to_owned())
}

fn require(condition: bool, problem: impl Into<String>) -> Result<(), Failure> {
    if condition { Ok(()) } else { Err(problem.into().into()) }
}

/// Calls all methods of a service.
pub(super) async fn call(module: &Remote, service: &str) -> Vec<Finding> {
    match service {
        "Allocator" => vec![allocator(module).await],
        "Authenticator" => authenticator(module).await,
        "Authorizer" => authorizer(module).await,
        "ContainerLogger" => vec![logger(module).await],
        "DiskProfileAdaptor" => vec![profiles(module).await],
        "Hook" => hook(module).await,
        "Isolator" => isolator(module).await,
        "ObjectAuthorizer" => object_authorizer(module).await,
        "QosController" => vec![controller(module).await],
        "ResourceEstimator" => vec![estimator(module).await],
        "SecretResolver" => vec![secret_resolver(module).await],
        _ => Vec::new(),
    }
}

fn resources() -> Vec<Resource> {
    Resources::parse("cpus:1;mem:128", "*").unwrap_or_default().to_protos()
}

fn framework() -> FrameworkInfo {
    let (name, user, id) = (SAMPLE.to_owned(), "nobody".to_owned(), Some(SAMPLE.into()));
    FrameworkInfo { name, user, id, ..FrameworkInfo::default() }
}

fn agent() -> AgentInfo {
    AgentInfo { hostname: SAMPLE.to_owned(), id: Some(SAMPLE.into()), ..AgentInfo::default() }
}

fn command() -> CommandInfo {
    CommandInfo { value: Some("true".to_owned()), ..CommandInfo::default() }
}

fn task() -> TaskInfo {
    let (name, task_id, agent_id) = (SAMPLE.to_owned(), SAMPLE.into(), SAMPLE.into());
    TaskInfo {
        name,
        task_id,
        agent_id,
        resources: resources(),
        command: Some(command()),
        ..TaskInfo::default()
    }
}

fn executor() -> ExecutorInfo {
    let (executor_id, framework_id) = (SAMPLE.into(), Some(SAMPLE.into()));
    ExecutorInfo { executor_id, framework_id, command: Some(command()), ..ExecutorInfo::default() }
}

fn container(id: &str, sandbox: &Path) -> Option<Container> {
    let sandbox = sandbox.display().to_string();
    Some(Container { id: id.to_owned(), sandbox, user: String::new(), resources: resources() })
}

fn usage() -> Option<ResourceUsage> {
    let container_id = ContainerId { value: SAMPLE.to_owned(), parent: None };
    let executor = resource_usage::Executor {
        executor_info: executor(),
        container_id,
        allocated: resources(),
        ..Default::default()
    };
    Some(ResourceUsage { executors: vec![executor], total: resources() })
}

fn subject() -> Option<Principal> {
    Some(Principal { value: Some(SAMPLE.to_owned()), claims: BTreeMap::new() })
}

fn variables(environment: Option<Environment>) -> Checked {
    let variables = environment.unwrap_or_default().variables;
    let is_invalid =
        |it: &&Variable| it.name.is_empty() || it.name.contains(['=', '\0']) || it.value().contains('\0');
    match variables.iter().find(is_invalid) {
        Some(invalid) => Err(format!("the environment variable {:?} is invalid", invalid.name).into()),
        None => Ok(format!("environment variables: {}", variables.len())),
    }
}

async fn secret_resolver(module: &Remote) -> Finding {
    let reference = secret::Reference { name: SAMPLE.to_owned(), key: None };
    let r#type = Some(secret::Type::Reference.into());
    let secret = Some(Secret { r#type, reference: Some(reference), ..Secret::default() });
    let sample = || Some(SAMPLE.to_owned());
    let requester = Requester { principal: sample(), role: sample(), user: sample(), framework_id: sample() };
    let result = module.resolve_secret(requester.request(ResolveSecretRequest { secret })).await;
    judge("SecretResolver.ResolveSecret", Rejection::Allowed, result, responded)
}

async fn hook(module: &Remote) -> Vec<Finding> {
    let (framework, executor) = (Some(Box::new(framework())), Some(Box::new(executor())));
    let (task, agent) = (Some(Box::new(task())), Some(Box::new(agent())));
    let request = DecorateTaskRequest { task, framework: framework.clone(), agent };
    let task = module.decorate_task(Request::new(request)).await;
    let request = DecorateExecutorRequest { executor: executor.clone(), framework: framework.clone() };
    let decorated = module.decorate_executor(Request::new(request)).await;
    let removed = module.executor_removed(Request::new(ExecutorRemovedRequest { executor, framework })).await;
    vec![
        judge("Hook.DecorateTask", Rejection::Allowed, task, |response| {
            Ok(format!("labels: {}", response.labels.unwrap_or_default().labels.len()))
        }),
        judge("Hook.DecorateExecutor", Rejection::Allowed, decorated, |response| {
            variables(response.environment)
        }),
        judge("Hook.ExecutorRemoved", Rejection::Never, removed, responded),
    ]
}

async fn isolator(module: &Remote) -> Vec<Finding> {
    let sandbox = match tempfile::tempdir() {
        Ok(sandbox) => sandbox,
        Err(error) => return vec![Finding::new("Isolator", Verdict::Failed, format!("no sandbox: {error}"))],
    };
    let known = || container(SAMPLE, sandbox.path());
    let request = PrepareRequest { container: known(), command: Some(Box::new(command())), info: None };
    let prepared = module.prepare(Request::new(request)).await;
    let rejection = if prepared.is_ok() { Rejection::Never } else { Rejection::Allowed };
    let mut findings = vec![judge("Isolator.Prepare", Rejection::Allowed, prepared, |response| {
        for Mount { source, target, .. } in &response.mounts {
            let exists = Path::new(source).is_absolute() && Path::new(source).exists();
            require(exists, format!("the mount source {source:?} is not an existing absolute path"))?;
            require(!target.is_empty(), format!("the mount of {source:?} has no target"))?;
        }
        Ok(format!("{}, mounts: {}", variables(response.environment)?, response.mounts.len()))
    })];
    let updated = module.update(Request::new(UpdateRequest { container: known() })).await;
    findings.push(judge("Isolator.Update", rejection, updated, responded));
    let unknown = container(&format!("{SAMPLE}-unknown"), sandbox.path());
    for (case, container) in [("", known()), (" (repeated)", known()), (" (without Prepare)", unknown)] {
        let cleaned = match module.cleanup(Request::new(CleanupRequest { container })).await {
            Err(status) if status.code() == Code::NotFound => Ok(Response::new(CleanupResponse {})),
            cleaned => cleaned,
        };
        findings.push(judge(&format!("Isolator.Cleanup{case}"), Rejection::Never, cleaned, responded));
    }
    findings
}

async fn logger(module: &Remote) -> Finding {
    let (container, command) = (container(SAMPLE, &std::env::temp_dir()), Some(command()));
    let result =
        module.prepare_logger(Request::new(PrepareLoggerRequest { container, command, info: None })).await;
    judge("ContainerLogger.PrepareLogger", Rejection::Allowed, result, |response| {
        let sockets = [response.stdout_socket, response.stderr_socket];
        let sockets: Vec<_> = sockets.into_iter().filter(|socket| !socket.is_empty()).collect();
        for socket in &sockets {
            require(
                Path::new(socket).is_absolute(),
                format!("the socket {socket:?} is not an absolute path"),
            )?;
        }
        Ok(format!("sockets: {}", sockets.len()))
    })
}

async fn profiles(module: &Remote) -> Finding {
    let result = module.get_profiles(Request::new(GetProfilesRequest {})).await;
    judge("DiskProfileAdaptor.GetProfiles", Rejection::Never, result, |response| {
        Ok(format!("profiles: {}", mesos_storage::profiles::parse(&response.profiles)?.len()))
    })
}

async fn estimator(module: &Remote) -> Finding {
    let result = module.estimate(Request::new(EstimateRequest { usage: usage() })).await;
    judge("ResourceEstimator.Estimate", Rejection::Never, result, |response| {
        let resources = Resources::from_protos(response.resources)?;
        require(resources.iter().all(|it| it.is_revocable()), "a resource is not marked 'revocable'")?;
        Ok(format!("resources: {}", resources.len()))
    })
}

async fn controller(module: &Remote) -> Finding {
    let result = module.get_corrections(Request::new(GetCorrectionsRequest { usage: usage() })).await;
    judge("QosController.GetCorrections", Rejection::Never, result, |response| {
        require(
            response.kill.iter().all(|id| id.value == SAMPLE),
            "'kill' has a container that is not in 'usage'",
        )?;
        Ok(format!("containers to kill: {}", response.kill.len()))
    })
}

async fn allocator(module: &Remote) -> Finding {
    let offers = vec![ProposedOffer { agent: Some(agent()), role: "*".to_owned(), resources: resources() }];
    let request = ReviewOffersRequest { framework: Some(framework()), offers };
    judge(
        "Allocator.ReviewOffers",
        Rejection::Never,
        module.review_offers(Request::new(request)).await,
        |response| {
            require(
                response.withheld.iter().all(|index| *index == 0),
                "'withheld' has an index beyond the offers",
            )?;
            Ok(format!("withheld offers: {}", response.withheld.len()))
        },
    )
}

async fn authenticator(module: &Remote) -> Vec<Finding> {
    let mut findings = Vec::new();
    for (case, value) in [("no credentials", None), ("wrong credentials", Some(format!("Bearer {SAMPLE}")))] {
        let headers = value.map(|value| ("authorization".to_owned(), value)).into_iter().collect();
        let request = AuthenticateRequest { method: "GET".to_owned(), path: "/state".to_owned(), headers };
        let (result, mut is_accepted) = (module.authenticate(Request::new(request)).await, false);
        let finding =
            judge(&format!("Authenticator.Authenticate ({case})"), Rejection::Never, result, |response| {
                is_accepted = matches!(principal(response)?, Authentication::Authenticated(_));
                Ok(if is_accepted { "accepted the request" } else { "refused the request" }.to_owned())
            });
        findings.push(if is_accepted { Finding { verdict: Verdict::Warning, ..finding } } else { finding });
    }
    let (principal, challenge, digest) = (SAMPLE.to_owned(), format!("<1@{SAMPLE}>"), "0".repeat(32));
    let result =
        module.verify_digest(Request::new(VerifyDigestRequest { principal, challenge, digest })).await;
    findings.push(judge("Authenticator.VerifyDigest", Rejection::Never, result, |response| {
        require(!response.valid, "it accepted a wrong digest")?;
        Ok("refused a wrong digest".to_owned())
    }));
    findings
}

async fn authorizer(module: &Remote) -> Vec<Finding> {
    let mut findings = Vec::new();
    for (case, subject, action) in [("RUN_TASK", subject(), "RUN_TASK"), ("anonymous", None, "VIEW_ROLE")] {
        let result = module
            .get_approver(Request::new(GetApproverRequest { subject, action: action.to_owned() }))
            .await;
        findings.push(judge(
            &format!("Authorizer.GetApprover ({case})"),
            Rejection::Never,
            result,
            |response| {
                read_acls(&response.acls).map_err(|problem| format!("invalid ACLs: {problem}"))?;
                Ok(format!("ACLs that are valid for {} s", response.valid_secs))
            },
        ));
    }
    findings
}

async fn object_authorizer(module: &Remote) -> Vec<Finding> {
    let (framework, task_info) = (Some(Box::new(framework())), Some(Box::new(task())));
    let launch = Some(AuthorizationObject { framework, task_info, ..AuthorizationObject::default() });
    let mut findings = Vec::new();
    for (case, subject, action, object) in
        [("RUN_TASK", subject(), "RUN_TASK", launch), ("anonymous, no object", None, "VIEW_TASK", None)]
    {
        let request = AuthorizeRequest { subject, action: action.to_owned(), object };
        let result = module.authorize(Request::new(request)).await;
        findings.push(judge(
            &format!("ObjectAuthorizer.Authorize ({case})"),
            Rejection::Never,
            result,
            |response| Ok(if response.allowed { "allowed" } else { "denied" }.to_owned()),
        ));
    }
    findings
}
