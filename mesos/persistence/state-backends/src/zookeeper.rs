//! Variables in ZooKeeper, one node each.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use libprocess::{Future, Node, Pid, Process};
use mesos_state::{Storage, Variable, Version};
use tracing::warn;
use zookeeper_client::{Acl, Acls, Client, CreateMode, Error};

use crate::entry;

/// ZooKeeper closes the connection on a request of 1 MiB. This leaves room for its headers.
const REQUEST_BYTES_MAX: usize = (1 << 20) - 256;
const RETRY_DELAY: Duration = Duration::from_millis(200);

/// The location of a [`ZooKeeperStorage`].
#[derive(Clone)]
pub struct ZooKeeperOptions {
    /// The servers, as `host:port,host:port`.
    pub servers: String,
    /// The session timeout.
    pub session_timeout: Duration,
    /// The parent of the variables' nodes.
    pub path: String,
    /// An authentication scheme and its credentials. Others can then read new nodes, but not change them.
    pub authentication: Option<(String, Vec<u8>)>,
}

/// A storage in ZooKeeper. Operations run in order, and wait while there is no connection.
pub struct ZooKeeperStorage {
    session: Pid<Session>,
    path: String,
    acls: Arc<[Acl]>,
}

struct Session {
    options: ZooKeeperOptions,
    client: Option<Client>,
}

impl Process for Session {}

impl Session {
    async fn client(&mut self) -> Result<Client, Error> {
        if let Some(client) = self.client.clone().filter(|it| !it.state().is_terminated()) {
            return Ok(client);
        }
        let mut connector = Client::connector()
            .with_server_version(3, 4, 0)
            .with_session_timeout(self.options.session_timeout);
        if let Some((scheme, credentials)) = &self.options.authentication {
            connector = connector.with_auth(scheme, credentials);
        }
        Ok(self.client.insert(connector.connect(&self.options.servers).await?).clone())
    }
}

impl ZooKeeperStorage {
    /// Creates a storage, which connects on its first use.
    pub fn new(node: &Node, options: ZooKeeperOptions) -> Self {
        let acls = match options.authentication {
            Some(_) => [&*Acls::anyone_read(), &*Acls::creator_all()].concat(),
            None => Acls::anyone_all().to_vec(),
        };
        let path = options.path.trim_end_matches('/').to_owned();
        Self { session: node.spawn(Session { options, client: None }), path, acls: acls.into() }
    }

    fn path_of(&self, name: &str) -> String {
        format!("{}/{name}", self.path)
    }

    /// Repeats an operation on a node until it is not interrupted by a connection failure.
    fn run<T, F>(
        &self,
        path: String,
        operation: impl Fn(Client, String) -> F + Send + Sync + 'static,
    ) -> Future<T>
    where
        T: Send + 'static,
        F: std::future::Future<Output = Result<T, Error>> + Send,
    {
        let done = self.session.ask_async(async move |session, cx| {
            loop {
                match async { operation(session.client().await?, path.clone()).await }.await {
                    Err(error) if is_transient(&error) => {
                        warn!(path, %error, "ZooKeeper is unavailable; retrying")
                    }
                    result => return result.map_err(|error| format!("ZooKeeper node '{path}': {error}")),
                }
                let _ = cx.node().clock().sleep(RETRY_DELAY).await;
            }
        });
        done.and_then(|result| result.map_or_else(Future::failed, Future::ready))
    }
}

impl Drop for ZooKeeperStorage {
    fn drop(&mut self) {
        self.session.terminate_after_queued();
    }
}

fn is_transient(error: &Error) -> bool {
    matches!(
        error,
        Error::ConnectionLoss
            | Error::SessionExpired
            | Error::SessionMoved
            | Error::ClientClosed
            | Error::Timeout
            | Error::NoHosts
            | Error::Custom(_)
    )
}

/// Returns the version of a stored variable, and that of its node.
async fn versions(client: &Client, path: &str) -> Result<Option<(Version, i32)>, Error> {
    match client.get_data(path).await {
        Ok((bytes, stat)) => {
            Ok(Some((entry::decode(path, &bytes).map_err(Error::UnexpectedError)?.version(), stat.version)))
        }
        Err(Error::NoNode) => Ok(None),
        Err(error) => Err(error),
    }
}

/// Returns whether a write succeeded, as opposed to losing a race.
fn was_applied<T>(result: Result<T, Error>) -> Result<bool, Error> {
    match result {
        Ok(_) => Ok(true),
        Err(Error::BadVersion | Error::NodeExists | Error::NoNode) => Ok(false),
        Err(error) => Err(error),
    }
}

async fn create(client: &Client, path: &str, data: &[u8], acls: &[Acl]) -> Result<bool, Error> {
    let options = CreateMode::Persistent.with_acls(Acls::new(acls));
    let parent = path.rsplit_once('/').map_or("", |(parent, _)| parent);
    if !parent.is_empty() && client.check_stat(parent).await?.is_none() {
        client.mkdir(parent, &options).await?;
    }
    was_applied(client.create(path, data, &options).await)
}

impl Storage for ZooKeeperStorage {
    fn get(&self, name: &str) -> Future<Option<Variable>> {
        let stored = self.run(self.path_of(name), async |client, path| match client.get_data(&path).await {
            Err(Error::NoNode) => Ok(None),
            result => result.map(|(bytes, _)| Some(bytes)),
        });
        let name = name.to_owned();
        stored.and_then(move |bytes| {
            bytes.map(|it| entry::decode(&name, &it)).transpose().map_or_else(Future::failed, Future::ready)
        })
    }

    fn set(&self, variable: Variable, replaced: Version) -> Future<bool> {
        let (path, data) = (self.path_of(variable.name()), Arc::new(entry::encode(&variable)));
        if path.len() + data.len() > REQUEST_BYTES_MAX {
            return Future::failed(format!(
                "variable '{}' exceeds ZooKeeper's limit of 1 MiB",
                variable.name()
            ));
        }
        let (acls, new) = (Arc::clone(&self.acls), variable.version());
        self.run(path, move |client, path| {
            let (data, acls) = (Arc::clone(&data), Arc::clone(&acls));
            async move {
                match versions(&client, &path).await? {
                    None => create(&client, &path, &data, &acls).await,
                    Some((stored, node)) if stored == replaced => {
                        was_applied(client.set_data(&path, &data, Some(node)).await)
                    }
                    // An earlier attempt may have succeeded without a response.
                    Some((stored, _)) => Ok(stored == new),
                }
            }
        })
    }

    fn expunge(&self, variable: Variable) -> Future<bool> {
        let version = variable.version();
        self.run(self.path_of(variable.name()), move |client, path| async move {
            match versions(&client, &path).await? {
                Some((stored, node)) if stored == version => {
                    was_applied(client.delete(&path, Some(node)).await)
                }
                _ => Ok(false),
            }
        })
    }

    fn names(&self) -> Future<BTreeSet<String>> {
        let path = if self.path.is_empty() { "/" } else { &self.path };
        self.run(path.to_owned(), async |client, path| {
            Ok(client.list_children(&path).await?.into_iter().collect())
        })
    }
}
