//! What is done in a session with ZooKeeper.

use std::future::Future;
use std::time::Duration;

use libprocess::Clock;
use zookeeper_client::{Acl, Acls, Client, CreateMode, Error, OneshotWatcher, SessionState};

use super::member::{self, Member};
use crate::url::ZooKeeperUrl;

/// A group with more members is not what it should be; these are the oldest ones.
const MEMBERS_MAX: usize = 1000;

/// What has gone wrong.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Problem {
    /// Another try may help.
    Passing(String),
    /// No other try will help.
    Lasting(String),
}

impl Problem {
    fn new(attempt: &str, error: &Error) -> Self {
        let reason = format!("{attempt}: {error}");
        match error {
            Error::AuthFailed | Error::NoAuth | Error::InvalidAcl | Error::NoChildrenForEphemerals => {
                Self::Lasting(reason)
            }
            _ => Self::Passing(reason),
        }
    }
}

/// Opens a session.
pub(super) async fn connect(url: ZooKeeperUrl, timeout: Duration) -> Result<Client, Problem> {
    // What the oldest servers understand is enough, and later ones do, too.
    let connector = Client::connector().with_server_version(3, 4, 0).with_session_timeout(timeout);
    let connector = match url.credentials() {
        Some(credentials) => connector.with_auth("digest", credentials.as_bytes()),
        None => connector,
    };
    let servers = url.servers();
    let connected = connector.connect(&servers).await;
    connected.map_err(|error| match error {
        Error::Timeout | Error::NoHosts | Error::ConnectionLoss => {
            let wait = stout::duration::format(timeout);
            Problem::Passing(format!("no ZooKeeper server at {servers} has let us in within {wait}"))
        }
        error => Problem::new(&format!("no session with ZooKeeper at {servers}"), &error),
    })
}

/// Ready when the session is over, or ZooKeeper may have ended it because it has not heard from us.
///
/// The client takes a connection on which nothing comes for broken after two fifths of the session's timeout;
/// half of it is ours to find another server in. The rest is for whoever is late: nobody else may lead before we know.
pub(super) fn over(client: &Client, clock: Clock) -> impl Future<Output = String> + Send + use<> {
    let grace = client.session_timeout() / 2;
    let mut states = client.state_watcher();
    async move {
        let mut state = states.peek_state();
        loop {
            state = match state {
                SessionState::Disconnected => match clock.timeout(grace, states.changed()).await {
                    Some(state) => state,
                    None => return "the connection to ZooKeeper is lost for too long".to_owned(),
                },
                SessionState::Expired => return "the session with ZooKeeper has expired".to_owned(),
                state if state.is_terminated() => {
                    return format!("the session with ZooKeeper is over: {state}");
                }
                _ => states.changed().await,
            }
        }
    }
}

/// Waits until a closed session is known to be so.
pub(super) async fn closed(client: Client) {
    let mut states = client.state_watcher();
    drop(client);
    while !states.peek_state().is_terminated() {
        states.changed().await;
    }
}

/// Makes a member, and everything above it; gives its number and its path.
///
/// When the connection breaks meanwhile nobody knows whether there is one now: the session must end, so that there is
/// none.
pub(super) async fn enter(
    client: Client,
    url: ZooKeeperUrl,
    label: Option<String>,
    data: Vec<u8>,
) -> Result<(i64, String), Problem> {
    let attempt = || format!("failed to create a node in {}", url.path());
    let acls = make_group(&client, &url).await.map_err(|error| Problem::new(&attempt(), &error))?;
    let path = format!("{}/{}", url.path(), member::prefix(label.as_deref()));
    let options = CreateMode::EphemeralSequential.with_acls(Acls::new(&acls));
    let created = client.create(&path, &data, &options).await;
    let (_, sequence) = created.map_err(|error| Problem::new(&attempt(), &error))?;
    Ok((sequence.into_i64(), format!("{path}{sequence}")))
}

