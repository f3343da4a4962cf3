//! The HTTP API and the web UI.

use std::sync::Arc;

use libprocess::http::{Method, Operation, Reply, Request, Response, Route};
use libprocess::metrics::{Described, PullGauge};
use libprocess::{Context, Process};
use mesos_access::{Action, Object};
use mesos_api::media::JSON;
use mesos_auth::{Authorizer, Role, subject_of};
use mesos_daemon::operations::{GET, POST, get_json, post_json};
use mesos_daemon::requests::{self, Audit};
use mesos_daemon::security::effective_flags;
use mesos_daemon::{monitoring, process_metrics, webui};
use mesos_discovery::DEAD_PORTS_HEADER;
use mesos_job_api::spec::FILE_BYTES_MAX;
use mesos_job_api::view::{DrainQuery, Endpoint, Status};
use mesos_job_api::{Change, ErrorCode, Spec, Volumes};
use mesos_jobs::{Error, Permission, Scheduler};
use serde_json::{Value, json};
use stout::Time;

use crate::access::{AGENTS, CHANGE, READONLY, READWRITE, VIEW};
use crate::permissions::{Permissions, authorizer_failed};
use crate::response::{Outcome, error, reject, respond};
use crate::{Flags, Rejection, Server};

pub(crate) const ID: &str = "jobs";
/// The number of concurrent requests to one route.
const REQUESTS_MAX: usize = 1000;
/// The same for the route at which every agent keeps a request open.
const AGENTS_MAX: usize = 100_000;
const FEED_ROUTE: &str = "v1/discovery";
/// Changes nothing, and uses POST because the agents of a large drain do not fit into a URL.
const LARGE_DRAIN_ROUTE: &str = "v1/drain-verdict";
const LARGE_DRAIN_BYTES_MAX: usize = 4 << 20;

#[derive(Clone)]
pub(crate) struct Api {
    pub(crate) server: Server,
    pub(crate) authorizer: Arc<dyn Authorizer>,
    pub(crate) flags: Arc<Flags>,
    /// The metrics under `process/`, which exist for as long as this does.
    pub(crate) gauges: Arc<Vec<PullGauge>>,
}

