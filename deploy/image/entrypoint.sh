#!/bin/sh
# Runs a command of logkv, or one that the images of Redis and Valkey accept.
case ${1:---help} in
--help | -h | --version | -V | --debug) exec setpriv --no-new-privs logkv "$@" ;;
-* | *.conf) exec redis-server "$@" ;;
redis-* | valkey-* | docker-entrypoint.sh | sh | bash | env | */*) exec "$@" ;;
*) exec setpriv --no-new-privs logkv "$@" ;;
esac
