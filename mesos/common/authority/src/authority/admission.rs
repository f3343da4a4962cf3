//! Decides on an application, and records the member.

mod hosts;
#[cfg(test)]
mod tests;

use std::io;
use std::net::IpAddr;

use mesos_auth::{Bundle, Role, crypto};
use openssl::pkey::{PKey, Public};

use super::invitations::{JOB_SERVERS, Stored};
use super::member::Enrolment;
use super::{Authority, Invitation, Member, acls};
use crate::application::Claims;
use crate::{Admission, Application, Cluster, Kind, SignedPolicy, certificates, files};

/// The validity of the certificate that an applicant gets. A daemon soon has it renewed, with the delegated validity.
pub(crate) const VALIDITY_DAYS: u32 = 365;

/// Where an application comes from.
#[derive(Clone, Copy, Debug)]
pub struct Origin {
    /// The address of the connection's other end.
    pub address: IpAddr,
    /// Whether that is a process of one of the master's owners, who can read the authority anyway.
    pub is_owner: bool,
}

/// Why an applicant is not admitted.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum AdmissionError {
    /// It is malformed, or not signed with its key.
    #[error("the application is invalid: {0}")]
    Invalid(String),
    /// It has neither a member's key nor a token.
    #[error("this key is not a member's: join with a token from 'mesos security token'")]
    NoMember,
    /// The authority has not made the token, or has withdrawn it.
    #[error("the token is unknown: make a new one with 'mesos security token'")]
    UnknownToken,
    /// The token's time is over.
    #[error("the token has expired: make a new one with 'mesos security token'")]
    Expired,
    /// As many members have joined as the token allows.
    #[error("the token has been used already: make a new one with 'mesos security token'")]
    Used,
    /// The token is for another kind of member.
    #[error("the token is of the kind '{0}'")]
    WrongKind(Kind),
    /// A name or an address is another member's.
    #[error("{0}")]
    Taken(String),
    /// A file cannot be read or written.
    #[error(transparent)]
    File(#[from] io::Error),
}

impl Authority {
    /// Certifies the key of a member, of the holder of a token, or of a daemon of an owner, and saves the authority.
    /// After an error, it must be opened again.
    ///
    /// # Errors
    ///
    /// See [`AdmissionError`].
    pub fn admit(&mut self, application: &Application, origin: Origin) -> Result<Admission, AdmissionError> {
        let (claims, key) = application
            .verified()
            .ok_or_else(|| AdmissionError::Invalid("its key has not signed it".to_owned()))?;
        let key_sha256 = Some(crypto::sha256(&key.public_key_to_der().map_err(io::Error::from)?));
        let has_key = |member: &Member| member.joined.as_ref().is_some_and(|it| it.key_sha256 == key_sha256);
        let mut tokens = self.tokens()?;
        let digest = claims.secret.as_ref().map(|secret| crypto::sha256(secret.as_bytes()));
        let token = tokens.iter_mut().find(|token| Some(&token.digest) == digest.as_ref());
        let mut defaults = (None, None);
        let index = if let Some(index) = self.members().iter().position(has_key) {
            self.readmit(index, &claims, token.as_deref(), origin)?;
            index
        } else {
            let invitation = match token {
                Some(token) => redeem(token, claims.kind)?,
                None if digest.is_some() => return Err(AdmissionError::UnknownToken),
                None if origin.is_owner && claims.kind.is_daemon() => Invitation::new(claims.kind),
                None => return Err(AdmissionError::NoMember),
            };
            let enrolment = Enrolment { key_sha256: key_sha256.clone(), port: claims.port, principal: None };
            defaults = self.enter(&invitation, &claims, enrolment, origin)?;
            self.members().len() - 1
        };
        let chain = self.certify(index, &key)?;
        // A crash between the two writes wastes a token, and does not let it work twice.
        self.write_tokens(&tokens)?;
        self.save()?;
        Ok(self.admission(&self.members()[index], chain, defaults)?)
    }

    /// Follows a member to its present hosts. The certificates for its earlier ones are revoked.
    fn readmit(
        &mut self,
        index: usize,
        claims: &Claims,
        token: Option<&Stored>,
        origin: Origin,
    ) -> Result<(), AdmissionError> {
        let member = &self.members()[index];
        let other_name =
            token.and_then(|it| it.invitation.name.as_deref()).filter(|it| *it != member.common_name());
        if member.kind() != claims.kind || other_name.is_some() {
            return Err(AdmissionError::Taken(format!(
                "this key belongs to the {} '{}': use another directory",
                member.kind(),
                member.name
            )));
        }
        if !claims.kind.is_daemon() {
            return Ok(());
        }
        let mut member = self.state.members.remove(index);
        let hosts = self.grant_hosts(claims, origin)?;
        if hosts != member.hosts {
            self.state.revoked.extend(member.serials.drain(..));
            member.hosts = hosts;
            member.name = self.free_name(&member);
        }
        let joined = member.joined.get_or_insert_default();
        joined.port = claims.port.or(joined.port);
        self.state.members.insert(index, member);
        Ok(())
    }

