#!/usr/bin/env bash
# Runs a command with a throttled disk; used by "benchmarks/run.sh slow-device". Needs Linux and root, and exits
# with 3 if it cannot set the disk up.
#
# Usage: benchmarks/slow-device.sh DIRECTORY KIB_PER_SECOND COMMAND...
#
# The disk is the image DIRECTORY/image, created on first use. It is mounted on DIRECTORY/mount only while the
# command runs, so each command starts with an empty page cache. The read limit applies to a process once it has
# written its id to the file that LOGKV_THROTTLED_PROCS names.
set -euo pipefail
if [ $# -lt 3 ]; then
    sed -n '2,/^set /s/^# \{0,1\}//p' "$0"
    exit 2
fi
work=$1
rate=$(($2 << 10))
shift 2

device=
group=
clean_up() {
    if mountpoint -q "$work/mount"; then umount "$work/mount"; fi
    if [ -n "$device" ]; then losetup -d "$device"; fi
    if [ -d "$group" ]; then rmdir "$group" || echo "cannot remove $group" >&2; fi
}
trap clean_up EXIT

if [ ! -e "$work/image" ]; then
    mkdir "$work/mount"
    truncate -s 3G "$work/image"
    mkfs.ext4 -q "$work/image" || exit 3
fi
device=$(losetup --find --show "$work/image") || exit 3
mount "$device" "$work/mount" || exit 3
number=$(lsblk -dno MAJ:MIN "$device" | tr -d ' ')

if [ -d /sys/fs/cgroup/blkio ]; then
    group=/sys/fs/cgroup/blkio/logkv-$$
    mkdir "$group" || exit 3
    echo "$number $rate" >"$group/blkio.throttle.read_bps_device" || exit 3
else
    group=/sys/fs/cgroup/logkv-$$
    mkdir "$group" || exit 3
    echo "$number rbps=$rate" >"$group/io.max" || exit 3
fi

LOGKV_THROTTLED_PROCS=$group/cgroup.procs "$@"
