//! Parsing of the `LIBPROCESS_SSL_*` environment variables.

use std::path::PathBuf;
use std::str::FromStr;

use super::TlsError;

/// The TLS settings of a node, with one field for each of Mesos' `LIBPROCESS_SSL_*` variables.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Settings {
    /// `SUPPORT_DOWNGRADE`: also allow plaintext connections with peers that do not use TLS.
    pub support_downgrade: bool,
    /// `KEY_FILE`: the certificate's private key, in PEM format.
    pub key_file: Option<PathBuf>,
    /// `CERT_FILE`: the certificate and any intermediate certificates, in PEM format.
    pub cert_file: Option<PathBuf>,
    /// `VERIFY_CERT`: verify peer certificates, and that they match the peer.
    pub verify_cert: bool,
    /// `REQUIRE_CERT`: require clients to present a certificate.
    pub require_cert: bool,
    /// `VERIFICATION_DEPTH`: the maximum length of a certificate chain.
    pub verification_depth: u32,
    /// `VERIFY_IPADD`: allow certificates to match by IP address.
    pub verify_ip_address: bool,
    /// `CA_DIR`: a directory of trusted CA certificates, one per file, named by hash.
    pub ca_dir: Option<PathBuf>,
    /// `CA_FILE`: the trusted CA certificates, in PEM format.
    pub ca_file: Option<PathBuf>,
    /// `REVOKED_FILE`: the serial numbers of revoked peer certificates, one per line in hexadecimal. A node also
    /// closes established connections with such peers. A number also revokes the certificates that have it as the
    /// `serialNumber` of their subject, and a SHA-256 fingerprint revokes every chain that contains that
    /// certificate. Apache Mesos does not have this variable.
    pub revoked_file: Option<PathBuf>,
    /// `CIPHERS`: the cipher list for TLS 1.2 and earlier, in OpenSSL syntax.
    pub ciphers: Option<String>,
    /// `ECDH_CURVES`: a colon-separated list of elliptic curves.
    pub ecdh_curves: Option<String>,
    /// `ENABLE_TLS_V1_0`: enable TLS 1.0.
    pub tls_1_0: bool,
    /// `ENABLE_TLS_V1_1`: enable TLS 1.1.
    pub tls_1_1: bool,
    /// `ENABLE_TLS_V1_2`: enable TLS 1.2.
    pub tls_1_2: bool,
    /// `ENABLE_TLS_V1_3`: enable TLS 1.3. Apache Mesos does not have this variable.
    pub tls_1_3: bool,
    /// `PARTIAL_CHAIN`: trust each certificate in `CA_FILE` even if it is not a root, without trusting its issuer.
    /// Apache Mesos does not have this variable.
    pub partial_chain: bool,
    /// Complete the chain of `CERT_FILE` with trusted certificates. Without this, peers have less to parse.
    pub auto_chain: bool,
    /// Let clients resume sessions. A server without this does less work in each full handshake.
    pub session_resumption: bool,
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            support_downgrade: false,
            key_file: None,
            cert_file: None,
            verify_cert: false,
            require_cert: false,
            verification_depth: 4,
            verify_ip_address: false,
            ca_dir: None,
            ca_file: None,
            revoked_file: None,
            ciphers: None,
            ecdh_curves: None,
            tls_1_0: false,
            tls_1_1: false,
            tls_1_2: true,
            tls_1_3: true,
            partial_chain: false,
            auto_chain: true,
            session_resumption: true,
        }
    }
}

/// The prefix of the variables.
const PREFIX: &str = "LIBPROCESS_SSL_";

/// The prefix used before Mesos 1.0. The current prefix takes precedence.
const OLD_PREFIX: &str = "SSL_";

impl Settings {
    /// Reads the settings from the environment. Returns `None` unless `LIBPROCESS_SSL_ENABLED` is true.
    ///
    /// # Errors
    ///
    /// Returns an error if a value is invalid, or the key or certificate is not set.
    pub fn from_environment() -> Result<Option<Self>, TlsError> {
        Self::from_variables(|name| std::env::var(name).ok())
    }

    /// Like [`Settings::from_environment`], but reads the variables through `lookup`.
    ///
    /// ```
    /// use libprocess::tls::Settings;
    ///
    /// let variables = |name: &str| match name {
    ///     "LIBPROCESS_SSL_ENABLED" => Some("true".to_owned()),
    ///     "LIBPROCESS_SSL_KEY_FILE" => Some("/etc/mesos/key.pem".to_owned()),
    ///     "LIBPROCESS_SSL_CERT_FILE" => Some("/etc/mesos/cert.pem".to_owned()),
    ///     "LIBPROCESS_SSL_REQUIRE_CERT" => Some("1".to_owned()),
    ///     _ => None,
    /// };
    /// let settings = Settings::from_variables(variables)?.expect("TLS is enabled");
    /// assert!(settings.verify_cert, "requiring certificates implies verifying them");
    /// # Ok::<(), libprocess::tls::TlsError>(())
    /// ```
    ///
    /// # Errors
    ///
    /// The same as for [`Settings::from_environment`].
    pub fn from_variables(lookup: impl Fn(&str) -> Option<String>) -> Result<Option<Self>, TlsError> {
        let variables = Variables { lookup };
        if !variables.flag("ENABLED", false)? {
            return Ok(None);
        }
        if variables.flag("ENABLE_SSL_V3", false)? {
            return Err(setting_error(
                "ENABLE_SSL_V3",
                "SSL 3 is insecure and no longer supported by OpenSSL",
            ));
        }
        let require_cert = variables.flag("REQUIRE_CERT", false)?;
        let settings = Self {
            support_downgrade: variables.flag("SUPPORT_DOWNGRADE", false)?,
            key_file: variables.path("KEY_FILE"),
            cert_file: variables.path("CERT_FILE"),
            verify_cert: variables.flag("VERIFY_CERT", false)? || require_cert,
            require_cert,
            verification_depth: variables.number("VERIFICATION_DEPTH", 4)?,
            verify_ip_address: variables.flag("VERIFY_IPADD", false)?,
            ca_dir: variables.path("CA_DIR"),
            ca_file: variables.path("CA_FILE"),
            revoked_file: variables.path("REVOKED_FILE"),
            ciphers: variables.get("CIPHERS"),
            ecdh_curves: variables.get("ECDH_CURVES").filter(|curves| curves != "auto"),
            tls_1_0: variables.flag("ENABLE_TLS_V1_0", false)?,
            tls_1_1: variables.flag("ENABLE_TLS_V1_1", false)?,
            tls_1_2: variables.flag("ENABLE_TLS_V1_2", true)?,
            tls_1_3: variables.flag("ENABLE_TLS_V1_3", true)?,
            partial_chain: variables.flag("PARTIAL_CHAIN", false)?,
            ..Self::default()
        };
        for (name, file) in [("KEY_FILE", &settings.key_file), ("CERT_FILE", &settings.cert_file)] {
            if file.is_none() {
                return Err(setting_error(name, "required when TLS is enabled"));
            }
        }
        if !(settings.tls_1_0 || settings.tls_1_1 || settings.tls_1_2 || settings.tls_1_3) {
            return Err(setting_error("ENABLE_TLS_V1_2", "at least one TLS version must be enabled"));
        }
        Ok(Some(settings))
    }
}

