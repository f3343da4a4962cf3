#!/bin/sh
# The program of every task. It appends its events to a journal that all hosts share; see journal.py.
#   task.sh service|database|scheduled
set -eu
kind=$1
id=$(cat /proc/sys/kernel/random/uuid)

record() {
    event=$1
    shift
    echo "event=$event time=$(date +%s.%N) id=$id job=$MESOS_JOB_NAME instance=$MESOS_JOB_INSTANCE" \
        "host=$(uname -n) $*" >>/run/faults/journal
}

if [ "$kind" = scheduled ]; then
    record run "number=$MESOS_JOB_RUN due=$MESOS_JOB_RUN_TIME"
    exit
fi

# The kernel releases this lock when the task ends, even by SIGKILL.
exec 9>"/run/faults/locks/$id"
flock 9
trap 'record terminated; exit' TERM

data=none
if [ "$kind" = database ]; then
    if [ ! -e data/identity ]; then
        echo "$id" >data/identity.new
        mv data/identity.new data/identity
    fi
    data=$(cat data/identity)
fi
record started "revision=$REVISION address=$MESOS_JOB_IP:$PORT_HTTP data=$data"

# A task that takes time to become healthy exposes a predecessor that is stopped too early.
sleep 2 9>&- &
wait $! || true
busybox httpd -f -p "$PORT_HTTP" -h /run/faults/www 9>&- &
record ready
wait $!
