#!/bin/dash
# Lets the image's user create a store in /data and read Redis's files. These keep their owners, so Redis can still
# use them, even after a start that was killed. This is the only command that the user may run as root. It takes
# no arguments, and follows no symbolic link.
export PATH=/usr/bin

# The images of Redis 7 and Valkey give all files to their user, including a store.
find /data -xdev -regextype egrep -regex '/data/store(\.loading|\.from-redis)?(/.*)?' \
    -execdir chown --no-dereference logkv:logkv {} +

# Grants the permissions $1 on those files of Redis that pass the tests in the other arguments. On a file system
# without ACLs, it changes their group.
grant() {
    permissions=$1
    shift
    find /data -maxdepth 2 -xdev -regextype egrep -regex '/data(/appendonlydir(/.*)?|/[^/]*\.(rdb|aof|acl|conf))?' "$@" \
        ! -user logkv ! -perm "-o=$permissions" ! -execdir setfacl --physical --modify "user:logkv:$permissions" {} \; \
        -execdir chgrp --no-dereference logkv {} \; -execdir chmod --no-dereference "g+$permissions" {} \;
}
grant rwx -type d
grant r -type f
