use std::time::Duration;

use tempfile::TempDir;

use super::*;
use crate::{Applicant, Joined, Rotation, Token};

struct Fixture(TempDir);

impl Fixture {
    fn new() -> Self {
        let fixture = Self(tempfile::tempdir().unwrap());
        let authority = Authority::found(&fixture.0.path().join("authority")).unwrap();
        authority.set_holder("10.0.0.1:5050".parse().unwrap(), Cluster::default()).unwrap();
        fixture
    }

    fn open(&self) -> Authority {
        Authority::open(&self.0.path().join("authority")).unwrap()
    }

    fn token(&self, kind: Kind, name: Option<&str>) -> Token {
        self.open().invite(Invitation { name: name.map(str::to_owned), ..Invitation::new(kind) }).unwrap()
    }

    /// Applies from the last of `hosts`, with the key in the directory `key`.
    fn apply(
        &self,
        key: &str,
        kind: Kind,
        hosts: &[&str],
        token: Option<&Token>,
    ) -> Result<Joined, AdmissionError> {
        let address = hosts.last().unwrap_or(&"10.9.9.9").parse().unwrap();
        self.apply_from(address, key, kind, hosts, token)
    }

    fn apply_from(
        &self,
        address: IpAddr,
        key: &str,
        kind: Kind,
        hosts: &[&str],
        token: Option<&Token>,
    ) -> Result<Joined, AdmissionError> {
        let hosts = hosts.iter().map(|&host| host.to_owned()).collect();
        let applicant = Applicant { directory: self.0.path().join(key), kind, hosts, port: Some(5000) };
        let admission =
            self.open().admit(&applicant.application(token)?, Origin { address, is_owner: false })?;
        Ok(applicant.accept(&admission, None)?)
    }
}

#[test]
fn token_must_be_known_unexpired_unused_and_of_the_right_kind() {
    let fixture = Fixture::new();
    let apply = |key, kind, token| fixture.apply(key, kind, &["10.0.0.2"], token);
    let expired = Invitation { validity: Duration::ZERO, ..Invitation::new(Kind::Agent) };
    let expired = fixture.open().invite(expired).unwrap();
    let (agent, master) = (fixture.token(Kind::Agent, None), fixture.token(Kind::Master, None));
    let foreign = Fixture::new().token(Kind::Agent, None);
    assert!(matches!(apply("a", Kind::Agent, None), Err(AdmissionError::NoMember)));
    assert!(matches!(apply("a", Kind::Agent, Some(&expired)), Err(AdmissionError::Expired)));
    assert!(matches!(apply("a", Kind::Agent, Some(&foreign)), Err(AdmissionError::UnknownToken)));
    assert!(matches!(apply("a", Kind::Master, Some(&agent)), Err(AdmissionError::WrongKind(Kind::Agent))));
    for _retry in 0..2 {
        assert_eq!(apply("a", Kind::Master, Some(&master)).unwrap().name, "10.0.0.2");
    }
    assert!(matches!(apply("b", Kind::Master, Some(&master)), Err(AdmissionError::Used)));
    assert!(fixture.open().withdraw(&agent.digest()).unwrap());
    assert!(matches!(apply("b", Kind::Agent, Some(&agent)), Err(AdmissionError::UnknownToken)));
    let stored = std::fs::read_to_string(fixture.0.path().join("authority/tokens.json")).unwrap();
    assert!(!stored.contains(&master.secret()));
}

#[test]
fn token_takes_no_members_name_or_address() {
    let fixture = Fixture::new();
    fixture
        .apply("master", Kind::Master, &["m", "10.0.0.1"], Some(&fixture.token(Kind::Master, None)))
        .unwrap();
    let token = fixture.token(Kind::Agent, None);
    fixture.apply("a", Kind::Agent, &["a", "10.0.0.2"], Some(&token)).unwrap();
    let elsewhere = "10.0.0.3".parse().unwrap();
    for hosts in [["A.", "10.0.0.3"], ["b", "::ffff:10.0.0.2"], ["m", "10.0.0.3"], ["b", "10.0.0.1"]] {
        let outcome = fixture.apply_from(elsewhere, "b", Kind::Agent, &hosts, Some(&token));
        assert!(matches!(outcome, Err(AdmissionError::Taken(_))), "{hosts:?}");
    }
    fixture.apply("b", Kind::Agent, &["m", "10.0.0.1"], Some(&token)).unwrap();

    let [first, second] = [(); 2].map(|()| fixture.token(Kind::Operator, Some("ann")));
    fixture.apply("ann", Kind::Operator, &[], Some(&first)).unwrap();
    assert!(matches!(
        fixture.apply("eve", Kind::Operator, &[], Some(&second)),
        Err(AdmissionError::Taken(_))
    ));
    assert_eq!(fixture.apply("c", Kind::Agent, &["ann", "10.0.0.4"], Some(&token)).unwrap().name, "ann-2");
}

