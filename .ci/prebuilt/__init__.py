"""Runs the compiler's tools on the artifacts of the test build, so that no dependency is compiled again.

* `build` finds those artifacts, and `tools` runs programs.
* `lints` reads the lint levels of a package, which `clippy` and `docs` apply.
"""
