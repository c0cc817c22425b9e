# The servers from conda-forge that the benchmarks compare with. .ci/install installs them.
# They are not in tools.yml, because the packages of Valkey and Redis exclude each other.
channels: [conda-forge]
dependencies:
  - kvrocks=2.14
  - valkey-server=9.1
