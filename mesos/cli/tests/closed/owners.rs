//! The owner of a daemon needs no credential, and trusted networks need none either.
