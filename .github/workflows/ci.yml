name: CI

on:
  pull_request:
  push:
    branches: [main]
  workflow_call:
    inputs:
      lanes:
        description: Argument for .ci/run. If empty, .ci/run selects the lanes.
        type: string
        default: ''
      timeout-minutes:
        type: number
        default: 90

permissions:
  contents: read

concurrency:
  group: ci-${{ github.workflow }}-${{ github.event.pull_request.number || github.run_id }}
  cancel-in-progress: true

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ inputs.timeout-minutes || 90 }}
    steps:
      - uses: actions/checkout@v6
        with:
          # Lane selection and the compatibility tests need the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          # The last version is the default.
          java-version: |
            25
            17
          cache: maven
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Prepare the runner
        run: |
          sudo mkdir -p /usr/lib/jvm
          sudo ln -sfn "$JAVA_HOME_17_X64" /usr/lib/jvm/java-17-openjdk-ci
          sudo ln -sfn "$JAVA_HOME_25_X64" /usr/lib/jvm/java-25-openjdk-ci
          # .ci/run runs as root, with this checkout and the cached Maven repository.
          sudo git config --system --add safe.directory "$GITHUB_WORKSPACE"
          mkdir -p ~/.m2/repository
          sudo mkdir -p /root/.m2
          sudo ln -sfn ~/.m2/repository /root/.m2/repository
          # .ci/run installs servers such as nginx for its tests. They must not start as system services.
          printf '#!/bin/sh\nexit 101\n' | sudo install -m 755 /dev/stdin /usr/sbin/policy-rc.d
          # The runner image provides these. Fail early if that changes.
          docker compose version
          command -v chromium || command -v google-chrome
      - name: Run .ci/run
        env:
          CI_BASE: ${{ github.event.pull_request.base.sha || github.event.before }}
          LANES: ${{ inputs.lanes }}
        run: |
          # There is no base commit on a schedule, for a new branch or tag, or after a force push.
          git cat-file -e "$CI_BASE^{commit}" 2>/dev/null || unset CI_BASE
          # Root is required for network namespaces, loop devices and mounts.
          sudo -H --preserve-env=CI,CI_BASE env "PATH=$PATH" .ci/run ${LANES:+"$LANES"}
      - name: Restore file ownership
        if: always()
        run: sudo chown -R "$(id -u):$(id -g)" "$GITHUB_WORKSPACE" ~/.m2
      - name: Upload test reports
        if: failure() || cancelled()
        uses: actions/upload-artifact@v6
        with:
          name: test-reports-${{ github.run_attempt }}
          path: |
            **/target/surefire-reports/
            **/target/failsafe-reports/
            **/target/**/*.log
          include-hidden-files: true
          retention-days: 14
