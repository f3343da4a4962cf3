# shellcheck shell=bash
# Functions for scripts that run in the guest of .ci/server.

address=198.51.100.10
units=(mesos-master mesos-agent mesos-jobs)

fail() {
    echo "FAILED: $*" >&2
    exit 1
}

# Fails unless the text $1 matches the extended regular expression $2.
expect() { grep -Eq -- "$2" <<<"$1" || fail "expected /$2/ in: $1"; }

# Fails unless $2 equals $3. $1 describes the value.
expect_equal() { [ "$2" = "$3" ] || fail "$1 is '$2', not '$3'"; }

# Repeats a command until it succeeds, for up to five minutes.
eventually() {
    local deadline=$((SECONDS + 300))
    until "$@" >/dev/null 2>&1; do
        [ "$SECONDS" -lt "$deadline" ] || fail "timed out waiting for: $*"
        sleep 1
    done
}

# Succeeds if a jq filter, the first argument, is true for the output of the remaining ones.
holds() { "${@:2}" | jq -e "$1"; }

# Installs the package $1, which is `new`, `previous` or `old`. Further arguments are options of apt-get.
install_package() { DEBIAN_FRONTEND=noninteractive apt-get install -y -qq "${@:2}" "/share/$1.deb" >/dev/null; }

# Fails unless the program and all three daemons report the release of the new package.
expect_new_release() {
    local version daemon
    version=$(dpkg-deb --field /share/new.deb Version)
    local release=${version%-*}
    expect_equal "the program's release" "$(mesos version --release)" "$release"
    for daemon in master:5050 agent:5051 job-server:5052; do
        expect_equal "the release of the ${daemon%:*}" \
            "$(mesos version --release "--${daemon%:*}" "127.0.0.1:${daemon#*:}")" "$release"
    done
}

until_agent_is_active() { eventually holds '[.get_agents.agents[].active] == [true]' mesos agents --json; }

# Runs a command as a task on this machine's cluster.
run() { mesos run --master "${MESOS_MASTER:-127.0.0.1:5050}" --quiet --timeout 2mins "$@"; }

# Applies the job $1, whose other keys are on standard input.
apply_job() {
    { echo "name = '$1'" && cat; } >"/root/$1.toml"
    mesos job apply "/root/$1.toml"
}

task_of() { mesos job status "$1" --json | jq -r '.instances[0].task_id'; }

# Prints the directory of the container cgroup of process $1, whose child `leaf` holds the processes.
cgroup_of() { echo "/sys/fs/cgroup$(sed -n 's/^0:://; s|/leaf$||p' "/proc/$1/cgroup")"; }

main_pid() { systemctl show --property=MainPID --value "$1"; }

enable_units() {
    systemctl --quiet enable --now "${units[@]}"
    until_agent_is_active
}

agent_statistics() { curl -fsS "http://$address:5051/monitor/statistics"; }
