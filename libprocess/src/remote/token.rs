//! Identifiers of remote asks and monitors.

use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher, Hash, RandomState};

/// A number that is unique on its node, followed by a keyed hash of it. Third parties cannot guess a token, and
/// no other incarnation of the node produces the same one.
pub(super) type Token = u128;

pub(super) enum Tokens {
    Random(RandomState),
    /// For simulations.
    Deterministic {
        incarnation: u64,
    },
}

impl Tokens {
    pub(super) fn new(incarnation: Option<u64>) -> Self {
        incarnation.map_or_else(
            || Self::Random(RandomState::new()),
            |incarnation| Self::Deterministic { incarnation },
        )
    }

    pub(super) fn token(&self, number: u64) -> Token {
        let hash = match self {
            Self::Random(keys) => keys.hash_one(number),
            Self::Deterministic { incarnation } => {
                BuildHasherDefault::<DefaultHasher>::new().hash_one((incarnation, number))
            }
        };
        (Token::from(number) << 64) | Token::from(hash)
    }

    /// Returns the token of an ask. A network that does not tell incarnations apart may still deliver the reply to a
    /// predecessor, so the token is random, unless time is virtual and `circumstances` stand in for randomness.
    pub(super) fn ask_token(&self, number: u64, circumstances: Option<impl Hash>) -> Token {
        let hash = match (self, circumstances) {
            (Self::Deterministic { incarnation: 0 }, None) => RandomState::new().hash_one(number),
            (Self::Deterministic { incarnation: 0 }, Some(circumstances)) => {
                BuildHasherDefault::<DefaultHasher>::new().hash_one((number, circumstances))
            }
            _ => return self.token(number),
        };
        (Token::from(number) << 64) | Token::from(hash)
    }

    /// Returns the number in a token, if this node issued it.
    pub(super) fn number_of(&self, token: Token) -> Option<u64> {
        let number = u64::try_from(token >> 64).ok()?;
        (self.token(number) == token).then_some(number)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn restarted_node_on_real_time_repeats_no_ask_token() {
        let first_ask = || Tokens::new(Some(0)).ask_token(1, None::<u64>);
        assert_ne!(first_ask(), first_ask());
    }

    #[test]
    fn ask_token_on_virtual_time_depends_only_on_the_circumstances() {
        let first_ask = |time: u64| Tokens::new(Some(0)).ask_token(1, Some(time));
        assert_eq!(first_ask(5), first_ask(5));
        assert_ne!(first_ask(5), first_ask(6));
    }
}
