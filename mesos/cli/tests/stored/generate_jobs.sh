#!/usr/bin/env bash
# Writes a fixture of a job server's work directory with a released `mesos` binary.
#   generate_jobs.sh BINARY ARCHIVE.tar.gz
# The archive holds `master` (the registry), `jobs` (the job log), and `responses` (what that release's API returned for
# each job and version). `jobs.rs` has the values that they must yield.
set -euo pipefail
binary=$(realpath "$1")
archive=$(realpath "$2")
job_files=$(realpath "$(dirname "$0")/job_files")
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

# Applies a version of the batch job $1, with the further line $2.
apply_batch() {
    printf '%s\n' "name = '$1'" 'kind = "batch"' 'command = "true"' "$2" | "$binary" job apply -
}

get() { curl --fail --silent --show-error --noproxy '*' "http://$MESOS_JOB_SERVER/jobs/v1/$1"; }

record_responses() {
    local job version
    for job in "$@"; do
        mkdir -p "responses/$job"
        get "history/$job" >"responses/$job/history"
        for version in $(jq '.versions[].number' "responses/$job/history"); do
            get "definitions/$job?version=$version" >"responses/$job/$version"
        done
    done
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

"$binary" job apply "$job_files/members.toml" "$job_files/timer.toml"
sed 's/{{ first }}/{{ second }}/' "$job_files/members.toml" | "$binary" job apply -
"$binary" job apply --detach "$job_files/image.toml"
"$binary" job stop members

# The log has a field of its own for the unused versions with keys of 0.1.2 (`newer_history`), and one for those with
# keys of 0.1.3 (`history_of_0_1_3`).
apply_batch expanded 'expand = true'
apply_batch expanded ''
apply_batch prioritized 'priority = 3'
apply_batch prioritized 'expand = true'
apply_batch prioritized ''

record_responses report members timer image expanded prioritized
stop_daemons
tar -czf "$archive" --owner=0 --group=0 master jobs responses