#[test]
fn agent_makes_a_revision_only_when_it_moves() {
    let fixture = Fixture::new();
    let token = fixture.token(Kind::Agent, None);
    assert_eq!(fixture.apply("a", Kind::Agent, &["10.0.0.2"], Some(&token)).unwrap().revision, 1);
    assert!(!fixture.0.path().join("a").join(Bundle::MASTERS_KEY).exists());
    let moved = fixture.apply("a", Kind::Agent, &["10.0.0.3"], None).unwrap();
    assert_eq!((moved.name.as_str(), moved.revision, fixture.open().state.revoked.len()), ("10.0.0.3", 2, 1));
    assert!(fixture.open().rotate(0, Rotation::default(), 1).is_err());
    let mut authority = fixture.open();
    authority.remove(0).and_then(|()| authority.save()).unwrap();
    drop(authority);
    assert!(matches!(fixture.apply("a", Kind::Agent, &["10.0.0.3"], None), Err(AdmissionError::NoMember)));
}

#[test]
fn only_the_first_operator_may_run_as_any_user() {
    let fixture = Fixture::new();
    let tokens = ["ann", "bob"].map(|name| (name, fixture.token(Kind::Operator, Some(name))));
    let users =
        tokens.map(|(name, token)| fixture.apply(name, Kind::Operator, &[], Some(&token)).unwrap().user);
    assert_eq!(users, [None, Some("nobody".to_owned())]);
    assert_eq!(fixture.open().acls["run_tasks"][0]["users"]["type"], "ANY");
}

#[test]
fn job_servers_share_a_principal_and_a_login_but_no_key() {
    let fixture = Fixture::new();
    let logins = ["10.0.0.2", "10.0.0.3"].map(|host| {
        let joined =
            fixture.apply(host, Kind::JobServer, &[host], Some(&fixture.token(Kind::JobServer, None)));
        assert_eq!(joined.unwrap().name, format!("jobs@{host}"));
        let bundle = Bundle::open(&fixture.0.path().join(host), Role::Framework).unwrap();
        assert_eq!(bundle.certificate.common_name.as_deref(), Some("jobs"));
        std::fs::read(bundle.directory.join(Bundle::ZOOKEEPER)).unwrap()
    });
    assert_eq!(logins[0], logins[1]);
    let mut authority = fixture.open();
    authority.remove(0).unwrap();
    assert_eq!((authority.members().len(), authority.state.revoked.len()), (0, 2));
}

#[test]
fn master_takes_over_with_all_members_and_supersedes_the_old_holder() {
    let fixture = Fixture::new();
    let [first, second, held] = ["first", "second", "held"].map(|name| fixture.0.path().join(name));
    for (key, kind, host) in [
        ("first", Kind::Master, "10.0.0.1"),
        ("second", Kind::Master, "10.0.0.2"),
        ("a", Kind::Agent, "10.0.0.3"),
    ] {
        fixture.apply(key, kind, &[host], Some(&fixture.token(kind, None))).unwrap();
    }
    assert!(Authority::take_over(&second, &held).is_err());
    let old = fixture.open().standby().unwrap();
    assert!(old.store(&fixture.0.path().join("a"), &held).is_err());
    assert!(old.store(&second, &held).unwrap().is_some());
    let mut authority = Authority::take_over(&second, &held).unwrap();
    assert_eq!(authority.members().len(), 3);
    assert_eq!(authority.invite(Invitation::new(Kind::Agent)).unwrap().address(), "10.0.0.2:5000");
    assert!(old.store(&second, &held).unwrap().is_none());
    let abandoned = fixture.0.path().join("authority");
    assert!(authority.standby().unwrap().store(&first, &abandoned).unwrap().is_some());
    assert!(!Authority::is_in(&abandoned));
}
