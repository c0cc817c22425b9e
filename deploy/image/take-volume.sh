#!/bin/sh
# Gives /data, the store and Redis's files to the image's user. It is the only command that this user may
# run as root. It takes no arguments, and follows no symbolic link.
exec /usr/bin/find /data -xdev -regextype egrep \
    -regex '/data(/(store|store\.loading|store\.from-redis|appendonlydir)(/.*)?|/[^/]*\.(rdb|aof))?' \
    -execdir /usr/bin/chown --no-dereference logkv:logkv {} +
