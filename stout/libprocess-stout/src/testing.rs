//! Support for the tests of this workspace. Not part of the public API.

use std::io::Write;

/// Reports that the current test is skipped, and why. The test runner does not capture the report.
///
/// # Panics
///
/// Panics if `MESOS_TEST_SKIP_FORBIDDEN` is 1.
#[track_caller]
pub fn skip(why: &str) {
    let forbidden = std::env::var_os("MESOS_TEST_SKIP_FORBIDDEN").is_some_and(|value| value == "1");
    assert!(!forbidden, "skipped: {why}");
    let thread = std::thread::current();
    let line = format!("skipped {}: {why}\n", thread.name().unwrap_or("a test"));
    // The runner captures only the printing macros. A failed write must not fail the test.
    let _ = std::io::stderr().write_all(line.as_bytes());
}
