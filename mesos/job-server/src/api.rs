//! The HTTP API and the web UI.

use std::sync::Arc;

use libprocess::http::{Method, Reply, Request, Response, Route};
use libprocess::{Context, Process};
use mesos_access::{Action, Object};
use mesos_auth::Authorizer;
use mesos_daemon::requests::{self, Audit};
use mesos_daemon::security::effective_flags;
use mesos_daemon::webui;
use mesos_jobs::spec::FILE_BYTES_MAX;
use mesos_jobs::view::Endpoint;
use mesos_jobs::{Change, Error, Spec};
use serde::Serialize;
use serde_json::{Value, json};

use crate::access::{CHANGE, READONLY, READWRITE, VIEW, approvers, permission};
use crate::{Flags, Rejection, Server};

pub(crate) const ID: &str = "jobs";
/// The number of concurrent requests to one route.
const REQUESTS_MAX: usize = 1000;

type Outcome = Result<Response, Response>;

#[derive(Clone)]
pub(crate) struct Api {
    pub(crate) server: Server,
    pub(crate) authorizer: Arc<dyn Authorizer>,
    pub(crate) flags: Arc<Flags>,
}

impl Process for Api {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.serve("health", "Returns 200 OK if the job server is running.", |_| Response::ok());
        let server = self.server.clone();
        cx.serve("", "Serves the web UI of the job server.", move |request| {
            Reply::later(index(server.clone(), request))
        });
        cx.serve("static", "Serves the static assets of the web UI.", |request: Request| {
            webui::asset(&request, request.path.split_once("/static/").unwrap_or_default().1)
        });
        self.add(cx, Method::GET, "flags", "Returns the flags of the job server.", Self::flags);
        self.add(cx, Method::GET, "v1/jobs", "Lists the jobs.", Self::list);
        self.add(cx, Method::GET, "v1/jobs/{name}", "Returns the status of a job.", Self::status);
        self.add(
            cx,
            Method::GET,
            "v1/endpoints",
            "Lists healthy endpoints. Query parameters: job, port, format=prometheus.",
            Self::endpoints,
        );
        self.add(cx, Method::POST, "v1/plan", "Returns what a job file would change (POST).", Self::plan);
        self.add(cx, Method::POST, "v1/apply", "Applies a job file (POST).", Self::apply);
        self.add(
            cx,
            Method::POST,
            "v1/jobs/{name}/{action}",
            "Performs scale, restart, rollback, stop or release (POST).",
            Self::act,
        );
    }
}

impl Api {
    fn add<F>(
        &self,
        cx: &mut Context<Self>,
        method: Method,
        path: &'static str,
        help: &'static str,
        handler: fn(Self, Request) -> F,
    ) where
        F: Future<Output = Outcome> + Send + 'static,
    {
        let (api, realm) = (self.clone(), if method == Method::GET { READONLY } else { READWRITE });
        let route = Route::new(path)
            .help(help)
            .realm(realm)
            .body_bytes_max(FILE_BYTES_MAX)
            .concurrent_max(REQUESTS_MAX);
        cx.serve_with(route, move |request| {
            requests::logged(request, |request| {
                if request.method != method {
                    return Response::method_not_allowed(&[method.as_str()], &request.method).into();
                }
                let known: &[_] = if path == "v1/endpoints" { &["job", "port", "format"] } else { &[] };
                if let Some((name, _)) = request.query.iter().find(|(name, _)| !known.contains(name)) {
                    return Response::bad_request(format!("unknown query parameter '{name}'")).into();
                }
                let outcome = handler(api.clone(), request);
                Reply::later(async move { outcome.await.unwrap_or_else(|rejection| rejection) })
            })
        });
    }

    async fn flags(self, request: Request) -> Outcome {
        let approvers = approvers(&*self.authorizer, &request, &[Action::ViewFlags]).await?;
        if !approvers.allow(Action::ViewFlags, Object::any) {
            return Err(Response::forbidden("not authorized to view the flags"));
        }
        respond(&request, Ok(json!({ "flags": effective_flags(&*self.flags) })))
    }

