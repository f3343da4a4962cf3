//! Finds the job servers, and follows their feeds.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use libprocess::http::header::HeaderValue;
use libprocess::http::{Client, ClientError, HeaderMap, Method, StatusCode};
use mesos_containerizer_api::BrokenMappings;
use mesos_discovery::{
    DEAD_PORTS_HEADER, DeadPorts, FEED_PATH, SOURCES_ROUTE, Source, Sources, Update, zone_of,
};
use serde::de::DeserializeOwned;
use tokio::sync::{Notify, watch};
use tokio::task::{AbortHandle, JoinSet};
use tokio::time::{Instant, sleep, timeout};
use tracing::{debug, info, warn};
use url::Url;

use crate::metrics::Metrics;
use crate::store::Store;

/// The time between requests to the master while all feeds work.
const SOURCES_INTERVAL: Duration = Duration::from_secs(10);
/// The first and the longest delay of a request that has found no job server. The first stays for the attempts that
/// an election takes.
const RETRY_DELAY: Duration = Duration::from_secs(1);
const RETRY_DELAY_MAX: Duration = Duration::from_secs(10);
const QUICK_ATTEMPTS: u32 = 15;
/// The limits of a report, which must fit into a header.
const DEAD_PORTS_MAX: usize = 1000;
const REASON_CHARACTERS_MAX: usize = 300;
/// The least time between two requests to a feed, which batches its changes.
const FEED_INTERVAL: Duration = Duration::from_millis(100);
/// A job server responds within 20 seconds even if nothing changes.
const FEED_TIMEOUT: Duration = Duration::from_secs(30);
const MASTER_TIMEOUT: Duration = Duration::from_secs(5);
/// How long a zone stays after the master has stopped listing its server. A new master learns of frameworks late.
const ZONE_RETENTION: Duration = Duration::from_mins(15);
const ZONES_MAX: usize = 64;
const RESPONSE_BYTES_MAX: usize = 64 << 20;

