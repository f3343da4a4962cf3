//! Operations on a ZooKeeper session.

use std::future::{Future, poll_fn};
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::Poll;
use std::time::Duration;

use libprocess::Clock;
use zookeeper_client::{Acl, Acls, Client, CreateMode, Error, OneshotWatcher, SessionState};

use super::member::{self, Member};
use crate::url::ZooKeeperUrl;

/// Limit on the number of members read. A larger group is abnormal, and only its oldest members are returned.
const MEMBERS_MAX: usize = 1000;

/// An error from a ZooKeeper operation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum SessionError {
    /// A retry may succeed.
    Transient(String),
    /// Retrying cannot succeed.
    Permanent(String),
}

impl SessionError {
    fn new(attempt: &str, error: &Error) -> Self {
        let reason = format!("{attempt}: {error}");
        match error {
            Error::AuthFailed | Error::NoAuth | Error::InvalidAcl | Error::NoChildrenForEphemerals => {
                Self::Permanent(reason)
            }
            _ => Self::Transient(reason),
        }
    }

    /// Like [`new`](Self::new), for an operation that depends on the login in a URL.
    fn of_login(attempt: &str, error: &Error, url: &ZooKeeperUrl) -> Self {
        let advice = match error {
            Error::AuthFailed | Error::InvalidAcl if url.uses_sasl => {
                "ZooKeeper has not accepted the SASL login: check the password, that its JAAS file has a Server section \
                 with DigestLoginModule, and that version 3.9.6 or later runs with -Dzookeeper.fips-mode=false"
            }
            Error::NoAuth if url.uses_sasl => {
                "the znodes belong to another identity, such as the same login without SASL: give the SASL user all \
                 permissions with 'setAcl -R', as under 'SASL and TLS' in high-availability.md"
            }
            _ => return Self::new(attempt, error),
        };
        Self::Permanent(format!("{attempt}: {error}; {advice}"))
    }
}

/// Repeats a list of servers so that the client retries often throughout a session timeout.
///
/// The client doubles its delay after each pass through the list, without a limit, so it would sleep through
/// most of a session. Within a pass, the delay grows by only 50 ms per entry.
fn repeated(servers: &str, timeout: Duration) -> String {
    let entries = usize::try_from(timeout.as_millis() / 25).unwrap_or(usize::MAX).isqrt().clamp(10, 100);
    vec![servers; entries.div_ceil(servers.split(',').count())].join(",")
}

/// Starts the client's reactor if it can start. The client would do that later, and panic if it then got no thread or
/// too few file descriptors.
fn start_reactor() -> std::io::Result<()> {
    static IS_STARTED: AtomicBool = AtomicBool::new(false);
    if !IS_STARTED.load(Ordering::Relaxed) {
        let _ = std::thread::Builder::new().spawn(|| ())?.join();
        drop([std::io::pipe()?, std::io::pipe()?, std::io::pipe()?]);
        let timer = std::pin::pin!(async_io::Timer::after(Duration::from_secs(1)));
        let _ = timer.poll(&mut std::task::Context::from_waker(std::task::Waker::noop()));
        IS_STARTED.store(true, Ordering::Relaxed);
    }
    Ok(())
}

