//! ACLs, credentials, tokens and CRAM-MD5.

use std::sync::{Arc, LazyLock};
use std::time::Duration;

use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine};
use libprocess::http::{Authentication, Authenticator, Request};
use libprocess::{Context, Node, Process};
use mesos_access::{Acls, Action, Object, Subject};
use mesos_api::internal::{
    AuthenticationMechanismsMessage, AuthenticationStartMessage, AuthenticationStepMessage,
};
use mesos_auth::cram_md5::CramMd5Authenticator;
use mesos_auth::{Credentials, JwtAuthenticator};
use openssl::hash::MessageDigest;
use openssl::pkey::PKey;
use openssl::sign::Signer;

use crate::RUNTIME;

/// The explanation of a decision agrees with the decision. The input is also read as a credentials file.
pub(crate) fn acls(bytes: &[u8]) {
    drop(Credentials::parse(&String::from_utf8_lossy(bytes)));
    let Ok(Ok(acls)) = serde_json::from_slice(bytes).map(|json| Acls::from_json(&json)) else { return };
    for action in [Action::ViewRole, Action::ViewFlags, Action::DestroyVolume, Action::CreateMountDisk] {
        let approved =
            acls.approver(&Subject::maybe_named(Some("ann")), action).approved(&Object::of_value("a/b"));
        assert_eq!(acls.explain("ann", action, Some("a/b")).iter().all(|it| it.allowed), approved);
    }
}

/// The input is no valid token. Signed as a header line and a payload line, it is valid only with that key.
pub(crate) fn jwt(bytes: &[u8]) {
    let is_accepted = |key: &[u8], token: &str| {
        let mut request = Request::get("/");
        let Ok(value) = format!("Bearer {token}").parse() else { return false };
        request.headers.insert("authorization", value);
        let authenticator = JwtAuthenticator::new("realm", key).expect("a key");
        matches!(RUNTIME.block_on(authenticator.authenticate(&request)), Ok(Authentication::Authenticated(_)))
    };
    assert!(!is_accepted(b"other", &String::from_utf8_lossy(bytes)));
    let parts: Vec<_> =
        bytes.splitn(2, |byte| *byte == b'\n').map(|part| BASE64_URL_SAFE_NO_PAD.encode(part)).collect();
    let signed = parts.join(".");
    let signature = PKey::hmac(b"key")
        .and_then(|key| Signer::new(MessageDigest::sha256(), &key)?.sign_oneshot_to_vec(signed.as_bytes()));
    let token = format!("{signed}.{}", BASE64_URL_SAFE_NO_PAD.encode(signature.expect("a signature")));
    assert!(!(is_accepted(b"key", &token) && is_accepted(b"other", &token)));
}

/// A client that responds to the challenge with fixed bytes.
struct Client(Vec<u8>);

impl Process for Client {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.install(|client, cx, from, _: AuthenticationMechanismsMessage| {
            cx.send(
                from,
                &AuthenticationStartMessage {
                    mechanism: "CRAM-MD5".to_owned(),
                    data: Some(client.0.clone()),
                },
            );
            cx.send(from, &AuthenticationStepMessage { data: client.0.clone() });
        });
    }
}

/// A response that does not depend on the challenge is rejected.
pub(crate) fn cram_md5(bytes: &[u8]) {
    static NODE: LazyLock<Node> =
        LazyLock::new(|| RUNTIME.block_on(Node::builder().local_only().start()).expect("a node"));
    let credentials = Arc::new(Credentials::parse("ann secret").expect("a credential"));
    let client = NODE.spawn(Client(bytes.to_vec()));
    let outcome =
        CramMd5Authenticator::new(credentials, Duration::from_secs(600)).authenticate(&NODE, client.upid());
    assert_eq!(RUNTIME.block_on(outcome).ok(), Some(None));
    client.terminate();
}