impl Process for Api {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        let is_of_process = |row: &Described| row.name.starts_with("process/");
        let rows: Vec<_> = monitoring::METRICS.iter().copied().filter(is_of_process).collect();
        cx.node().metrics().describe(&rows);
        self.gauges = Arc::new(process_metrics::register(cx.node(), Some(&self.flags.work_dir)));
        let health = Route::new("health").help("Returns 200 OK if the job server is running.");
        cx.serve_with(health.operations(&[GET]), |_| Response::ok());
        let server = self.server.clone();
        cx.serve("", "Serves the web UI of the job server.", move |request| {
            Reply::later(index(server.clone(), request))
        });
        cx.serve("static", "Serves the static assets of the web UI.", |request: Request| {
            webui::asset(&request, request.path.split_once("/static/").unwrap_or_default().1)
        });
        self.add(cx, get_json("Flags"), "flags", "Returns the flags of the job server.", Self::flags);
        self.add(cx, get_json("JobList"), "v1/jobs", "Lists the jobs.", Self::list);
        self.add(cx, get_json("Status"), "v1/jobs/{name}", "Returns the status of a job.", Self::status);
        let help = "Returns the stored versions of a job, and what each has changed.";
        self.add(cx, get_json("History"), "v1/history/{name}", help, Self::history);
        let help = "Returns a stored version of a job as a job file. Query parameter: version.";
        self.add(
            cx,
            get_json("Definition").query(&["version"]),
            "v1/definitions/{name}",
            help,
            Self::definition,
        );
        let help = "Lists the jobs that need attention.";
        self.add(cx, get_json("BrokenJobList"), "v1/problems", help, Self::problems);
        let help = "Returns what is wrong with a job, and its recent events. Query parameter: instance.";
        self.add(cx, get_json("Explanation").query(&["instance"]), "v1/explain/{name}", help, Self::explain);
        let help = "Returns the instances of a run.";
        self.add(cx, get_json("InstanceList"), "v1/jobs/{name}/runs/{run}", help, Self::run);
        let help = "Returns the status of the leading server.";
        self.add(cx, get_json("ServerStatus"), "v1/server", help, Self::server_status);
        let help = "Ends the wait for absent agents after a restore, and returns what was awaited (POST).";
        self.add(cx, POST.returns(JSON, "AgentWait"), "v1/stop-waiting", help, Self::stop_waiting);
        let help = "Returns a copy of the log, with secrets (POST).";
        self.add(cx, POST.returns(JSON, "Backup"), "v1/backup", help, Self::backup);
        let help = "Lists healthy endpoints. Query parameters: job, port, format=prometheus.";
        let endpoints = get_json("EndpointList").query(&["job", "port", "format"]);
        self.add(cx, endpoints, "v1/endpoints", help, Self::endpoints);
        let help =
            "Returns the services that a drain would interrupt. Query parameter: agents, as a list of IDs.";
        self.add(cx, get_json("DrainVerdict").required_query(&["agents"]), "v1/drain", help, Self::drain);
        let help =
            "Returns the services that a drain would interrupt, for more agents than fit into a URL (POST).";
        let large_drain = post_json("DrainQuery").returns(JSON, "DrainVerdict");
        self.add(cx, large_drain, LARGE_DRAIN_ROUTE, help, Self::large_drain);
        let help = "Returns the changes of the DNS records, for agents. It waits up to 20 seconds for one.";
        self.add(cx, get_json("DiscoveryUpdate").query(&["after"]), FEED_ROUTE, help, Self::discovery);
        let with_file = post_json("JobFile").query(&["change_volumes"]);
        let help = "Returns what a job file would change (POST).";
        self.add(cx, with_file.returns(JSON, "Plan"), "v1/plan", help, Self::plan);
        self.add(
            cx,
            with_file.returns(JSON, "Rollout"),
            "v1/apply",
            "Applies a job file (POST).",
            Self::apply,
        );
        let help = "Performs scale, restart, rollback, stop, release, pin, migrate, run or promote (POST).";
        let action = post_json("ActionArguments").returns(JSON, "Rollout");
        self.add(cx, action, "v1/jobs/{name}/{action}", help, Self::act);
    }
}

impl Api {
    fn add<F>(
        &self,
        cx: &mut Context<Self>,
        operation: Operation,
        path: &'static str,
        help: &'static str,
        handler: fn(Self, Request) -> F,
    ) where
        F: Future<Output = Outcome> + Send + 'static,
    {
        let api = self.clone();
        let method = operation.method();
        let (realm, requests_max, body_bytes_max) = match path {
            FEED_ROUTE => (AGENTS, AGENTS_MAX, FILE_BYTES_MAX),
            LARGE_DRAIN_ROUTE => (READONLY, REQUESTS_MAX, LARGE_DRAIN_BYTES_MAX),
            _ if Method::GET == method => (READONLY, REQUESTS_MAX, FILE_BYTES_MAX),
            _ => (READWRITE, REQUESTS_MAX, FILE_BYTES_MAX),
        };
        let route = Route::new(path)
            .help(help)
            .operations(&[operation])
            .realm(realm)
            .body_bytes_max(body_bytes_max)
            .concurrent_max(requests_max)
            .cancel_on_disconnect();
        cx.serve_with(route, move |request| {
            requests::logged(request, |request| {
                if request.method != method {
                    let response = Response::method_not_allowed(&[method], &request.method);
                    return response
                        .with_header(ErrorCode::HEADER, ErrorCode::InvalidRequest.as_str())
                        .into();
                }
                if let Some((name, _)) =
                    request.query.iter().find(|(name, _)| !operation.has_query_parameter(name))
                {
                    return error(ErrorCode::InvalidRequest, format!("unknown query parameter '{name}'"))
                        .into();
                }
                let outcome = handler(api.clone(), request);
                Reply::later(async move { outcome.await.unwrap_or_else(|rejection| rejection) })
            })
        });
    }

