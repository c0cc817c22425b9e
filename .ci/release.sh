#!/usr/bin/env bash
# .ci/release.sh [URL]: builds all artifacts and their checksums into target/release. It runs no tests.
# The project's URL goes into the libraries' POMs.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
version=$(.ci/version.sh)
release=$PWD/target/release

fail() {
    echo "release: $1" >&2
    exit 2
}

for program in helm mkdocs; do
    command -v $program >/dev/null || fail "$program must be on the PATH"
done
[ "$(uname)" = Linux ] || fail "only Linux can build the archive with a runtime"
[ "$(grep -cxF -e "version: $version" -e "appVersion: $version" deploy/chart/Chart.yaml)" = 2 ] ||
    fail "deploy/chart/Chart.yaml does not have the version $version"
if [[ $version != *-SNAPSHOT ]]; then
    [ -z "$(git status --porcelain)" ] || fail "the checkout has uncommitted changes"
    grep -qxF "## $version" CHANGELOG.md || fail "CHANGELOG.md needs the heading '## $version'"
    # A trial release's artifacts name no real project, and are never published.
    [[ ${1:-} == *.invalid ]] || [ ! -h "$(sh packaging/launcher/find-jdk25.sh)/lib/security/cacerts" ] ||
        fail "the runtime would trust this machine's certificate authorities; set JAVA_HOME to a JDK from its vendor's archive"
fi

work=$(mktemp -d "${TMPDIR:-/tmp}/logkv-release.XXXXXX")
trap 'rm -rf "$work"' EXIT
./mvnw -B -q -DskipTests -Pdistribution,javadoc ${1:+-Ppublish "-Dlogkv.url=$1"} -Dmaven.install.skip \
    "-DaltDeploymentRepository=release::file://$work/logkv-$version-maven" clean deploy
mkdocs build -f site/mkdocs.yml --site-dir "$work/logkv-$version-site"

mkdir -p "$release"
cp packaging/distribution/target/*.tar.gz packaging/distribution/target/*.deb "$release"
helm package deploy/chart --destination "$release" >/dev/null
for name in "logkv-$version-maven" "logkv-$version-site"; do
    tar -czf "$release/$name.tar.gz" --sort=name --owner=0 --group=0 -C "$work" "$name"
done
cd "$release"
sha256sum logkv* | tee SHA256SUMS
