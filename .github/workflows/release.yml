name: Release

on:
  push:
    tags: ['v[0-9]+.[0-9]+.[0-9]+']

permissions:
  contents: read

jobs:
  version:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - name: Check that the tag matches the version in pom.xml
        run: |
          version=$(sed -n '0,/<version>/s/.*<version>\(.*\)<\/version>.*/\1/p' pom.xml)
          if [ "$GITHUB_REF_NAME" != "v$version" ]; then
            echo "::error::The tag is $GITHUB_REF_NAME, but pom.xml has version $version"
            exit 1
          fi

  test:
    needs: version
    uses: ./.github/workflows/ci.yml

  # Each image is built on its own architecture, because the build runs three nodes to create the class archive.
  image:
    needs: test
    strategy:
      matrix:
        include:
          - { arch: amd64, runner: ubuntu-24.04 }
          - { arch: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    permissions:
      contents: read
      packages: write
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-python@v6
        with:
          python-version: '3.15'
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - run: cluster-config/packages/build --all
      - name: Push the image
        env:
          ARCH: ${{ matrix.arch }}
          GITHUB_TOKEN: ${{ github.token }}
          REPOSITORY: ${{ github.repository }}
        run: |
          version=${GITHUB_REF_NAME#v}
          image=ghcr.io/${REPOSITORY,,}:$version-$ARCH
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GITHUB_TOKEN"
          docker tag "service-registry:$version" "$image"
          docker push "$image"

  publish:
    needs: image
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
      packages: write
    env:
      MODULES: registry-client/bom,registry-client,registry-client/shaded,registry-client/test,registry-client/spring-boot-starter
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      # Also writes a Maven settings.xml in which the server "github" authenticates with GITHUB_TOKEN.
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - name: Build the artifacts
        run: |
          mvn -B -ntp -Dquick -Prelease -pl "$MODULES" -am package
          .ci/check-jars
          cluster-config/packages/build --all
          cd target/packages
          sha256sum -- * >../SHA256SUMS
      - name: Publish both images under one tag
        env:
          GITHUB_TOKEN: ${{ github.token }}
          REPOSITORY: ${{ github.repository }}
        run: |
          version=${GITHUB_REF_NAME#v}
          # Image names must be in lower case.
          image=ghcr.io/${REPOSITORY,,}:$version
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GITHUB_TOKEN"
          docker buildx imagetools create --tag "$image" "$image-amd64" "$image-arm64"
      - name: Deploy the Maven artifacts
        env:
          GITHUB_TOKEN: ${{ github.token }}
          REPOSITORY: ${{ github.repository }}
        run: >-
          mvn -B -ntp -Dquick -Prelease -pl "$MODULES" -am deploy
          "-DaltDeploymentRepository=github::https://maven.pkg.github.com/$REPOSITORY"
      - name: Create the GitHub release
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes target/packages/* target/SHA256SUMS