    async fn flags(self, request: Request) -> Outcome {
        let subject = subject_of(request.principal.as_ref());
        let allowed = self.authorizer.authorize(&subject, Action::ViewFlags, Object::any());
        if !allowed.await.map_err(authorizer_failed)? {
            return Err(error(
                ErrorCode::Forbidden,
                "not authorized to view the flags: the principal lacks view_flags",
            ));
        }
        respond(&request, Ok(json!({ "flags": effective_flags(&*self.flags) })))
    }

    async fn discovery(self, request: Request) -> Outcome {
        let subject = subject_of(request.principal.as_ref());
        let allowed = self.authorizer.authorize(&subject, Action::RegisterAgent, Object::any());
        if !allowed.await.map_err(authorizer_failed)? {
            let text = "not authorized to follow the DNS records: the principal lacks register_agents";
            return Err(error(ErrorCode::Forbidden, text));
        }
        let position = request.query.get("after").unwrap_or_default().to_owned();
        let report = request.header(DEAD_PORTS_HEADER).map(serde_json::from_str).transpose();
        let report =
            report.map_err(|cause| Response::bad_request(format!("invalid {DEAD_PORTS_HEADER}: {cause}")))?;
        let sender = request.certificate.clone().filter(|it| matches!(Role::of(it), Some((Role::Agent, _))));
        // A password does not show on which machine its sender is. Owners have no principal.
        let needs_certificate = request.principal.is_some() && !self.has_mesos_authentication();
        let report = report.filter(|_| sender.is_some() || !needs_certificate);
        let update = self.server.discovery(position, report, sender).await;
        update.map(Response::json).map_err(|rejection| reject(&request, rejection))
    }

    /// Returns whether agents authenticate by the flags of Mesos, which give them no certificates.
    fn has_mesos_authentication(&self) -> bool {
        self.flags.access.authenticate_http_readonly && !self.flags.access.is_secure()
    }

    /// Reads the leader's state, with a test for the jobs on which the principal may perform `actions`.
    async fn read<T: Send + 'static>(
        &self,
        request: &Request,
        actions: &'static [Action],
        read: impl Fn(&Scheduler, Permission<'_>, Time) -> Result<T, Error> + Clone + Send + Sync + 'static,
    ) -> Result<Result<T, Rejection>, Response> {
        let permissions = Permissions::of(self.server.node(), &self.authorizer, request, actions).await?;
        let attempt = |test: crate::permissions::Test| {
            let read = read.clone();
            self.server.read(move |jobs, now| read(jobs, &test, now))
        };
        permissions.run(attempt).await
    }

    async fn list(self, request: Request) -> Outcome {
        respond(&request, self.read(&request, VIEW, |jobs, visible, _| Ok(jobs.list(visible))).await?)
    }

    async fn server_status(self, request: Request) -> Outcome {
        respond(
            &request,
            self.read(&request, VIEW, |jobs, visible, _| Ok(jobs.server_status(visible))).await?,
        )
    }

    async fn status(self, request: Request) -> Outcome {
        let name = parameter(&request, "name");
        let status = self.read(&request, VIEW, move |jobs, visible, now| jobs.status(&name, visible, now));
        respond(
            &request,
            status.await?.map(|status| Status { full_spec: Some(status.spec.clone()), ..status }),
        )
    }

    async fn history(self, request: Request) -> Outcome {
        let name = parameter(&request, "name");
        respond(
            &request,
            self.read(&request, VIEW, move |jobs, visible, _| jobs.history(&name, visible)).await?,
        )
    }

    async fn definition(self, request: Request) -> Outcome {
        let name = parameter(&request, "name");
        let version = number_in_query(&request, "version")?;
        let found =
            self.read(&request, VIEW, move |jobs, visible, _| jobs.definition(&name, version, visible));
        respond(&request, found.await?)
    }

    async fn problems(self, request: Request) -> Outcome {
        respond(
            &request,
            self.read(&request, VIEW, |jobs, visible, now| Ok(jobs.broken_jobs(visible, now))).await?,
        )
    }

