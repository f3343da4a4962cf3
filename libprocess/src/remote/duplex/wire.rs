//! The negotiation and the control messages of duplex connections.

use std::fmt;
use std::net::SocketAddr;
use std::time::Duration;

use super::limited;

/// A number that a node derives from a random key and the address that it connects to.
pub(super) type Secret = u128;

const ACCEPTANCE_START: &str = "HTTP/1.1 101 Switching Protocols\r\nLibprocess-Duplex: ";
const ACCEPTANCE_END: &str = "\r\n\r\n";
const TIMEOUT_DIGITS: usize = 10;

/// The length of the response that accepts an offer. It holds the heartbeat timeout in milliseconds.
pub(super) const ACCEPTANCE_BYTES: usize = ACCEPTANCE_START.len() + TIMEOUT_DIGITS + ACCEPTANCE_END.len();

/// The value of the `Libprocess-Duplex` header: `ADDRESS MILLISECONDS SECRET REPLACED`. Secrets are hexadecimal,
/// and an absent one is `-`. Further fields are ignored.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Offer {
    /// The address that the sender claims.
    pub(super) address: SocketAddr,
    pub(super) heartbeat_timeout: Duration,
    pub(super) secret: Secret,
    /// The secret of the receiver's own connection, if the new one replaces that.
    pub(super) replaces: Option<Secret>,
}

impl Offer {
    pub(super) fn parse(text: &str) -> Option<Self> {
        let mut fields = text.split(' ');
        let address = fields.next()?.parse().ok()?;
        let heartbeat_timeout = parse_timeout(fields.next()?)?;
        let secret = parse_secret(fields.next()?)?;
        let replaces = parse_secret(fields.next()?);
        Some(Self { address, heartbeat_timeout, secret, replaces })
    }

    /// Returns `messages` with this offer as a header of the first one.
    pub(super) fn attach(&self, messages: &[u8]) -> Vec<u8> {
        let line_end = messages.iter().position(|byte| *byte == b'\n').map_or(0, |index| index + 1);
        let (request_line, rest) = messages.split_at(line_end);
        [request_line, format!("Libprocess-Duplex: {self}\r\n").as_bytes(), rest].concat()
    }
}

impl fmt::Display for Offer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {} {:x} ", self.address, self.heartbeat_timeout.as_millis(), self.secret)?;
        match self.replaces {
            Some(secret) => write!(f, "{secret:x}"),
            None => f.write_str("-"),
        }
    }
}

fn parse_secret(text: &str) -> Option<Secret> {
    Secret::from_str_radix(text, 16).ok()
}

fn parse_timeout(text: &str) -> Option<Duration> {
    text.parse().ok().map(Duration::from_millis).map(limited)
}

pub(super) fn acceptance(heartbeat_timeout: Duration) -> String {
    format!("{ACCEPTANCE_START}{:0TIMEOUT_DIGITS$}{ACCEPTANCE_END}", heartbeat_timeout.as_millis())
}

/// Returns whether an acceptance can start with these bytes.
pub(super) fn may_be_acceptance(bytes: &[u8]) -> bool {
    bytes.iter().zip(ACCEPTANCE_START.bytes()).all(|(byte, expected)| *byte == expected)
}

/// Returns the heartbeat timeout in an acceptance.
pub(super) fn parse_acceptance(bytes: &[u8]) -> Option<Duration> {
    let text = std::str::from_utf8(bytes).ok()?;
    parse_timeout(text.strip_circumfix(ACCEPTANCE_START, ACCEPTANCE_END)?)
}

/// A message that manages the connection on which it is sent.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Control {
    Heartbeat,
    /// The sender uses the connection, so it must not be closed for being idle. The node that has opened it sends this
    /// first, to acknowledge the acceptance.
    Hold,
    Release,
    /// The sender shows the secret of a connection that the receiver has opened to it.
    Confirm(Secret),
    /// The sender has sent its last message. Each side ends its stream once it has sent and received this.
    Goodbye,
}

impl Control {
    /// Returns the name and the body of the message.
    pub(super) fn encode(self) -> (&'static str, Vec<u8>) {
        match self {
            Self::Heartbeat => ("libprocess.duplex.Heartbeat", Vec::new()),
            Self::Hold => ("libprocess.duplex.Hold", Vec::new()),
            Self::Release => ("libprocess.duplex.Release", Vec::new()),
            Self::Confirm(secret) => ("libprocess.duplex.Confirm", secret.to_be_bytes().to_vec()),
            Self::Goodbye => ("libprocess.duplex.Goodbye", Vec::new()),
        }
    }

    pub(super) fn decode(name: &str, body: &[u8]) -> Option<Self> {
        Some(match name.strip_prefix("libprocess.duplex.")? {
            "Heartbeat" => Self::Heartbeat,
            "Hold" => Self::Hold,
            "Release" => Self::Release,
            "Confirm" => Self::Confirm(Secret::from_be_bytes(body.try_into().ok()?)),
            "Goodbye" => Self::Goodbye,
            _ => return None,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn offer_has_the_documented_form_and_ignores_further_fields() {
        let offer = Offer {
            address: "[::1]:5050".parse().unwrap(),
            heartbeat_timeout: Duration::from_secs(20),
            secret: 0xab,
            replaces: None,
        };
        let message = offer.attach(b"POST /a/b HTTP/1.1\r\nHost: \r\n\r\n");
        let expected = "POST /a/b HTTP/1.1\r\nLibprocess-Duplex: [::1]:5050 20000 ab -\r\nHost: \r\n\r\n";
        assert_eq!(String::from_utf8(message).unwrap(), expected);
        assert_eq!(Offer::parse("[::1]:5050 20000 ab - more"), Some(offer));
        let replacing = Offer { replaces: Some(7), ..offer };
        assert_eq!(Offer::parse(&replacing.to_string()), Some(replacing));
        for invalid in ["", "host:1 1 1 -", "[::1]:1 -1 1 -", "[::1]:1 1 x -", "[::1]:1 1 1"] {
            assert_eq!(Offer::parse(invalid), None, "{invalid}");
        }
    }

    #[test]
    fn acceptance_has_a_fixed_length_and_a_limited_timeout() {
        for timeout in [Duration::ZERO, Duration::from_secs(20), Duration::MAX].map(limited) {
            let response = acceptance(timeout);
            assert_eq!(response.len(), ACCEPTANCE_BYTES);
            assert_eq!(parse_acceptance(response.as_bytes()), Some(timeout));
        }
        assert_eq!(parse_acceptance(acceptance(Duration::ZERO).as_bytes()), Some(Duration::from_millis(100)));
        assert!(may_be_acceptance(b"HTTP/1.1 ") && !may_be_acceptance(b"HTTP/1.1 2"));
    }

    #[test]
    fn control_messages_round_trip() {
        let all =
            [Control::Heartbeat, Control::Hold, Control::Release, Control::Confirm(9), Control::Goodbye];
        for control in all {
            let (name, body) = control.encode();
            assert_eq!(Control::decode(name, &body), Some(control));
        }
    }
}
