//! Operators and frameworks join with a token.
