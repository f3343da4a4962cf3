//! The tokens that an authority has made. It stores only their hashes.

use std::io::{self, Error};
use std::time::Duration;

use mesos_auth::Role;
use serde::{Deserialize, Serialize};

use super::{Authority, Grants, Member};
use crate::token::is_address;
use crate::{Kind, Token, certificates, files};

pub(super) const FILE: &str = "tokens.json";
/// The principal of job servers, unless their token names another.
pub(super) const JOB_SERVERS: &str = "jobs";
const DEFAULT_USER: &str = "nobody";
const ID_LENGTH: usize = 8;
/// How long a token is kept after its expiry, so that its user learns why it fails.
const RETENTION_SECONDS: i64 = 7 * certificates::DAY_SECONDS;

/// What a token allows.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Invitation {
    /// What its holder becomes.
    pub kind: Kind,
    /// The name of an operator or a framework, or the principal of a job server.
    pub name: Option<String>,
    /// The comma-separated hosts of a framework with a v0 driver.
    pub hosts: Option<String>,
    /// The permissions of a new principal. Without users, the first operator gets all, and any other `nobody`.
    pub grants: Grants,
    /// A team, whose permissions replace `grants`.
    pub team: Option<String>,
    /// The time until it expires.
    pub validity: Duration,
    /// How many members can join with it, if that is limited. For an operator or a framework it is always one.
    pub uses: Option<u32>,
    /// `HOST:PORT` at which applicants reach the master, if that is not the address that it advertises.
    pub address: Option<String>,
}

impl Invitation {
    /// Returns an invitation for a day. Only one for agents works more than once, because each other kind of member can
    /// take over the cluster or acts under a name.
    #[must_use]
    pub fn new(kind: Kind) -> Self {
        Self {
            kind,
            name: None,
            hosts: None,
            grants: Grants::default(),
            team: None,
            validity: Duration::from_hours(24),
            uses: (kind != Kind::Agent).then_some(1),
            address: None,
        }
    }

    /// Returns the operator, the framework or the principal of job servers that it names.
    pub(super) fn principal(&self) -> Result<Member, String> {
        let name = self.name.as_deref().or((self.kind == Kind::JobServer).then_some(JOB_SERVERS));
        let name = name.ok_or_else(|| format!("a token of the kind '{}' needs a name", self.kind))?;
        let mut member = Member::principal(self.kind.role(), name, self.hosts.as_deref())?;
        member.serves_operators = self.kind == Kind::JobServer;
        Ok(member)
    }

    /// Returns the permissions of its principal, with the defaults.
    pub(super) fn grants_of(&self, name: &str) -> Grants {
        let mut grants = self.grants.clone();
        if grants.users.is_empty() && !grants.any_user {
            grants.users.push(DEFAULT_USER.to_owned());
        }
        if grants.roles.is_empty() {
            grants.roles = vec!["*".to_owned(), name.to_owned()];
        }
        grants
    }
}

/// A token that can still be used.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct Pending {
    /// The start of its [digest](Token::digest).
    pub id: String,
    /// What its holder becomes.
    pub kind: Kind,
    /// The name that it is bound to.
    pub name: Option<String>,
    /// When it expires, in seconds since the Unix epoch.
    pub expires: i64,
    /// The uses that are left, if they are limited.
    pub uses: Option<u32>,
}

#[derive(Serialize, Deserialize)]
pub(super) struct Stored {
    pub(super) digest: String,
    pub(super) expires: i64,
    pub(super) invitation: Invitation,
}

impl Stored {
    fn is_usable(&self) -> bool {
        certificates::now() < self.expires && self.invitation.uses != Some(0)
    }
}

impl Authority {
    /// Makes a token, and stores its hash at once.
    ///
    /// # Errors
    ///
    /// Fails if no master holds the authority, the name is missing, invalid or taken, or the team does not exist.
    pub fn invite(&mut self, mut invitation: Invitation) -> io::Result<Token> {
        let holder = self.holder()?.ok_or_else(|| {
            Error::other(
                "no master holds this authority: start one with this directory as its --security_dir",
            )
        })?;
        let address = invitation.address.take().unwrap_or(holder.address);
        if !is_address(&address) {
            return Err(Error::other(format!(
                "invalid address '{}': expected HOST:PORT",
                address.escape_debug()
            )));
        }
        if !invitation.kind.role().is_daemon() {
            self.check_name(&invitation.principal().map_err(Error::other)?).map_err(Error::other)?;
        }
        if !invitation.kind.is_daemon() {
            invitation.uses = Some(1);
        }
        if let Some(team) = &invitation.team {
            self.team(team)?;
        }
        let mut all = self.tokens()?;
        invitation.grants.any_user |= self.is_for_first_operator(&invitation, &all);
        let token = Token::generate(invitation.kind, address, &self.issuers.current.certificate)?;
        let validity = i64::try_from(invitation.validity.as_secs()).unwrap_or(i64::MAX);
        all.retain(|stored| stored.expires.saturating_add(RETENTION_SECONDS) > certificates::now());
        all.push(Stored {
            digest: token.digest(),
            expires: certificates::now().saturating_add(validity),
            invitation,
        });
        self.write_tokens(&all).map(|()| token)
    }

    /// Job servers may join a principal that exists.
    pub(super) fn check_name(&self, principal: &Member) -> Result<(), String> {
        let is_shared = |other: &Member| {
            principal.serves_operators && other.serves_operators && other.name == principal.name
        };
        match self.members().iter().find(|other| other.conflicts_with(principal) && !is_shared(other)) {
            Some(other) => Err(format!(
                "the {} '{}' already exists: choose another name, or run 'mesos security remove {}'",
                other.kind(),
                other.name,
                other.name
            )),
            None => Ok(()),
        }
    }

    fn is_for_first_operator(&self, invitation: &Invitation, earlier: &[Stored]) -> bool {
        let Invitation { kind, grants, team, name, .. } = invitation;
        let is_for_another =
            |it: &Stored| it.is_usable() && it.invitation.grants.any_user && it.invitation.name != *name;
        *kind == Kind::Operator
            && grants.users.is_empty()
            && !grants.read_only
            && team.is_none()
            && self.members().iter().all(|member| member.role != Role::Operator)
            && !earlier.iter().any(is_for_another)
    }

    /// Returns the tokens that can still be used.
    ///
    /// # Errors
    ///
    /// Fails if their file is unreadable or invalid.
    pub fn invitations(&self) -> io::Result<Vec<Pending>> {
        let describe = |Stored { digest, expires, invitation: Invitation { kind, name, uses, .. } }| {
            Pending { id: digest.chars().take(ID_LENGTH).collect(), kind, name, expires, uses }
        };
        Ok(self.tokens()?.into_iter().filter(Stored::is_usable).map(describe).collect())
    }

    /// Makes the token with an [ID](Pending::id) invalid, and returns whether there was one.
    ///
    /// # Errors
    ///
    /// Fails if the file of tokens cannot be read or written.
    pub fn withdraw(&mut self, id: &str) -> io::Result<bool> {
        let mut all = self.tokens()?;
        let count = all.len();
        all.retain(|stored| id.len() < ID_LENGTH || !stored.digest.starts_with(id));
        self.write_tokens(&all).map(|()| all.len() < count)
    }

    pub(super) fn tokens(&self) -> io::Result<Vec<Stored>> {
        files::read_json_or_default(&self.directory.join(FILE))
    }

    pub(super) fn write_tokens(&self, all: &[Stored]) -> io::Result<()> {
        files::write_json(&self.directory.join(FILE), &all)
    }
}
