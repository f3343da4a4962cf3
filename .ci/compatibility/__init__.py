"""The checks of `.ci/compat` and `.ci/docs` that call rustc and rustdoc on the artifacts of the test build.

* `build` finds those artifacts, and `tools` runs programs.
* `docs` runs rustdoc's lints.
* `programs` builds and runs the tests and examples of a release.
* `libraries` checks the public API: `crates` resolves paths in rustdoc JSON, `syntax` prints types, `api`
  turns items into facts, `listing` stores facts, and `rules` compares them.
"""
