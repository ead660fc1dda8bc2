name: Nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  all-lanes:
    uses: ./.github/workflows/ci.yml
    with:
      lanes: all
      timeout-minutes: 240
