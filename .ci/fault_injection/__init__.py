"""The implementation of `.ci/faults`.

Test hosts:  `network` (namespaces, packet loss), `host` and `init.sh` (processes, files, disk), `layout`,
             `unit`, `supervisor` and `systemctl` (in place of systemd), `settings`, `cluster` (all hosts).
Workload:    `workload` (job files), `task.sh` (the tasks), `journal` (the tasks' own records).
Checks:      `observer` (stops, data, runs), `convergence`, `workstation` (commands), `probes`, `report`.
Scenarios:   `faults`, `operations` and `procedures`, with `manual` (the page's blocks) and `testbed`.
Entry:       `command_line` and `runner`.

`survival` is `.ci/survival`, which uses the same test hosts.
"""
