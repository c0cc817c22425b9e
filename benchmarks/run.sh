#!/usr/bin/env bash
# Builds and starts the benchmark command. Needs Linux. See benchmarks/run.sh --help and docs/benchmarks.md.
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=/dev/null
. .ci/tools.sh
JAVA_HOME=$(sh packaging/launcher/find-jdk25.sh)
export JAVA_HOME

# Builds a module and its dependencies, without tests or the format check. Prints only errors.
build() {
    local log
    if ! log=$(./mvnw -B -Pbenchmarks -DskipTests -Dmaven.test.skip=true -Dspotless.check.skip=true \
        -pl "$1" -am package 2>&1 </dev/null); then
        grep -v '^\[INFO\]' <<<"$log" >&2
        echo "benchmarks: the build failed, see above" >&2
        exit 1
    fi
}

# Compiles a commit's engine into a directory, unless an earlier run has.
build_commit() {
    local commit=$1 classes=$2 work
    [ -d "$classes" ] && return
    mkdir -p "$(dirname "$classes")"
    work=$(mktemp -d "$classes.XXXXXX")
    # The engine's only dependency is the annotations, which the build has copied.
    if ! { git archive "$commit" engine/src/main/java | tar -x -C "$work" &&
        find "$work" -name '*.java' ! -name module-info.java >"$work/sources" &&
        "$JAVA_HOME/bin/javac" -g -proc:none -nowarn -encoding UTF-8 -cp "benchmarks/target/annotations/*" \
            -d "$work/classes" "@$work/sources"; }; then
        rm -rf "$work"
        echo "benchmarks: cannot build the engine of $commit" >&2
        exit 1
    fi
    mv -T "$work/classes" "$classes"
    rm -rf "$work"
}

if [ "${1:-}" = speed ]; then
    shift
    # shellcheck source=/dev/null
    . benchmarks/speed.sh
    speed "$@"
fi

# These two names stand for the test suites that grow a cluster, and copy a replica, under load.
if [ "${1:-}" = cluster ] && [[ ${2:-} =~ ^(growth|catchup)$ ]]; then
    suite=${2/catchup/copy}
    echo "benchmarks: cluster $2 runs ./dev suite $suite, and ignores its options" >&2
    [[ " $* " != *" --help "* ]] || exit 0
    exec ./dev suite "$suite"
fi

if [ "${1:-}" = micro ]; then
    shift
    build benchmarks/micro
    # JMH needs Unsafe; the engine does not.
    exec "$JAVA_HOME/bin/java" --sun-misc-unsafe-memory-access=allow \
        -cp "engine/target/classes:benchmarks/micro/target/classes:benchmarks/micro/target/lib/*" \
        org.openjdk.jmh.Main -foe true "$@"
fi

if [ "${1:-}" = compare ]; then
    shift
    engines=logkv
    commits=()
    while [ $# -gt 0 ] && [[ $1 != -* ]]; do
        if commit=$(git rev-parse --quiet --verify --short=8 "$1^{commit}"); then
            commits+=("$commit")
            engines+=",logkv@benchmarks/target/builds/$commit"
        elif [ -d "$1" ]; then
            engines+=",logkv@$1"
        else
            echo "benchmarks: $1 is neither a commit nor a directory of classes" >&2
            exit 2
        fi
        shift
    done
    if [ "$engines" = logkv ] && [ "${1:-}" != --help ]; then
        echo "usage: benchmarks/run.sh compare COMMIT... [OPTIONS]" >&2
        exit 2
    fi
    build benchmarks
    for commit in "${commits[@]}"; do
        build_commit "$commit" "benchmarks/target/builds/$commit"
    done
    set -- compare --engines "$engines" "$@"
elif [ "${1:-}" = server ] || [ "${1:-}" = cluster ]; then
    # Their peers are external programs.
    build benchmarks
else
    # The first build downloads about 130 MB of other stores.
    build benchmarks/peers
fi
# The engine's jar is used because the report gives its size. This JVM only waits, hence the serial collector.
exec "$JAVA_HOME/bin/java" -XX:+UseSerialGC \
    -cp "engine/target/logkv.jar:plugins/zstd/target/classes:tests/testkit/target/classes:benchmarks/target/classes:benchmarks/peers/target/classes:benchmarks/target/lib/*:benchmarks/peers/target/lib/*" \
    dev.logkv.benchmarks.Benchmarks "$@"
