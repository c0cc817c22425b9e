#!/usr/bin/env bash
# Runs small applications on an earlier release and on this checkout, and compares their results.
set -euo pipefail

usage() {
    cat <<'END'
Usage: benchmarks/releases/run.sh OLD_CHECKOUT [NAME]

Builds both checkouts, and runs each trial on them in turn. Prints each result's
medians, and their ratio: new / old. Lower is better. NAME selects the trials
whose names begin with it.

  cache-zstd, cache-lz4  small and large compressed values in a small block cache
  readers-1, readers-4   snapshots, transactions, cursors and index queries, on
  readers-virtual          one or four threads, or a virtual thread for each request
  zstd-alone             writes, reads and sizes with Zstandard
  zstd-shared            the same, while the application also uses zstd-jni
  zstd-off               the same with the default options
  upgrade-load           a service under load, on 3 GB that the old release wrote
  backup-links           a continuous backup over near, distant and narrow links
  backup-slow            one backup over links with slow replies
  backup-full            a continuous backup to a directory on a full disk
  files-many             many stores, with feeds, readers and checkpoints
  files-full             a store on a full disk
  command-import         imports of times from several dates
  command-tutorials      the old release's Java tutorials, unchanged
  command-serve          the start and the idle memory of a server

ROUNDS sets the number of runs on each release; the default is 3. A run is
stopped after two minutes. The trials need Linux, and those with a full disk
need 'unshare' to create a user and a mount namespace. The exit code is 1 if a
run of this checkout fails. A ratio is no verdict: repeat it with more rounds.

Other comparisons are './dev speed' for common operations, the suites 'native'
for other native libraries and 'upgrade' for clusters, and
benchmarks/BackupRate.java for the throughput of a backup.
END
}

trials=(cache-zstd cache-lz4 readers-1 readers-4 readers-virtual zstd-alone zstd-shared zstd-off upgrade-load
    backup-links backup-slow backup-full files-many files-full command-import command-tutorials command-serve)

refuse() {
    echo "releases: $1" >&2
    exit 2
}

# Prints the class path of the engine and its compressors in checkout $1.
class_path() {
    local lib=$1/cli/target/launcher/lib
    local jars=("$lib"/logkv-{[0-9],zstd-}*.jar)
    [ -d "$1/plugins" ] || jars=("$1"/{engine,zstd}/target/launcher/logkv*.jar) # until 0.9.0
    jars+=("$lib"/zstd-jni-*.jar)
    [ ! -d "$1/lz4" ] || jars+=("$1/lz4/target/launcher/logkv-lz4.jar") # a module of its own until 0.8.0
    (IFS=: && echo "${jars[*]}")
}

# Runs trial $1 on checkout $2. Each line of its output has a result's name, a tab and a number.
run_trial() {
    local program=${1%-*} variant=${1#*-} data=$work/data command
    rm -rf "$data" && mkdir -p "$data/small"
    if [ "$program" = command ]; then
        command=(python3 -B "$here/command.py" "$data" "$variant" "$2/logkv" "${checkouts[old]}")
    else
        command=("${java[@]}" -cp "$work/classes:$(class_path "$2")" "${program^}Trial" "$data" "$variant")
    fi
    if [ "$program" = upgrade ]; then
        "${java[@]}" -cp "$work/classes:$(class_path "${checkouts[old]}")" UpgradeTrial "$data" prepare || return
    fi
    if [ "$variant" = full ]; then
        command=(unshare --map-root-user --mount
            sh -c 'mount -t tmpfs -o size=128m small "$0" && exec "$@"' "$data/small" "${command[@]}")
    fi
    timeout --foreground --kill-after=5 120 "${command[@]}"
}

# Reads lines of a release, a name and a number, and prints the medians for trial $1.
summarize() {
    awk -F '\t' -v trial="$1" '
        function median(key, count) {
            count = counts[key]
            return count ? (values[key, int((count + 1) / 2)] + values[key, int(count / 2) + 1]) / 2 : "none"
        }
        function cell(value) { return value == "none" ? value : sprintf("%.2f", value) }
        NF == 3 {
            if (!seen[$2]++) names[++total] = $2
            key = $1 SUBSEP $2
            for (i = ++counts[key]; i > 1 && values[key, i - 1] > $3 + 0; i--) values[key, i] = values[key, i - 1]
            values[key, i] = $3 + 0
        }
        END {
            for (n = 1; n <= total; n++) {
                old = median("old" SUBSEP names[n])
                new = median("new" SUBSEP names[n])
                ratio = old == "none" || new == "none" || old == 0 ? "none" : new / old
                printf "%-16s %-52s %10s %10s %6s\n", trial, names[n], cell(old), cell(new), cell(ratio)
            }
        }'
}

case ${1:-} in
-h | --help) usage && exit ;;
'') usage >&2 && exit 2 ;;
esac
[ -f "$1/logkv" ] || refuse "$1 is not a checkout"
rounds=${ROUNDS:-3}
[[ $rounds =~ ^[1-9][0-9]?$ ]] || refuse "ROUNDS is $rounds; must be between 1 and 99"
selected=()
for trial in "${trials[@]}"; do
    [[ $trial != "${2:-}"* ]] || selected+=("$trial")
done
[ ${#selected[@]} -gt 0 ] || refuse "no trial begins with $2"

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
declare -A checkouts=([old]=$(cd "$1" && pwd) [new]=${here%/*/*})
JAVA_HOME=$(sh "${checkouts[new]}/packaging/launcher/find-jdk25.sh" javac)
export JAVA_HOME
java=("$JAVA_HOME/bin/java" -XX:+UseSerialGC -Xmx1g --enable-native-access=ALL-UNNAMED)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
for checkout in "${checkouts[@]}"; do
    "$checkout/logkv" serve --help >/dev/null </dev/null # builds the checkout
done
# Both releases run the same classes, as after an upgrade without recompilation.
"$JAVA_HOME/bin/javac" -d "$work/classes" -cp "$(class_path "${checkouts[old]}")" "$here"/*.java

status=0
printf '%-16s %-52s %10s %10s %6s\n' trial result old new ratio
for trial in "${selected[@]}"; do
    : >"$work/results"
    for ((round = 0; round < rounds; round++)); do
        if ((round % 2)); then order=(new old); else order=(old new); fi
        for release in "${order[@]}"; do
            if ! run_trial "$trial" "${checkouts[$release]}" 2>"$work/errors" | sed "s/^/$release\t/" >>"$work/results"; then
                echo "releases: $trial failed on the $release release" >&2
                tail -n 20 "$work/errors" >&2
                [ "$release" = old ] || status=1
            fi
        done
    done
    summarize "$trial" <"$work/results"
done
exit $status
