#!/bin/dash
# The image's /bin/sh, which is dash. A service may replace the entry point with 'sh -c', as 'command' does in
# Kubernetes. So the container's main shell, which is process 1 or the child of an init, still runs the entry point.
if [ $$ = 1 ] || [ "$PPID" = 1 ]; then
    exec /usr/local/bin/docker-entrypoint.sh /bin/dash "$@"
fi
exec /bin/dash "$@"
