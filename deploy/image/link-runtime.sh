#!/bin/sh
# Links the Java runtime of the image or of the archive from the JDK $1 into the directory $2.
set -eu
jdk=$1
runtime=$2

modules=java.base,java.logging,jdk.management,jdk.net,jdk.unsupported # the engine and the server
modules=$modules,java.naming,java.sql                                 # Ratis
modules=$modules,java.xml                                             # the AWS SDK
modules=$modules,jdk.charsets                                         # import --encoding
modules=$modules,java.instrument,jdk.jcmd,jdk.jfr                     # agents and diagnosis
# Without this, nothing loads jdk.jfr, and the JVM hides the command that sets the JIT directives of a node.
modules=$modules,jdk.management.jfr

rm -rf "$runtime"
# Line numbers stay, for stack traces. Uncompressed classes load faster, and make a smaller tar.gz.
# Debian's JDK would add 700 MB of native debug symbols.
"$jdk/bin/jlink" --add-modules "$modules" --no-header-files --no-man-pages --exclude-files='**.debuginfo' --output "$runtime"
# Shared classes shorten every start. jlink's own option would add variants that are rarely used.
"$runtime/bin/java" -Xshare:dump -Xmx128m -XX:+UseG1GC >/dev/null

# These name the vendor, the build and where its source is.
[ ! -f "$jdk/NOTICE" ] || cp "$jdk/NOTICE" "$runtime"
{ grep -v '^MODULES=' "$jdk/release" && grep '^MODULES=' "$runtime/release"; } >"$runtime/release.new"
mv "$runtime/release.new" "$runtime/release"
