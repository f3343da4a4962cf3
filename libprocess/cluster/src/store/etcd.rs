//! Leases in etcd, through the JSON gateway of its v3 API.

use std::fmt;
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use libprocess::Node;
use libprocess::http::header::{AUTHORIZATION, HeaderValue};
use libprocess::http::{Client, HeaderMap, Method};
use parking_lot::Mutex;
use serde_json::{Value, json};

use super::{Entry, Lease, LeaseStore, StoreError, StoreFuture, check_location};

const RESPONSE_BYTES_MAX: usize = 16 << 20;
const SLOW_RESPONSE: Duration = Duration::from_millis(300);

/// The gRPC status codes that the gateway reports.
const INVALID_ARGUMENT: u64 = 3;
const NOT_FOUND: u64 = 5;
const PERMISSION_DENIED: u64 = 7;
const FAILED_PRECONDITION: u64 = 9;
const UNAUTHENTICATED: u64 = 16;

/// A store in etcd 3.4 or later. Requires the `etcd` feature.
///
/// etcd rounds a TTL up to whole seconds, and has a minimum of about two.
#[derive(Clone)]
pub struct EtcdStore {
    endpoints: Vec<String>,
    /// Ends with `/`.
    prefix: String,
    client: Client,
    credentials: Option<(String, String)>,
    /// The index of the endpoint that has responded last.
    current: Arc<AtomicUsize>,
    token: Arc<Mutex<Option<HeaderValue>>>,
}

/// An error response, or a missing one.
struct Failure {
    code: Option<u64>,
    text: String,
}

impl From<Failure> for StoreError {
    fn from(Failure { code, text }: Failure) -> Self {
        match code {
            Some(NOT_FOUND) => Self::Expired,
            Some(INVALID_ARGUMENT | PERMISSION_DENIED | FAILED_PRECONDITION | UNAUTHENTICATED) => {
                Self::Rejected(text)
            }
            _ => Self::Unavailable(text),
        }
    }
}

/// Moves on to the next endpoint when dropped, which also covers the caller's timeout.
struct Attempt<'a> {
    current: &'a AtomicUsize,
    index: usize,
    has_response: bool,
}

impl Attempt<'_> {
    fn move_on(&self) {
        // This fails if a concurrent attempt has already moved on.
        let _ =
            self.current.compare_exchange(self.index, self.index + 1, Ordering::Relaxed, Ordering::Relaxed);
    }

    /// Waits for a response. If that is slow, later requests go to the next endpoint.
    async fn wait<T>(&self, response: impl Future<Output = T>) -> T {
        let mut response = pin!(response);
        if let Ok(response) = tokio::time::timeout(SLOW_RESPONSE, &mut response).await {
            return response;
        }
        self.move_on();
        response.await
    }
}

impl Drop for Attempt<'_> {
    fn drop(&mut self) {
        if !self.has_response {
            self.move_on();
        }
    }
}

impl EtcdStore {
    /// Creates a store whose keys start with `prefix`, such as `/bank`. Endpoints have the form `http://HOST:PORT` or
    /// `https://HOST:PORT`, and are tried in turn.
    ///
    /// # Errors
    ///
    /// Fails if an endpoint has another form, or the prefix is empty.
    pub fn new(
        endpoints: impl IntoIterator<Item = impl AsRef<str>>,
        prefix: &str,
    ) -> Result<Self, StoreError> {
        let endpoints: Vec<_> =
            endpoints.into_iter().map(|it| it.as_ref().trim().trim_end_matches('/').to_owned()).collect();
        let server_of =
            |url: &'_ String| url.strip_prefix("http://").or(url.strip_prefix("https://")).map(str::to_owned);
        let servers: Option<Vec<_>> = endpoints.iter().map(server_of).collect();
        let servers = servers.ok_or_else(|| {
            StoreError::InvalidUrl("an endpoint must start with http:// or https://".into())
        })?;
        check_location(&servers, prefix)?;
        Ok(Self {
            endpoints,
            prefix: format!("{}/", prefix.trim_end_matches('/')),
            client: Client::new(),
            credentials: None,
            current: Arc::default(),
            token: Arc::default(),
        })
    }

    /// Sets the HTTP client, for example one with a CA and a client certificate. That needs the `tls` feature of
    /// libprocess.
    #[must_use]
    pub fn client(self, client: Client) -> Self {
        Self { client, ..self }
    }

    /// Logs in as an etcd user, who needs read and write access to the prefix.
    #[must_use]
    pub fn credentials(self, user: &str, password: &str) -> Self {
        Self { credentials: Some((user.to_owned(), password.to_owned())), token: Arc::default(), ..self }
    }

    async fn call(&self, path: &str, body: &Value) -> Result<Value, Failure> {
        let Some((name, password)) = &self.credentials else { return self.post(path, None, body).await };
        let token = self.token.lock().clone();
        if token.is_some() {
            match self.post(path, token, body).await {
                // The token has expired, or a user or role has changed since it was issued.
                Err(Failure { code: Some(UNAUTHENTICATED | INVALID_ARGUMENT), .. }) => {}
                outcome => return outcome,
            }
        }
        let login =
            self.post("auth/authenticate", None, &json!({ "name": name, "password": password })).await?;
        let token = login["token"].as_str().and_then(|token| token.parse().ok());
        self.token.lock().clone_from(&token);
        self.post(path, token, body).await
    }

