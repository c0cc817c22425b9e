# Runs the gate or a soak for the other workflows.
name: dev

on:
  workflow_call:
    inputs:
      arguments: {type: string, required: true}

permissions:
  contents: read

jobs:
  dev:
    runs-on: ubuntu-24.04
    timeout-minutes: 330
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false, fetch-depth: 0} # some suites build earlier releases
      # Forces a download: a preinstalled JDK may link to the runner's certificate authorities.
      - run: sudo rm -rf "${RUNNER_TOOL_CACHE:?}/Java_Temurin-Hotspot_jdk"
      - uses: actions/setup-java@v6
        with: {distribution: temurin, java-version: 25}
      - uses: mamba-org/setup-micromamba@v3
      # Suites create namespaces and control groups, and install a package.
      - run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" sh -c "./dev install && ./dev $ARGUMENTS"
        env:
          ARGUMENTS: ${{ inputs.arguments }}
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: ${{ inputs.arguments }}
          path: |
            target/gate
            target/soak
