#!/usr/bin/env bash
# Runs 'verify', the slow tests that are tagged "portable", and the files of all releases, with test JVMs that imitate
# WINDOWS or MACOS. Further arguments go to Maven.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
case ${1:-} in
WINDOWS) name='Windows 11' line_end='\r\n' ;;
MACOS) name='Mac OS X' line_end='\n' ;;
*) echo "usage: $0 WINDOWS|MACOS [OPTION]..." >&2 && exit 2 ;;
esac
work=$(mktemp -d "${TMPDIR:-/tmp}/logkv.XXXXXX")
trap 'rm -rf "$work"' EXIT

# On macOS, the temporary directory is below /var, a link to /private/var. On Windows, it may have a short name.
mkdir -p "$work/private$work/var/T"
ln -s "$work/private$work/var" "$work/var"
cat >"$work/options" <<TEXT
-XX:TieredStopAtLevel=1
# Without these, attaching an agent needs java.exe or /proc.
-XX:+StartAttachListener
-Djdk.attach.allowAttachSelf=true
# Keeps Netty from native calls for that system, which crash on Linux.
-Dorg.graalvm.nativeimage.imagecode=
-Dlogkv.standIn=$1
"-Dos.name=$name"
"-Dline.separator=$line_end"
"-Djava.io.tmpdir=$work/var/T/"
-Djava.nio.file.spi.DefaultFileSystemProvider=dev.logkv.build.standin.StandInProvider
TEXT
./mvnw -B "-Dtest.jit=@$work/options" '-Domitted.groups=long,slow & !portable' -Domitted.classes=none \
    -Dlogkv.releases=all "${@:2}" verify
echo "1 passed, 0 failed"