    async fn post(&self, path: &str, token: Option<HeaderValue>, body: &Value) -> Result<Value, Failure> {
        let mut attempt = Attempt {
            current: &self.current,
            index: self.current.load(Ordering::Relaxed),
            has_response: false,
        };
        let endpoint = &self.endpoints[attempt.index % self.endpoints.len()];
        let missing = |cause: &dyn fmt::Display| Failure { code: None, text: format!("{endpoint}: {cause}") };
        let headers = HeaderMap::from_iter(token.map(|token| (AUTHORIZATION, token)));
        let url = format!("{endpoint}/v3/{path}");
        let response = attempt.wait(self.client.request(Method::POST, &url, headers, body.to_string())).await;
        let response = response.map_err(|error| missing(&root_cause(&error)))?;
        let status = response.status;
        let bytes = response.bytes(RESPONSE_BYTES_MAX).await.map_err(|error| missing(&error))?;
        let value =
            serde_json::Deserializer::from_slice(&bytes).into_iter::<Value>().next().and_then(Result::ok);
        let value = value.ok_or_else(|| {
            missing(&format_args!("status {status}, and no response of etcd's JSON gateway"))
        })?;
        // A stream reports its error in a field.
        let error = Some(&value["error"]).filter(|error| error.is_object()).unwrap_or(&value);
        if status.is_success() && value["error"].is_null() {
            attempt.has_response = true;
            return Ok(value);
        }
        let code = error["code"].as_u64().or(error["grpc_code"].as_u64());
        attempt.has_response = code == Some(NOT_FOUND);
        Err(Failure {
            code,
            text: format!("{endpoint}: {}", error["message"].as_str().unwrap_or(status.as_str())),
        })
    }

    fn key(&self, name: &str) -> String {
        BASE64_STANDARD.encode(format!("{}{name}", self.prefix))
    }
}

fn root_cause<'a>(error: &'a (dyn std::error::Error + 'static)) -> &'a (dyn std::error::Error + 'static) {
    error.source().map_or(error, root_cause)
}

/// The gateway writes 64-bit integers as strings, and omits zero.
fn number(value: &Value) -> u64 {
    value.as_str().and_then(|text| text.parse().ok()).unwrap_or(0)
}

fn text(value: &Value) -> Option<String> {
    String::from_utf8(BASE64_STANDARD.decode(value.as_str()?).ok()?).ok()
}

impl LeaseStore for EtcdStore {
    fn grant<'a>(&'a self, _node: &'a Node, ttl: Duration) -> StoreFuture<'a, Arc<dyn Lease>> {
        Box::pin(async move {
            let granted = self
                .call("lease/grant", &json!({ "TTL": ttl.as_millis().div_ceil(1000).to_string() }))
                .await?;
            let (id, ttl) = (number(&granted["ID"]), Duration::from_secs(number(&granted["TTL"])));
            if id == 0 || ttl.is_zero() {
                return Err(StoreError::Unavailable("the response holds no lease".to_owned()));
            }
            Ok(Arc::new(EtcdLease { store: self.clone(), id, ttl }) as _)
        })
    }
}

struct EtcdLease {
    store: EtcdStore,
    id: u64,
    ttl: Duration,
}

impl EtcdLease {
    /// Applies `operation` if the key was created at this revision. That of a missing key is 0.
    async fn change(&self, key: &str, revision: u64, operation: Value) -> Result<(), StoreError> {
        let condition = json!({ "key": key, "target": "CREATE", "result": "EQUAL", "create_revision": revision.to_string() });
        self.store.call("kv/txn", &json!({ "compare": [condition], "success": [operation] })).await?;
        Ok(())
    }
}

impl Lease for EtcdLease {
    fn id(&self) -> u64 {
        self.id
    }

    fn ttl(&self) -> Duration {
        self.ttl
    }

    fn renew(&self) -> StoreFuture<'_, ()> {
        Box::pin(async {
            let renewed = self.store.call("lease/keepalive", &json!({ "ID": self.id.to_string() })).await?;
            if number(&renewed["result"]["TTL"]) == 0 { Err(StoreError::Expired) } else { Ok(()) }
        })
    }

    fn create<'a>(&'a self, name: &'a str, value: &'a str) -> StoreFuture<'a, ()> {
        Box::pin(async move {
            let key = self.store.key(name);
            let put =
                json!({ "key": key, "value": BASE64_STANDARD.encode(value), "lease": self.id.to_string() });
            self.change(&key, 0, json!({ "request_put": put })).await
        })
    }

    fn remove<'a>(&'a self, name: &'a str, revision: u64) -> StoreFuture<'a, ()> {
        Box::pin(async move {
            let key = self.store.key(name);
            self.change(&key, revision, json!({ "request_delete_range": { "key": key } })).await
        })
    }

    fn list(&self) -> StoreFuture<'_, Vec<Entry>> {
        Box::pin(async {
            let range = json!({ "key": self.store.key(""), "range_end": self.store.key("\u{7f}") });
            let found = self.store.call("kv/range", &range).await?;
            let entry = |pair: &Value| {
                let name = text(&pair["key"])?.strip_prefix(&self.store.prefix)?.to_owned();
                let value = text(&pair["value"]).unwrap_or_default();
                let entry = Entry {
                    name,
                    value,
                    lease: number(&pair["lease"]),
                    revision: number(&pair["create_revision"]),
                };
                // Another cluster may have a longer prefix.
                Some(entry).filter(|entry| !entry.name.contains('/'))
            };
            Ok(found["kvs"].as_array().into_iter().flatten().filter_map(entry).collect())
        })
    }

    fn revoke(&self) -> StoreFuture<'_, ()> {
        Box::pin(async {
            match self.store.call("lease/revoke", &json!({ "ID": self.id.to_string() })).await {
                Ok(_) | Err(Failure { code: Some(NOT_FOUND), .. }) => Ok(()),
                Err(failure) => Err(failure.into()),
            }
        })
    }
}

impl fmt::Debug for EtcdStore {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("EtcdStore")
            .field("endpoints", &self.endpoints)
            .field("prefix", &self.prefix)
            .finish_non_exhaustive()
    }
}