struct Variables<F> {
    lookup: F,
}

impl<F: Fn(&str) -> Option<String>> Variables<F> {
    fn get(&self, name: &str) -> Option<String> {
        let newer = (self.lookup)(&format!("{PREFIX}{name}"));
        newer.or_else(|| (self.lookup)(&format!("{OLD_PREFIX}{name}"))).filter(|value| !value.is_empty())
    }

    fn path(&self, name: &str) -> Option<PathBuf> {
        // Accept the `file://` prefix, as flags do.
        self.get(name).map(|path| PathBuf::from(path.trim_prefix("file://")))
    }

    fn flag(&self, name: &str, default: bool) -> Result<bool, TlsError> {
        match self.get(name).as_deref() {
            None => Ok(default),
            Some("1" | "true") => Ok(true),
            Some("0" | "false") => Ok(false),
            Some(other) => {
                Err(setting_error(name, &format!("invalid value '{other}': expected 1, true, 0 or false")))
            }
        }
    }

    fn number<N: FromStr>(&self, name: &str, default: N) -> Result<N, TlsError> {
        match self.get(name) {
            None => Ok(default),
            Some(text) => text
                .parse()
                .map_err(|_| setting_error(name, &format!("invalid value '{text}': expected a number"))),
        }
    }
}

fn setting_error(name: &str, reason: &str) -> TlsError {
    TlsError::Setting { name: format!("{PREFIX}{name}"), reason: reason.to_owned() }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(variables: &[(&str, &str)]) -> Result<Option<Settings>, TlsError> {
        let find = |name: &str| variables.iter().find(|(known, _)| *known == name);
        Settings::from_variables(|name| find(name).map(|(_, value)| (*value).to_owned()))
    }

    const BASE: [(&str, &str); 3] = [
        ("LIBPROCESS_SSL_ENABLED", "true"),
        ("LIBPROCESS_SSL_KEY_FILE", "key"),
        ("LIBPROCESS_SSL_CERT_FILE", "file:///cert"),
    ];

    #[test]
    fn tls_is_off_unless_enabled() {
        assert_eq!(read(&BASE[1..]), Ok(None));
        assert_eq!(read(&[("LIBPROCESS_SSL_ENABLED", "0")]), Ok(None));
    }

    #[test]
    fn defaults_match_mesos() {
        let expected =
            Settings { key_file: Some("key".into()), cert_file: Some("/cert".into()), ..Settings::default() };
        assert_eq!(read(&BASE), Ok(Some(expected)));
    }

    #[test]
    fn old_prefix_is_read_and_the_new_one_wins() {
        let old = [("SSL_ENABLED", "1"), ("SSL_KEY_FILE", "old"), ("SSL_CERT_FILE", "c")];
        assert_eq!(read(&old).unwrap().unwrap().key_file, Some("old".into()));
        let both = [&old[..], &BASE[1..2]].concat();
        assert_eq!(read(&both).unwrap().unwrap().key_file, Some("key".into()));
    }

    #[test]
    fn errors_name_the_invalid_variable() {
        let rows = [
            (("LIBPROCESS_SSL_VERIFY_CERT", "yes"), "VERIFY_CERT: invalid value 'yes': expected 1, true"),
            (
                ("LIBPROCESS_SSL_VERIFICATION_DEPTH", "-1"),
                "VERIFICATION_DEPTH: invalid value '-1': expected a number",
            ),
            (("LIBPROCESS_SSL_ENABLE_SSL_V3", "1"), "ENABLE_SSL_V3: SSL 3 is insecure"),
        ];
        for (variable, reason) in rows {
            let error = read(&[&[variable][..], &BASE].concat()).unwrap_err().to_string();
            assert!(error.contains(reason), "{error}");
        }
        let error = read(&BASE[..2]).unwrap_err().to_string();
        assert!(error.contains("LIBPROCESS_SSL_CERT_FILE: required"), "{error}");
        let none = [("LIBPROCESS_SSL_ENABLE_TLS_V1_2", "0"), ("LIBPROCESS_SSL_ENABLE_TLS_V1_3", "0")];
        assert!(
            read(&[&none[..], &BASE].concat()).unwrap_err().to_string().contains("at least one TLS version")
        );
    }
}
