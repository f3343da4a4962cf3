#!/bin/bash
# Process 1 of a test host: sets up its mounts, and reaps orphans until standard input closes.
#   init.sh NAME RUN_DIRECTORY hide-cgroups|share-cgroups
set -eu
name=$1
run=$2
own=$run/hosts/$name

echo "$name" >/proc/sys/kernel/hostname
mount -t overlay -o "lowerdir=/etc,upperdir=$own/etc,workdir=$own/etc-work" overlay /etc
mount -t overlay -o "lowerdir=$run/programs:/usr/bin" overlay /usr/bin
mount --bind "$own/disk" /var/lib
mount --bind "$run/backups" /var/backups
mount -t tmpfs -o mode=755 tmpfs /run
if [[ $3 == hide-cgroups ]]; then
    mount -t tmpfs -o ro tmpfs /sys/fs/cgroup
fi
mkdir /run/faults
mount --rbind "$run/shared" /run/faults
mount -t tmpfs tmpfs /tmp

# An agent recognizes a reboot by this ID.
cat /proc/sys/kernel/random/uuid >/run/boot_id
mount --bind /run/boot_id /proc/sys/kernel/random/boot_id

echo ready
read -r _ || true
