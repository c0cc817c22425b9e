#!/usr/bin/env bash
# Tests the embedded server and a node in applications whose parent POM is Spring Boot's, which replaces the
# versions of LogKV's dependencies. It installs the last commit from a clone.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd -P)
JAVA_HOME=$(sh "$root/packaging/launcher/find-jdk25.sh")
export JAVA_HOME
work=$(mktemp -d "${TMPDIR:-/tmp}/logkv-spring-boot.XXXXXX")
trap 'rm -rf "$work"' EXIT

fail() {
    echo "$1:" >&2
    tail -n 40 "$work/log" >&2
    exit 1
}

# Installs into a temporary repository. Libraries in the local repository are not downloaded again.
maven() {
    "$root/mvnw" -B -q -Dmaven.repo.local="$work/repository" \
        -Dmaven.repo.local.tail="${LOGKV_REPOSITORY:-$HOME/.m2/repository}" "$@" >"$work/log" 2>&1 || fail "the build failed"
}

# Builds the application with Spring Boot $1 and the property $2, and runs it.
application() {
    cd "$(mktemp -d "$work/application.XXXXXX")"
    cp -R "$root/tests/projects/spring-boot/src" .
    sed "s|BOOT_VERSION|$1|; s|<!-- ADVICE -->|$2|" "$root/tests/projects/spring-boot/pom.xml" >pom.xml
    maven -Dlogkv.version="$version" package
    timeout 180 "$JAVA_HOME/bin/java" -jar target/application.jar data >"$work/log" 2>&1
}

git clone --quiet --depth 1 "file://$root" "$work/clone"
cd "$work/clone"
maven -DskipTests -pl cluster -am install
version=$(.ci/version.sh)

! application 3.5.16 '' || fail "Spring Boot 3 needs no advice any more"
advice=$(grep -om 1 '<netty.version>.*</netty.version>' "$work/log") || fail "the error has no advice"
[ ! -e data ] || fail "the refused start has created its directory"
echo "passed: Spring Boot 3 is told which line to add"

application 3.5.16 "$advice" || fail "Spring Boot 3 fails with that line"
echo "passed: Spring Boot 3 with that line"

application 4.0.0 '' || fail "Spring Boot 4 fails"
echo "passed: Spring Boot 4, with the oldest libraries that it has"

# As in the manual, the application itself does not use LogKV, and only its tests have the server.
sed -i 's|>4.0.0</version>|>4.2.1</version>|; s|logkv-cluster</artifactId>|logkv-server</artifactId><scope>test</scope>|' pom.xml
echo 'package example; @org.springframework.boot.autoconfigure.SpringBootApplication class Application {}' \
    >src/main/java/example/Application.java
rm -r target
mkdir -p src/test/java/example
{
    echo 'package example; import static org.junit.jupiter.api.Assertions.*;'
    printf 'import %s.*;\n' dev.logkv dev.logkv.server java.time org.junit.jupiter.api \
        org.springframework.{beans.factory.annotation,boot.test.context,context.annotation,data.redis.core,test.context}
    awk '/^```/ { isCode = !isCode; next } isCode' "$root/docs/guides/redis-in-tests.md"
} >src/test/java/example/CartTest.java
maven -Dlogkv.version="$version" -Pmanual -DfailIfNoTests test
echo "passed: the manual's test with the server as its Redis, on Spring Boot 4.2"
echo "4 passed, 0 failed"
