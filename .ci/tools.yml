# The programs from conda-forge that the long suites and a release need: micromamba create -f .ci/tools.yml
name: logkv
channels: [conda-forge]
dependencies:
  - actionlint=1.7
  - docker-compose
  - kubernetes-helm=4.2
  - kubernetes-server=1.34
  - mkdocs-material=9.7
  - rclone
  - seaweedfs=4.18
  - shellcheck
