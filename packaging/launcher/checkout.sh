# Sourced by the 'logkv' launcher in a checkout: locates the jars and rebuilds them when they are stale.
# shellcheck shell=sh disable=SC2034,SC2154 # variables are shared with the launcher

root=$here
parts=$root/packaging/launcher
program=javac
output=target/launcher # each module's build directory
state=$root/cli/target
server_cache=$state/launcher-serve.aot
node_cache=$state/launcher-serve-node.aot

# The modules that the command needs, each named by its jar relative to the root (no spaces or wildcards).
# The module path and the sources to watch are derived from these lists. zstd is for compressed
# tables, and the command line compiles against the server. Only servers, S3 and encryption need the extensions.
core_jars="engine/$output/logkv.jar plugins/zstd/$output/logkv-zstd.jar
    plugins/micrometer/$output/logkv-micrometer.jar server/$output/logkv-server.jar cli/$output/logkv-cli.jar"
extension_jars="cluster/$output/logkv-cluster.jar plugins/lua/$output/logkv-lua.jar
    plugins/s3/$output/logkv-s3.jar plugins/encryption/$output/logkv-encryption.jar"
all_jars="$core_jars $extension_jars"

lib=$root/cli/$output/lib # third-party libraries
core_stamp=$state/launcher-core.stamp # has the start time of the last successful build of those jars
all_stamp=$state/launcher-all.stamp
if [ "$needs" = node ] || [ -n "$scripts$storage" ]; then
    extent=all jars=$all_jars stamp=$all_stamp
else
    extent=core jars=$core_jars stamp=$core_stamp
fi

own_jars=
for jar in $jars; do
    own_jars=$own_jars$root/$jar:
done

is_built() {
    for jar in $jars; do
        [ -f "$root/$jar" ] || return 1
    done
    [ -d "$lib" ]
}

# Succeeds if no POM or source of the jars $2 is newer than file $1. Directories count too, because adding
# or removing a file changes their modification time.
is_newest() {
    reference=$1
    watched=$2
    [ -f "$reference" ] || return 1
    set -- "$root/pom.xml"
    for jar in $watched; do
        module=$root/${jar%/target/*}
        set -- "$@" "$module/pom.xml" "$module/src/main"
    done
    [ -z "$(find "$@" -newer "$reference" 2>/dev/null)" ]
}

up_to_date() {
    is_built && is_newest "$stamp" "$jars"
}

# Deletes the old jars instead of overwriting them: a running JVM may still have them open.
discard_jars() {
    rm -rf "$core_stamp" "$all_stamp" "$lib" "$cache" "$cache_to_get" "$server_cache" "$node_cache"
    for jar in $all_jars; do
        rm -f "$root/$jar"
    done
}

# Copies the jars of a manual Maven build. The first file that Maven writes marks the start of that
# build: no source may be newer than it, and every jar must be.
take_build() {
    begun=$root/target/published-pom.xml
    [ -d "$root/cli/target/lib" ] && is_newest "$begun" "$all_jars" || return 1
    for jar in $all_jars; do
        [ "$root/${jar%/*/*}/${jar##*/}" -nt "$begun" ] || return 1
    done
    discard_jars
    for jar in $all_jars; do
        mkdir -p "$root/${jar%/*}" && cp "$root/${jar%/*/*}/${jar##*/}" "$root/$jar" || return 1
    done
    cp -R "$root/cli/target/lib" "$lib" || return 1
    # Also a smoke test: it can fail if libraries from an earlier build remain next to the new ones.
    make_caches >/dev/null 2>&1 </dev/null || return 1
    touch -r "$begun" "$core_stamp" "$all_stamp"
}

build() {
    echo "logkv: building what this command needs; Maven and missing libraries are downloaded" >&2
    log=$(mktemp "${TMPDIR:-/tmp}/logkv-build.XXXXXX")
    before=$(mktemp "${TMPDIR:-/tmp}/logkv-stamp.XXXXXX")
    # Adding the extensions leaves the other jars in place.
    is_newest "$core_stamp" "$all_jars" || discard_jars
    # Maven may still rewrite one of them. It gets copies, so that a running command keeps its open files intact.
    for jar in $core_jars; do
        [ ! -f "$root/$jar" ] || { cp -p "$root/$jar" "$root/$jar.new" && mv "$root/$jar.new" "$root/$jar"; }
    done
    package </dev/null 2>&1 | tee "$log" | show_progress >&2
    if grep -q '^logkv: packaged$' "$log"; then
        echo "logkv: preparing a fast start" >&2
        make_caches >/dev/null 2>&1 </dev/null || :
        # Stamp the start time, so that edits made during the build trigger another one.
        touch -r "$before" "$core_stamp" "$stamp"
        rm -f "$log" "$before"
    else
        grep -v '^\[INFO\]' "$log" >&2
        rm -f "$log" "$before"
        echo "logkv: the build failed, see above" >&2
        return 1
    fi
}

# Tests are left to 'verify'. The last line reports success, which a pipe would lose.
package() (
    cd "$root" && . ./.mvn/fast-build.sh &&
        fast_maven "$output" -Dmaven.test.skip=true -Dtestkit.skip=true "-Dlogkv.launcher=$extent" \
            -pl cli -am package && printf '\nlogkv: packaged\n'
)

show_progress() {
    while IFS= read -r line; do
        case $line in
        *' @ logkv-testkit ---') ;;
        *'(default-compile) @ '*' ---')
            line=${line##* @ }
            echo "logkv: compiling ${line% ---}"
            ;;
        esac
    done
}

prepare() {
    if ! up_to_date; then
        # One build at a time: a second launcher waits and then finds the jars up to date.
        mkdir -p "$state" || exit 1
        (
            if command -v flock >/dev/null 2>&1; then
                flock 9
            elif command -v perl >/dev/null 2>&1; then # macOS; the lock stays with the descriptor
                perl -e 'open my $lock, ">>&=", 9 or exit 1; flock $lock, 2'
            fi
            up_to_date || take_build 9>&- || build 9>&-
        ) 9>>"$state/launcher.lock" || exit 1
    fi
}
