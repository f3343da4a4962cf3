//! What a daemon has once it has joined an authority.

use std::io;
use std::path::Path;
use std::sync::Arc;

use libprocess::tls::Tls;
use mesos_auth::{Bundle, Credentials, LocalAuthorizer, PeerPolicy, Reloading, Role};
use mesos_authority::SignedPolicy;

use crate::access::read_acls;

/// A daemon's bundle. Each part follows the changes of its files.
#[derive(Debug)]
pub struct Membership {
    /// The directory, and the certificate that it had at first.
    pub bundle: Bundle,
    /// The daemon's certificate and the CAs that it trusts.
    pub tls: Tls,
    pub(crate) peers: PeerPolicy,
    pub(super) credentials: Arc<Reloading<Credentials>>,
    pub(super) acls: Reloading<LocalAuthorizer>,
    job_servers: Reloading<Vec<String>>,
}

impl Membership {
    pub(super) fn open(directory: &Path, role: Role) -> io::Result<Self> {
        let bundle = Bundle::open(directory, role).map_err(io::Error::other)?;
        let tls = Tls::new(bundle.tls_settings()).map_err(io::Error::other)?;
        let credentials = Reloading::new(&directory.join(Bundle::CREDENTIALS), Credentials::read);
        let acls =
            Reloading::new(&directory.join(Bundle::ACLS), |path| read_acls(path).map(LocalAuthorizer::new));
        let job_servers = Reloading::new(&directory.join(Bundle::POLICY), |path| {
            let policy = SignedPolicy::read(path.parent().unwrap_or(path))?;
            io::Result::Ok(
                policy.map(|it| it.contents()).transpose()?.map(|it| it.job_servers).unwrap_or_default(),
            )
        });
        Ok(Self {
            peers: PeerPolicy::with_certificates(&tls, &bundle)?,
            credentials: Arc::new(credentials.map_err(io::Error::other)?),
            acls: acls.map_err(io::Error::other)?,
            job_servers: job_servers?,
            bundle,
            tls,
        })
    }

    /// Returns whether a framework's principal is that of job servers.
    pub(super) fn is_job_server(&self, principal: &str) -> bool {
        self.job_servers.get().iter().any(|name| name == principal)
    }
}