/// Opens a session. A session with members detects and repairs a broken connection sooner, which puts more
/// load on the servers.
pub(super) async fn connect(
    url: ZooKeeperUrl,
    timeout: Duration,
    has_members: bool,
) -> Result<Client, SessionError> {
    start_reactor()
        .map_err(|error| SessionError::Transient(format!("failed to start the ZooKeeper client: {error}")))?;
    // The oldest supported protocol version is sufficient, and newer servers accept it too.
    let connector = Client::connector().with_server_version(3, 4, 0).with_session_timeout(timeout);
    let connector = match url.credentials() {
        Some(credentials) if url.uses_sasl => {
            let (user, password) = credentials.split_once(':').unwrap_or((credentials, ""));
            connector
                .with_sasl(zookeeper_client::SaslOptions::digest_md5(user.to_owned(), password.to_owned()))
        }
        Some(credentials) => connector.with_auth("digest", credentials.as_bytes()),
        None => connector,
    };
    let servers = url.servers();
    let connected = if has_members {
        let silence_max = (timeout / 5).max(Duration::from_secs(2)).min(timeout * 2 / 5);
        connector.with_connection_timeout(silence_max).connect(&repeated(&servers, timeout)).await
    } else {
        connector.connect(&servers).await
    };
    connected.map_err(|error| match error {
        Error::Timeout | Error::NoHosts | Error::ConnectionLoss => {
            let wait = stout::duration::format(timeout);
            SessionError::Transient(format!(
                "failed to connect to a ZooKeeper server at {servers} within {wait}"
            ))
        }
        error => {
            SessionError::of_login(&format!("failed to open a ZooKeeper session at {servers}"), &error, &url)
        }
    })
}

/// The reason for abandoning a session that may have expired.
pub(super) const TIMED_OUT: &str = "timed out reconnecting to ZooKeeper";

/// Returns whether the ensemble's leader, which expires sessions, responded. A server that is cut off from it
/// would still respond to a read.
pub(super) async fn heartbeat(client: Client) -> Result<bool, SessionError> {
    Ok(client.sync("/").await.is_ok())
}

/// Completes when the session has ended, or when the connection has been down for a session timeout.
pub(super) fn expired(client: &Client, clock: Clock) -> impl Future<Output = String> + Send + use<> {
    let grace = client.session_timeout();
    let mut states = client.state_watcher();
    async move {
        let mut state = states.peek_state();
        loop {
            state = match state {
                SessionState::Disconnected => match clock.timeout(grace, states.changed()).await {
                    Some(state) => state,
                    None => return TIMED_OUT.to_owned(),
                },
                SessionState::Expired => return "the ZooKeeper session expired".to_owned(),
                state if state.is_terminated() => {
                    return format!("the ZooKeeper session ended: {state}");
                }
                _ => states.changed().await,
            }
        }
    }
}

/// Closes the session and waits until it has terminated.
pub(super) async fn closed(client: Client) {
    let mut states = client.state_watcher();
    drop(client);
    while !states.peek_state().is_terminated() {
        states.changed().await;
    }
}

/// Creates a member node and its ancestors. Returns the node's sequence number and path.
///
/// If the connection breaks during the request, the node may or may not exist. The caller must then end the
/// session, which removes it.
pub(super) async fn create_member(
    client: Client,
    url: ZooKeeperUrl,
    label: Option<String>,
    data: Vec<u8>,
) -> Result<(i64, String), SessionError> {
    let problem =
        |error| SessionError::of_login(&format!("failed to create a node in {}", url.path()), &error, &url);
    let acls = make_group(&client, &url).await.map_err(problem)?;
    let path = format!("{}/{}", url.path(), member::prefix(label.as_deref()));
    let options = CreateMode::EphemeralSequential.with_acls(Acls::new(&acls));
    let created = client.create(&path, &data, &options).await;
    let (_, sequence) = created.map_err(problem)?;
    Ok((sequence.into_i64(), format!("{path}{sequence}")))
}

/// Creates the group's node and its ancestors. Returns the ACLs for the group's nodes.
async fn make_group(client: &Client, url: &ZooKeeperUrl) -> Result<Vec<Acl>, Error> {
    let everybody = if url.credentials().is_some() { Acls::anyone_read() } else { Acls::anyone_all() };
    let creator = url.credentials().map(|_| Acls::creator_all());
    let acls: Vec<Acl> =
        everybody.iter().chain(creator.iter().flat_map(|acls| acls.iter())).cloned().collect();
    // Creating an existing node fails if its parent is read-only.
    if retry_read(|| client.check_stat(url.path())).await?.is_none() {
        client.mkdir(url.path(), &CreateMode::Persistent.with_acls(Acls::new(&acls))).await?;
    }
    Ok(acls)
}

