# The newest JDK for Windows that the channel has, for the tests under Wine. .ci/install installs it for the platform win-64.
channels: [conda-forge]
dependencies:
  - openjdk=24