    async fn explain(self, request: Request) -> Outcome {
        let name = parameter(&request, "name");
        let instance = number_in_query(&request, "instance")?;
        let found =
            self.read(&request, VIEW, move |jobs, visible, now| jobs.explain(&name, instance, visible, now));
        respond(&request, found.await?)
    }

    async fn run(self, request: Request) -> Outcome {
        let name = parameter(&request, "name");
        let number = parameter(&request, "run").parse();
        let number = number.map_err(|_| error(ErrorCode::InvalidRequest, "expected the number of a run"))?;
        let run = self.read(&request, VIEW, move |jobs, visible, now| jobs.run(&name, number, visible, now));
        respond(&request, run.await?)
    }

    async fn endpoints(self, request: Request) -> Outcome {
        let query = request.query.clone();
        let found = self
            .read(&request, VIEW, move |jobs, visible, _| {
                jobs.endpoints(query.get("job"), query.get("port"), visible)
            })
            .await?;
        match request.query.get("format") {
            None => respond(&request, found),
            Some("prometheus") => {
                respond(&request, found.map(|all| Value::from_iter(all.iter().map(target))))
            }
            Some(_) => Err(error(ErrorCode::InvalidRequest, "the only format is 'prometheus'")),
        }
    }

    async fn drain(self, request: Request) -> Outcome {
        let listed = request.query.get("agents").unwrap_or_default().split(',');
        let agents: Vec<_> = listed.map(|id| id.trim().to_owned()).collect();
        if agents.iter().any(String::is_empty) {
            return Err(error(
                ErrorCode::InvalidRequest,
                "agents: expected the IDs of agents, separated by commas",
            ));
        }
        self.drain_verdict(&request, agents).await
    }

    async fn large_drain(self, request: Request) -> Outcome {
        let DrainQuery { agents } = serde_json::from_slice(&request.body).map_err(invalid_body)?;
        if agents.is_empty() || agents.iter().any(|id| id.is_empty() || id.contains(',')) {
            return Err(error(
                ErrorCode::InvalidRequest,
                "agents: expected a list with one agent ID in each item",
            ));
        }
        self.drain_verdict(&request, agents).await
    }

    async fn drain_verdict(&self, request: &Request, agents: Vec<String>) -> Outcome {
        self.server.read_agents_for_drain(agents.clone()).await;
        let verdict =
            self.read(request, VIEW, move |jobs, visible, now| Ok(jobs.drain_verdict(&agents, visible, now)));
        respond(request, verdict.await?)
    }

    async fn plan(self, request: Request) -> Outcome {
        let spec = job_file(&request)?;
        let volumes = volumes(&request)?;
        let change = Change::Apply { spec: Arc::new(spec.clone()), volumes };
        self.server.read_agents_for(spec.name.clone(), change).await;
        let plan = move |jobs: &Scheduler, allowed: Permission<'_>, _| jobs.plan(&spec, volumes, allowed);
        let mut planned = self.read(&request, CHANGE, plan.clone()).await?;
        if awaits_log_check(&planned) && self.server.retry_log_check().await {
            planned = self.read(&request, CHANGE, plan).await?;
        }
        respond(&request, planned)
    }

    async fn apply(self, request: Request) -> Outcome {
        let spec = Arc::new(job_file(&request)?);
        let volumes = volumes(&request)?;
        let action = if volumes == Volumes::MayChange { "apply, changing volumes" } else { "apply" };
        self.change(&request, spec.name.clone(), Change::Apply { spec, volumes }, action).await
    }

    async fn act(self, request: Request) -> Outcome {
        let body = match request.body.trim_ascii() {
            [] => b"{}",
            body => body,
        };
        let action = parameter(&request, "action");
        let arguments = Value::Object(serde_json::from_slice(body).map_err(invalid_body)?);
        let change = Change::from_action(&action, &arguments).map_err(invalid_body)?;
        self.change(&request, parameter(&request, "name"), change, &format!("{action} {arguments}")).await
    }