/// Returns the data of the group's node, first setting it to `proposal` if it is empty. The first writer
/// wins.
pub(super) async fn name(
    client: Client,
    url: ZooKeeperUrl,
    proposal: String,
) -> Result<String, SessionError> {
    let problem = |error| SessionError::of_login(&format!("failed to name {}", url.path()), &error, &url);
    make_group(&client, &url).await.map_err(problem)?;
    loop {
        let (name, stat) = retry_read(|| client.get_data(url.path())).await.map_err(problem)?;
        if !name.is_empty() {
            return Ok(String::from_utf8_lossy(&name).into_owned());
        }
        match client.set_data(url.path(), proposal.as_bytes(), Some(stat.version)).await {
            Ok(_) | Err(Error::BadVersion | Error::ConnectionLoss) => {}
            Err(error) => return Err(problem(error)),
        }
    }
}

/// Checks whether a member node still exists. If so, returns a watcher that fires when it changes.
pub(super) async fn watch_member(
    client: Client,
    path: String,
) -> Result<Option<OneshotWatcher>, SessionError> {
    let found = retry_read(|| client.check_and_watch_stat(&path)).await;
    let (stat, watcher) =
        found.map_err(|error| SessionError::new(&format!("failed to check {path}"), &error))?;
    Ok(stat.map(|_| watcher))
}

/// Returns the members of a group, oldest first, and a watcher that fires when they change.
pub(super) async fn list_members(
    client: Client,
    path: String,
) -> Result<(Vec<Member>, OneshotWatcher), SessionError> {
    let problem = |error| SessionError::new(&format!("failed to read {path}"), &error);
    let (names, watcher) = loop {
        match retry_read(|| client.list_and_watch_children(&path)).await {
            Err(Error::NoNode) => {}
            listed => break listed.map_err(problem)?,
        }
        // The group's node does not exist until the first member joins.
        let (stat, watcher) = retry_read(|| client.check_and_watch_stat(&path)).await.map_err(problem)?;
        if stat.is_none() {
            return Ok((Vec::new(), watcher));
        }
    };
    let mut found: Vec<_> =
        names.iter().filter_map(|name| member::parse(name).map(|parsed| (parsed, name))).collect();
    found.sort_by_key(|((_, sequence), _)| *sequence);
    let mut members = Vec::new();
    for ((label, sequence), name) in found.into_iter().take(MEMBERS_MAX) {
        match retry_read(|| client.get_data(&format!("{path}/{name}"))).await {
            Ok((data, _)) => members.push(Member { label: label.map(str::to_owned), sequence, data }),
            // The member left in the meantime, which also fires the watcher.
            Err(Error::NoNode) => {}
            Err(error) => return Err(problem(error)),
        }
    }
    Ok((members, watcher))
}

/// Waits for a watcher to fire.
///
/// A watcher panics if it is polled after its session was dropped, as happens at runtime shutdown. It is therefore
/// polled only once, in a task that nothing else wakes. The caller's next read reports any error.
pub(super) async fn changed(watcher: OneshotWatcher) {
    let (mut event, mut is_woken) = (Box::pin(watcher.changed()), false);
    let woken = poll_fn(move |cx| {
        if std::mem::replace(&mut is_woken, true) {
            Poll::Ready(())
        } else {
            event.as_mut().poll(cx).map(drop)
        }
    });
    let _ = tokio::spawn(woken).await;
}

/// Retries a read after each connection loss. A retry blocks until the client reconnects or the session ends.
async fn retry_read<T, F: Future<Output = Result<T, Error>>>(read: impl Fn() -> F) -> Result<T, Error> {
    loop {
        match read().await {
            Err(Error::ConnectionLoss) => {}
            read => return read,
        }
    }
}
