//! Brings an outdated copy of an authority's directory up to the policy that the cluster has.

use std::collections::BTreeSet;
use std::io;
use std::path::PathBuf;

use libprocess::http::Certificate;
use mesos_auth::CredentialEntry as Entry;
use mesos_auth::{Bundle, Role, crypto};
use openssl::x509::X509;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::{Authority, MEMBERS, Member, Teams, files};
use crate::SignedPolicy;

/// A file in the subdirectory of a member that may have a certificate which this directory does not know.
const UNCONFIRMED: &str = "unconfirmed";
/// A file in the subdirectory of an agent whose key for executor tokens this directory does not have.
pub(super) const UNKNOWN_JWT_KEY: &str = "jwt.key.unknown";

/// What a policy has of its authority's files. Nodes are left out, so that a new one needs no new policy.
#[derive(Serialize, Deserialize)]
struct Source {
    principals: Vec<Member>,
    teams: Teams,
    acls: Value,
}

/// Why a directory cannot catch up.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum CatchUpError {
    /// The cluster trusts other CAs.
    #[error("the cluster's CA has been replaced since this copy was made, or is being replaced")]
    OtherAuthority,
    /// An earlier release has made the policy.
    #[error(
        "the cluster's policy is from release 0.1.2 or earlier, and lacks the teams and the ACLs of its directory"
    )]
    NoSource,
    /// The masters' key would be replaced.
    #[error("this copy has no masters.key; copy that file from a master")]
    NoMastersKey,
    /// A file cannot be read or written.
    #[error(transparent)]
    File(#[from] io::Error),
}

impl Authority {
    pub(super) fn source(&self) -> io::Result<Value> {
        let principals = self.members().iter().filter(|member| !member.role.is_daemon()).cloned().collect();
        Ok(serde_json::to_value(Source { principals, teams: self.teams.clone(), acls: self.acls.clone() })?)
    }

    /// Replaces the principals, teams and ACLs with those of the cluster's policy, so that the next revision follows
    /// it. The revocations of both stay. If the policy has no teams and ACLs, `may_keep_own` keeps this directory's.
    /// [Record](Self::record_certificates) the running daemons first, because a node without a valid certificate is removed.
    ///
    /// # Errors
    ///
    /// See [`CatchUpError`].
    pub fn catch_up(&mut self, signed: &SignedPolicy, may_keep_own: bool) -> Result<(), CatchUpError> {
        let policy = signed.contents()?;
        let certificates = |pem: &str| X509::stack_from_pem(pem.as_bytes()).map_err(io::Error::from);
        let (own, theirs) = (certificates(&self.issuers.trusted_pem()?)?, certificates(&policy.authorities)?);
        if !signed.is_signed_by_any(&own) || theirs.iter().any(|authority| !own.contains(authority)) {
            return Err(CatchUpError::OtherAuthority);
        }
        if !self.directory.join(Bundle::MASTERS_KEY).exists() {
            return Err(CatchUpError::NoMastersKey);
        }
        let source = serde_json::from_value::<Source>(policy.source).ok();
        if source.is_none() && !may_keep_own {
            return Err(CatchUpError::NoSource);
        }
        if self.merged.is_empty() {
            for name in [MEMBERS, Bundle::ACLS] {
                let path = self.directory.join(name);
                files::write(&path.with_added_extension("before-catch-up"), files::read(&path)?)?;
            }
        }
        self.merged.extend(signed.lineage()?);
        self.state.revoked.extend(policy.revoked);
        self.issuers.delegation = policy.delegation;
        match source {
            Some(source) => self.adopt(source)?,
            None => self.adopt_credentials(&policy.credentials, &policy.job_servers)?,
        }
        self.drop_revoked()?;
        Ok(self.members().iter().try_for_each(|member| self.discard_outdated_files(member))?)
    }

