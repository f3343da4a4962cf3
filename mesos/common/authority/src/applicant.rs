//! The side of joining that makes a key, and gets a certificate for it.

mod exchange;

use std::io;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use exchange::Connection;
use mesos_auth::{Bundle, crypto};
use openssl::pkey::{PKey, Private};
use openssl::x509::X509;
use serde::{Deserialize, Serialize};

use crate::application::Claims;
use crate::authority::{PASSWORD, VALIDITY_DAYS, environment};
use crate::{
    Admission, Application, CertificateStatus, Cluster, InstallError, Kind, Token, certificates, files,
};

const JOINED: &str = "joined.json";
/// The CA that a token names, until the bundle is complete.
const PINNED_CA: &str = "ca.pem.pinned";

/// A member, or one that wants to be. Its methods need a Tokio runtime, and block briefly for small files.
#[derive(Clone, Debug)]
pub struct Applicant {
    /// The directory of its [`Bundle`].
    pub directory: PathBuf,
    /// What it is.
    pub kind: Kind,
    /// A daemon's hostname, if it has one, and its address.
    pub hosts: Vec<String>,
    /// A daemon's port, if it is known.
    pub port: Option<u16>,
}

/// What a member remembers of its admission.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Joined {
    /// Its name in the authority.
    pub name: String,
    /// `HOST:PORT` of the masters, starting with the one that has admitted it.
    pub masters: Vec<String>,
    /// `HOST:PORT` of the job servers that had joined by then, of the default principal or else of the first.
    #[serde(default)]
    pub job_servers: Vec<String>,
    /// How it finds the leading master.
    pub cluster: Cluster,
    /// The default user of an operator's tasks.
    pub user: Option<String>,
    /// The default role of a team's member.
    pub role: Option<String>,
    /// A revision of the policy that has it.
    pub revision: u64,
    /// The hosts that it has asked for.
    pub hosts: Vec<String>,
    /// The port that it has named.
    pub port: Option<u16>,
    /// The [digest](Token::digest) of its token. It has none if it was admitted as an owner of the master.
    pub token: Option<String>,
}

/// Why an applicant has no certificate.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum JoinError {
    /// A later attempt may succeed.
    #[error("the master at {address} does not respond: {reason}")]
    Unreachable {
        /// The master's address.
        address: String,
        /// What has happened instead.
        reason: String,
    },
    /// The secret was not sent.
    #[error(
        "the master at {address} has another authority than the token names: make a new token on that master"
    )]
    WrongAuthority {
        /// The master's address.
        address: String,
    },
    /// The secret was not sent.
    #[error("this is a token of the kind '{found}': make one with 'mesos security token {expected}'")]
    WrongKind {
        /// The applicant's kind.
        expected: Kind,
        /// The token's kind.
        found: Kind,
    },
    /// The master has said why.
    #[error("the master refuses: {0}")]
    Refused(String),
    /// A file cannot be read or written.
    #[error(transparent)]
    File(#[from] io::Error),
}

impl Joined {
    /// Reads the record in a bundle. One that was copied from an authority has none.
    ///
    /// # Errors
    ///
    /// Fails if the file is unreadable or invalid.
    pub fn read(directory: &Path) -> io::Result<Option<Self>> {
        let is_complete = [JOINED, Bundle::CERTIFICATE].iter().all(|name| directory.join(name).exists());
        is_complete.then(|| files::read_json(&directory.join(JOINED))).transpose()
    }

    /// Replaces the record in a bundle.
    ///
    /// # Errors
    ///
    /// Fails if the file cannot be written.
    pub fn write(&self, directory: &Path) -> io::Result<()> {
        files::write_json(&directory.join(JOINED), self)
    }
}

impl Applicant {
    /// Describes an operator or a framework.
    #[must_use]
    pub fn principal(directory: &Path, kind: Kind) -> Self {
        Self { directory: directory.to_owned(), kind, hosts: Vec::new(), port: None }
    }

