//! A connection to one etcd server, and its login.

use std::sync::Arc;

use libprocess_grpc::{CallOptions, Channel, Code, MetadataMap, Runtime, Status};
use tokio::sync::Mutex;

use super::messages::{Authenticate, Call};
use crate::store::StoreError;

/// Enough for a listing of a million entries.
const RESPONSE_BYTES_MAX: usize = 256 << 20;

/// How often a call is sent while its login turns out to be outdated. Each change of a user or role can cause that.
const SENDS_MAX: usize = 3;

/// etcd's clients identify its errors by their texts. This one shares its code with a temporary overload.
const NO_SPACE: &str = "etcdserver: mvcc: database space exceeded";

const NO_SPACE_FIX: &str = "etcd has reached its quota; run 'etcdctl compact REVISION', 'etcdctl defrag --cluster' \
     and 'etcdctl alarm disarm', and start etcd with --auto-compaction-retention to keep it from filling up again";

/// The address of a server.
pub(super) struct Endpoint {
    pub(super) url: String,
    /// Holds the settings for connections, and never connects itself.
    pub(super) template: Channel,
}

/// It connects with its first call.
pub(super) struct Connection {
    url: String,
    channel: Channel,
    credentials: Option<Authenticate>,
    /// Empty until the first call, and when etcd has refused the login. Locked during a login, which costs the server
    /// a password hash.
    login: Mutex<Option<Arc<Login>>>,
}

enum Login {
    /// There are no credentials, or etcd has authentication turned off. A client certificate may name the user.
    Anonymous,
    Token(String),
}

impl Login {
    /// Returns whether a new login may help against this status.
    fn is_outdated_by(&self, status: &Status) -> bool {
        match status.code() {
            // The token has expired, a user or role has changed, or authentication has been turned on or off.
            Code::Unauthenticated | Code::InvalidArgument => true,
            // Authentication has been turned on, and etcd has taken the certificate's name for the user.
            Code::PermissionDenied => matches!(self, Self::Anonymous),
            _ => false,
        }
    }

    fn metadata(&self) -> Result<MetadataMap, Status> {
        let invalid = |_| Status::internal("the login has returned a malformed token");
        let mut metadata = MetadataMap::new();
        // A server that is cut off from its leader then fails at once.
        metadata.insert("hasleader", "true".parse().map_err(invalid)?);
        if let Self::Token(token) = self {
            metadata.insert("token", token.parse().map_err(invalid)?);
        }
        Ok(metadata)
    }
}

impl Connection {
    pub(super) fn new(endpoint: &Endpoint, credentials: Option<Authenticate>) -> Self {
        // Unlike a clone, a configured channel has a connection of its own.
        let channel = endpoint.template.clone().configure(|settings| settings);
        Self { url: endpoint.url.clone(), channel, credentials, login: Mutex::default() }
    }

    pub(super) async fn call<C: Call>(
        &self,
        runtime: &Runtime,
        request: &C,
    ) -> Result<C::Response, StoreError> {
        self.call_as_user(runtime, request).await.map_err(|status| store_error(&self.url, &status))
    }

    async fn call_as_user<C: Call>(&self, runtime: &Runtime, request: &C) -> Result<C::Response, Status> {
        let mut sends = 0;
        loop {
            let login = self.login(runtime).await?;
            sends += 1;
            match self.send(runtime, &login, request).await {
                Err(status) if login.is_outdated_by(&status) && sends < SENDS_MAX => {
                    self.login.lock().await.take_if(|current| Arc::ptr_eq(current, &login));
                }
                outcome => return outcome,
            }
        }
    }

    async fn login(&self, runtime: &Runtime) -> Result<Arc<Login>, Status> {
        let mut current = self.login.lock().await;
        if let Some(login) = &*current {
            return Ok(Arc::clone(login));
        }
        let login = match &self.credentials {
            None => Login::Anonymous,
            Some(credentials) => match self.send(runtime, &Login::Anonymous, credentials).await {
                Ok(response) => Login::Token(response.token),
                // Authentication is off.
                Err(status) if status.code() == Code::FailedPrecondition => Login::Anonymous,
                Err(status) => return Err(status),
            },
        };
        Ok(Arc::clone(current.insert(Arc::new(login))))
    }

    async fn send<C: Call>(
        &self,
        runtime: &Runtime,
        login: &Login,
        request: &C,
    ) -> Result<C::Response, Status> {
        let options = CallOptions::default()
            .without_deadline()
            .fail_fast()
            .max_decoding_message_size(RESPONSE_BYTES_MAX)
            .metadata(login.metadata()?);
        let response = runtime.call(&self.channel, C::PATH, request.clone(), options).cancel_on_drop();
        response.await.unwrap_or_else(|_| Err(Status::unavailable("the node has shut down")))
    }
}

fn store_error(url: &str, status: &Status) -> StoreError {
    let text = format!("{url}: {}", status.message());
    match status.code() {
        Code::NotFound => StoreError::Expired,
        Code::ResourceExhausted if status.message() == NO_SPACE => {
            StoreError::Rejected(format!("{text}: {NO_SPACE_FIX}"))
        }
        Code::InvalidArgument | Code::PermissionDenied | Code::Unauthenticated | Code::OutOfRange => {
            StoreError::Rejected(text)
        }
        _ => StoreError::Unavailable(text),
    }
}
