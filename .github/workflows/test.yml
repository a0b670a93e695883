# A pull request or a push to main runs the fast tier on the oldest and the newest Node.js, and the remainder once.
# The weekly run, a manual run and a tag add the other versions of Node.js, and all tests of the executable.
#
# The tests unpack their OVN releases themselves.
name: test
on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "43 2 * * 0"
  workflow_dispatch:
  # publish.yml runs the tests on a release's tag.
  workflow_call:

permissions:
  contents: read

# Git refuses to read the checkout in a container, where another user owns it.
env:
  OVSDB_TEST_SAMPLE: ${{ github.sha }}

jobs:
  fast:
    strategy:
      fail-fast: false
      matrix:
        node: >-
          ${{ fromJSON((github.event_name == 'schedule' || github.event_name == 'workflow_dispatch' || github.ref_type == 'tag')
          && '[20, 22, 24, 26]' || '[20, 26]') }}
    runs-on: ubuntu-latest
    timeout-minutes: 45
    container:
      image: debian:bookworm
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends ca-certificates git
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
      - uses: actions/setup-node@49933ea5288caeca8642d1e84afbd3f7d6820020 # v4.4.0
        with:
          node-version: ${{ matrix.node }}
      - run: npm test
      - run: npm run demo

  remainder:
    strategy:
      fail-fast: false
      matrix:
        node: >-
          ${{ fromJSON((github.event_name == 'schedule' || github.event_name == 'workflow_dispatch' || github.ref_type == 'tag')
          && '[20, 22, 24, 26]' || '[20]') }}
        shard: [1, 2, 3, 4]
    runs-on: ubuntu-latest
    timeout-minutes: 45
    container:
      image: debian:bookworm
      # The end-to-end tests make network namespaces.
      options: --privileged
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends ca-certificates git
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
      - uses: actions/setup-node@49933ea5288caeca8642d1e84afbd3f7d6820020 # v4.4.0
        with:
          node-version: ${{ matrix.node }}
      - run: scripts/test/run.sh remainder --shard=${{ matrix.shard }}/4

  # The demo uses the OVN of the system's apt sources, so it also runs on newer systems.
  demo:
    strategy:
      fail-fast: false
      matrix:
        debian: [trixie, sid]
    runs-on: ubuntu-latest
    timeout-minutes: 20
    container:
      image: debian:${{ matrix.debian }}
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends ca-certificates git
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
      - uses: actions/setup-node@49933ea5288caeca8642d1e84afbd3f7d6820020 # v4.4.0
        with:
          node-version: 24
      - run: npm run demo

  # The same tests on the programs of packages.
  native:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      image: debian:bookworm
      options: --privileged
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends ca-certificates git
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
      - uses: actions/setup-node@49933ea5288caeca8642d1e84afbd3f7d6820020 # v4.4.0
        with:
          node-version: 20
      - run: scripts/test/smoke.sh
      - if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch' || github.ref_type == 'tag'
        run: npm run test:native

  # The packages, the image, the chart, the release build and the guides for real hosts.
  package:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch' || github.ref_type == 'tag'
    runs-on: ubuntu-latest
    timeout-minutes: 120
    container:
      image: debian:bookworm
      # The tests boot containers, and an init process must reap their orphans.
      options: --privileged --init
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends ca-certificates git
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
      # The packages take their timestamps from Git, and the checkout belongs to the runner's user.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-node@49933ea5288caeca8642d1e84afbd3f7d6820020 # v4.4.0
        with:
          node-version: 20
      - uses: mamba-org/setup-micromamba@v2.0.5
        with:
          init-shell: none
      - run: npm run test:package

  # The randomized tests with more cases and a new seed for each run, and the comparisons on all four OVN releases.
  long:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    timeout-minutes: 300
    container:
      image: debian:bookworm
      options: --privileged
    env:
      OVSDB_TEST_SEED: ${{ github.run_number }}
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends ca-certificates git
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
      - uses: actions/setup-node@49933ea5288caeca8642d1e84afbd3f7d6820020 # v4.4.0
        with:
          node-version: 20
      - run: npm run test:long
