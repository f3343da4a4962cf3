# shellcheck shell=bash
# Functions for the scripts that run a cluster.

fail() { echo "$*" >&2 && exit 1; }

# Repeats a command until its output matches a pattern.
until_prints() {
    local pattern=$1 deadline=$((SECONDS + 120)) output
    shift
    until output=$("$@" 2>&1) && [[ $output =~ $pattern ]]; do
        ((SECONDS < deadline)) || fail "timed out waiting for '$pattern' from $*: $output"
        sleep 0.2
    done
}

# Runs a script with the arguments `--inside DIRECTORY` in namespaces that no process, mount or address outlives.
run_inside() {
    local scratch
    scratch=$(mktemp -d)
    chmod 755 "$scratch"
    unshare --net --pid --fork --kill-child --mount-proc "$1" --inside "$scratch" || fail "failed; the logs are in $scratch"
    rm -rf "$scratch"
    find /sys/fs/cgroup -depth -type d -path "*/ci-${scratch##*.}*" -delete
}

# Prepares such a script for its daemons.
enter_scratch() {
    cd "$1" || exit
    unset "${!MESOS_@}" http_proxy https_proxy HTTP_PROXY HTTPS_PROXY
    export XDG_CONFIG_HOME=$1 MESOS_CGROUPS_ROOT=ci-${1##*.}
    ip link set lo up
}
