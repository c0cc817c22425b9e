# Sourced by the 'logkv' launcher in a checkout: locates the jars and rebuilds them when they are stale.
# shellcheck shell=sh disable=SC2034,SC2154 # variables are shared with the launcher

root=$here
parts=$root/.mvn
program=javac
state=$root/cli/target

# The modules that the command needs, each named by its jar relative to the root (no spaces or wildcards).
# The module path and the sources to watch are derived from this list. lz4 is for compressed tables.
jars='engine/target/logkv.jar lz4/target/logkv-lz4.jar integrations/micrometer/target/logkv-micrometer.jar
    server/target/logkv-server.jar cluster/target/logkv-cluster.jar lua/target/logkv-lua.jar
    cli/target/logkv-cli.jar'

lib=$state/lib              # third-party libraries
stamp=$state/launcher.stamp # has the start time of the last successful build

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

# Succeeds if no POM or source is newer than file $1. Directories count too, because adding or removing
# a file changes their modification time.
is_newest() {
    reference=$1
    [ -f "$reference" ] || return 1
    set -- "$root/pom.xml"
    for jar in $jars; do
        module=$root/${jar%/target/*}
        set -- "$@" "$module/pom.xml" "$module/src/main"
    done
    [ -z "$(find "$@" -newer "$reference" 2>/dev/null)" ]
}

up_to_date() {
    is_built && is_newest "$stamp"
}

# Reuses the jars of a manual Maven build. The first file that Maven writes marks the start of that
# build: no source may be newer than it, and every jar must be.
take_build() {
    begun=$root/target/published-pom.xml
    is_built && is_newest "$begun" || return 1
    for jar in $jars; do
        [ "$root/$jar" -nt "$begun" ] || return 1
    done
    rm -f "$cache" "$cache_to_get"
    # Also a smoke test: it can fail if libraries from an earlier build remain next to the new ones.
    make_caches >/dev/null 2>&1 </dev/null || return 1
    touch -r "$begun" "$stamp"
}

build() {
    echo "logkv: building ..." >&2
    log=$(mktemp "${TMPDIR:-/tmp}/logkv-build.XXXXXX")
    before=$(mktemp "${TMPDIR:-/tmp}/logkv-stamp.XXXXXX")
    # Delete the old jars instead of overwriting them: a running JVM may still have them open.
    for jar in $jars; do
        rm -f "$root/$jar"
    done
    rm -rf "$lib" "$cache" "$cache_to_get"
    # Run in the root, because Maven looks for .mvn from its working directory. Tests and the format
    # check are left to 'verify'. No -q, which would hide the warnings that fail a compilation.
    if (cd "$root" && ./mvnw -B -DskipTests -Dmaven.test.skip=true -Dspotless.check.skip=true \
        -pl cli -am package) >"$log" 2>&1 </dev/null; then
        make_caches >/dev/null 2>&1 </dev/null || :
        # Stamp the start time, so that edits made during the build trigger another one.
        touch -r "$before" "$stamp"
        rm -f "$log" "$before"
    else
        grep -v '^\[INFO\]' "$log" >&2
        rm -f "$log" "$before"
        echo "logkv: the build failed, see above" >&2
        return 1
    fi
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
