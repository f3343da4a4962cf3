//! The client of the leading job server. This file finds that server, and `calls` has a method for each route.

mod calls;

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use anyhow::{Context, Result, anyhow, bail};
use libprocess::http::{HeaderMap, Method, StatusCode};
use mesos_job_api::ErrorCode;
use mesos_job_server::DEFAULT_PORT;
use serde::de::DeserializeOwned;
use tokio::time::{sleep, timeout};

use crate::api::{Api, NotFound, RequestError, retry_without_leader};
use crate::args::Master;
use crate::args::job::{Addresses, Server};
use crate::commands::join::job_servers;
use crate::release::{self, UnsupportedRelease};

const ROLE: &str = "job server";
/// How long to wait for a server when there is another candidate.
const SEARCH_TIMEOUT: Duration = Duration::from_secs(5);
/// Short, because the request that follows reports a server that does not respond.
const RELEASE_TIMEOUT: Duration = Duration::from_secs(2);
const PROBE_INTERVAL: Duration = Duration::from_millis(200);

/// What a request does on the server.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Access {
    /// A GET request.
    Read,
    /// A POST request that changes nothing.
    Query,
    /// Any other POST request.
    Write,
}

pub(crate) struct Client {
    servers: Vec<Api>,
    pub(super) timeout: Duration,
    /// Whether a server of a supported release has responded.
    has_responded: AtomicBool,
}

impl Client {
    pub(crate) async fn new(server: &Server) -> Result<Self> {
        Self::at(&server.addresses, &server.master).await
    }

    /// Returns a client for the given servers or, if there are none, for those of the login or the one on the master's host.
    pub(crate) async fn at(Addresses { server }: &Addresses, master: &Master) -> Result<Self> {
        let api = |address| Api::new(ROLE, "", address, master.timeout).with_credentials(&master.login);
        let mut servers: Vec<_> = server.iter().cloned().map(api).collect();
        if servers.is_empty() {
            servers.extend(job_servers::of_login(master).await.into_iter().map(api));
        }
        if servers.is_empty() {
            let address = master.master.address(master.timeout).await?;
            let candidates = [api(address.clone()), api(address.with_port(DEFAULT_PORT))];
            let found = timeout(SEARCH_TIMEOUT, first_healthy(&candidates)).await;
            servers.push(found.unwrap_or(&candidates[1]).clone());
        }
        Ok(Self { servers, timeout: master.timeout, has_responded: AtomicBool::new(false) })
    }

    /// Returns whether a job server is configured, or one responds at a default address, leading or not.
    pub(crate) async fn has_server(Addresses { server }: &Addresses, master: &Master) -> Result<bool> {
        if !server.is_empty() || !job_servers::of_login(master).await.is_empty() {
            return Ok(true);
        }
        let address = master.master.address(master.timeout).await?;
        let status_at = async |address| {
            let api = Api::new(ROLE, "", address, SEARCH_TIMEOUT).with_credentials(&master.login);
            api.probe(&api.url("/jobs/health")).await
        };
        let statuses = tokio::join!(status_at(address.clone()), status_at(address.with_port(DEFAULT_PORT)));
        Ok(statuses.0 == Some(StatusCode::OK) || statuses.1.is_some_and(|it| it != StatusCode::NOT_FOUND))
    }

    async fn get<T: DeserializeOwned>(&self, path: &str) -> Result<T> {
        decode(&self.request(Access::Read, path, "").await?)
    }

    async fn post<T: DeserializeOwned>(&self, path: &str, body: &str) -> Result<T> {
        decode(&self.request(Access::Write, path, body).await?)
    }

    async fn request(&self, access: Access, path: &str, body: &str) -> Result<String> {
        let path = format!("/jobs/v1/{path}");
        let response = retry_without_leader(ROLE, self.timeout, || self.try_each(access, &path, body)).await;
        let response = response.map_err(|error| match (error.downcast_ref(), error.downcast_ref()) {
            (Some(NotFound { text, code: Some(code), .. }), _) if code == ErrorCode::JobNotFound.as_str() => {
                NoJob(text.clone()).into()
            }
            (_, Some(RequestError::Unreachable(_))) => {
                anyhow!("{error:#}; start 'mesos job serve' or 'mesos local', or set --server")
            }
            _ => error,
        });
        Ok(String::from_utf8(response?)?)
    }

    async fn send(&self, server: &Api, access: Access, path: &str, body: &str) -> Result<Vec<u8>> {
        let method = if access == Access::Read { Method::GET } else { Method::POST };
        let limit =
            if access != Access::Write && self.servers.len() > 1 { SEARCH_TIMEOUT } else { Duration::MAX };
        let exchange = async {
            if !self.has_responded.load(Ordering::Relaxed)
                && timeout(RELEASE_TIMEOUT, release::is_unsupported(server)).await == Ok(true)
            {
                bail!(UnsupportedRelease(server.name()));
            }
            server.send_to_leader(method, path, &HeaderMap::new(), body.as_bytes()).await
        };
        let sent = timeout(limit, exchange).await;
        let (leader, response) =
            sent.map_err(|_| RequestError::NoLeader("the job server did not respond".to_owned()))??;
        self.has_responded.store(true, Ordering::Relaxed);
        leader.read(response).await
    }

    /// Goes on to the next server only if that cannot repeat a change.
    async fn try_each(&self, access: Access, path: &str, body: &str) -> Result<Vec<u8>> {
        let mut failure = anyhow!("no job server is configured");
        for server in &self.servers {
            let error = match self.send(server, access, path, body).await {
                Ok(response) => return Ok(response),
                Err(error) => error,
            };
            match (error.downcast_ref(), failure.downcast_ref()) {
                (Some(RequestError::Unreachable(_)), Some(RequestError::NoLeader(_))) => {}
                (Some(RequestError::Unreachable(_) | RequestError::NoLeader(_)), _) => failure = error,
                _ => return Err(error),
            }
        }
        Err(failure)
    }
}

/// Keeps trying, because `mesos local &` may still be starting.
async fn first_healthy(candidates: &[Api]) -> &Api {
    loop {
        for api in candidates {
            if api.probe(&api.url("/jobs/health")).await == Some(StatusCode::OK) {
                return api;
            }
        }
        sleep(PROBE_INTERVAL).await;
    }
}

fn decode<T: DeserializeOwned>(body: &str) -> Result<T> {
    serde_json::from_str(body).context("the job server returned an invalid response")
}

/// The server's error for an unknown job.
#[derive(Debug)]
pub(super) struct NoJob(String);

impl std::fmt::Display for NoJob {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let name = self.0.split('\'').nth(1).unwrap_or_default();
        match super::files::is_job_file(name.as_ref()) {
            true => {
                write!(f, "{}; give the name of a job, or submit this file with 'mesos job apply'", self.0)
            }
            false => write!(f, "{}; see 'mesos job list'", self.0),
        }
    }
}

impl std::error::Error for NoJob {}