    /// Makes the next revision follow a daemon's policy that this directory does not descend from, as after a restore.
    /// Returns whether that was necessary. A policy at least as late as this directory's [replaces](Self::catch_up) its
    /// contents. An earlier one, from a daemon that has been away for long, only adds its revocations.
    ///
    /// # Errors
    ///
    /// See [`CatchUpError`].
    pub fn reconcile(&mut self, signed: &SignedPolicy) -> Result<bool, CatchUpError> {
        let Some(own) = SignedPolicy::read(&self.directory)? else { return Ok(false) };
        if own.follows(signed)? {
            return Ok(false);
        }
        let theirs = signed.contents()?;
        if theirs.revision >= own.contents()?.revision {
            return self.catch_up(signed, false).map(|()| true);
        }
        let trusted =
            X509::stack_from_pem(self.issuers.trusted_pem()?.as_bytes()).map_err(io::Error::from)?;
        if !signed.is_signed_by_any(&trusted) {
            return Err(CatchUpError::OtherAuthority);
        }
        self.merged.extend(signed.lineage()?);
        self.state.revoked.extend(theirs.revoked);
        for index in (0..self.members().len()).rev() {
            let serials = &self.state.members[index].serials;
            if !serials.is_empty() && serials.iter().all(|serial| self.state.revoked.contains(serial)) {
                self.remove(index)?;
            }
        }
        Ok(true)
    }

    fn adopt(&mut self, Source { mut principals, teams, acls }: Source) -> io::Result<()> {
        self.teams = teams;
        self.acls = acls;
        let own: Vec<_> = self.state.members.extract_if(.., |member| !member.role.is_daemon()).collect();
        for member in own {
            match principals.iter_mut().find(|it| it.name == member.name && it.role == member.role) {
                // A later `revoke` or `remove` must cover the certificates that only this copy has issued.
                Some(current) => {
                    let unknown: Vec<_> =
                        member.serials.into_iter().filter(|it| !current.serials.contains(it)).collect();
                    current.serials.splice(..0, unknown);
                }
                None => {
                    stout::fs::remove_dir(self.bundle(&member))?;
                    self.state.revoked.extend(member.serials);
                }
            }
        }
        principals.into_iter().try_for_each(|member| self.adopt_member(member))
    }

    /// A policy of an earlier release names the principals and their secrets, but not their certificates.
    fn adopt_credentials(&mut self, credentials: &Value, job_servers: &[String]) -> io::Result<()> {
        let entries = Vec::<Entry>::deserialize(&credentials["credentials"])?;
        for index in (0..self.members().len()).rev() {
            let member = &self.members()[index];
            if !member.role.is_daemon() && entries.iter().all(|entry| entry.principal != member.name) {
                self.remove(index)?;
            }
        }
        for Entry { principal, secret_sha256, role, .. } in entries {
            let role = role.unwrap_or(Role::Operator);
            let mut member = Member::principal(role, &principal, None).map_err(io::Error::other)?;
            member.serves_operators = job_servers.contains(&principal);
            member.secret_sha256 = secret_sha256;
            let marker = self.marker(&member, UNCONFIRMED);
            match self.state.members.iter_mut().find(|own| own.conflicts_with(&member)) {
                Some(own) => own.secret_sha256 = member.secret_sha256,
                None => self.adopt_member(member)?,
            }
            if marker.parent().is_some_and(std::path::Path::exists) {
                files::write(&marker, "")?;
            }
        }
        Ok(())
    }

    /// Adds a member that another copy has enrolled. Its subdirectory gets no new secret, which would replace its own.
    fn adopt_member(&mut self, member: Member) -> io::Result<()> {
        if !member.has_joined() && !self.bundle(&member).exists() {
            let team = self.teams().iter().find(|team| team.members.contains(&member.name));
            let (user, role) = team.map(|it| (it.user.as_str(), it.name.as_str())).unzip();
            let bundle = self.create_bundle(&member, user, role)?;
            if member.serves_operators {
                stout::fs::remove_file(bundle.join(Bundle::ZOOKEEPER))?;
            }
        }
        self.state.members.push(member);
        Ok(())
    }

