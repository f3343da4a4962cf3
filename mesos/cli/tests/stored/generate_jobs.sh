#!/usr/bin/env bash
# Writes a fixture of a job server's work directory with a released `mesos` binary.
#   generate_jobs.sh BINARY ARCHIVE.tar.gz
# The archive holds `master` (the registry) and `jobs` (the job log). `jobs.rs` has the values that they must yield.
set -euo pipefail
binary=$(realpath "$1")
archive=$(realpath "$2")
scratch=$(mktemp -d)
export MESOS_MASTER=127.0.0.1:25050 MESOS_JOB_SERVER=127.0.0.1:25052

stop_daemons() {
    jobs -pr | xargs --no-run-if-empty kill
    wait
}

# Applies a job whose task prints $1.
apply() {
    printf '%s\n' 'name = "report"' 'kind = "batch"' "command = 'echo $1 \$INLINE'" 'secrets.INLINE.value = "mellon"' >job.toml
    "$binary" job apply job.toml
}

trap 'stop_daemons; rm -rf "$scratch"' EXIT
chmod 755 "$scratch"
cd "$scratch"

flags=(--ip=127.0.0.1 --quiet)
"$binary" master "${flags[@]}" --port=25050 --work_dir="$scratch/master" &
"$binary" job serve "${flags[@]}" --port=25052 --work_dir="$scratch/jobs" --master=$MESOS_MASTER &
"$binary" agent "${flags[@]}" --port=25051 --work_dir="$scratch/agent" --master=$MESOS_MASTER --launcher=posix \
    --runtime_dir="$scratch/runtime" &
for _ in {1..60}; do
    "$binary" job list && break
    sleep 1
done
apply first
apply second
stop_daemons
tar -czf "$archive" --owner=0 --group=0 master jobs
