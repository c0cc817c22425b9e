#!/usr/bin/env bash
# Builds a release from a clone of the last commit, and checks its site and its bundle for Maven Central.
# The bundle is signed with a throwaway key. Nothing is uploaded.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd -P)
jar=$(sh "$root/packaging/launcher/find-jdk25.sh")/bin/jar
work=$(mktemp -d "${TMPDIR:-/tmp}/logkv-trial.XXXXXX")
GNUPGHOME=$(mktemp -d /tmp/logkv-key.XXXXXX) # short, because it contains the agent's socket
export GNUPGHOME
trap 'gpgconf --kill gpg-agent; rm -rf "$work" "$GNUPGHOME"' EXIT
trap 'echo "failed: $BASH_COMMAND, in $PWD" >&2' ERR

git clone --quiet --depth 1 "file://$root" "$work"
"$work/.ci/release.sh" https://example.invalid
cd "$work/target/release"
sha256sum --check --quiet SHA256SUMS
tar -tzf logkv-*-site.tar.gz | grep '/javadoc/.*/dev/logkv/LogKV\.html$'

gpg --batch --quiet --passphrase '' --quick-generate-key trial@example.invalid rsa3072 sign 1d
gpg --export >"$GNUPGHOME/public.gpg"
"$work/.ci/central.sh" https://example.invalid trial@example.invalid
cd "$work/target"
"$jar" --extract --file logkv-*-central.zip
# The bundle has exactly the BOM and the libraries that it lists.
diff <(ls dev/logkv) <(sed -n 's|.*<artifactId>\(.*\)</.*|\1|p' dev/logkv/logkv-bom/*/*.pom | sort)

for pom in "$PWD"/dev/logkv/*/*/*.pom; do
    cd "${pom%/*}"
    for element in groupId artifactId version name description url licenses developers scm; do
        grep -q "^  <${element}[ >]" "$pom"
    done
    grep -q '<connection>scm:git:https://example.invalid<' "$pom"
    # No parent POM is published, so each POM must be complete.
    [ "$(grep -cP '<parent>|SNAPSHOT|\$\{(?!project\.version)' "$pom" || :)" = 0 ]
    files=("$pom")
    grep -q '<packaging>pom<' "$pom" || files+=("${pom%.pom}"{,-sources,-javadoc}.jar)
    for file in "${files[@]}"; do
        gpgv --keyring "$GNUPGHOME/public.gpg" "$file.asc" "$file" 2>/dev/null
        md5sum --check --quiet <<<"$(cat "$file.md5")  $file"
        sha1sum --check --quiet <<<"$(cat "$file.sha1")  $file"
    done
done
echo "2 passed, 0 failed"
