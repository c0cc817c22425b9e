# Sourced by the 'logkv' launcher in a checkout: locates the jars and rebuilds them when they are stale.
# shellcheck shell=sh disable=SC2034,SC2154 # variables are shared with the launcher

root=$here
parts=$root/packaging/launcher
program=javac
output=target/launcher # each module's build directory
state=$root/cli/target
server_cache=$state/launcher-serve.aot
node_cache=$state/launcher-serve-node.aot

base=$root/cli/$output
lists=$base/jars.list

# The modules whose sources are watched. zstd is for compressed tables, and the command line compiles against
# the server. Only servers, S3 and encryption need the others.
core_modules='engine plugins/zstd plugins/micrometer server cli'
every_module="$core_modules cluster plugins/lua plugins/s3 plugins/encryption"

core_stamp=$state/launcher-core.stamp # has the start time of the last successful build of those modules
all_stamp=$state/launcher-all.stamp
if [ "$needs" = node ] || [ -n "$scripts$storage" ]; then
    extent=all modules=$every_module stamp=$all_stamp
else
    extent=core modules=$core_modules stamp=$core_stamp
fi

# Succeeds if no POM or source of the modules $2 is newer than file $1. Directories count too, because adding
# or removing a file changes their modification time.
is_newest() {
    reference=$1
    watched=$2
    [ -f "$reference" ] || return 1
    set -- "$root/pom.xml"
    for module in $watched; do
        set -- "$@" "$root/$module/pom.xml" "$root/$module/src/main"
    done
    [ -z "$(find "$@" -newer "$reference" 2>/dev/null)" ]
}

up_to_date() {
    [ -f "$lists" ] && [ -d "$base/lib" ] && is_newest "$stamp" "$modules"
}

# Deletes the old jars instead of overwriting them: a running JVM may still have them open.
discard_jars() {
    rm -rf "$core_stamp" "$all_stamp" "$base/lib" "$cache" "$cache_to_get" "$server_cache" "$node_cache"
}

# Copies the jars of a manual Maven build. The first file that Maven writes marks the start of that
# build: no source may be newer than it, and each of LogKV's own jars must be.
take_build() {
    begun=$root/target/published-pom.xml
    [ -f "$state/jars.list" ] && is_newest "$begun" "$every_module" && . "$state/jars.list" || return 1
    # shellcheck disable=SC2046 # the names have no spaces
    set -- $(echo "$jars_core,$jars_server,$jars_node,$jars_scripts,$jars_storage" | tr , '\n' | sort -u)
    for jar; do
        case $jar in lib/logkv-*) [ "$state/$jar" -nt "$begun" ] || return 1 ;; esac
    done
    discard_jars
    mkdir -p "$base/lib" && (cd "$state" && cp "$@" "$base/lib" && cp jars.list "$lists") || return 1
    # The benchmarks take the engine of a checkout from where 'build' leaves it.
    mkdir -p "$root/engine/$output" && cp "$root/engine/target/logkv.jar" "$root/engine/$output" || return 1
    make_caches >/dev/null 2>&1 </dev/null || return 1
    touch -r "$begun" "$core_stamp" "$all_stamp"
}

build() {
    echo "logkv: building what this command needs; Maven and missing libraries are downloaded" >&2
    log=$(mktemp "${TMPDIR:-/tmp}/logkv-build.XXXXXX")
    before=$(mktemp "${TMPDIR:-/tmp}/logkv-stamp.XXXXXX")
    # Adding the extensions leaves the other jars in place.
    is_newest "$core_stamp" "$every_module" || discard_jars
    # Maven may still rewrite one of them. It gets copies, so that a running command keeps its open files intact.
    for jar in "$base"/lib/*; do
        [ ! -f "$jar" ] || { cp -p "$jar" "$jar.new" && mv "$jar.new" "$jar"; }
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
