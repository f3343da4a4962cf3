//! A daemon's security directory, and what is known about its contents.

use std::io;
use std::path::Path;
use std::sync::Arc;

use libprocess::http::{Certificate, Request};
use mesos_auth::{Bundle, Role};
use mesos_authority::{InstallError, Issuer, OwnCertificate, Policy, SignedPolicy};
use parking_lot::Mutex;
use tracing::info;

use super::{Status, Version};
use crate::requests::AUDIT;

/// A daemon's security directory. The methods that read or write files block.
#[derive(Debug)]
pub struct Directory {
    bundle: Bundle,
    role: Role,
    state: Mutex<State>,
    /// Held while files are read or written.
    files: Mutex<()>,
}

#[derive(Debug)]
struct State {
    policy: Option<Arc<(SignedPolicy, Policy)>>,
    status: Status,
}

impl State {
    fn read(bundle: &Bundle, earlier: Option<Arc<(SignedPolicy, Policy)>>) -> io::Result<Self> {
        // The leader's policy replaces a damaged one.
        let signed = SignedPolicy::read(&bundle.directory).ok().flatten();
        let policy = signed.and_then(|signed| match earlier.filter(|earlier| earlier.0 == signed) {
            Some(earlier) => Some(earlier),
            None => signed.contents().ok().map(|policy| Arc::new((signed, policy))),
        });
        let version = policy
            .as_deref()
            .map(|(signed, policy)| Version { revision: policy.revision, digest: signed.digest() });
        let certificate = OwnCertificate(bundle).status(policy.as_deref().map(|(_, policy)| policy))?;
        let name = bundle.certificate.common_name.clone().unwrap_or_default();
        let status = Status { name, policy: version.unwrap_or_default(), certificate, error: None };
        Ok(Self { policy, status })
    }
}

impl Directory {
    pub(super) fn open(path: &Path, role: Role) -> Result<Self, String> {
        let bundle = Bundle::open(path, role)?;
        let state = State::read(&bundle, None).map_err(|error| error.to_string())?;
        Ok(Self { bundle, role, state: Mutex::new(state), files: Mutex::default() })
    }

    /// Returns the daemon's files.
    #[must_use]
    pub fn bundle(&self) -> &Bundle {
        &self.bundle
    }

    /// Returns the principals of the job servers, or `None` if the directory has no policy.
    #[must_use]
    pub fn job_servers(&self) -> Option<Vec<String>> {
        Some(self.policy()?.1.job_servers.clone())
    }

    pub(super) fn role(&self) -> Role {
        self.role
    }

    pub(in crate::security) fn status(&self) -> Status {
        self.state.lock().status.clone()
    }

    pub(in crate::security) fn revision(&self) -> u64 {
        self.state.lock().status.policy.revision
    }

    /// Returns the policy, if it is later than `revision`.
    pub(super) fn policy_after(&self, revision: u64) -> Option<SignedPolicy> {
        self.policy().filter(|policy| policy.1.revision > revision).map(|policy| policy.0.clone())
    }

    fn policy(&self) -> Option<Arc<(SignedPolicy, Policy)>> {
        self.state.lock().policy.clone()
    }

    /// Returns the request's certificate, if it belongs to a master, an agent or a job server.
    pub(super) fn daemon_of<'a>(&self, request: &'a Request) -> Option<&'a Arc<Certificate>> {
        let certificate = request.certificate.as_ref()?;
        let is_daemon = match Role::of(certificate)? {
            (Role::Master | Role::Agent, _) => true,
            (Role::Framework, name) => self.job_servers()?.iter().any(|server| server == name),
            (Role::Operator, _) => false,
        };
        is_daemon.then_some(certificate)
    }

    /// Records the outcome of an update, and returns whether it differs from the last one.
    pub(super) fn set_error(&self, error: Option<String>) -> bool {
        std::mem::replace(&mut self.state.lock().status.error, error.clone()) != error
    }

    /// Reads the files again, which an operator may have replaced.
    pub(super) fn refresh(&self) -> io::Result<()> {
        let _files = self.files.lock();
        let mut fresh = State::read(&self.bundle, self.policy())?;
        let mut state = self.state.lock();
        fresh.status.error = state.status.error.take();
        let before = std::mem::replace(&mut *state, fresh).status.policy.revision;
        let Some(policy) = state.policy.clone().filter(|policy| policy.1.revision > before) else {
            return Ok(());
        };
        drop(state);
        audit(&policy.1, before);
        Ok(())
    }

    pub(in crate::security) fn install_policy(&self, policy: &SignedPolicy) -> Result<(), InstallError> {
        let files = self.files.lock();
        policy.install(&self.bundle.directory)?;
        drop(files);
        self.refresh()?;
        info!(revision = self.revision(), "installed a security policy");
        Ok(())
    }

    pub(super) fn apply_removals(&self, policy: &SignedPolicy) -> Result<(), InstallError> {
        let _files = self.files.lock();
        policy.apply_removals(&self.bundle.directory)
    }

    pub(super) fn install_certificate(&self, chain: &str) -> io::Result<()> {
        let files = self.files.lock();
        OwnCertificate(&self.bundle).install(chain)?;
        drop(files);
        self.refresh()?;
        info!(seconds_left = self.status().certificate.seconds_left(), "renewed the certificate");
        Ok(())
    }

    /// Issues a certificate with the identity of `old`. Returns `None` unless the masters have an intermediate CA.
    pub(super) fn renew(&self, old: &Certificate, public_key: &str) -> io::Result<Option<String>> {
        let Some(policy) = self.policy() else { return Ok(None) };
        let issuer = Issuer::of(&policy.1, &self.bundle.directory)?;
        issuer.map(|issuer| issuer.renew(old, public_key)).transpose()
    }
}

/// Logs each revision of a policy that is later than `before`.
fn audit(policy: &Policy, before: u64) {
    let revisions = policy.ancestors.iter().map(|it| (it.revision, &it.author));
    for (revision, principal) in
        revisions.chain([(policy.revision, &policy.author)]).filter(|it| it.0 > before)
    {
        let object = format!("revision {revision}");
        info!(target: AUDIT, call = "CHANGE_POLICY", object, principal, outcome = "done", "policy change");
    }
}
