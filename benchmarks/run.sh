#!/usr/bin/env bash
# Builds and starts the benchmark command. Needs Linux. See benchmarks/run.sh --help and docs/benchmarks.md.
set -euo pipefail
cd "$(dirname "$0")/.."
JAVA_HOME=$(sh .mvn/find-jdk25.sh)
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

if [ "${1:-}" = micro ]; then
    shift
    build benchmarks/micro
    # JMH needs Unsafe; the engine does not.
    exec "$JAVA_HOME/bin/java" --sun-misc-unsafe-memory-access=allow \
        -cp "engine/target/classes:benchmarks/micro/target/classes:benchmarks/micro/target/lib/*" \
        org.openjdk.jmh.Main -foe true "$@"
fi

if [ "${1:-}" = server ] || [ "${1:-}" = cluster ]; then
    # Their peers are external programs.
    build benchmarks
else
    # The first build downloads about 130 MB of other stores.
    build benchmarks/peers
fi
# The engine's jar is used because the report gives its size. This JVM only waits, hence the serial collector.
exec "$JAVA_HOME/bin/java" -XX:+UseSerialGC \
    -cp "engine/target/logkv.jar:lz4/target/classes:benchmarks/target/classes:benchmarks/peers/target/classes:benchmarks/target/lib/*:benchmarks/peers/target/lib/*" \
    dev.logkv.benchmarks.Benchmarks "$@"
