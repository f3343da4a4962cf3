"""The implementation of `.ci/survival`.

Rows:     `kinds` (one task of each kind), `workload` (starts and stops them), `programs/` (what they run).
Columns:  `events`, `shortages` (takes a resource away), `exhaustion` (what must work then).
Cells:    `inspection` (the checks), `exceptions` (where less is promised), `leaks`, `table`.
Cluster:  `cluster` (hosts and commands), `agent` (its configuration), `security`.
Entry:    `command_line` and `runner`.
"""