    /// Appends a new member, and returns the default user and role of its commands.
    fn enter(
        &mut self,
        invitation: &Invitation,
        claims: &Claims,
        mut enrolment: Enrolment,
        origin: Origin,
    ) -> Result<(Option<String>, Option<String>), AdmissionError> {
        if !claims.kind.is_daemon() {
            let is_hash = |text: &String| text.len() == 64 && text.bytes().all(|it| it.is_ascii_hexdigit());
            let password = claims.password_sha256.clone().filter(is_hash);
            let password =
                password.ok_or_else(|| AdmissionError::Invalid("it has no password".to_owned()))?;
            return self.enter_principal(invitation, enrolment, password);
        }
        if origin.is_owner {
            self.remove_predecessor(claims)?;
        }
        let hosts = self.grant_hosts(claims, origin)?;
        if claims.kind == Kind::JobServer {
            let name = invitation.principal().map_err(AdmissionError::Invalid)?.name;
            if !self.members().iter().any(|member| member.serves_operators && member.name == name) {
                // Nobody knows this password. Its entry makes the principal a member in the eyes of the daemons.
                let password = crypto::random_secret().map_err(io::Error::from)?;
                self.enter_principal(invitation, Enrolment::default(), password)?;
            }
            enrolment.principal = Some(name);
        }
        let mut member =
            Member::node(claims.kind.role(), &hosts.join(",")).map_err(AdmissionError::Invalid)?;
        member.joined = Some(enrolment);
        member.name = self.free_name(&member);
        self.state.members.push(member);
        Ok((None, None))
    }

    fn enter_principal(
        &mut self,
        invitation: &Invitation,
        enrolment: Enrolment,
        password_sha256: String,
    ) -> Result<(Option<String>, Option<String>), AdmissionError> {
        let mut member = invitation.principal().map_err(AdmissionError::Invalid)?;
        self.check_name(&member).map_err(AdmissionError::Taken)?;
        (member.joined, member.secret_sha256) = (Some(enrolment), Some(password_sha256));
        self.state.members.push(member.clone());
        if let Some(team) = &invitation.team {
            self.join(team, &member.name)?;
            return Ok((Some(self.team(team)?.user.clone()), Some(team.clone())));
        }
        let grants = invitation.grants_of(&member.name);
        acls::grant(&mut self.acls, &member, &grants);
        Ok((grants.users.into_iter().next(), None))
    }

    fn certify(&mut self, index: usize, key: &PKey<Public>) -> io::Result<String> {
        let member = &mut self.state.members[index];
        let [serial, expires, chain] = self.issuers.current.issue_for(member, key, VALIDITY_DAYS)?;
        // A renewal is revoked with the first certificate, and must not change the policy.
        if member.serials.is_empty() {
            (member.serials, member.expires) = (vec![serial], expires);
        }
        Ok(chain)
    }

    fn admission(
        &self,
        member: &Member,
        chain: String,
        (user, role): (Option<String>, Option<String>),
    ) -> io::Result<Admission> {
        let signed = SignedPolicy::read(&self.directory)?.ok_or(io::ErrorKind::NotFound)?;
        let policy = signed.contents()?;
        let holder = self.holder()?.unwrap_or_default();
        let is_master = member.role == Role::Master;
        let others = self.members().iter().filter(|it| it.role == Role::Master).map(Member::master_address);
        let others: Vec<_> = others.filter(|address| *address != holder.address).collect();
        Ok(Admission {
            name: member.name.clone(),
            kind: member.kind(),
            chain,
            authorities: policy.authorities,
            revoked: policy.revoked,
            revision: policy.revision,
            policy: member.is_daemon().then_some(signed),
            masters_key: is_master
                .then(|| files::read(&self.directory.join(Bundle::MASTERS_KEY)))
                .transpose()?,
            zookeeper_login: self.zookeeper_login(member)?,
            masters: std::iter::once(holder.address).chain(others).collect(),
            job_servers: self.job_server_addresses(),
            cluster: match is_master {
                true => holder.cluster,
                false => Cluster { master: holder.cluster.master, ..Cluster::default() },
            },
            user,
            role,
        })
    }

    fn job_server_addresses(&self) -> Vec<String> {
        let principals = || self.members().iter().filter_map(Member::serves);
        let principal = principals().find(|name| *name == JOB_SERVERS).or(principals().next());
        let servers = self.members().iter().filter(|it| principal.is_some() && it.serves() == principal);
        servers.filter_map(Member::address).collect()
    }

    /// The job servers of a principal share a login, which stays the same whichever of them come and go.
    fn zookeeper_login(&self, member: &Member) -> io::Result<Option<String>> {
        let of_masters = || files::read(&self.directory.join(Bundle::ZOOKEEPER));
        let Some(principal) = member.serves() else {
            return (member.role == Role::Master).then(of_masters).transpose();
        };
        let shared = Bundle::parent(&self.directory, Role::Framework).join(principal).join(Bundle::ZOOKEEPER);
        if shared.exists() {
            return files::read(&shared).map(Some);
        }
        let password = crypto::sha256(format!("job servers\n{principal}\n{}", of_masters()?).as_bytes());
        Ok(Some(format!("{principal}:{password}")))
    }
}

fn redeem(token: &mut Stored, kind: Kind) -> Result<Invitation, AdmissionError> {
    match &mut token.invitation {
        invitation if invitation.kind != kind => Err(AdmissionError::WrongKind(invitation.kind)),
        _ if certificates::now() >= token.expires => Err(AdmissionError::Expired),
        Invitation { uses: Some(0), .. } => Err(AdmissionError::Used),
        invitation => {
            invitation.uses = invitation.uses.map(|uses| uses - 1);
            Ok(invitation.clone())
        }
    }
}