    /// Joins with a token, and writes the bundle. It can be repeated, also with a token that works only once.
    ///
    /// # Errors
    ///
    /// See [`JoinError`].
    pub async fn join(&self, token: &Token) -> Result<Joined, JoinError> {
        if token.kind() != self.kind {
            return Err(JoinError::WrongKind { expected: self.kind, found: token.kind() });
        }
        let offered = Connection::unverified().authorities(token.address()).await?;
        let Some(ca) = offered.iter().find(|ca| token.names(ca)) else {
            return Err(JoinError::WrongAuthority { address: token.address().to_owned() });
        };
        let application = self.application(Some(token))?;
        let pinned = self.directory.join(PINNED_CA);
        files::write(&pinned, certificates::to_pem([ca])?)?;
        let admission = Connection::verified(&pinned, None)?.apply(token.address(), &application).await;
        stout::fs::remove_file(pinned)?;
        Ok(self.accept(&admission?, Some(token.digest()))?)
    }

    /// Joins without a token, at a master on this machine that the caller trusts, and whose owner it is.
    ///
    /// # Errors
    ///
    /// See [`JoinError`].
    pub async fn join_as_owner(&self, master: SocketAddr) -> Result<Joined, JoinError> {
        let (connection, address) = (Connection::plain(), master.to_string());
        connection.authorities(&address).await?;
        Ok(self.accept(&connection.apply(&address, &self.application(None)?).await?, None)?)
    }

    /// Returns whether a master on this machine has a CA that the bundle trusts.
    ///
    /// # Errors
    ///
    /// Fails if the master names no CA.
    pub async fn shares_authority_with(&self, master: SocketAddr) -> Result<bool, JoinError> {
        let (theirs, own) = (Connection::plain().authorities(&master.to_string()).await?, self.authorities());
        Ok(theirs.iter().any(|ca| own.contains(ca)))
    }

    /// Returns whether the bundle trusts the CA that a token names.
    #[must_use]
    pub fn is_in_cluster_of(&self, token: &Token) -> bool {
        self.authorities().iter().any(|ca| token.names(ca))
    }

    fn authorities(&self) -> Vec<X509> {
        let pem = files::read(&self.directory.join(Bundle::CA)).unwrap_or_default();
        X509::stack_from_pem(pem.as_bytes()).unwrap_or_default()
    }

    /// Returns whether half of the validity of an operator's or a framework's certificate is over.
    #[must_use]
    pub fn is_due(&self) -> bool {
        self.seconds_left()
            .is_some_and(|left| left < i64::from(VALIDITY_DAYS) * certificates::DAY_SECONDS / 2)
    }

    /// Returns the time until the bundle's certificate expires.
    #[must_use]
    pub fn seconds_left(&self) -> Option<i64> {
        let [certificate, authorities] =
            [Bundle::CERTIFICATE, Bundle::CA].map(|name| self.directory.join(name));
        CertificateStatus::read(&certificate, &authorities, None).ok().map(|status| status.seconds_left())
    }

    /// Gets a certificate for a member's key and its present hosts, from any master that it knows.
    ///
    /// # Errors
    ///
    /// See [`JoinError`].
    pub async fn refresh(&self) -> Result<Joined, JoinError> {
        let missing =
            || io::Error::other(format!("{} has not joined with a token", self.directory.display()));
        let joined = Joined::read(&self.directory)?.ok_or_else(missing)?;
        let revoked = self.directory.join(Bundle::REVOKED);
        let connection = Connection::verified(&self.directory.join(Bundle::CA), Some(&revoked))?;
        let application = self.application(None)?;
        let mut failure = None;
        for master in &joined.masters {
            match connection.apply(master, &application).await {
                Ok(admission) => return Ok(self.accept(&admission, joined.token)?),
                Err(error @ JoinError::Unreachable { .. }) => failure = failure.or(Some(error)),
                Err(error) => return Err(error),
            }
        }
        Err(failure.unwrap_or_else(|| missing().into()))
    }

