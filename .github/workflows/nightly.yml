# Runs the slow checks every night, and looks for failures with a new seed and by fuzzing. The log says how to repeat a failure.
# It also runs the README's commands where .ci/run cannot: on macOS, and with the public images.
name: Nightly

on:
  schedule:
    - cron: "23 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  all-checks:
    uses: ./.github/workflows/ci.yml
    with:
      all: true

  test-random:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0 # the tests build the previous release from the history
          persist-credentials: false
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version-file: scripts/go-version
          cache: false # root has caches of its own
      # Only root can mount the storm's disks. Otherwise it would leave out their faults.
      - run: sudo env "PATH=$PATH" make test-random

  fuzz:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version-file: scripts/go-version
      - run: make fuzz

  two-go-versions:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version-file: scripts/go-version
      - name: Share a cluster and its data with 0.10, built by the Go of its release
        run: |
          . scripts/go-env.sh
          git archive --prefix=0.10/ 3b7b6a14 | tar -x -C "$RUNNER_TEMP"
          GOTOOLCHAIN="go$(cat "$RUNNER_TEMP/0.10/scripts/go-version")" go build -C "$RUNNER_TEMP/0.10" -o "$RUNNER_TEMP/stemedb" ./cmd/stemedb
          STEMEDB_TEST_OTHER_BUILD="$RUNNER_TEMP/stemedb" go test -vet=off -v -run TestBuildsOfTwoGoVersions ./tests/clustertest

  macos:
    runs-on: macos-15
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version-file: scripts/go-version
      - run: make demo test

  public-images:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version-file: scripts/go-version
      - run: make up-docker
      # make up-docker only warns if Grafana fails. Grafana may load its dashboards after it begins to answer.
      - name: Ask Grafana for the dashboard, and for the data of a panel
        shell: bash
        run: |
          grafana() {
            curl --fail --silent --show-error --max-time 10 --retry 12 --retry-delay 5 --retry-all-errors \
              --user "admin:$(cat deploy/secrets/grafana-password)" "http://localhost:13000/api/$1" "${@:2}"
          }
          query=$(grafana dashboards/uid/stemedb-overview | jq --exit-status '.dashboard.panels[] | select(.title == "Keeping up") | .targets[0]
            | .datasource.uid = "prometheus" | .expr |= gsub("[$](namespace|cluster)"; "") | {from: "now-5m", to: "now", queries: [.]}')
          # Prometheus has data only after its first scrape. The panel shows 5 as "keeps up".
          for _ in $(seq 12); do
            grafana ds/query --json "$query" | jq --exit-status '[.results.A.frames[].data.values[1][0]] == [5, 5, 5]' && exit
            sleep 5
          done
          exit 1
      - if: failure()
        run: docker compose --profile grafana logs --tail=100
