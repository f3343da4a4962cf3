"""The checks of `.ci/compat` that use the artifacts of the test build.

* `releases` lists the releases.
* `programs` builds and runs the tests and examples of a release.
* `libraries` checks the public API: `crates` resolves paths in rustdoc JSON, `syntax` prints types, `api`
  turns items into facts, `listing` stores facts, and `rules` compares them.
"""