    /// Forgets the revoked certificates, and the nodes that have no other.
    fn drop_revoked(&mut self) -> io::Result<()> {
        for index in (0..self.members().len()).rev() {
            let member = &mut self.state.members[index];
            member.serials.retain(|serial| !self.state.revoked.contains(serial));
            if member.serials.is_empty() && member.role.is_daemon() {
                self.remove(index)?;
            }
        }
        Ok(())
    }

    /// Deletes the files that would cut a member off if its subdirectory were copied to it.
    fn discard_outdated_files(&self, member: &Member) -> io::Result<()> {
        if member.has_joined() {
            return Ok(());
        }
        let bundle = self.bundle(member);
        let secret = stout::fs::read_if_exists(bundle.join("secret"))?;
        if secret.map(|secret| crypto::sha256(secret.trim_ascii())) != member.secret_sha256 {
            stout::fs::remove_file(bundle.join("secret"))?;
        }
        // An operator may be using an earlier certificate for this very command.
        let is_usable = |serial: String| match member.is_daemon() {
            true => member.serials.last() == Some(&serial),
            false => member.serials.contains(&serial),
        };
        if self.stored_serial(member).is_some_and(is_usable) {
            return Ok(());
        }
        self.discard_certificate(member)?;
        if member.role == Role::Agent {
            stout::fs::remove_file(bundle.join(Bundle::JWT_KEY))?;
            stout::fs::remove_file(bundle.join(Bundle::JWT_KEY).with_added_extension("previous"))?;
            files::write(&bundle.join(UNKNOWN_JWT_KEY), "")?;
        }
        Ok(())
    }

    /// Records the certificates of all running daemons, and marks the other nodes as [unconfirmed](Self::is_unconfirmed).
    /// Returns the names of those whose certificates were issued after this copy was made.
    ///
    /// # Errors
    ///
    /// Fails if a file cannot be written.
    pub fn record_certificates(&mut self, certificates: &[Certificate]) -> io::Result<BTreeSet<String>> {
        for node in self.members().iter().filter(|member| member.role.is_daemon() && !member.has_joined()) {
            files::write(&self.marker(node, UNCONFIRMED), "")?;
        }
        let mut recorded = BTreeSet::new();
        for certificate in certificates {
            let Some((role, name)) = Role::of(certificate) else { continue };
            let serial = certificate.subject_serial.as_ref().unwrap_or(&certificate.serial);
            let is_known = |member: &Member| member.has_joined() && member.serials.contains(serial);
            if self.state.revoked.contains(serial) || self.members().iter().any(is_known) {
                continue;
            }
            let addresses = certificate.addresses.iter().map(ToString::to_string);
            let hosts = Vec::from_iter(certificate.hostnames.iter().cloned().chain(addresses));
            let is_holder = |member: &Member| member.role == role && member.name == name;
            if role.is_daemon() && !self.members().iter().any(is_holder) {
                let node = Member::node(role, &format!("{name},{}", hosts.join(",")));
                self.adopt_member(node.map_err(io::Error::other)?)?;
            }
            let Some(member) = self.state.members.iter_mut().find(|member| is_holder(member)) else {
                continue;
            };
            if member.hosts.is_empty() {
                member.hosts = hosts;
            }
            let is_new = !member.serials.contains(serial);
            member.serials.extend(is_new.then(|| serial.clone()));
            let member = member.clone();
            stout::fs::remove_file(self.marker(&member, UNCONFIRMED))?;
            if is_new {
                self.discard_outdated_files(&member)?;
                recorded.insert(format!("{role}/{name}"));
            }
        }
        Ok(recorded)
    }

