//! TLS and credentials from the environment variables of `etcdctl`.

use std::ffi::OsString;

use super::{EtcdStore, Tls};
use crate::store::StoreError;

/// Looks up variables. An empty one counts as missing.
struct Variables<F>(F);

impl<F: Fn(&str) -> Option<OsString>> Variables<F> {
    fn get(&self, name: &str) -> Option<OsString> {
        self.0(name).filter(|value| !value.is_empty())
    }

    fn text(&self, name: &str) -> Result<Option<String>, StoreError> {
        let invalid = |_| StoreError::InvalidSetting(format!("{name} is not valid UTF-8"));
        self.get(name).map(|value| value.into_string().map_err(invalid)).transpose()
    }

    fn tls(&self) -> Result<Tls, StoreError> {
        let tls = self.get("ETCDCTL_CACERT").map_or_else(Tls::new, |file| Tls::new().authorities(file));
        match (self.get("ETCDCTL_CERT"), self.get("ETCDCTL_KEY")) {
            (Some(certificate), Some(key)) => Ok(tls.identity(certificate, key)),
            (None, None) => Ok(tls),
            _ => Err(StoreError::InvalidSetting("set both ETCDCTL_CERT and ETCDCTL_KEY, or neither".into())),
        }
    }

    fn log_in(&self, store: EtcdStore) -> Result<EtcdStore, StoreError> {
        let Some(user) = self.text("ETCDCTL_USER")? else { return Ok(store) };
        match (self.text("ETCDCTL_PASSWORD")?, user.split_once(':')) {
            (Some(password), _) => Ok(store.credentials(&user, &password)),
            (None, Some((name, password))) => Ok(store.credentials(name, password)),
            (None, None) => Err(StoreError::InvalidSetting(
                "ETCDCTL_USER has no password; set it to USER:PASSWORD, or set ETCDCTL_PASSWORD".into(),
            )),
        }
    }
}

/// Returns the store for the URL `etcd://`.
pub(in crate::store) fn plain(servers: &[&str], prefix: &str) -> Result<EtcdStore, StoreError> {
    let store = EtcdStore::new(servers.iter().map(|server| format!("http://{server}")), prefix)?;
    Variables(|name: &str| std::env::var_os(name)).log_in(store)
}

/// Returns the store for the URL `etcds://`.
pub(in crate::store) fn secure(servers: &[&str], prefix: &str) -> Result<EtcdStore, StoreError> {
    let variables = Variables(|name: &str| std::env::var_os(name));
    let store = EtcdStore::new(servers.iter().map(|server| format!("https://{server}")), prefix)?;
    variables.log_in(store.tls(variables.tls()?)?)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn variables(pairs: &[(&str, &str)]) -> Variables<impl Fn(&str) -> Option<OsString>> {
        Variables(|name: &str| pairs.iter().find(|pair| pair.0 == name).map(|pair| pair.1.into()))
    }

    fn login(pairs: &[(&str, &str)]) -> Result<Option<String>, StoreError> {
        let store = variables(pairs).log_in(EtcdStore::new(["http://localhost:2379"], "/bank")?)?;
        assert!(!format!("{store:?}").contains("sesame"));
        Ok(store.client.credentials.as_ref().map(|login| format!("{} {}", login.name, login.password)))
    }

    #[test]
    fn the_password_follows_the_first_colon_or_has_its_own_variable() {
        assert_eq!(login(&[("ETCDCTL_USER", "")]), Ok(None));
        assert_eq!(login(&[("ETCDCTL_USER", "ann:sesame:1")]), Ok(Some("ann sesame:1".into())));
        let separate = [("ETCDCTL_USER", "a:n"), ("ETCDCTL_PASSWORD", "sesame")];
        assert_eq!(login(&separate), Ok(Some("a:n sesame".into())));
    }

    #[test]
    fn incomplete_settings_are_refused_without_their_values() {
        let error = login(&[("ETCDCTL_USER", "sesame")]).unwrap_err().to_string();
        assert!(error.contains("ETCDCTL_PASSWORD") && !error.contains("sesame"), "{error}");
        let error = variables(&[("ETCDCTL_CERT", "ann.pem")]).tls().unwrap_err().to_string();
        assert!(error.contains("ETCDCTL_KEY"), "{error}");
    }
}