    async fn change(self, request: &Request, name: String, change: Change, action: &str) -> Outcome {
        let permissions = Permissions::of(self.server.node(), &self.authorizer, request, CHANGE).await?;
        let audit = Audit::new(request, "CHANGE_JOB", format!("job {name}: {action}"));
        let author = request.principal.as_ref().and_then(|principal| principal.value.clone());
        let attempt = |test| self.server.change_by(author.clone(), name.clone(), change.clone(), test);
        let changed = async {
            let mut changed = permissions.run(attempt).await?;
            if awaits_log_check(&changed) && self.server.retry_log_check().await {
                changed = permissions.run(attempt).await?;
            }
            respond(request, changed)
        };
        audit.of(changed).await
    }

    async fn stop_waiting(self, request: Request) -> Outcome {
        let audit = Audit::new(&request, "STOP_WAITING", "absent agents".to_owned());
        let stopped = async {
            let subject = subject_of(request.principal.as_ref());
            let allowed = self.authorizer.authorize(&subject, Action::MarkAgentGone, Object::any());
            if !allowed.await.map_err(authorizer_failed)? {
                let text = "not authorized to give up absent agents: the principal lacks mark_agents_gone";
                return Err(error(ErrorCode::Forbidden, text));
            }
            respond(&request, self.server.stop_waiting().await.map(Option::unwrap_or_default))
        };
        audit.of(stopped).await
    }

    async fn backup(self, request: Request) -> Outcome {
        let permissions = Permissions::of(self.server.node(), &self.authorizer, &request, CHANGE).await?;
        let audit = Audit::new(&request, "BACK_UP_JOBS", "all jobs".to_owned());
        let copied = async {
            match permissions.run(|test| self.server.backup(test)).await? {
                Ok(entry) => Ok(Response::json(entry.encode())),
                Err(rejection) => Err(reject(&request, rejection)),
            }
        };
        audit.of(copied).await
    }
}

async fn index(server: Server, request: Request) -> Response {
    match (&*request.path, server.read(|_, _| Ok(())).await) {
        (_, Err(standby @ Rejection::Standby(Some(_)))) => reject(&request, standby),
        ("/" | "/jobs", _) => webui::asset(&request, "jobs.html"),
        ("/jobs/", _) => Response::temporary_redirect("../jobs"),
        _ => Response::not_found(),
    }
}

fn invalid_body(cause: serde_json::Error) -> Response {
    error(ErrorCode::InvalidRequest, format!("invalid request: {cause}"))
}

fn parameter(request: &Request, name: &str) -> String {
    request.params.get(name).unwrap_or_default().to_owned()
}

fn number_in_query<T: std::str::FromStr>(request: &Request, name: &str) -> Result<Option<T>, Response> {
    let number = request.query.get(name).map(str::parse).transpose();
    number.map_err(|_| error(ErrorCode::InvalidRequest, format!("{name}: expected a number")))
}

/// Returns whether a request may succeed once the master responds, as it soon does when a whole cluster starts.
fn awaits_log_check<T>(outcome: &Result<T, Rejection>) -> bool {
    matches!(outcome, Err(Rejection::Invalid(Error::LogNotChecked(_))))
}

fn job_file(request: &Request) -> Result<Spec, Response> {
    let text = str::from_utf8(&request.body)
        .map_err(|_| error(ErrorCode::InvalidFile, "a job file must be UTF-8"))?;
    Spec::parse(text).map_err(|cause| error(ErrorCode::InvalidFile, cause.to_string()))
}

fn volumes(request: &Request) -> Result<Volumes, Response> {
    match request.query.get("change_volumes") {
        None | Some("false") => Ok(Volumes::MustStay),
        Some("true") => Ok(Volumes::MayChange),
        Some(_) => Err(error(ErrorCode::InvalidRequest, "change_volumes: expected 'true' or 'false'")),
    }
}

/// Returns a target group of Prometheus' HTTP service discovery.
fn target(endpoint: &Endpoint) -> Value {
    let labels = json!({
        "mesos_job": endpoint.job,
        "__meta_mesos_instance": endpoint.instance.to_string(),
        "__meta_mesos_port": endpoint.port,
        "__meta_mesos_hostname": endpoint.hostname,
        "__meta_mesos_task_id": endpoint.task_id,
    });
    json!({ "targets": [endpoint.address], "labels": labels })
}
