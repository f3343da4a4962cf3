//! The flag values that `--profile=secure` sets on both daemons.
//!
//! The profile is only a set of flag values, applied before the flags are parsed. Each protection thus has
//! one implementation, and `mesos security check` needs little more than `/flags`.

use std::path::Path;

use libprocess::tls::Settings;
use mesos_auth::{Bundle, Role};
use mesos_coordination::ZooKeeperUrl;
use stout::flags::Presets;

const SOURCE: &str = "--profile=secure";
const SECRET_BYTES_MAX: u64 = 4096;

/// The secure profile while it is applied to a daemon's flags.
#[derive(Debug)]
pub struct Profile<'a, 'b> {
    /// The daemon's flags.
    pub flags: &'a mut Presets<'b>,
    bundle: Bundle,
}

impl<'a, 'b> Profile<'a, 'b> {
    /// Sets the flags that both daemons have. Returns `None` if the profile is not selected.
    ///
    /// # Errors
    ///
    /// Fails if the daemon's bundle cannot be found, or a flag contradicts the profile.
    pub fn apply(flags: &'a mut Presets<'b>, role: Role) -> Result<Option<Self>, String> {
        let directory = flags.get("security_dir");
        if flags.get("profile").is_none_or(|profile| profile != "secure") {
            return directory
                .filter(|it| it != super::DEFAULT_DIRECTORY)
                .map_or(Ok(None), |_| Err(format!("--security_dir requires {SOURCE}")));
        }
        if flags.get("authenticate_peers").is_some_and(|value| !is_true(&value)) {
            return Err(format!("{SOURCE} always authenticates peers: remove --authenticate_peers"));
        }
        let ip = flags.get("advertise_ip").or(flags.get("ip")).filter(|ip| ip != "0.0.0.0" && ip != "::");
        let host = flags.get("hostname").or(ip.clone()).or_else(mesos_os::hostname).unwrap_or_default();
        let directory = super::joining::secure_directory(flags, role);
        let directory = directory.as_deref().unwrap_or(Path::new(super::DEFAULT_DIRECTORY));
        let bundle = Bundle::find(directory, role, &host)
            .or_else(|error| Bundle::find(directory, role, ip.as_ref().ok_or(error)?));
        let mut profile = Self { flags, bundle: bundle.map_err(|error| format!("{SOURCE}: {error}"))? };
        profile.set_identity(ip);
        profile.enable(&["authenticate_http_readonly", "authenticate_http_readwrite"]);
        profile.set("allow_jsonp", "false");
        if profile.flags.get("http_idle_timeout").is_none() {
            profile.flags.replace("http_idle_timeout", "2mins");
        }
        profile.set("http_authenticators", "basic");
        if profile.flags.get("acls").is_some() {
            profile.flags.warn(format!("flag '--acls' overrides the ACLs of {SOURCE}"));
        }
        if !matches!(Settings::from_environment(), Ok(None)) {
            profile.flags.warn(format!("the LIBPROCESS_SSL_* variables have no effect with {SOURCE}"));
        }
        Ok(Some(profile))
    }

    /// Makes the daemon advertise the name and address for which clients can verify its certificate.
    fn set_identity(&mut self, ip: Option<String>) {
        let certificate = &self.bundle.certificate;
        self.flags.replace("security_dir", self.bundle.directory.to_string_lossy());
        if let ([only], None, None) =
            (&certificate.addresses[..], &ip, self.flags.get("ip_discovery_command"))
        {
            self.flags.replace("advertise_ip", only.to_string());
        }
        let hostname = self
            .flags
            .get("hostname")
            .or(certificate.hostnames.first().cloned())
            .or(ip)
            .or(self.bundle.hosts().next());
        let mut hosts = certificate.hostnames.clone();
        hosts.extend(hostname.clone().filter(|name| !certificate.hostnames.contains(name)));
        self.flags.replace("hostname", hostname.unwrap_or_default());
        self.set("allowed_hosts", &hosts.join(","));
    }

    /// Sets a flag, or warns if it was given with another value.
    pub fn set(&mut self, name: &'static str, value: &str) {
        self.flags.preset(SOURCE, name, value);
    }

    /// Adds the bundle's ZooKeeper login to `--zk`, unless that has one.
    ///
    /// # Errors
    ///
    /// Fails if the login cannot be read.
    pub fn authenticate_with_zookeeper(&mut self) -> Result<(), String> {
        if let Some(Ok(url)) =
            self.flags.get("zk").filter(|url| !url.contains('@')).map(|url| url.parse::<ZooKeeperUrl>())
        {
            let login = stout::fs::read_text(self.file(Bundle::ZOOKEEPER), SECRET_BYTES_MAX)
                .map_err(|error| error.to_string())?;
            self.flags.replace("zk", url.with_credentials(Some(login.trim().to_owned())).with_password());
        }
        Ok(())
    }

    /// Sets boolean flags.
    pub fn enable(&mut self, names: &[&'static str]) {
        names.iter().for_each(|name| self.set(name, "true"));
    }

    /// Returns the path of a file in the daemon's bundle.
    #[must_use]
    pub fn file(&self, name: &str) -> String {
        self.bundle.directory.join(name).to_string_lossy().into_owned()
    }
}

/// Returns whether the text of a boolean flag enables it.
#[must_use]
pub fn is_true(text: &str) -> bool {
    matches!(text, "true" | "1")
}
