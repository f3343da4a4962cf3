//! Identifiers of remote asks and monitors.

use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher, RandomState};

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

    /// Returns the number in a token, if this node issued it.
    pub(super) fn number_of(&self, token: Token) -> Option<u64> {
        let number = u64::try_from(token >> 64).ok()?;
        (self.token(number) == token).then_some(number)
    }
}
