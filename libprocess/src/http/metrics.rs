//! The handlers of the built-in pages `/metrics` and `/metrics/snapshot`, for serving them elsewhere.

mod prometheus;

use std::collections::BTreeMap;
use std::time::Duration;

use libprocess_stout::duration;
pub use prometheus::text;

use crate::http::{Reply, Request, Response};
use crate::metrics::Metrics;

/// Responds with a JSON object that maps the names of all metrics to their values.
///
/// The query parameter `timeout=DURATION` limits the wait for gauges, and `jsonp=NAME` selects JSONP.
/// Requests over the rate limit are delayed rather than rejected, and all waiting requests share one
/// snapshot.
pub fn snapshot(metrics: &Metrics, request: Request) -> Reply {
    let timeout = match timeout(&request) {
        Ok(timeout) => timeout,
        Err(rejection) => return rejection.into(),
    };
    let metrics = metrics.clone();
    Reply::later(async move {
        let (_, numbers) = metrics.page(timeout).await;
        let json = to_json(&numbers);
        Response::jsonp(json, request.query.get("jsonp"))
    })
}

/// Parses the request's `timeout` parameter, if present.
///
/// # Errors
///
/// Returns a 400 response if the parameter is not a duration.
fn timeout(request: &Request) -> Result<Option<Duration>, Response> {
    let asked = request.query.get("timeout").map(duration::parse).transpose();
    asked.map_err(|error| Response::bad_request(format!("Invalid timeout parameter: {error}")))
}

/// Serializes a snapshot as a JSON object. Every number has a decimal point or an exponent.
fn to_json(snapshot: &BTreeMap<String, f64>) -> String {
    let finite = snapshot.iter().filter(|(_, value)| value.is_finite());
    let object: serde_json::Map<_, _> =
        finite.map(|(name, value)| (name.clone(), serde_json::Value::from(*value))).collect();
    serde_json::Value::Object(object).to_string()
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;
    use std::sync::atomic::{AtomicUsize, Ordering};

    use futures::FutureExt;
    use futures::future::join_all;
    use libprocess_stout::Time;

    use super::*;
    use crate::Clock;
    use crate::sync::Rate;

    async fn ask(metrics: &Metrics, target: &str) -> (u16, String) {
        let response = snapshot(metrics, Request::get(target)).response().await;
        let body = response.body.full().unwrap_or_default();
        (response.status.as_u16(), String::from_utf8(body.to_vec()).unwrap())
    }

    #[tokio::test]
    async fn snapshot_is_json_with_floats() {
        let metrics = Metrics::with_rate(Clock::system(), None);
        let counter = metrics.counter("master/\"launches\"").unwrap();
        counter.add(3);
        let (status, body) = ask(&metrics, "/metrics/snapshot?timeout=1secs").await;
        assert_eq!(status, 200);
        assert!(body.contains(r#""master/\"launches\"":3.0"#), "{body}");
        let (_, body) = ask(&metrics, "/metrics/snapshot?jsonp=show").await;
        assert!(body.starts_with("show({") && body.ends_with("});"), "{body}");
    }

    #[tokio::test]
    async fn waiting_requests_share_one_snapshot() {
        let clock = Clock::paused(Time::EPOCH);
        let rate = Rate { permits: 1, per: Duration::from_secs(1) };
        let metrics = Metrics::with_rate(clock.clone(), Some(rate));
        let taken = Arc::new(AtomicUsize::new(0));
        let counts = Arc::clone(&taken);
        let _gauge =
            metrics.pull("taken", move || 1.0 + counts.fetch_add(1, Ordering::Relaxed) as f64).unwrap();
        assert!(ask(&metrics, "/").await.1.contains(r#""taken":1.0"#));
        // Some requests are canceled, as when clients time out.
        drop((0..100).map(|_| ask(&metrics, "/").boxed().now_or_never()).collect::<Vec<_>>());
        let waiting = join_all((0..100).map(|_| ask(&metrics, "/")));
        let (responses, ()) = tokio::join!(waiting, clock.advance(Duration::from_secs(1)));
        assert!(responses.iter().all(|(_, body)| body.contains(r#""taken":2.0"#)), "{responses:?}");
        assert_eq!(taken.load(Ordering::Relaxed), 2);
    }

    #[tokio::test]
    async fn timeout_must_be_a_duration() {
        let metrics = Metrics::with_rate(Clock::paused(Time::EPOCH), None);
        let (status, body) = ask(&metrics, "/metrics/snapshot?timeout=soon").await;
        assert_eq!(status, 400);
        assert!(body.contains("soon"), "{body}");
    }
}