/// Makes the node of a group, and everything above it; gives who may do what with its nodes.
async fn make_group(client: &Client, url: &ZooKeeperUrl) -> Result<Vec<Acl>, Error> {
    let everybody = if url.credentials().is_some() { Acls::anyone_read() } else { Acls::anyone_all() };
    let creator = url.credentials().map(|_| Acls::creator_all());
    let acls: Vec<Acl> =
        everybody.iter().chain(creator.iter().flat_map(|acls| acls.iter())).cloned().collect();
    client.mkdir(url.path(), &CreateMode::Persistent.with_acls(Acls::new(&acls))).await?;
    Ok(acls)
}

/// The data of the node of a group, which the first who finds none sets.
pub(super) async fn name(client: Client, url: ZooKeeperUrl, proposal: String) -> Result<String, Problem> {
    let problem = |error| Problem::new(&format!("failed to name {}", url.path()), &error);
    make_group(&client, &url).await.map_err(problem)?;
    loop {
        let (name, stat) = again(|| client.get_data(url.path())).await.map_err(problem)?;
        if !name.is_empty() {
            return Ok(String::from_utf8_lossy(&name).into_owned());
        }
        match client.set_data(url.path(), proposal.as_bytes(), Some(stat.version)).await {
            Ok(_) | Err(Error::BadVersion | Error::ConnectionLoss) => {}
            Err(error) => return Err(problem(error)),
        }
    }
}

/// Looks whether a member is still there; the watcher tells when to look again.
pub(super) async fn stay(client: Client, path: String) -> Result<Option<OneshotWatcher>, Problem> {
    let found = again(|| client.check_and_watch_stat(&path)).await;
    let (stat, watcher) =
        found.map_err(|error| Problem::new(&format!("failed to look at {path}"), &error))?;
    Ok(stat.map(|_| watcher))
}

/// The members of a group, the oldest first; the watcher tells when to look again.
pub(super) async fn look(client: Client, path: String) -> Result<(Vec<Member>, OneshotWatcher), Problem> {
    let problem = |error| Problem::new(&format!("failed to read {path}"), &error);
    let (names, watcher) = loop {
        match again(|| client.list_and_watch_children(&path)).await {
            Err(Error::NoNode) => {}
            listed => break listed.map_err(problem)?,
        }
        // Nobody has ever joined.
        let (stat, watcher) = again(|| client.check_and_watch_stat(&path)).await.map_err(problem)?;
        if stat.is_none() {
            return Ok((Vec::new(), watcher));
        }
    };
    let mut found: Vec<_> =
        names.iter().filter_map(|name| member::parse(name).map(|parsed| (parsed, name))).collect();
    found.sort_by_key(|((_, sequence), _)| *sequence);
    let mut members = Vec::new();
    for ((label, sequence), name) in found.into_iter().take(MEMBERS_MAX) {
        match again(|| client.get_data(&format!("{path}/{name}"))).await {
            Ok((data, _)) => members.push(Member { label: label.map(str::to_owned), sequence, data }),
            // It left meanwhile, which the watcher tells, too.
            Err(Error::NoNode) => {}
            Err(error) => return Err(problem(error)),
        }
    }
    Ok((members, watcher))
}

/// Waits until it is time to look again.
///
/// A watcher panics when its session ends without a word, as it does with the runtime. It so has a task there, which ends,
/// too; and whoever looks again then finds out what is wrong.
pub(super) async fn changed(watcher: OneshotWatcher) {
    let _ = tokio::spawn(watcher.changed()).await;
}

/// Reads again as often as the connection breaks: the next try waits for another one, or the end of the session.
async fn again<T, F: Future<Output = Result<T, Error>>>(read: impl Fn() -> F) -> Result<T, Error> {
    loop {
        match read().await {
            Err(Error::ConnectionLoss) => {}
            read => return read,
        }
    }
}
