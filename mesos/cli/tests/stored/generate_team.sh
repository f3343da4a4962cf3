#!/usr/bin/env bash
# Writes a fixture of a secure cluster with one team, using a released `mesos` binary. Needs root. Its keys protect nothing.
#   generate_team.sh BINARY ARCHIVE.tar.gz
# The archive holds `security`, `master` (the registry, with a secret), `jobs` (the job log), `backup` (of both logs) and
# `export.tar` (a volume). `../secure/stored.rs` has the values that they must yield.
set -euo pipefail
binary=$(realpath "$1")
archive=$(realpath "$2")
scratch=$(mktemp -d)

stop_daemons() {
    jobs -pr | xargs --no-run-if-empty kill
    wait
}

clean_up() {
    stop_daemons
    findmnt --raw --noheadings --output TARGET | sed -n "\|^$scratch/|p" | tac | xargs --no-run-if-empty umount
    rm -rf "$scratch"
}

as() {
    MESOS_CONFIG=security/operators/$1/config.toml MESOS_MASTER=$master MESOS_JOB_SERVER=127.0.0.1:25052 "$binary" "${@:2}"
}

retry() {
    for _ in {1..60}; do
        if "$@"; then
            return
        fi
        sleep 1
    done
    return 1
}

# Prints a job file whose task prints $1.
job_file() {
    cat <<END
name = "report"
kind = "batch"
command = "echo $1 \$(id -un) \$STORED \$(cat inline)"
secrets.STORED = { reference = "password" }
secrets.INLINE = { value = "mellon" }
files = [{ path = "inline", template = "{{ secrets.INLINE }}" }]
END
}

trap clean_up EXIT
chmod 755 "$scratch"
cd "$scratch"

options=(--dir security --days 7300)
"$binary" security init --master 127.0.0.1 --agent 127.0.0.1 "${options[@]}"
"$binary" security add-principal framework jobs --job-server --host 127.0.0.1 --no-publish "${options[@]}"
"$binary" security add-team web --user daemon --member ann --no-publish "${options[@]}"

master=127.0.0.1:25050
flags=(--profile=secure --security_dir=security --ip=127.0.0.1 --quiet)
"$binary" master "${flags[@]}" --port=25050 --work_dir="$scratch/master" &
"$binary" job serve "${flags[@]}" --port=25052 --work_dir="$scratch/jobs" --master=$master &
job_server=$!
"$binary" agent "${flags[@]}" --port=25051 --work_dir="$scratch/agent" --master=$master --runtime_dir="$scratch/runtime" \
    --cgroups_root=mesos-stored --local_volumes &

retry as ann volumes create data --size 10MB
as ann run --volume data:data 'cd data && mkdir dir && echo precious >dir/file && chmod 640 dir/file && ln -s dir/file link'
retry as ann volumes snapshot data monday
as ann volumes export monday export.tar
retry as ann volumes destroy data

printf sesame | as ann secrets set password
job_file first | as ann job apply -
job_file second | as ann job apply -
printf '%s\n' 'name = "server"' 'command = "exec sleep 100"' 'update.healthy_for = 0' | as ann job apply -
as admin weights set web=2.5
# A published policy has an author and ancestors.
as admin security add-principal operator carl "${options[@]}"
as admin backup save backup

# In the job log, the service's task stays running.
task=$(as ann job status server --json | python3 -c 'import json, sys; print(json.load(sys.stdin)["instances"][0]["task_id"])')
kill "$job_server"
wait "$job_server" || true
as admin tasks kill "$task"
sleep 3
stop_daemons
tar -czf "$archive" --owner=0 --group=0 security master jobs backup export.tar
