//! Brings an outdated copy of an authority's directory up to the policy that the cluster has.

use std::io;

use openssl::x509::X509;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::{Authority, MEMBERS, Member, Teams, files};
use crate::{Bundle, SignedPolicy};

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
    /// it. The revocations of both stay. If the policy does not have those, `may_keep_own` keeps this directory's.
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
        if let Some(source) = source {
            self.adopt(source)?;
        }
        Ok(self.drop_revoked()?)
    }

    fn adopt(&mut self, Source { mut principals, teams, acls }: Source) -> io::Result<()> {
        (self.teams, self.acls) = (teams, acls);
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
        for member in principals {
            if !self.bundle(&member).exists() {
                let team = self.teams().iter().find(|team| team.members.contains(&member.name));
                self.create_bundle(
                    &member,
                    team.map(|it| it.user.as_str()),
                    team.map(|it| it.name.as_str()),
                )?;
            }
            self.state.members.push(member);
        }
        Ok(())
    }

    /// Removes the members that have no certificate left, and the revoked certificates of the others.
    fn drop_revoked(&mut self) -> io::Result<()> {
        for index in (0..self.members().len()).rev() {
            let serials = &mut self.state.members[index].serials;
            serials.retain(|serial| !self.state.revoked.contains(serial));
            if serials.is_empty() {
                self.remove(index)?;
                continue;
            }
            let path = self.bundle(&self.members()[index]).join(Bundle::CERTIFICATE);
            let certificate = libprocess::http::Certificate::read(&path).ok();
            if certificate.is_some_and(|it| {
                self.state.revoked.contains(it.subject_serial.as_ref().unwrap_or(&it.serial))
            }) {
                stout::fs::remove_file(path)?;
            }
        }
        Ok(())
    }

    /// Records the certificate that a running node has, if it was issued after this copy was made. Returns whether it
    /// was.
    ///
    /// # Errors
    ///
    /// Fails if the node's subdirectory cannot be created.
    pub fn record_node(&mut self, mut node: Member, serial: &str) -> io::Result<bool> {
        if self.state.revoked.contains(serial) || !node.role.is_daemon() {
            return Ok(false);
        }
        match self
            .state
            .members
            .iter_mut()
            .find(|member| member.role == node.role && member.name == node.name)
        {
            Some(known) if known.serials.iter().any(|own| own == serial) => return Ok(false),
            Some(known) => known.serials.push(serial.to_owned()),
            None => {
                node.serials.push(serial.to_owned());
                self.create_bundle(&node, None, None)?;
                self.state.members.push(node);
            }
        }
        Ok(true)
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;
    use crate::authority::Grants;
    use crate::{InstallError, Role};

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
        assert!(restricts(&|it| it
            .rotate(0, crate::authority::Rotation { secret: true, jwt_key: false }, 1)
            .unwrap()));
    }
}
