#!/bin/sh
# Restores into an empty volume, once. The arguments are those of 'logkv restore', without its target.
set -eu
if [ -e "$LOGKV_DIR" ]; then
    [ "$(cat /data/restored 2>/dev/null)" != "$*" ] || exit 0
    echo "nothing was restored, because this volume has a store: delete its claim, or clear restore.from" >&2
    exit 2
fi

# An interrupted restore resumes. A finished one is refused as not empty, with exit code 2, and is repeated.
logkv restore "$@" /data/restoring || {
    status=$?
    [ $status != 2 ] || rm -rf /data/restoring
    exit $status
}
printf '%s\n' "$*" >/data/restored
sync /data/restored /data
mv /data/restoring "$LOGKV_DIR"
sync /data
