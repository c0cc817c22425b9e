#!/bin/sh
# Stands in for redis-server and valkey-server: prepares the container, and runs 'logkv serve'.
set -eu
case ${1:-} in
-v | --version) exec logkv --version ;;
-h | --help) exec logkv serve --help ;;
esac

# Bitnami's images have another directory, and take their settings from variables.
if [ -d /bitnami ]; then
    echo "logkv: mount Redis's data at /data instead of below /bitnami, and give the settings as arguments" >&2
    exit 2
fi
[ -z "${LOGKV_ALLOW_NO_PASSWORD:-}" ] || [ -z "${REDIS_PASSWORD:-}${VALKEY_PASSWORD:-}" ] ||
    echo "logkv: warning: REDIS_PASSWORD and VALKEY_PASSWORD set no password; use LOGKV_PASSWORD" >&2

# Redis keeps its data in the working directory, where a service may have mounted its volume.
if [ "${LOGKV_DIR:-}" = /data/store ] && [ ! -e /data/store ] && [ "$PWD" != / ] && mountpoint -q .; then
    export LOGKV_DIR="$PWD/store"
fi

# Redis's image runs a shell command as root, so its secret may be unreadable here. The password is then empty.
secret=$(find -L /run/secrets -maxdepth 1 -type f ! -readable -print -quit 2>/dev/null) || :
if [ -n "$secret" ]; then
    problem="user $(id -u) cannot read $secret. Make that file readable, or run the container as user $(stat -Lc %u "$secret")"
    case "$*  " in *'--requirepass  '* | *'--requirepass --'*)
        echo "logkv: the password is empty, and $problem" >&2
        exit 2
        ;;
    esac
    echo "logkv: warning: $problem" >&2
    export _LOGKV_SECRET_PROBLEM="$problem"
fi

# In a sticky directory, only its owner or theirs can rename Redis's files.
is_sticky() {
    [ -n "$(find /data -maxdepth 0 -perm -1000 ! -user "$(id -u)")" ] && [ "$(id -u)" != 0 ] &&
        [ -n "$(find /data -maxdepth 1 \( -name '*.rdb' -o -name '*.aof' -o -name appendonlydir \) ! -user "$(id -u)")" ]
}

# A volume of Redis belongs to Redis's user, and a new bind mount to root.
lacks_access() {
    { [ ! -e /data/store ] && [ ! -w /data ]; } || is_sticky || [ -n "$(find /data -maxdepth 2 -regextype egrep \
        -regex '/data/store(\.loading|\.from-redis)?' ! -writable -o \
        -regex '/data(/appendonlydir(/.*)?|/[^/]*\.(rdb|aof|acl|conf))?' ! -readable 2>/dev/null)" ]
}
if lacks_access; then
    doas -n /opt/logkv/image/share-volume.sh 2>/dev/null || :
    ! lacks_access ||
        echo "logkv: warning: user $(id -u) cannot get access to the files in /data, which belongs to user $(stat -c %u /data)." \
            "Run the container as the owner of these files" >&2
fi

# Lists the mounted directories that have files of Redis, or are unreadable and look like Redis's. The server warns
# of them if its store has begun empty. A slow network mount must not delay the start.
_LOGKV_REDIS_DIRECTORIES=$(findmnt --list --noheadings --output TARGET | grep -Ev '^/((proc|sys|dev)(/.*)?)?$' | tr '\n' '\0' |
    timeout 5 stdbuf -oL find -files0-from - -maxdepth 2 -xdev \( -name '*.rdb' -o -name '*.aof' -o -name appendonlydir \) \
        -printf '%h\n' -prune -o -type d ! -readable \( -user redis -o -iname '*redis*' -o -iname '*valkey*' \) -print 2>/dev/null |
    sort -u)
export _LOGKV_REDIS_DIRECTORIES

# Lua's library is unpacked into the temporary directory, which may be read-only or noexec.
if ! probe=$(mktemp -p /tmp 2>/dev/null) || ! chmod +x "$probe" || [ ! -x "$probe" ]; then
    export LOGKV_JAVA_OPTIONS="-Djava.io.tmpdir=$PWD ${LOGKV_JAVA_OPTIONS:-}"
fi
[ -z "$probe" ] || rm "$probe"

set -f
# shellcheck disable=SC2086 # the variables of Valkey's image and of Redis Stack's hold several arguments
exec setpriv --no-new-privs logkv serve --as-redis-server "$@" ${VALKEY_EXTRA_FLAGS:-} ${REDIS_ARGS:-}
