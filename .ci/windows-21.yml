# The JDK for the engine's tests under Wine. .ci/install installs it for the platform win-64.
channels: [conda-forge]
dependencies:
  - openjdk=21
