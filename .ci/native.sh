#!/usr/bin/env bash
# Tests logkv-zstd beside other native libraries that contain Zstandard, in each order of loading, on JDK 21 and on the
# build's JDK. It also tests the other versions of zstd-jni that a program may resolve.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
JAVA_HOME=$(sh launcher/find-jdk25.sh)
export JAVA_HOME
. .ci/tools.sh
jdk21=$tools/java-21/lib/jvm
work=$(mktemp -d "${TMPDIR:-/tmp}/logkv-native.XXXXXX")
trap 'rm -rf "$work"' EXIT

own=$(sed -n 's|.*<zstd.version>\(.*\)</.*|\1|p' pom.xml)
rocksdb=$(sed -n '/>rocksdbjni</{n;s|.*<version>\(.*\)</.*|\1|p}' benchmarks/peers/pom.xml)
system=$(PATH=$PATH:/sbin ldconfig -p | awk '$1 == "libzstd.so.1" && !found { print $NF; found = 1 }')
oldest=1.5.5-1 too_old=1.5.2-1 without_jni=1.6.0-1

./mvnw -B -q -DskipTests -Dlint.skip -Dspotless.check.skip -pl zstd -am package
cp engine/target/logkv.jar zstd/target/logkv-zstd.jar "$work"
for artifact in "org.rocksdb:rocksdbjni:$rocksdb" com.github.luben:zstd-jni:{"$own",$oldest,$too_old,$without_jni}; do
    ./mvnw -B -q -N org.apache.maven.plugins:maven-dependency-plugin:copy "-Dartifact=$artifact" "-DoutputDirectory=$work"
done
path=$work:$work/logkv.jar:$work/logkv-zstd.jar:$work/rocksdbjni-$rocksdb.jar
"$jdk21/bin/javac" -proc:none -nowarn -d "$work" -cp "$path:$work/zstd-jni-$own.jar" .ci/native/Neighbors.java

passed=0
# expect TEXT JDK VERSION LIBRARY...: fails unless the output has the text in each of three starts. The JVM's order of
# searching its libraries varies between starts.
expect() {
    local text=$1 jdk=$2 version=$3 name printed
    shift 3
    name="$("$jdk/bin/java" --version | awk 'NR == 1 { print $2 }'), zstd-jni $version: $*"
    for _ in 1 2 3; do
        rm -rf "$work/data"
        printed=$("$jdk/bin/java" --enable-native-access=ALL-UNNAMED -XX:TieredStopAtLevel=1 -XX:-CreateCoredumpOnCrash \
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
for jdk in "$jdk21" "$JAVA_HOME"; do
    expect works "$jdk" "$own" rocksdb system logkv
    expect works "$jdk" "$own" rocksdb logkv system
    expect works "$jdk" "$own" system rocksdb logkv
    expect works "$jdk" "$own" system logkv rocksdb
    expect works "$jdk" "$own" logkv rocksdb system
    expect works "$jdk" "$own" logkv system rocksdb
    expect works "$jdk" $oldest rocksdb system logkv
    expect "$refusal" "$jdk" $too_old logkv
done
expect works "$jdk21" $without_jni rocksdb system logkv
expect works "$JAVA_HOME" $without_jni logkv rocksdb system
expect works "$JAVA_HOME" $without_jni zstd-jni logkv
expect "$refusal" "$JAVA_HOME" $without_jni rocksdb logkv
expect "$refusal" "$JAVA_HOME" $without_jni system logkv
expect "$refusal" "$JAVA_HOME" $without_jni zstd-jni rocksdb logkv
echo "$passed passed, 0 failed"
