"""The runner behind `.ci/run` and `.ci/release`.

`plan` lists the steps, and `gate` and `release` are the two command lines. `scheduler` decides when a `step`
starts, `execution` runs it, `sessions` finds its processes, and `report` prints the results. `records` stores
which release check passed on which commit.
"""
