#!/bin/sh
# The Dockerfile's first stage: installs the command and a Java runtime into the directory $1. It runs in a clone,
# which it builds, or in an unpacked archive, whose jars it takes.
set -eu
target=$1
scripts=$PWD/deploy/image
jdk=$(dirname "$(dirname "$(readlink -f "$(command -v jlink)")")")

if [ -f pom.xml ]; then
    JAVA_HOME=$jdk sh ./mvnw -B -q -Dmaven.test.skip=true -Dtestkit.skip=true -Dspotless.check.skip -Djdeb.skip \
        -Pdistribution,-runtime-archive -pl packaging/distribution -am package
    cd packaging/distribution/target/logkv-*/logkv-*/
fi
mkdir -p "$target/image"
cp -R bin launcher lib LICENSE copyright "$target"
rm -f "$target"/launcher/*.aot # of another JVM
sh "$scripts/link-runtime.sh" "$jdk" "$target/runtime"
# zstd-jni looks in the runtime's libraries first, so compressed stores open without a writable temporary directory.
platform=linux/$("$target/runtime/bin/java" -XshowSettings:properties -version 2>&1 | sed -n 's/^ *os.arch = //p')
unpacked=$(mktemp -d)
"$jdk/bin/jar" --extract --file "$target"/lib/zstd-jni-*.jar --dir "$unpacked" "$platform"
find "$unpacked" -name '*.so' -exec mv {} "$target/runtime/lib" ';'
rm -r "$unpacked"
for name in entrypoint health redis-server sh share-volume; do
    cp "$scripts/$name.sh" "$target/image"
done
# The modes in a build context depend on its operating system and umask.
chmod -R u=rwX,go=rX "$target"
chmod 755 "$target/bin/logkv" "$target"/image/*
