#!/bin/sh
# Prints all that a process can see, one fact per line. With WAIT set, it then reports who gets a stop signal.
echo "user $(id -u):$(id -g)"
id -G | tr ' ' '\n' | sed 's/^/group /'
env | grep -v '^SHLVL=\|^WAIT=' | sed 's/^/variable /'
echo "directory $(pwd)"
echo "umask $(umask)"
grep '^Cap\|^NoNewPrivs\|^SigBlk' /proc/self/status | tr -d '\t' | sed 's/^/status /'
# The C library reserves the signals from 32 on.
echo "ignored signals $((0x$(awk '/^SigIgn/ { print $2 }' /proc/self/status) & 0x7fffffff))"
awk '{ print "mount " $2 " " substr($4, 1, 2) }' /proc/self/mounts
find /dev -maxdepth 1 | sed 's/^/device /'
echo "memory $(cat /sys/fs/cgroup/memory.max /sys/fs/cgroup/memory/memory.limit_in_bytes 2>/dev/null)"
echo "open files $(awk '/open files/ { print $4 }' /proc/self/limits)"
find /data -exec stat -c 'volume %n %u:%g %a %F' {} +
echo "content $(cat /data/seed)"
echo "standard output" >/dev/stdout
echo end
[ -n "$WAIT" ] || exit 0
(
    trap 'echo "signal to the worker"' USR1 TERM
    sleep 100 &
    wait
) &
trap 'echo "signal TERM"; exit' TERM
trap 'echo "signal USR1"; sleep 0.5; echo stopped; exit' USR1
echo waiting
sleep 100 &
wait
