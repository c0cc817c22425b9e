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

# A volume of Redis belongs to Redis's user, and a new bind mount to root.
if [ ! -w /data/store ] && { [ -e /data/store ] || [ ! -w /data ] ||
    [ -n "$(find /data -maxdepth 2 ! -readable \( -name '*.rdb' -o -name 'appendonly*' \) 2>/dev/null)" ]; }; then
    doas -n /usr/local/sbin/logkv-take-volume 2>/dev/null ||
        echo "logkv: warning: user $(id -u) cannot take ownership of /data from user $(stat -c %u /data)." \
            "Run the container as that user, or change the owner of the volume's files" >&2
fi

# Lua's library is unpacked into the temporary directory, which may be read-only or noexec.
if ! probe=$(mktemp -p /tmp 2>/dev/null) || ! chmod +x "$probe" || [ ! -x "$probe" ]; then
    export LOGKV_JAVA_OPTIONS="-Djava.io.tmpdir=$PWD ${LOGKV_JAVA_OPTIONS:-}"
fi
[ -z "$probe" ] || rm "$probe"

set -f
# shellcheck disable=SC2086 # the variables of Valkey's image and of Redis Stack's hold several arguments
exec setpriv --no-new-privs logkv serve --as-redis-server "$@" ${VALKEY_EXTRA_FLAGS:-} ${REDIS_ARGS:-}
