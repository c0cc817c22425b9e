#!/usr/bin/env bash
# .ci/publish.sh TAG: uploads target/release as the GitHub release of that tag. If IMAGE is set to
# REGISTRY/NAME, it first builds and pushes the image, as IMAGE_USER with IMAGE_PASSWORD.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
version=$(.ci/version.sh)
if [[ ${1:-} != "v$version" || $version == *-SNAPSHOT ]]; then
    echo "publish: the tag '${1:-}' must be v and the version $version, which must not be a snapshot" >&2
    exit 2
fi
(cd target/release && sha256sum --check --quiet SHA256SUMS)

if [ -n "${IMAGE:-}" ]; then
    tar -xzf "target/release/logkv-$version-linux-x64.tar.gz" -C target
    docker build -f deploy/image/Dockerfile -t "$IMAGE:$version" "target/logkv-$version"
    docker run --rm "$IMAGE:$version" --version
    printf %s "$IMAGE_PASSWORD" | docker login "${IMAGE%%/*}" --username "$IMAGE_USER" --password-stdin
    docker push "$IMAGE:$version"
fi

options=(--verify-tag --title "LogKV $version" --notes-file -)
[[ $version != *-* ]] || options+=(--prerelease)
awk -v heading="## $version" '/^## / { inside = $0 == heading; next } inside' CHANGELOG.md |
    gh release create "$1" "${options[@]}" target/release/*
