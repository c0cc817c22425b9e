#!/usr/bin/env bash
# Builds the archives and the Debian package of the logkv command twice, checks that the builds are identical,
# and tests them outside the checkout. When run as root on Debian, it installs the package and removes it at the end.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd -P)
JAVA_HOME=$(sh "$root/packaging/launcher/find-jdk25.sh")
work=$(mktemp -d "${TMPDIR:-/tmp}/logkv command.XXXXXX")
installed=
server=
clean() {
    [ -z "$server" ] || kill "$server"
    [ -z "$installed" ] || dpkg --purge logkv >/dev/null
    rm -rf "$work"
}
trap clean EXIT

passed=0
# Fails unless a command's output contains the expected text.
expect() {
    local name=$1 wanted=$2 printed
    shift 2
    printed=$("$@" 2>&1) || true
    case $printed in
    *"$wanted"*) ;;
    *)
        printf '%s: expected "%s", but it printed:\n%s\n' "$name" "$wanted" "$printed" >&2
        exit 1
        ;;
    esac
    echo "passed: $name"
    passed=$((passed + 1))
}

build() {
    (cd "$root" && ./mvnw -B -DskipTests -Pdistribution -pl packaging/distribution -am clean package) >"$work/log" 2>&1 || {
        grep '^\[ERROR\]' "$work/log" >&2
        return 1
    }
    (cd "$root/packaging/distribution/target" && sha256sum ./*.tar.gz ./*.deb)
}
first=$(build)
expect "two builds are equal, byte for byte" "$first" build

# Run with a clean environment, from another directory, through a symbolic link, with spaces in the path.
mkdir "$work/home" "$work/elsewhere"
tar -xzf "$root/packaging/distribution/target/logkv-$("$root/.ci/version.sh").tar.gz" -C "$work"
expect "the lists name exactly the jars" "equal" bash -c \
    'cd "$1" && diff <(grep -o "lib/[^,]*\.jar" launcher/jars.list | sort -u) <(ls -d lib/* | sort) && echo equal' - "$work"/logkv-*/
ln -s "$work"/logkv-*/bin/logkv "$work/elsewhere/kv"
cd "$work/elsewhere"
command=(env -i PATH=/usr/bin:/bin "HOME=$work/home" "JAVA_HOME=$JAVA_HOME")
"${command[@]}" ./kv put "a store" btc 4411.99
for start in first second third; do
    expect "get, $start start" "4411.99" "${command[@]}" ./kv get "a store" btc
done
"${command[@]}" ./kv compact "a store" --compression zstd >/dev/null
expect "Zstandard, without a warning" "[4411.99]" bash -c 'echo "[$("$@" 2>&1)]"' - "${command[@]}" ./kv get "a store" btc
expect "java -jar" "4411.99" "$JAVA_HOME/bin/java" -jar "$work"/logkv-*/lib/logkv-cli-*.jar get "a store" btc
expect "no JDK" "apt-get install" env -i PATH=/usr/bin:/bin LOGKV_JDK_DIRS=/nowhere ./kv --version

# Prints the port that the server's log gives after a prefix.
port() {
    sed -n "s|.* ${1}127.0.0.1:\([0-9]*\).*|\1|p" "$work/server.log"
}
# Sends a request to that port, and prints the answer.
ask() {
    exec 3<>"/dev/tcp/127.0.0.1/$(port "$1")"
    printf '%b' "$2" >&3
    cat <&3
}
"${command[@]}" ./kv serve "a store" --port 0 --http-port 0 2>"$work/server.log" &
server=$!
for _ in $(seq 300); do
    ! grep -q 'ready for' "$work/server.log" || break
    sleep 0.1
done
expect "serve" "4411.99" ask "clients on " 'KV.GET "" btc\r\nQUIT\r\n'
expect "scripts" ":42" ask "clients on " 'EVAL "return 6*7" 0\r\nQUIT\r\n'
url=redis://127.0.0.1:$(port "clients on ")
expect "migrate connects" "are the same server" "${command[@]}" ./kv migrate "$url" "$url"
expect "metrics" "jvm_gc_" ask "at http://" 'GET /metrics HTTP/1.0\r\n\r\n'
expect "status" '"verdict"' ask "at http://" 'GET /status.json HTTP/1.0\r\n\r\n'
expect "chart library" "leeoniya/uPlot" ask "at http://" 'GET /assets/uplot.js HTTP/1.0\r\n\r\n'
kill "$server"
status=0
wait "$server" || status=$?
server=
expect "SIGTERM" "exit code 0" echo "exit code $status"
expect "no warning from the JVM or a library" "none" \
    sh -c '! grep -Ev "Z (INFO|WARNING accepting only) " "$1" && echo none' - "$work/server.log"

if [ "$(id -u)" = 0 ] && command -v dpkg >/dev/null && ! dpkg -s logkv >/dev/null 2>&1; then
    installed=yes
    JAVA_HOME=$JAVA_HOME dpkg --install "$root"/packaging/distribution/target/*.deb >/dev/null
    # Use an account without a home directory or write access to the installation.
    chmod 755 "$work"
    mkdir -m 777 "$work/everybody's"
    cd "$work/everybody's"
    command=(setpriv --reuid=nobody --regid=nogroup --clear-groups
        env -i PATH=/usr/bin:/bin HOME=/nonexistent "JAVA_HOME=$JAVA_HOME")
    "${command[@]}" logkv put data btc 4411.99
    expect "package, as a user without a home" "4411.99" "${command[@]}" logkv get data btc
    expect "package, the server's cache" "dev.logkv.cli.Main source: shared objects file" \
        "${command[@]}" LOGKV_JAVA_OPTIONS=-Xlog:class+load logkv serve --help
    expect "completion" "checkpoint" bash -c \
        '. /usr/share/bash-completion/completions/logkv; COMP_WORDS=(logkv che); COMP_CWORD=1
        _complete_logkv; echo "${COMPREPLY[@]}"'
    if command -v systemd-analyze >/dev/null; then
        expect "systemd unit" "valid" sh -c '[ -z "$(systemd-analyze verify --man=no logkv.service 2>&1)" ] && echo valid'
    else
        echo "skipped: systemd unit: needs systemd-analyze"
    fi
    if command -v man >/dev/null; then
        expect "man page" "Print the value of a key." man --warnings logkv
    else
        echo "skipped: man page: needs man"
    fi
    expect "package, a cache that cannot be made" "exit code 0" \
        sh -c 'chmod -x /usr/share/logkv/bin/logkv && dpkg-trigger --by-package=logkv --no-await /usr/lib/jvm &&
            dpkg --triggers-only logkv && [ ! -e /usr/share/logkv/launcher/serve.aot ]; echo "exit code $?"'
    touch /usr/share/logkv/launcher/serve.aot
    expect "package, removal" "nothing is left" \
        sh -c 'dpkg --remove logkv && [ ! -e /usr/share/logkv ] && echo "nothing is left"'
else
    echo "skipped: Debian package: needs root and dpkg, and logkv must not be installed"
fi
echo "$passed passed, 0 failed"
