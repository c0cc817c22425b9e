#!/usr/bin/env bash
# Builds a release from a clone of the last commit. The default build does not check its Javadoc or its site.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd -P)
work=$(mktemp -d "${TMPDIR:-/tmp}/logkv-rehearsal.XXXXXX")
trap 'rm -rf "$work"' EXIT

git clone --quiet --depth 1 "file://$root" "$work"
"$work/.ci/release.sh" https://example.invalid
cd "$work/target/release"
sha256sum --check --quiet SHA256SUMS
tar -tzf logkv-*-maven.tar.gz | grep -o '[^/]*-javadoc\.jar$'
echo "1 passed, 0 failed"
