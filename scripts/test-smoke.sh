#!/usr/bin/env bash
# `npm run test:smoke`: builds the executable that the packages ship, and runs a subset of the tests on it. The last
# line is `N passed, N failed`. `npm run test:native` runs all tests that start programs.
set -uo pipefail
cd "$(dirname "$0")/.."
export PATH="$PWD/node_modules/.bin:$PATH:/usr/sbin:/sbin"

files=(
  test/oracle/ctl/differential.test.ts
  test/integration/ctl/process.test.ts
  test/integration/ctl/tls.test.ts
  test/integration/daemon/startup.test.ts
  test/integration/sync/command.test.ts
)

# vitest ignores paths that do not exist, so ls checks them.
if ! { ls "${files[@]}" >/dev/null && scripts/setup.sh && scripts/setup.sh --native && node scripts/build/native.mjs; }; then
  printf '== failures\ntest:smoke: setup or build failed\n0 passed, 1 failed\n'
  exit 1
fi

report=$(mktemp -d)/report.json
trap 'rm -rf "${report%/*}"' EXIT
export OVSDB_TEST_NATIVE=1 OVSDB_TEST_RELEASES=23.03.1
vitest run --reporter=default --reporter=./scripts/outcome-reporter.mjs --outputFile="$report" "${files[@]}"
node scripts/count-tests.mjs "$report" $?
