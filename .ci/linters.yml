# The programs from conda-forge that .ci/lint installs and runs.
channels: [conda-forge]
dependencies:
  - actionlint=1.7
  - mypy=2.3
  - ruff=0.16
  - shellcheck
