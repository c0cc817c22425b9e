name: nightly

on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  gate:
    uses: ./.github/workflows/dev.yml
    with: {arguments: gate}

  soak:
    uses: ./.github/workflows/dev.yml
    with: {arguments: soak 240}
