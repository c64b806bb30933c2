# Proposes updates once a week, of versions that are at least a week old. Minor and patch updates come
# together, because each pull request runs all of CI. A test in tests/architecture finds folders that are missing here.
version: 2
updates:
  - package-ecosystem: gomod
    directories: [/, /deploy/packaging, /tests/bench/etcd, /tests/bench/peers]
    schedule: {interval: weekly}
    cooldown: {default-days: 7}
    groups:
      go: {update-types: [minor, patch]}
    ignore: # go.mod says why
      - {dependency-name: github.com/hashicorp/raft-wal, versions: ["0.4.2"]}
      - {dependency-name: github.com/spf13/pflag, versions: ["1.1.0"]}

  - package-ecosystem: npm
    directories: [/sdk/typescript, /tests/dashboards/display]
    schedule: {interval: weekly}
    cooldown: {default-days: 7}
    versioning-strategy: increase-if-necessary # users of the SDK keep the ranges that still fit
    groups:
      npm: {update-types: [minor, patch]}
    ignore: # these are the types of the oldest Node that the SDK supports
      - {dependency-name: "@types/node", update-types: ["version-update:semver-major"]}
      # This has the version of the Grafana in docker-compose.yml, and is updated with it.
      - {dependency-name: "@grafana/data"}
      # openapi-typescript needs TypeScript 5, and ai-6 is there to test version 6.
      - {dependency-name: typescript, update-types: ["version-update:semver-major"]}
      - {dependency-name: ai-6, update-types: ["version-update:semver-major"]}
      # Later versions cannot drive Debian's Firefox.
      - {dependency-name: playwright-core, versions: [">= 1.65.0"]}

  - package-ecosystem: pip
    directories: [/docs/site, /sdk/python]
    schedule: {interval: weekly}
    cooldown: {default-days: 7}
    versioning-strategy: increase-if-necessary
    groups:
      python: {update-types: [minor, patch]}
    ignore: # make dist builds it, and a package of that name in a registry is not ours
      - {dependency-name: stemedb-bin}

  - package-ecosystem: docker-compose
    directories: [/]
    schedule: {interval: weekly}
    cooldown: {default-days: 7}
    groups:
      images: {update-types: [minor, patch]}
    ignore: # make image builds it, and an image of that name in a registry is not ours
      - {dependency-name: stemedb}

  - package-ecosystem: github-actions
    directories: [/]
    schedule: {interval: weekly}
    cooldown: {default-days: 7}
    groups:
      actions: {patterns: ["*"]}
