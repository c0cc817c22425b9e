#!/usr/bin/env bash
# Lints the workflows, and the shell scripts that they call or that are deployed.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
actionlint
shellcheck --severity=warning dev .ci/run .ci/*.sh deploy/image/*.sh deploy/chart/scripts/*.sh \
    distribution/src/*.sh distribution/src/deb/p*
# POSIX lacks 'test -O', but every shell in use has it.
shellcheck --severity=warning --exclude=SC3067 distribution/src/launcher/*.sh
echo "passed; the nightly suites are $(.ci/nightly.sh)"
