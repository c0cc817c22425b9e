#!/usr/bin/env bash
# Writes the golden files of the commit in tests/last-release. The generators come from this
# checkout, and run with the jars of the release. Files that exist are kept, since a release's files never change.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
JAVA_HOME=$(sh packaging/launcher/find-jdk25.sh)
export JAVA_HOME
release=$(cat tests/last-release)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

echo "building $release and the generators"
mkdir "$work/release" "$work/tmp"
git archive "$release" | tar -x -C "$work/release"
(cd "$work/release" && ./mvnw -B -q -DskipTests -Dlint.skip -Dspotless.check.skip package)
./mvnw -B -q test-compile org.apache.maven.plugins:maven-dependency-plugin:build-classpath \
    -Dmdep.outputFile=target/test-classpath.txt

# run MODULE CLASS ARGUMENT...: runs a class of that module's tests. The release's jars come first.
run() {
    local module=$1 jars
    shift
    jars=$(find "$work/release" -path '*/target/logkv*.jar' ! -name '*testkit*' | paste -sd :)
    "$JAVA_HOME/bin/java" --enable-native-access=ALL-UNNAMED "-Djava.io.tmpdir=$work/tmp" \
        -cp "$jars:$module/target/test-classes:$(cat "$module/target/test-classpath.txt")" "$@"
}

# generate MODULE FILE COMMAND...: unless the module has that golden file, runs the command, and moves what it has
# written to $out there.
out=$work/out
generate() {
    local golden=$1/src/test/resources/golden file=$2
    shift 2
    [ ! -e "$golden/$file" ] || return 0
    echo "writing $golden/$file"
    mkdir -p "$out" "$golden"
    "$@"
    mv -n "$out"/* "$golden"
}

# archive MODULE KIND CLASS [ARGUMENT]: for a generator that takes the archive's path.
archive() {
    generate "$1" "$2-$release.zip" run "$1" "$3" "$out/$2-$release.zip" "${@:4}"
}

# A store with a named feed, a copy that has applied the feed up to number 7, and the feed's whole output.
copy_and_stream() {
    local at=$work/copy logkv=$work/release/logkv
    mkdir "$at"
    "$logkv" write "$at/store" - <<'JSON'
{"op":"put","key":"a","value":"1"}
{"op":"put","bucket":"b/ü","keyHex":"00ff","valueHex":"fe","expires":"9999-12-01T10:15:00Z"}
{"op":"put","bucket":"brief","key":"x","value":""}
{"commit":1}
JSON
    "$logkv" changes "$at/store" --name copy --from all | tee "$at/changes.jsonl" | "$logkv" apply "$at/copy"
    "$logkv" write "$at/store" - <<'JSON'
{"op":"delete","key":"a"}
{"op":"put","key":"c","value":"two\nlines"}
{"op":"deleteRange","from":"d"}
{"commit":2}
{"op":"dropBucket","bucket":"brief"}
{"commit":3}
JSON
    "$logkv" changes "$at/store" --name copy --from 7 >>"$at/changes.jsonl"
    run cli dev.logkv.build.GoldenArchive "$at" "$out/copy-$release.zip"
}

archive tests/engine files dev.logkv.tests.compat.ReleasedFilesTest
archive tests/engine objects dev.logkv.tests.compat.ReleasedObjectsTest
archive plugins/jcache caches dev.logkv.jcache.ReleasedTest
archive plugins/kafka-streams state dev.logkv.kafka.streams.ReleasedTest long-keys
generate tests/engine "store-$release-closed.zip" run tests/engine dev.logkv.testkit.golden.GoldenStoreMaker "$release" "$out"
generate cluster "node-$release.zip" run cluster dev.logkv.cluster.node.GoldenServerMaker "$release" "$out"
generate cli "copy-$release.zip" copy_and_stream
