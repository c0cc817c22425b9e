# The oldest JDK that the libraries run on. .ci/install installs it.
channels: [conda-forge]
dependencies:
  - openjdk=21
