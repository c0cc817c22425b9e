#!/usr/bin/env bash
# Tests logkv-zstd beside other native libraries that contain Zstandard, in each order of loading.
# It also tests the other versions of zstd-jni that a program may resolve.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
JAVA_HOME=$(sh packaging/launcher/find-jdk25.sh)
export JAVA_HOME
work=$(mktemp -d "${TMPDIR:-/tmp}/logkv-native.XXXXXX")
trap 'rm -rf "$work"' EXIT

own=$(sed -n 's|.*<zstd.version>\(.*\)</.*|\1|p' pom.xml)
rocksdb=$(sed -n '/>rocksdbjni</{n;s|.*<version>\(.*\)</.*|\1|p}' benchmarks/peers/pom.xml)
system=$(PATH=$PATH:/sbin ldconfig -p | awk '$1 == "libzstd.so.1" && !found { print $NF; found = 1 }')
oldest=1.5.5-1 too_old=1.5.2-1 without_jni=1.6.0-1

./mvnw -B -q -DskipTests -Dlint.skip -Dspotless.check.skip -pl plugins/zstd -am package
cp engine/target/logkv.jar plugins/zstd/target/logkv-zstd.jar "$work"
for artifact in "org.rocksdb:rocksdbjni:$rocksdb" com.github.luben:zstd-jni:{"$own",$oldest,$too_old,$without_jni}; do
    ./mvnw -B -q -N org.apache.maven.plugins:maven-dependency-plugin:copy "-Dartifact=$artifact" "-DoutputDirectory=$work"
done
path=$work:$work/logkv.jar:$work/logkv-zstd.jar:$work/rocksdbjni-$rocksdb.jar
"$JAVA_HOME/bin/javac" -proc:none -nowarn -d "$work" -cp "$path:$work/zstd-jni-$own.jar" tests/projects/native/Neighbors.java

passed=0
# expect TEXT VERSION LIBRARY...: fails unless the output has the text in each of three starts. The JVM's order of
# searching its libraries varies between starts.
expect() {
    local text=$1 version=$2 name printed
    shift 2
    name="zstd-jni $version: $*"
    for _ in 1 2 3; do
        rm -rf "$work/data"
        printed=$("$JAVA_HOME/bin/java" --enable-native-access=ALL-UNNAMED -XX:TieredStopAtLevel=1 -XX:-CreateCoredumpOnCrash \
            "-XX:ErrorFile=$work/crash.log" "-Djava.io.tmpdir=$work" -cp "$path:$work/zstd-jni-$version.jar" \
            Neighbors "$work/data" "$system" "$@" 2>&1) || true
        if [[ $printed != *"$text" ]]; then
            printf '%s: expected "%s", but it printed:\n%s\n' "$name" "$text" "$printed" >&2
            exit 1
        fi
    done
    echo "passed: $name"
    passed=$((passed + 1))
}

refusal="use com.github.luben:zstd-jni:$own"
expect works "$own" rocksdb system logkv
expect works "$own" rocksdb logkv system
expect works "$own" system rocksdb logkv
expect works "$own" system logkv rocksdb
expect works "$own" logkv rocksdb system
expect works "$own" logkv system rocksdb
expect works $oldest rocksdb system logkv
expect "$refusal" $too_old logkv
expect works $without_jni logkv rocksdb system
expect works $without_jni zstd-jni logkv
expect "$refusal" $without_jni rocksdb logkv
expect "$refusal" $without_jni system logkv
expect "$refusal" $without_jni zstd-jni rocksdb logkv
echo "$passed passed, 0 failed"