    /// Returns a request for a certificate. The key and the password are stored first, so that a retry has the same.
    ///
    /// # Errors
    ///
    /// Fails if a file cannot be read or written.
    pub fn application(&self, token: Option<&Token>) -> io::Result<Application> {
        files::create_directory(&self.directory)?;
        let key = self.key()?;
        let password = (!self.kind.is_daemon()).then(|| self.secret(PASSWORD)).transpose()?;
        let claims = Claims {
            kind: self.kind,
            public_key: String::from_utf8(key.public_key_to_pem()?).map_err(io::Error::other)?,
            hosts: self.hosts.clone(),
            port: self.port,
            secret: token.map(Token::secret),
            password_sha256: password.map(|password| crypto::sha256(password.trim().as_bytes())),
        };
        Application::sign(&claims, &key)
    }

    fn key(&self) -> io::Result<PKey<Private>> {
        let path = self.directory.join(Bundle::KEY);
        if !path.exists() {
            files::write(&path, certificates::new_key()?.private_key_to_pem_pkcs8()?)?;
        }
        certificates::parse_key(&files::read(&path)?)
            .map_err(|_| io::Error::other(format!("{} is not a valid key", path.display())))
    }

    fn secret(&self, name: &str) -> io::Result<String> {
        let path = self.directory.join(name);
        if !path.exists() {
            files::write(&path, crypto::random_secret()?)?;
        }
        files::read(&path)
    }

    /// Writes the bundle. Its certificate comes last, because that marks it as complete.
    ///
    /// # Errors
    ///
    /// Fails if the certificate is not for the applicant's key, or a file cannot be written.
    pub fn accept(&self, admission: &Admission, token: Option<String>) -> io::Result<Joined> {
        let (certificate, issuers) = certificates::parse_chain(&admission.chain)?;
        if !certificate.public_key()?.public_eq(&*self.key()?) {
            return Err(io::Error::other("the master has sent a certificate for another key"));
        }
        certificates::verify_chain(
            &certificate,
            &issuers,
            &X509::stack_from_pem(admission.authorities.as_bytes())?,
        )?;
        match &admission.policy {
            Some(signed) => match signed.install(&self.directory) {
                // The daemon has a later policy of this authority.
                Ok(()) | Err(InstallError::Outdated { .. }) => {}
                Err(_) => signed.contents()?.write_all(signed, &self.directory)?,
            },
            None => files::write_trust(&self.directory, &admission.authorities, &admission.revoked)?,
        }
        let secrets =
            [(Bundle::MASTERS_KEY, &admission.masters_key), (Bundle::ZOOKEEPER, &admission.zookeeper_login)];
        for (name, secret) in secrets {
            secret.iter().try_for_each(|secret| files::write(&self.directory.join(name), secret))?;
        }
        match self.kind {
            Kind::Agent => drop(self.secret(Bundle::JWT_KEY)?),
            Kind::Framework => {
                files::write(
                    &self.directory.join("env"),
                    environment(&std::path::absolute(&self.directory)?),
                )?;
            }
            Kind::Master | Kind::JobServer | Kind::Operator => {}
        }
        // Only the first admission names the defaults of a principal.
        let earlier = Joined::read(&self.directory).ok().flatten().filter(|it| it.name == admission.name);
        let (user, role) = earlier.map(|it| (it.user, it.role)).unwrap_or_default();
        let joined = Joined {
            name: admission.name.clone(),
            masters: admission.masters.clone(),
            job_servers: admission.job_servers.clone(),
            cluster: admission.cluster.clone(),
            user: admission.user.clone().or(user),
            role: admission.role.clone().or(role),
            revision: admission.revision,
            hosts: self.hosts.clone(),
            port: self.port,
            token,
        };
        // A record that names hosts which the certificate lacks would keep the daemon from asking again.
        Joined { hosts: Vec::new(), ..joined.clone() }.write(&self.directory)?;
        files::write(&self.directory.join(Bundle::CERTIFICATE), &admission.chain)?;
        joined.write(&self.directory)?;
        Ok(joined)
    }
}