    async fn list(self, request: Request) -> Outcome {
        let visible = permission(&*self.authorizer, &request, VIEW).await?;
        respond(&request, self.server.read(move |jobs, _| Ok(jobs.list(&visible))).await)
    }

    async fn status(self, request: Request) -> Outcome {
        let (name, visible) =
            (parameter(&request, "name"), permission(&*self.authorizer, &request, VIEW).await?);
        respond(&request, self.server.read(move |jobs, now| jobs.status(&name, &visible, now)).await)
    }

    async fn endpoints(self, request: Request) -> Outcome {
        let (query, visible) = (request.query.clone(), permission(&*self.authorizer, &request, VIEW).await?);
        let found = self
            .server
            .read(move |jobs, _| jobs.endpoints(query.get("job"), query.get("port"), &visible))
            .await;
        match request.query.get("format") {
            None => respond(&request, found),
            Some("prometheus") => {
                respond(&request, found.map(|all| Value::from_iter(all.iter().map(target))))
            }
            Some(_) => Err(Response::bad_request("the only format is 'prometheus'")),
        }
    }

    async fn plan(self, request: Request) -> Outcome {
        let (spec, allowed) = (job_file(&request)?, permission(&*self.authorizer, &request, CHANGE).await?);
        respond(&request, self.server.read(move |jobs, _| jobs.plan(&spec, &allowed)).await)
    }

    async fn apply(self, request: Request) -> Outcome {
        let spec = job_file(&request)?;
        self.change(&request, spec.name.clone(), Change::Apply(Arc::new(spec)), "apply").await
    }

    async fn act(self, request: Request) -> Outcome {
        let invalid = |error: serde_json::Error| Response::bad_request(format!("invalid request: {error}"));
        let body = Some(request.body.trim_ascii()).filter(|body| !body.is_empty()).unwrap_or(b"{}");
        let (action, arguments) =
            (parameter(&request, "action"), Value::Object(serde_json::from_slice(body).map_err(invalid)?));
        let change = serde_json::from_value(json!({ &action: arguments })).map_err(invalid)?;
        self.change(&request, parameter(&request, "name"), change, &format!("{action} {arguments}")).await
    }

    async fn change(self, request: &Request, name: String, change: Change, action: &str) -> Outcome {
        let allowed = permission(&*self.authorizer, request, CHANGE).await?;
        let audit = Audit::new(request, "CHANGE_JOB", format!("job {name}: {action}"));
        audit.of(async { respond(request, self.server.change(name, change, allowed).await) }).await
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

fn parameter(request: &Request, name: &str) -> String {
    request.params.get(name).unwrap_or_default().to_owned()
}

fn job_file(request: &Request) -> Result<Spec, Response> {
    let text =
        str::from_utf8(&request.body).map_err(|_| Response::bad_request("a job file must be UTF-8"))?;
    Spec::parse(text).map_err(|error| Response::bad_request(error.to_string()))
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

fn respond(request: &Request, outcome: Result<impl Serialize, Rejection>) -> Outcome {
    let body = serde_json::to_vec(&outcome.map_err(|rejection| reject(request, rejection))?);
    body.map(Response::json).map_err(|error| Response::internal_server_error(error.to_string()))
}

fn reject(request: &Request, rejection: Rejection) -> Response {
    match rejection {
        Rejection::Standby(Some(leader)) => {
            Response::temporary_redirect(&format!("//{leader}{}", requests::target(&request.path, request)))
        }
        Rejection::Standby(None) => Response::service_unavailable("No leader elected"),
        Rejection::Interrupted => Response::internal_server_error(
            "the leader stopped, and the change may not be stored: check the job's status",
        ),
        Rejection::Invalid(error @ Error::NotFound(_)) => Response::not_found().with_text(error.to_string()),
        Rejection::Invalid(error @ Error::Forbidden(_)) => Response::forbidden(error.to_string()),
        Rejection::Invalid(Error::Invalid(problem)) => Response::bad_request(problem),
    }
}
