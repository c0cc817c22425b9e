#!/bin/sh
# logkv-health [ready|leader]: succeeds if the container's server answers that health check with 200.
# It reads the server's variables, because the HTTP port needs the password and may need TLS.
set -eu
path=/health${1:+/$1}

host=${LOGKV_BIND:-0.0.0.0}
host=${host%%[, ]*}
host=${host#-}
case $host in
0.0.0.0 | :: | '*' | '::*') host=127.0.0.1 ;;
*:*) host=[$host] ;;
esac

password=$(printf %s "${LOGKV_PASSWORD:-}" | tr -d '\r\n')
[ -z "${LOGKV_PASSWORD_FILE:-}" ] || password=$(tr -d '\r\n' <"$LOGKV_PASSWORD_FILE")

set -- "http${LOGKV_TLS_CERT:+s}://$host:$LOGKV_HTTP_PORT$path"
[ -z "${LOGKV_TLS_CA:-}" ] || set -- --cert "$LOGKV_TLS_CERT" --key "$LOGKV_TLS_KEY" "$@"

# The pipe keeps the password out of the process list. The server's certificate is not verified: the
# request stays in the container, and the certificate need not name this address.
answer=$(printf 'Authorization: Basic %s\n' "$(printf 'default:%s' "$password" | base64 -w 0)" |
    curl --silent --show-error --max-time 5 --noproxy '*' --insecure --write-out '%{http_code}' \
        --header 'Host: localhost' --header @- "$@")
body=${answer%???}
status=${answer#"$body"}
[ "$status" = 401 ] || printf %s "$body"
[ "$status" != 200 ] || exit 0

# The variables lack a password that --requirepass has set. The check then only shows that the server answers.
[ "$status" != 401 ] || [ -n "$password" ] || [ "$path" = /health/leader ] || exit 0
echo "logkv-health: the server has answered with status $status" >&2
exit 22 # as curl --fail does
