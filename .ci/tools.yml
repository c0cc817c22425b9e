# The programs from conda-forge that the suites and a release need. .ci/install installs them.
channels: [conda-forge]
dependencies:
  - docker-compose
  - garage=2.2
  - kubernetes-helm=4.2
  - kubernetes-server=1.34
  - minio-server
  - mkdocs-material=9.7
  - rclone
  - redis-server=8.8
  - ruby=4.0
  - seaweedfs=4.18
