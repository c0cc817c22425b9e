#!/usr/bin/env bash
# Runs a command in a control group that limits its total memory, including the page cache; used by the memory-limited
# workloads of benchmarks/run.sh. Needs Linux, and root or a writable control group. Exits with 3 if it cannot set the limit.
#
# Usage: benchmarks/limited.sh MIB COMMAND...
# Environment:
#   LOGKV_CGROUP  the parent of the new group; by default this shell's group, so that its limits still apply
set -euo pipefail
if [ $# -lt 2 ]; then
    sed -n '2,/^set /s/^# \{0,1\}//p' "$0"
    exit 2
fi
limit=$(($1 << 20))
shift
group=

clean_up() {
    if [ -n "$group" ]; then
        rmdir "$group" 2>/dev/null || echo "cannot remove $group" >&2
    fi
}
trap clean_up EXIT

# Prints this shell's group: the memory controller's in cgroup v1, or the unified hierarchy's in v2.
own_group() {
    local version1 version2
    version1=$(awk -F: '$2 ~ /(^|,)memory(,|$)/ {print $3}' /proc/self/cgroup)
    version2=$(awk -F: '$2 == "" {print $3}' /proc/self/cgroup)
    if [ -d /sys/fs/cgroup/memory ]; then
        echo "/sys/fs/cgroup/memory$version1"
    elif [ -e /sys/fs/cgroup/cgroup.controllers ]; then
        echo "/sys/fs/cgroup$version2"
    fi
}

# Creates a group with the limit, or leaves "group" empty and prints the reason.
make_group() {
    local parent file
    parent=${LOGKV_CGROUP:-$(own_group)}
    if [ -z "$parent" ] || [ ! -d "$parent" ]; then
        echo "no memory controller is mounted" >&2
        return
    fi
    group=${parent%/}/logkv-$$
    if ! mkdir "$group" 2>/dev/null; then
        echo "cannot create a control group in $parent" >&2
        group=
        return
    fi
    for file in memory.max memory.limit_in_bytes; do
        if [ -e "$group/$file" ] && echo "$limit" 2>/dev/null >"$group/$file"; then
            return
        fi
    done
    echo "the memory controller is not enabled for groups in $parent" >&2
    rmdir "$group"
    group=
}

make_group
if [ -n "$group" ]; then
    # The inner shell joins the group, then execs the command.
    # shellcheck disable=SC2016 # for the inner shell
    bash -c 'echo $$ >"$0/cgroup.procs" && exec "$@"' "$group" "$@"
elif [ -d /run/systemd/system ] && systemd-run --scope --quiet true 2>/dev/null; then
    systemd-run --scope --quiet -p MemoryMax="$limit" "$@"
else
    # RLIMIT_AS or RLIMIT_DATA would not work: they do not count the page cache.
    echo "Error: cannot set a memory limit; run as root or set LOGKV_CGROUP" >&2
    exit 3
fi
