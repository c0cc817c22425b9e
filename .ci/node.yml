# The runtime of the JavaScript clients. .ci/install installs it if the machine has none as new.
channels: [conda-forge]
dependencies:
  - nodejs=26
