#!/bin/sh
# Follows the rules of Redis 8's image: new files are private, a shell command runs as root, and the volume is
# given to Redis's user only if it holds nothing but Redis's files.
umask 077
[ "$1" = redis-server ] || exec "$@"
[ -n "$(ls -A --ignore='*.rdb' --ignore=appendonlydir)" ] || chown -R redis .
exec setpriv --reuid=redis --regid=redis --clear-groups "$@" --protected-mode no