    /// Records those of the certificates that belong to a member, so that its removal revokes them. Returns whether
    /// there was one.
    pub fn record_certificates_of(&mut self, index: usize, certificates: &[Certificate]) -> bool {
        let Some(member) = self.state.members.get_mut(index) else { return false };
        let own = certificates.iter().filter(|it| Role::of(it) == Some((member.role, &member.name)));
        let serials: Vec<_> = own.map(|it| it.subject_serial.as_ref().unwrap_or(&it.serial)).collect();
        for serial in &serials {
            if !member.serials.contains(serial) {
                member.serials.push((*serial).clone());
            }
        }
        !serials.is_empty()
    }

    /// Returns whether a member may have a certificate that another copy of this directory has issued, and that this one
    /// cannot revoke.
    #[must_use]
    pub fn is_unconfirmed(&self, member: &Member) -> bool {
        self.marker(member, UNCONFIRMED).exists()
    }

    /// Returns whether an agent has a key for executor tokens that its subdirectory lacks.
    #[must_use]
    pub fn lacks_jwt_key(&self, member: &Member) -> bool {
        self.marker(member, UNKNOWN_JWT_KEY).exists()
    }

    fn marker(&self, member: &Member, name: &str) -> PathBuf {
        self.bundle(member).join(name)
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;
    use crate::InstallError;
    use crate::authority::{Grants, Rotation};

    fn change(directory: &Path, edit: impl FnOnce(&mut Authority)) -> SignedPolicy {
        let mut authority = Authority::open(directory).unwrap();
        edit(&mut authority);
        authority.save().unwrap();
        SignedPolicy::read(directory).unwrap().unwrap()
    }

    fn add(name: &str) -> impl FnOnce(&mut Authority) {
        move |authority| {
            authority
                .add(Member::principal(Role::Operator, name, None).unwrap(), &Grants::default(), 1)
                .unwrap();
        }
    }

    fn copy(from: &Path, to: &Path) {
        std::fs::create_dir(to).unwrap();
        for entry in std::fs::read_dir(from).unwrap().flatten() {
            match entry.path().is_dir() {
                true => copy(&entry.path(), &to.join(entry.file_name())),
                false => drop(std::fs::copy(entry.path(), to.join(entry.file_name())).unwrap()),
            }
        }
    }

    #[test]
    fn old_copy_is_refused_until_it_has_caught_up() {
        let scratch = tempfile::tempdir().unwrap();
        let [current, old, daemon] = ["current", "old", "daemon"].map(|name| scratch.path().join(name));
        drop(Authority::create(&current).unwrap());
        change(&current, |it| {
            it.add_team("web", "www").unwrap();
            it.join("web", "oidc:Zoë B").unwrap();
        });
        copy(&current, &old);
        copy(&current, &daemon);
        // No certificate is revoked, so only the descent tells the two apart. The daemon misses a revision.
        change(&current, |it| it.leave("web", "oidc:Zoë B").unwrap());
        let latest = change(&current, add("new"));
        latest.install(&daemon).unwrap();
        for name in ["a", "b", "c"] {
            let forked = change(&old, add(name));
            assert!(matches!(forked.install(&daemon), Err(InstallError::Outdated { .. })), "{name}");
        }
        change(&old, |it| it.catch_up(&latest, false).unwrap()).install(&daemon).unwrap();
        let authority = Authority::open(&old).unwrap();
        assert_eq!(Vec::from_iter(authority.members().iter().map(|it| it.name.as_str())), ["new"]);
        assert_eq!((authority.teams()[0].members.len(), authority.state.revoked.len()), (0, 3));
    }

    #[test]
    fn copy_offers_no_file_that_would_cut_a_rotated_agent_off() {
        let scratch = tempfile::tempdir().unwrap();
        let [current, old] = ["current", "old"].map(|name| scratch.path().join(name));
        drop(Authority::create(&current).unwrap());
        for host in ["10.0.0.1", "10.0.0.2"] {
            let agent = Member::node(Role::Agent, host).unwrap();
            change(&current, |it| drop(it.add(agent, &Grants::default(), 1).unwrap()));
        }
        copy(&current, &old);
        let latest = change(&current, |it| {
            it.rotate(0, Rotation::default(), 1).unwrap();
            it.revoke_earlier(0);
        });
        let live = Certificate::read(&current.join("agents/10.0.0.1/cert.pem")).unwrap();
        change(&old, |it| {
            assert_eq!(Vec::from_iter(it.record_certificates(&[live]).unwrap()), ["agent/10.0.0.1"]);
            it.catch_up(&latest, false).unwrap();
            assert_eq!(
                Vec::from_iter(it.members().iter().map(|agent| it.is_unconfirmed(agent))),
                [false, true]
            );
        });
        let files = || {
            [Bundle::CERTIFICATE, Bundle::KEY, Bundle::JWT_KEY]
                .map(|it| old.join("agents/10.0.0.1").join(it).exists())
        };
        assert_eq!(files(), [false; 3]);
        change(&old, |it| it.rotate(0, Rotation::default(), 1).unwrap());
        assert_eq!(files(), [true, true, false]);
    }

    #[test]
    fn policy_of_an_earlier_release_keeps_rotated_principals() {
        let scratch = tempfile::tempdir().unwrap();
        let [current, old] = ["current", "old"].map(|name| scratch.path().join(name));
        drop(Authority::create(&current).unwrap());
        change(&current, add("ann"));
        change(&current, add("eve"));
        copy(&current, &old);
        let latest = change(&current, |it| {
            it.rotate(0, Rotation { secret: true, jwt_key: false }, 1).unwrap();
            it.revoke_earlier(0);
            it.remove(1).unwrap();
            add("late")(it);
        });
        let released =
            crate::Policy { source: Value::Null, ancestors: Vec::new(), ..latest.contents().unwrap() };
        let caught_up =
            change(&old, |it| it.catch_up(&released.sign(it.issuers.trusted()).unwrap(), true).unwrap());
        assert_eq!(caught_up.contents().unwrap().credentials, released.credentials);
        assert!(!old.join("operators/ann/secret").exists());
    }

    #[test]
    fn daemon_with_a_forked_policy_applies_the_removals_of_the_other() {
        let scratch = tempfile::tempdir().unwrap();
        let [current, old] = ["current", "old"].map(|name| scratch.path().join(name));
        drop(Authority::create(&current).unwrap());
        change(&current, add("eve"));
        copy(&current, &old);
        let latest = change(&current, |it| it.remove(0).unwrap());
        let daemon = scratch.path().join("daemon");
        copy(&old, &daemon);
        change(&old, add("ann")).install(&daemon).unwrap();
        assert!(matches!(latest.install(&daemon), Err(InstallError::Outdated { .. })));
        latest.apply_removals(&daemon).unwrap();
        let read = |name| std::fs::read_to_string(daemon.join(name)).unwrap();
        assert_eq!(read(Bundle::REVOKED).lines().count(), 1);
        assert!(
            read(Bundle::CREDENTIALS).contains("\"ann\"") && !read(Bundle::CREDENTIALS).contains("\"eve\"")
        );
    }

    #[test]
    fn only_a_loss_of_rights_is_a_restriction() {
        let scratch = tempfile::tempdir().unwrap();
        drop(Authority::create(scratch.path()).unwrap());
        let mut last = change(scratch.path(), |it| it.add_team("web", "www").unwrap()).contents().unwrap();
        let mut restricts = |edit: &dyn Fn(&mut Authority)| {
            let earlier = std::mem::replace(&mut last, change(scratch.path(), edit).contents().unwrap());
            last.restricts(&earlier)
        };
        assert!(!restricts(&|it| add("ann")(it)));
        assert!(!restricts(&|it| it.join("web", "ann").unwrap()));
        assert!(!restricts(&|it| it.join("web", "oidc:bob").unwrap()));
        assert!(restricts(&|it| assert!(it.remove_external("oidc:bob"))));
        assert!(restricts(&|it| it.rotate(0, Rotation { secret: true, jwt_key: false }, 1).unwrap()));
    }
}
