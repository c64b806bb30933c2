# Runs .ci/run for every change. The checks themselves are in that script, so that they also run elsewhere.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
    inputs:
      all:
        description: Run the slow checks too.
        type: boolean
        default: false

permissions:
  contents: read

# A new push to a pull request ends the run for the last one. Every push to main is checked.
concurrency:
  group: ci-${{ github.workflow }}-${{ github.event.pull_request.number || github.sha }}
  cancel-in-progress: true

jobs:
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0 # the tests build the previous release from the history
          persist-credentials: false
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version-file: scripts/go-version
          cache: false # the container has caches of its own
      # The script needs root on Debian 12, whose packages it installs in fixed versions. It also starts
      # a Docker engine, cuts networks and mounts loop devices, so the container is privileged and sees
      # the runner's devices and cgroups. It is given no token. A job with `container:` would get the
      # runner's Docker engine, whose ports and paths the tests cannot reach.
      - name: Run .ci/run on Debian 12
        env:
          CI_ARGUMENTS: ${{ inputs.all && '--all' || '' }}
        run: |
          docker build --tag ci - <<EOF
          FROM python:$(cat .python-version)-bookworm
          COPY --from=node:26-bookworm /usr/local /usr/local
          EOF
          docker run --rm --init --privileged --cgroupns host \
            --volume /dev:/dev --volume /tmp --volume /var/tmp \
            --volume "$(go env GOROOT):/usr/local/go:ro" \
            --volume "$GITHUB_WORKSPACE:/src" --workdir /src \
            --env DEBIAN_FRONTEND=noninteractive --env CI_ARGUMENTS \
            ci bash -euc '
              git config --global --add safe.directory /src
              PATH=/usr/local/go/bin:$PATH exec .ci/run $CI_ARGUMENTS
            '
