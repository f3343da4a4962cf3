//! Daemons join with a token.
