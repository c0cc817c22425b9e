#!/usr/bin/env bash
# Tests LogKV as a dependency of external programs: on the class path, on the module path, nested in a
# Spring Boot jar, in a jlink image, in the README's example, from Kotlin, and with Gradle. It installs the
# last commit from a clone, which is deleted before those programs are built.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd -P)
JAVA_HOME=$(sh "$root/packaging/launcher/find-jdk25.sh")
export JAVA_HOME
. "$root/.ci/tools.sh"
work=$(mktemp -d "${TMPDIR:-/tmp}/logkv-library.XXXXXX")
trap 'rm -rf "$work"' EXIT

# Install into a temporary repository. Libraries in the local repository are not downloaded again.
repository=$work/repository
maven() {
    "$root/mvnw" -B -Dmaven.repo.local="$repository" \
        -Dmaven.repo.local.tail="${LOGKV_REPOSITORY:-$HOME/.m2/repository}" "$@" >"$work/log" 2>&1 || {
        grep '^\[ERROR\]' "$work/log" >&2
        return 1
    }
}

passed=0
# Fails unless a command prints exactly the expected line, without warnings.
expect() {
    local name=$1 line=$2 printed
    shift 2
    printed=$("$@" 2>&1) || true
    if [ "$printed" != "$line" ]; then
        printf '%s: expected "%s", but it printed:\n%s\n' "$name" "$line" "$printed" >&2
        exit 1
    fi
    echo "passed: $name"
    passed=$((passed + 1))
}

git clone --quiet --depth 1 "file://$root" "$work/clone"
cd "$work/clone"
maven -DskipTests -pl packaging/bom,plugins/zstd,plugins/s3,plugins/encryption,plugins/jcache,plugins/kafka-streams,plugins/micrometer -am install
version=$(.ci/version.sh)
cd "$work"
rm -rf clone

cp -R "$root/tests/projects/consumer" "$work/consumer"
cd "$work/consumer"
maven -Dlogkv.version="$version" package
java=$JAVA_HOME/bin/java
rm target/lib/jspecify-*.jar # the project inherits the annotations, but must run without them

expect "class path" "10000 entries, LZ4, class path" \
    "$java" -cp "target/consumer.jar:target/lib/*" example.Consumer "$work/a" LZ4
expect "module path" "10000 entries, LZ4, module path" \
    "$java" -p target/consumer.jar:target/lib -m example/example.Consumer "$work/b" LZ4
expect "Spring Boot's nested jar" "10000 entries, LZ4, class path" \
    "$java" -jar target/consumer-boot.jar "$work/c" LZ4
native=--enable-native-access
expect "Zstandard on the module path" "10000 entries, ZSTD, module path" \
    "$java" $native=com.github.luben.zstd_jni -p target/consumer.jar:target/lib -m example/example.Consumer "$work/e" ZSTD
expect "Zstandard in a nested jar" "10000 entries, ZSTD, class path" \
    "$java" $native=ALL-UNNAMED -jar target/consumer-boot.jar "$work/f" ZSTD

"$JAVA_HOME/bin/jlink" --module-path target/consumer.jar:target/lib \
    --add-modules example,dev.logkv.zstd --output "$work/image"
expect "jlink image" "10000 entries, ZSTD, module path" \
    "$work/image/bin/java" $native=com.github.luben.zstd_jni -m example/example.Consumer "$work/d" ZSTD
expect "LZ4 in the jlink image" "10000 entries, LZ4, module path" \
    "$work/image/bin/java" -m example/example.Consumer "$work/g" LZ4

# Prints the first code block of the given language in README.md.
readme() {
    awk -v language="\`\`\`$1" '$0 == language { inside = 1; next } /^```/ && inside { exit } inside' \
        "$root/README.md"
}

mkdir "$work/readme"
cd "$work/readme"
readme java >Hello.java
expect "program of the README" 36 "$java" -cp "$repository/dev/logkv/logkv/$version/logkv-$version.jar" Hello.java
readme xml | grep -qF "<version>$version</version>" || {
    echo "the version in README.md differs from the one in pom.xml: $version" >&2
    exit 1
}

expect "sources for an IDE" "dev/logkv/TypedBucket.java" \
    "$JAVA_HOME/bin/jar" tf "$repository/dev/logkv/logkv/$version/logkv-$version-sources.jar" dev/logkv/TypedBucket.java

cp -R "$root/tests/projects/consumer-kotlin" "$work/consumer-kotlin"
cd "$work/consumer-kotlin"
maven -Dlogkv.version="$version" compile
expect "Kotlin" "open, Ada, null" "$java" -cp "target/classes:$(cat target/class-path)" example.MainKt

cp -R "$root/tests/projects/consumer-gradle" "$work/consumer-gradle"
cd "$work/consumer-gradle"
gradle --quiet --no-daemon --gradle-user-home "$work/gradle" -Dmaven.repo.local="$repository" -PlogkvVersion="$version" installDist >"$work/log"
expect "Gradle" "open, null" build/install/consumer-gradle/bin/consumer-gradle

cp -R "$root/tests/projects/consumer-shop" "$work/consumer-shop"
cd "$work/consumer-shop"
maven -Dlogkv.version="$version" package
rm target/lib/rocksdbjni-*.jar # so that only LogKV can hold the state of Kafka Streams
shop=("$native=ALL-UNNAMED" -cp "target/consumer.jar:target/lib/*" example.Shop "$work/shop")
expect "a project with every library" "2500 by index, 2500 by Kafka Streams, old price" "$java" "${shop[@]}"
expect "its second run" "5000 by index, 5000 by Kafka Streams, old price" "$java" "${shop[@]}"
echo "$passed passed, 0 failed"
