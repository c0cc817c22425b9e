#!/bin/sh
# Starts the server, with the options that are known only inside the pod.
set -eu
[ ! -f /tmp/zone ] || set -- --zone "$(cat /tmp/zone)" "$@"

if [ -f "$LOGKV_DIR/node/identity" ]; then
    if [ "$ROLE" = standalone ]; then
        echo "this volume belongs to a cluster: set cluster.enabled" >&2
        exit 2
    fi
elif [ "$ROLE" = founder ]; then
    if [ ! -d "$LOGKV_DIR" ]; then
        echo "this volume has no standalone store from which to create a cluster" >&2
        exit 2
    fi
    set -- --cluster-init "$@"
fi
exec logkv serve "$@"
