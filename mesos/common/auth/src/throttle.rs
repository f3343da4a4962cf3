//! Limits the rate at which a client can guess secrets.

use std::collections::{HashMap, VecDeque};
use std::net::{IpAddr, Ipv6Addr};
use std::time::Duration;

/// The cost of a new wrong guess.
const GUESS_COST: Duration = Duration::from_millis(200);
/// The cost of repeating one, as a client with an outdated password does.
const REPEAT_COST: Duration = Duration::from_millis(10);
/// The total cost that causes no delay.
const BURST: Duration = Duration::from_secs(2);
/// The delay beyond which guesses are not checked.
const DELAY_MAX: Duration = Duration::from_secs(3);

const CLIENTS_MAX: usize = 65_536;
/// The number of right guesses, and of wrong ones, that are remembered for a client.
const REMEMBERED_MAX: usize = 64;

/// The failed logins of each client address. A guess is identified by a hash, and times are since any fixed point.
#[derive(Debug, Default)]
pub struct LoginThrottle {
    clients: HashMap<IpAddr, Client>,
}

#[derive(Debug, Default)]
struct Client {
    /// When the cost of its failures is paid off.
    paid_at: Duration,
    right: VecDeque<u64>,
    wrong: VecDeque<u64>,
}

impl Client {
    fn delay(&self, now: Duration) -> Duration {
        self.paid_at.saturating_sub(now + BURST)
    }
}

impl LoginThrottle {
    /// Returns how long a client must wait before this guess may be checked. Credentials that have worked from its
    /// address need no wait, so that one user cannot lock out the others behind a proxy.
    #[must_use]
    pub fn wait(&self, address: IpAddr, guess: u64, now: Duration) -> Option<Duration> {
        let client = self.clients.get(&network(address))?;
        Some(client.delay(now)).filter(|delay| *delay >= DELAY_MAX && !client.right.contains(&guess))
    }

    /// Records a successful login.
    pub fn succeed(&mut self, address: IpAddr, guess: u64, now: Duration) {
        remember(&mut self.client(address, now).right, guess);
    }

    /// Records a failed login, and returns the delay for its response.
    pub fn fail(&mut self, address: IpAddr, guess: u64, now: Duration) -> Duration {
        let client = self.client(address, now);
        client.right.retain(|known| *known != guess);
        let cost = if remember(&mut client.wrong, guess) { GUESS_COST } else { REPEAT_COST };
        client.paid_at = client.paid_at.max(now) + cost;
        client.delay(now)
    }

    fn client(&mut self, address: IpAddr, now: Duration) -> &mut Client {
        if self.clients.len() >= CLIENTS_MAX {
            self.clients.retain(|_, client| client.paid_at > now);
            if self.clients.len() >= CLIENTS_MAX / 2 {
                self.clients.clear();
            }
        }
        self.clients.entry(network(address)).or_default()
    }
}

/// Returns whether the guess is new.
fn remember(guesses: &mut VecDeque<u64>, guess: u64) -> bool {
    let is_new = !guesses.contains(&guess);
    if is_new {
        guesses.push_front(guess);
        guesses.truncate(REMEMBERED_MAX);
    }
    is_new
}

/// An IPv6 client usually has a whole /64 network.
fn network(address: IpAddr) -> IpAddr {
    match address.to_canonical() {
        IpAddr::V6(address) => Ipv6Addr::from_bits(address.to_bits() >> 64 << 64).into(),
        address => address,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: Duration = Duration::from_secs(1000);

    fn address(text: &str) -> IpAddr {
        text.parse().unwrap()
    }

    #[test]
    fn client_that_waits_for_each_response_gets_five_guesses_a_second() {
        let (mut throttle, client, mut now) = (LoginThrottle::default(), address("10.0.0.1"), NOW);
        for guess in 0..1010 {
            assert_eq!(throttle.wait(client, guess, now), None);
            let delay = throttle.fail(client, guess, now);
            assert_eq!(delay.is_zero(), guess < 10);
            now += delay;
        }
        assert_eq!(now - NOW, Duration::from_secs(200));
    }

    #[test]
    fn concurrent_guesses_are_refused_but_known_credentials_and_other_clients_are_not() {
        let (mut throttle, client) = (LoginThrottle::default(), address("2001:db8::1"));
        throttle.succeed(client, 7777, NOW);
        let mut checked = 0;
        while throttle.wait(client, checked, NOW).is_none() {
            throttle.fail(client, checked, NOW);
            checked += 1;
        }
        assert_eq!(checked, 25);
        assert!(throttle.wait(address("2001:db8::2"), 1, NOW).is_some());
        assert_eq!(throttle.wait(address("2001:db8:1::1"), 1, NOW), None);
        assert_eq!(throttle.wait(client, 7777, NOW), None);
        assert_eq!(throttle.wait(client, 1, NOW + Duration::from_secs(1)), None);
    }

    #[test]
    fn outdated_password_costs_little() {
        let (mut throttle, client) = (LoginThrottle::default(), address("10.0.0.1"));
        assert!((0..150).all(|_| throttle.fail(client, 1, NOW).is_zero()));
    }
}
