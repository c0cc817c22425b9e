#!/bin/sh
# Prints the project's version. With an argument, sets it in every file that states it.
set -eu
cd "$(dirname "$0")/.."
version=$(sed -n 's|.*<revision>\(.*\)</revision>.*|\1|p' pom.xml)
if [ $# -eq 0 ]; then
    echo "$version"
    exit
fi

if ! echo "$1" | grep -Eqx '[0-9]+\.[0-9]+\.[0-9]+(-[A-Za-z0-9.]+)?'; then
    echo "a version looks like 1.2.3 or 1.2.3-SNAPSHOT, not '$1'" >&2
    exit 2
fi
# Only in coordinates and file names: prose that names a release, and recorded results, stay as they are.
git grep -lzF "$version" -- pom.xml deploy examples '*.md' ':!docs/benchmarks' ':!CHANGELOG.md' ':!RELEASING.md' |
    OLD=$version NEW=$1 xargs -0 perl -pi -e \
        's{(revision>|version>|[vV]ersion: |logkv[a-z0-9-]*[-:/])\Q$ENV{OLD}\E(?!\d)}{$1$ENV{NEW}}g'
git diff --stat
