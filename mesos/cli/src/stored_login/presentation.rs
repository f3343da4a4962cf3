//! Shows each new token to the daemons that a command uses. A daemon keeps a user's streams open until the last token
//! that it has seen expires.

use std::collections::BTreeSet;
use std::sync::Once;
use std::time::Duration;

use libprocess::http::header::{AUTHORIZATION, CONTENT_TYPE, HeaderValue};
use libprocess::http::{Client, HeaderMap, Method, StatusCode};
use mesos_api::media::JSON;
use mesos_scheduler::Token;
use parking_lot::Mutex;
use tokio::time::{sleep, timeout};

use super::lifetime::Lifetime;
use super::{CHECK_INTERVAL, RETRY_INTERVAL};
use crate::output::note;

/// A call that masters and agents authenticate, and that needs no permission.
const CALL: &str = r#"{"type":"GET_HEALTH"}"#;
const TIMEOUT: Duration = Duration::from_secs(10);
/// The time after which a daemon rejects an expired token.
const LEEWAY: Duration = Duration::from_secs(30);

/// The URLs to which tokens are presented.
static DAEMONS: Mutex<BTreeSet<String>> = Mutex::new(BTreeSet::new());

/// Presents the successors of a token to the v1 API at `url`, for as long as the command runs. If there is none, says
/// why its streams end, because a daemon cannot add a reason to a response that it cuts off.
pub(crate) fn keep_presenting(client: &Client, url: String, token: &Token) {
    static EXPIRY: Once = Once::new();
    EXPIRY.call_once(|| drop(tokio::spawn(report_expiry(token.clone()))));
    if matches!(token, Token::File(_)) && DAEMONS.lock().insert(url.clone()) {
        tokio::spawn(present_changes(client.clone(), url, token.clone(), token.authorization().ok()));
    }
}

async fn present_changes(client: Client, url: String, token: Token, mut presented: Option<HeaderValue>) {
    loop {
        sleep(CHECK_INTERVAL).await;
        let Some(current) = token.authorization().ok().filter(|it| presented.as_ref() != Some(it)) else {
            continue;
        };
        let headers = HeaderMap::from_iter([
            (AUTHORIZATION, current.clone()),
            (CONTENT_TYPE, HeaderValue::from_static(JSON)),
        ]);
        match timeout(TIMEOUT, client.request(Method::POST, &url, headers, CALL)).await {
            // A token is rejected while the daemon cannot fetch its key.
            Ok(Ok(response))
                if response.status != StatusCode::UNAUTHORIZED && !response.status.is_server_error() =>
            {
                presented = Some(current);
            }
            _ => sleep(RETRY_INTERVAL).await,
        }
    }
}

async fn report_expiry(token: Token) {
    loop {
        sleep(CHECK_INTERVAL).await;
        if Lifetime::of(&token).is_some_and(|lifetime| lifetime.left.is_zero()) {
            break;
        }
    }
    note(&format!(
        "warning: the token has expired; without a new one, the daemons end this command's streams within {}",
        stout::duration::format(LEEWAY)
    ));
}
