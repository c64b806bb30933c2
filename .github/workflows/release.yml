# Builds `make dist` for a pushed tag, and publishes its files as a release. A tag such as v1.2.3-rc.1 makes a pre-release.
name: Release

on:
  push:
    tags:
      - "v[0-9]+.[0-9]+.[0-9]+"
      - "v[0-9]+.[0-9]+.[0-9]+-*"

permissions:
  contents: write # to create the release

jobs:
  release:
    runs-on: ubuntu-24.04 # which has Docker and gh
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version-file: scripts/go-version
          cache: false # a release takes nothing from other runs
      - name: Build the release, with a newer Node than the runner has
        run: |
          docker run --rm --user "$(id -u):$(id -g)" --env HOME=/tmp --env GITHUB_REF_NAME \
            --volume "$(go env GOROOT):/usr/local/go:ro" --volume "$GITHUB_WORKSPACE:/src" --workdir /src \
            node:26-bookworm bash -euc 'PATH=/usr/local/go/bin:$PATH make dist VERSION="${GITHUB_REF_NAME#v}"'
      - name: Publish the release
        env:
          GH_TOKEN: ${{ github.token }}
          PRERELEASE: ${{ contains(github.ref_name, '-') }}
        run: |
          tree="$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME"
          gh release create "$GITHUB_REF_NAME" dist/* --verify-tag --prerelease="$PRERELEASE" \
            --title "StemeDB ${GITHUB_REF_NAME#v}" \
            --notes "See [what has changed]($tree/CHANGELOG.md) and [how to install it]($tree/docs/operate/install.md)."
