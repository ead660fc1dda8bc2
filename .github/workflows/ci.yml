name: CI

on:
  pull_request:
  push:
    branches: [main]
  workflow_call:
  workflow_dispatch:
  schedule:
    - cron: '17 2 * * *'

permissions:
  contents: read

concurrency:
  group: ci-${{ github.workflow }}-${{ github.event.pull_request.number || github.run_id }}
  cancel-in-progress: true

defaults:
  run:
    shell: bash

jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      lanes: ${{ steps.list.outputs.lanes }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - id: list
        env:
          # The nightly run, a manual run and the tag of a release get every lane.
          KINDS: ${{ (github.event_name == 'pull_request' || (github.event_name == 'push' && github.ref_type == 'branch')) && 'required' || 'required|optional' }}
        run: |
          lanes=$(.ci/run --list | grep -E " ($KINDS)," | jq -Rnc '[inputs | split(" ")[0]]')
          echo "lanes=$lanes" >>"$GITHUB_OUTPUT"

  lane:
    needs: list
    strategy:
      fail-fast: false
      matrix:
        lane: ${{ fromJSON(needs.list.outputs.lanes) }}
    runs-on: ubuntu-24.04
    # The slowest mutation shards need more than an hour of CPU time.
    timeout-minutes: ${{ startsWith(matrix.lane, 'mutation-rest-') && 180 || 60 }}
    steps:
      - uses: actions/checkout@v6
        with:
          # The compatibility tests need the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: actions/setup-python@v6
        with:
          python-version: '3.15'
      - uses: actions/setup-go@v6
        with:
          go-version: '1.27'
          cache: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - name: Install Maven
        run: |
          curl -fsS https://repo.maven.apache.org/maven2/org/apache/maven/apache-maven/3.10.3/apache-maven-3.10.3-bin.tar.gz | tar -xz -C "$RUNNER_TEMP"
          echo "$RUNNER_TEMP/apache-maven-3.10.3/bin" >>"$GITHUB_PATH"
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Prepare the runner
        run: |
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
          LANE: ${{ matrix.lane }}
        run: |
          # Root is required for network namespaces, loop devices and mounts.
          sudo -H --preserve-env=CI env "PATH=$PATH" .ci/run --strict "$LANE"
      - name: Restore file ownership
        if: always()
        run: sudo chown -R "$(id -u):$(id -g)" "$GITHUB_WORKSPACE" ~/.m2
      - name: Upload test reports
        if: failure() || cancelled()
        uses: actions/upload-artifact@v6
        with:
          name: test-reports-${{ matrix.lane }}-${{ github.run_attempt }}
          path: |
            **/target/surefire-reports/
            **/target/failsafe-reports/
            **/target/**/*.log
          include-hidden-files: true
          retention-days: 14

  # The README's commands, without root and in a path with a space.
  workstation:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-15, ubuntu-24.04]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
          path: service registry
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - name: Start a cluster, build the tar.gz and run the tests
        working-directory: service registry
        run: |
          # On macOS, this selects bash 3.2 and the BSD tools even if Homebrew has others.
          export PATH=$JAVA_HOME/bin:/bin:/usr/bin:$PATH
          .ci/workstation-smoke
          mvn -B verify
      - name: Upload test reports
        if: failure() || cancelled()
        uses: actions/upload-artifact@v6
        with:
          name: test-reports-${{ matrix.os }}-${{ github.run_attempt }}
          path: '**/target/*-reports/'
          retention-days: 14

  # The libraries that applications and their tests use. Servers need WSL 2.
  windows:
    runs-on: windows-2025
    timeout-minutes: 45
    steps:
      - name: Use the default line endings of Git for Windows
        run: git config --global core.autocrlf true
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - name: Check that the clone has LF line endings
        run: if git ls-files --eol | grep '^i/lf  *w/crlf'; then exit 1; fi
      - name: Test the client, the starter and the embedded registry
        run: >-
          mvn -B -ntp verify -pl registry-client/test,registry-client/spring-boot-starter -am
          '-Dtest=StagedFileTest,EmbeddedRegistry*Test,ViewCache*Test,io/serviceregistry/test/**/*Test,io/serviceregistry/spring/**/*Test'
          -Dsurefire.failIfNoSpecifiedTests=false -DskipITs
      - name: Upload test reports
        if: failure() || cancelled()
        uses: actions/upload-artifact@v6
        with:
          name: test-reports-windows-${{ github.run_attempt }}
          path: '**/target/*-reports/'
          retention-days: 14

  # One status for branch protection, which would count a skipped job as passed.
  passed:
    if: always()
    needs: [lane, workstation, windows]
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - env:
          JOBS: ${{ toJSON(needs) }}
        run: jq -e 'all(.result == "success")' <<<"$JOBS"
