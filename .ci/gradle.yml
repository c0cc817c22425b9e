# The build tool of a consumer in the suite library. .ci/install installs it.
channels: [conda-forge]
dependencies:
  - gradle=9
