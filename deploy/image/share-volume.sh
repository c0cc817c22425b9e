#!/bin/dash
# Lets the image's user create a store in /data and read Redis's files. These keep their owners, so Redis can still
# use them, even after a start that was killed. This is the only command that the user may run as root. It takes
# no arguments, and follows no symbolic link.
export PATH=/usr/bin

# The images of Redis 7 and Valkey give all files to their user, including a store.
find /data -xdev -regextype egrep -regex '/data/store(\.loading|\.from-redis)?(/.*)?' \
    -execdir chown --no-dereference logkv:logkv {} +

# In a sticky directory, as Valkey's image has, the server could not rename Redis's files once they are outdated.
# One of root's may be the host's /tmp, which must stay sticky.
find /data -maxdepth 0 -perm -1000 ! -user root ! -user logkv -exec chmod -t {} +

# Grants the permissions $0 on the file $1, or changes its group on a file system without ACLs. The file is used
# through a descriptor, because the user could replace it with a link at any time.
# shellcheck disable=SC2016
grant='exec 3<"$1" && file=/proc/self/fd/3 && [ "$(readlink $file)" = "$1" ] || exit
setfacl --modify "user:logkv:$0" $file || { chgrp logkv $file && chmod "g+$0" $file; }'

# redis-server.sh checks the same names.
find /data -maxdepth 2 -xdev -regextype egrep -regex '/data(/appendonlydir(/.*)?|/[^/]*\.(rdb|aof|acl|conf))?' ! -user logkv \
    \( -type d ! -perm -o=rwx -exec dash -c "$grant" rwx {} \; -o -type f ! -perm -o=r -exec dash -c "$grant" r {} \; \)
