# The Python with RedisVL from conda-forge that the suite json-clients runs. .ci/install installs it.
channels: [conda-forge]
dependencies:
  - pytest
  - python=3.12
  - redisvl=0.16