#[derive(Debug, thiserror::Error)]
enum RequestError {
    #[error(transparent)]
    Client(#[from] ClientError),
    #[error("invalid URL")]
    Url(#[from] url::ParseError),
    #[error("the request timed out")]
    Timeout,
    #[error("the server responded with {0}")]
    Status(StatusCode),
    #[error("invalid response")]
    Response(#[from] serde_json::Error),
}

pub(crate) struct Follower {
    pub(crate) store: Arc<Store>,
    pub(crate) client: Client,
    pub(crate) credentials: HeaderMap,
    pub(crate) scheme: &'static str,
    pub(crate) agent_id: watch::Receiver<Option<String>>,
    pub(crate) broken_mappings: watch::Receiver<BrokenMappings>,
    pub(crate) metrics: Arc<Metrics>,
}

/// Returns the exponential backoff for a number of consecutive failures, with jitter.
fn retry_delay(failures: u32) -> Duration {
    let factor = 2_u32.saturating_pow(failures.saturating_sub(QUICK_ATTEMPTS));
    RETRY_DELAY.saturating_mul(factor).min(RETRY_DELAY_MAX).mul_f64(rand::random_range(0.5..1.0))
}

/// The feeds that are followed, by zone.
#[derive(Default)]
struct Feeds {
    sources: BTreeMap<String, (Source, AbortHandle)>,
    /// When each zone without a source was first missed.
    unlisted_since: BTreeMap<String, Instant>,
    tasks: JoinSet<()>,
    failed: Arc<Notify>,
}

impl Follower {
    pub(crate) async fn run(self, mut master: watch::Receiver<Option<SocketAddr>>) {
        let follower = Arc::new(self);
        let mut feeds = Feeds::default();
        let mut failures = 0_u32;
        loop {
            let leader = *master.borrow_and_update();
            if let Some(leader) = leader {
                let url = format!("{}://{leader}/master/{SOURCES_ROUTE}", follower.scheme);
                match follower.get(&url, HeaderMap::new(), MASTER_TIMEOUT).await {
                    Ok(Sources { sources }) => follower.set_sources(sources, &mut feeds),
                    Err(error) => {
                        debug!(error = stout::error::chain(&error), "failed to list the job servers")
                    }
                }
            }
            sleep(retry_delay(failures)).await;
            let is_working = !feeds.sources.is_empty()
                && timeout(SOURCES_INTERVAL, feeds.failed.notified()).await.is_err();
            failures = if is_working { 0 } else { failures.saturating_add(1) };
        }
    }

    fn set_sources(self: &Arc<Self>, sources: Vec<Source>, feeds: &mut Feeds) {
        let mut listed = BTreeMap::new();
        for source in sources.into_iter().take(ZONES_MAX) {
            listed.entry(zone_of(&source.name)).or_insert(source);
        }
        let outdated = feeds.sources.extract_if(.., |zone, (source, _)| listed.get(zone) != Some(source));
        for (_, (_, task)) in outdated {
            task.abort();
        }
        while feeds.tasks.try_join_next().is_some() {}
        for (zone, source) in listed {
            feeds.unlisted_since.remove(&zone);
            if !feeds.sources.contains_key(&zone) {
                let task = Arc::clone(self).follow(zone.clone(), source.clone(), Arc::clone(&feeds.failed));
                feeds.sources.insert(zone, (source, feeds.tasks.spawn(task)));
            }
        }
        let known: Vec<_> = self.store.zones().keys().cloned().collect();
        for zone in known.into_iter().filter(|zone| !feeds.sources.contains_key(zone)) {
            if feeds.unlisted_since.entry(zone.clone()).or_insert_with(Instant::now).elapsed()
                > ZONE_RETENTION
            {
                info!(zone, "removing the DNS zone of a job server that no longer exists");
                feeds.unlisted_since.remove(&zone);
                self.store.remove(&zone);
            }
        }
    }

    async fn follow(self: Arc<Self>, zone: String, source: Source, failed: Arc<Notify>) {
        let mut position = String::new();
        let mut was_working = None;
        let mut broken_mappings = self.broken_mappings.clone();
        let mut agent_id = self.agent_id.clone();
        let mut failures = 0_u32;
        let mut stale = None;
        loop {
            let report =
                Self::report(agent_id.borrow_and_update().clone(), &broken_mappings.borrow_and_update());
            let outcome = tokio::select! {
                outcome = self.poll(&source, &position, report) => outcome,
                Ok(()) = broken_mappings.changed() => continue,
                Ok(()) = agent_id.changed() => continue,
            };
            let is_news = was_working.replace(outcome.is_ok()) != Some(outcome.is_ok());
            match outcome {
                Ok(update) => {
                    if is_news {
                        info!(zone, server = source.url, "following the DNS records of a job server");
                    }
                    failures = 0;
                    stale = None;
                    position.clone_from(&update.position);
                    self.store.apply(&zone, update);
                    sleep(FEED_INTERVAL).await;
                }
                Err(error) => {
                    if is_news {
                        let error = stout::error::chain(&error);
                        warn!(
                            zone,
                            error, "cannot follow the job server; answering from the last DNS records"
                        );
                    }
                    stale.get_or_insert_with(|| self.metrics.stale_zone());
                    failed.notify_one();
                    sleep(retry_delay(failures)).await;
                    failures = failures.saturating_add(1);
                }
            }
        }
    }

    fn report(agent_id: Option<String>, broken: &BrokenMappings) -> Option<HeaderValue> {
        let is_allowed = |character: &char| character.is_ascii_graphic() || *character == ' ';
        let report = DeadPorts {
            agent_id: agent_id?,
            ports: broken.host_ports.iter().copied().take(DEAD_PORTS_MAX).collect(),
            reason: broken.reason.chars().filter(is_allowed).take(REASON_CHARACTERS_MAX).collect(),
        };
        serde_json::to_string(&report).ok()?.try_into().ok()
    }

    async fn poll(
        &self,
        source: &Source,
        position: &str,
        report: Option<HeaderValue>,
    ) -> Result<Update, RequestError> {
        let mut url = Url::parse(&source.url)?.join(FEED_PATH)?;
        url.query_pairs_mut().append_pair("after", position);
        // Any framework can name a URL, and must not get the agent's secret that way.
        let mut headers = if source.verified { self.credentials.clone() } else { HeaderMap::new() };
        if let Some(report) = report {
            headers.insert(DEAD_PORTS_HEADER, report);
        }
        self.get(url.as_str(), headers, FEED_TIMEOUT).await
    }

    async fn get<T: DeserializeOwned>(
        &self,
        url: &str,
        headers: HeaderMap,
        limit: Duration,
    ) -> Result<T, RequestError> {
        let request = async {
            let response = self.client.request(Method::GET, url, headers, "").await?;
            if response.status != StatusCode::OK {
                return Err(RequestError::Status(response.status));
            }
            Ok(serde_json::from_slice(&response.bytes(RESPONSE_BYTES_MAX).await?)?)
        };
        timeout(limit, request).await.map_err(|_| RequestError::Timeout)?
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn delay_grows_to_its_limit_after_the_time_of_an_election() {
        assert!(retry_delay(QUICK_ATTEMPTS) <= RETRY_DELAY);
        assert!((RETRY_DELAY_MAX / 2..=RETRY_DELAY_MAX).contains(&retry_delay(u32::MAX)));
    }
}
