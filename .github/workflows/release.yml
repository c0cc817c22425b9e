name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

defaults:
  run:
    shell: bash -el {0} # a login shell has the programs of .ci/tools.yml

jobs:
  gate:
    uses: ./.github/workflows/dev.yml
    with: {arguments: gate}

  build:
    needs: gate
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      # Forces a download: a preinstalled JDK may link to the runner's certificate authorities.
      - run: sudo rm -rf "${RUNNER_TOOL_CACHE:?}/Java_Temurin-Hotspot_jdk"
      - uses: actions/setup-java@v6
        with: {distribution: temurin, java-version: 25}
      - uses: mamba-org/setup-micromamba@v3
        with: {environment-file: .ci/tools.yml, environment-name: logkv}
      - run: .ci/release.sh "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
      - uses: actions/upload-artifact@v7
        with: {name: release, path: target/release}

  # A job of its own, so that the build and its dependencies see no credentials.
  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - uses: actions/download-artifact@v8
        with: {name: release, path: target/release}
      - run: .ci/publish.sh "$GITHUB_REF_NAME"
        env:
          GH_TOKEN: ${{ github.token }}
          IMAGE: ${{ vars.IMAGE }}
          IMAGE_USER: ${{ vars.IMAGE_USER }}
          IMAGE_PASSWORD: ${{ secrets.IMAGE_PASSWORD }}
