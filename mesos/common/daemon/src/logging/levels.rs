//! `/log-levels`: temporary per-module log levels.

use std::time::Duration;

use libprocess::Node;
use libprocess::http::{Method, Operation, Request, Response};
use mesos_access::{Action, Object};
use mesos_api::media::JSON;
use mesos_auth::{Approvers, Authorizer, subject_of};
use serde_json::{Map, Value, json};
use stout::duration;
use tracing::level_filters::LevelFilter;

use super::{LOG, Log};
use crate::operations::{POST, get_json};
use crate::requests::{AUDIT, Audit};

/// The endpoint's description in `/help`.
pub const HELP: &str = "Returns the per-module log levels as JSON. POST sets 'module' to 'level' (off, error, warn, info, \
     debug, trace, or default) for 'duration'.";

/// The endpoint's methods.
pub const OPERATIONS: &[Operation] = &[
    get_json("LogLevels"),
    POST.required_query(&["module", "level"]).query(&["duration"]).returns(JSON, "LogLevels"),
];

/// Maximum number of level overrides, since every log event is matched against all of them.
const MODULES_MAX: usize = 100;

const MODULE_BYTES_MAX: usize = 200;

/// Handles a request: GET returns the levels; POST sets one and then returns them.
///
/// # Errors
///
/// Returns the error response for an unauthorized or invalid request.
pub async fn handle(
    node: &Node,
    authorizer: &dyn Authorizer,
    request: &Request,
) -> Result<Response, Response> {
    let log = LOG.get();
    let log = log.ok_or_else(|| {
        Response::not_implemented("Logging is managed by the program that embeds this daemon")
    })?;
    match request.method {
        Method::GET | Method::HEAD => {}
        Method::POST => {
            let change = Change::of(request).map_err(Response::bad_request)?;
            let level = change.level.map_or_else(|| "default".to_owned(), |(level, _)| level.to_string());
            let audit = Audit::new(request, "SET_LOGGING_LEVEL", format!("{}={level}", change.module));
            audit.of(set(log, node, authorizer, request, change)).await?;
        }
        ref other => return Err(Response::method_not_allowed(&["GET", "HEAD", "POST"], other)),
    }
    let filter = log.filter();
    let modules: Map<String, Value> =
        filter.modules().map(|(module, level)| (module.to_owned(), level.to_string().into())).collect();
    Ok(Response::json(json!({ "level": filter.level, "modules": modules }).to_string()))
}

async fn set(
    log: &'static Log,
    node: &Node,
    authorizer: &dyn Authorizer,
    request: &Request,
    Change { module, level }: Change<'_>,
) -> Result<(), Response> {
    let subject = subject_of(request.principal.as_ref());
    let approvers = Approvers::ask(authorizer, &subject, &[Action::SetLogLevel]).await;
    let approvers = approvers.map_err(|error| {
        Response::internal_server_error(format!("failed to authorize the request: {error}"))
    })?;
    if !approvers.allow(Action::SetLogLevel, Object::any) {
        return Err(Response::forbidden("Not authorized to set the logging level"));
    }
    let change = log.change(|filter| {
        let others = filter.modules().filter(|(other, _)| *other != module).count();
        (level.is_none() || others < MODULES_MAX).then(|| filter.set(module, level.map(|(level, _)| level)))
    });
    let change = change.ok_or_else(|| {
        Response::conflict(format!(
            "Limit of {MODULES_MAX} module levels reached: set one to 'default' first"
        ))
    })?;
    if let Some((_, duration)) = level {
        let over = node.clock().sleep(duration);
        node.run(async move {
            // Expire the change even if the node shuts down first, since the logger may outlive it.
            let _ = over.await;
            log.change(|filter| filter.expire(change));
        });
    }
    Ok(())
}

/// A requested level change.
#[derive(Debug, PartialEq)]
struct Change<'a> {
    module: &'a str,
    /// The level and its duration, or `None` to remove the override.
    level: Option<(LevelFilter, Duration)>,
}

impl<'a> Change<'a> {
    fn of(request: &'a Request) -> Result<Self, String> {
        let given = |name: &str| {
            let value = request.query.get(name).filter(|value| !value.is_empty());
            value.ok_or_else(|| format!("Expecting '{name}=value' in query"))
        };
        let module = given("module")?;
        let is_name = module.starts_with(|c: char| c.is_ascii_alphabetic())
            && module.chars().all(|c| c.is_ascii_alphanumeric() || c == '_' || c == ':');
        if !is_name || module.len() > MODULE_BYTES_MAX || module.parse::<LevelFilter>().is_ok() {
            return Err(
                "Invalid 'module': expected a module path such as mesos_allocator or mesos_agent::gc"
                    .to_owned(),
            );
        }
        if module == AUDIT {
            return Err(format!("'module' cannot be {AUDIT}: audit lines are always written"));
        }
        let level = match given("level")? {
            "default" => return Ok(Self { module, level: None }),
            level => level.parse(),
        };
        let level =
            level.map_err(|_| "Invalid 'level': expected off, error, warn, info, debug, trace or default")?;
        let duration = duration::parse(given("duration")?).map_err(|error| format!("'duration': {error}"))?;
        Ok(Self { module, level: Some((level, duration)) })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalid_change_names_the_bad_parameter() {
        let request = Request::post("/?module=mesos_agent::gc&level=DEBUG&duration=2secs", "");
        let level = Some((LevelFilter::DEBUG, Duration::from_secs(2)));
        assert_eq!(Change::of(&request), Ok(Change { module: "mesos_agent::gc", level }));
        for (query, part) in [
            ("level=debug&duration=1secs", "'module="),
            ("module=a,audit&level=off&duration=1secs", "'module'"),
            ("module=off&level=off&duration=1secs", "'module'"),
            ("module=audit&level=off&duration=1secs", "always written"),
            ("module=a&level=loud&duration=1secs", "'level'"),
            ("module=a&level=&duration=1secs", "'level="),
            ("module=a&level=debug", "'duration="),
            ("module=a&level=debug&duration=soon", "'duration'"),
        ] {
            let problem = Change::of(&Request::post(&format!("/?{query}"), "")).unwrap_err();
            assert!(problem.contains(part), "{query}: {problem}");
        }
    }
}
