# Sourced by run.sh: builds what 'speed' compares, and starts it.
# shellcheck shell=bash

builds=$PWD/benchmarks/target/speed-builds
builds_kept=8
harness=target/speed # each module's build directory

# shellcheck source=/dev/null
. .mvn/fast-build.sh

refuse() {
    echo "speed: $1" >&2
    exit 2
}

# Writes the files of a commit, or of a checkout with its uncommitted changes, as a tar archive.
archive() {
    if [ -f "$1/logkv" ]; then
        tar -C "$1" -c --exclude=.git --exclude=target --exclude=node_modules .
    else
        git archive "$1"
    fi
}

# Copies a commit or a checkout, seeds the losses if $2 is not empty, and prints the copy's directory. That is
# named after the product's sources, so equal sources are built once, and later edits do not disturb a run.
snapshot() (
    work=$(mktemp -d "$builds/new.XXXXXX") || exit
    trap 'rm -rf "$work"' EXIT
    archive "$1" | tar -x -m -C "$work" || exit
    [ -z "$2" ] || benchmarks/seed-losses.sh "$work" || exit
    key=$(cd "$work" && find . -type f ! -path './benchmarks/*' ! -path './tests/*' \
        \( -path '*/src/main/*' -o -path './.mvn/*' -o -path '*/launcher/*' -o -name pom.xml -o -path ./logkv \) -print0 |
        LC_ALL=C sort -z | xargs -0 sha256sum | sha256sum | cut -c 1-12) || exit
    [ -d "$builds/$key" ] || mv -T "$work" "$builds/$key" || exit
    touch "$builds/$key" && echo "$builds/$key"
)

# The launcher builds all that a cluster node needs, unless it already has.
build_snapshot() {
    "$1/logkv" serve --help >/dev/null </dev/null
}

build_harness() {
    local sum log stamp=benchmarks/target/speed.sum
    sum=$(checksum "$JAVA_HOME" pom.xml benchmarks/pom.xml benchmarks/src/main tests/testkit/src/main)
    [ "$(cat "$stamp" 2>/dev/null)" != "$sum" ] || [ ! -d "engine/$harness/classes" ] || return 0
    echo "speed: building the benchmarks" >&2
    if ! log=$(fast_maven "$harness" -Pbenchmarks -Dmaven.test.skip=true \
        -pl benchmarks -am package 2>&1 </dev/null); then
        grep -v '^\[INFO\]' <<<"$log" >&2
        return 1
    fi
    echo "$sum" >"$stamp"
}

speed() {
    local base loss='' options=() new old job built=yes
    base=$(cat tests/last-release)
    if [ $# -gt 0 ] && [[ $1 != -* ]]; then
        base=$1
        shift
    fi
    while [ $# -gt 0 ]; do
        case $1 in
        --seed-loss) loss=${2:-none} && shift ;;
        --seed-loss=*) loss=${1#*=} ;;
        *) options+=("$1") ;;
        esac
        shift || :
    done
    [[ $loss =~ ^(get|put|set|)$ ]] || refuse "--seed-loss is $loss; must be get, put or set"
    [ -f "$base/logkv" ] || git rev-parse --quiet --verify "$base^{commit}" >/dev/null ||
        refuse "$base is neither a commit of this repository nor a directory with a checkout"

    # A server's warm-up takes a fixed time, which would hide the cost of its first requests.
    export LOGKV_WARM_UP=no
    mkdir -p "$builds"
    build_harness || refuse "cannot build the benchmarks, see above"
    local java=("$JAVA_HOME/bin/java" -XX:+UseSerialGC -cp
        "benchmarks/$harness/classes:benchmarks/$harness/lib/*:engine/$harness/classes:tests/testkit/$harness/classes"
        dev.logkv.benchmarks.Benchmarks speed "${options[@]}")
    [[ " ${options[*]} " != *' --help '* ]] || exec "${java[@]}"
    "${java[@]}" --check || exit 2

    new=$(snapshot . "$loss") || refuse "cannot copy the checkout"
    old=$(snapshot "$base" '') || refuse "cannot copy $base"
    find "$builds" -mindepth 1 -maxdepth 1 -printf '%T@ %p\n' | sort -rn | tail -n +$((builds_kept + 1)) |
        cut -d ' ' -f 2- | xargs -r -d '\n' rm -rf
    build_snapshot "$old" &
    job=$!
    build_snapshot "$new" || built=
    wait "$job" || built=
    [ -n "$built" ] || refuse "a build failed, see above"
    LOGKV_SEEDED_LOSS=$loss exec "${java[@]}" --checkout "$new" --base "$old" --base-name "$base"
}
