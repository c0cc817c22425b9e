#!/usr/bin/env bash
# .ci/central.sh URL KEY: builds the libraries of the last commit, signs them with the GnuPG key KEY, and writes the
# bundle for Maven Central's Portal to target/logkv-VERSION-central.zip. URL is the project's. It uploads nothing.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

fail() {
    echo "central: $1" >&2
    exit 2
}

[[ $# = 2 && $1 == https://?* ]] || fail "usage: .ci/central.sh https://PROJECT KEY"
url=$1 key=$2
version=$(.ci/version.sh)
# A trial release names no real project, and treats a snapshot as its release.
[[ $version != *-SNAPSHOT || $url == *.invalid ]] || fail "Maven Central takes no snapshot, and the version is $version"
version=${version%-SNAPSHOT}
[ -z "$(git status --porcelain)" ] || fail "the checkout has uncommitted changes"
command -v gpg >/dev/null || fail "gpg must be on the PATH"
gpg --list-secret-keys "$key" >/dev/null || fail "gpg has no secret key '$key'"
jar=$(sh packaging/launcher/find-jdk25.sh)/bin/jar

work=$(mktemp -d "${TMPDIR:-/tmp}/logkv-central.XXXXXX")
trap 'rm -rf "$work"' EXIT
git archive --prefix=source/ HEAD | tar -x -m -C "$work"
(cd "$work/source" && ./mvnw -B -q -DskipTests -Dmaven.test.skip -Dspotless.check.skip -Dmaven.install.skip -Ppublish \
    "-Dlogkv.url=$url" "-Drevision=$version" "-DaltDeploymentRepository=bundle::file://$work/bundle" deploy)

# Maven has written the MD5 and SHA-1 files. The Portal generates the metadata itself.
find "$work/bundle" -name 'maven-metadata.xml*' -delete
for file in "$work"/bundle/dev/logkv/*/*/*.{jar,pom}; do
    gpg --local-user "$key" --armor --detach-sign "$file"
done
mkdir -p target
"$jar" --create --no-manifest --file "target/logkv-$version-central.zip" -C "$work/bundle" dev
echo "target/logkv-$version-central.zip"
