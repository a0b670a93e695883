#!/usr/bin/env bash
# `npm run test:long`: runs the randomized tests with more cases than `npm run test:all`, the comparisons with
# OVN on all four releases, and the files `*.long.test.ts`. Arguments are passed to vitest.
set -euo pipefail
cd "$(dirname "$0")/.."
export PATH="$PWD/node_modules/.bin:$PATH:/usr/sbin:/sbin"

counts=(
  OVSDB_TEST_WALKS=300
  OVSDB_TEST_TRACE_WALKS=80
  OVSDB_TEST_FLOWS=2400
  OVSDB_TEST_WORLDS=30
  OVSDB_TEST_LINES=2000
  OVSDB_TEST_MESSAGES=10000
  OVSDB_TEST_KILLS=5
  OVSDB_TEST_SEQUENCES=1000
  OVSDB_TEST_CONTRIBUTORS=1600
  OVSDB_TEST_SUMMARIES=500
  OVSDB_TEST_SCOPE_ROUNDS=30
  OVSDB_TEST_ALL_PINGS=1
  OVSDB_TEST_ALL_RBAC=1
)
export OVSDB_TEST_RELEASES=${OVSDB_TEST_RELEASES:-23.03.1,25.03.0,sid,experimental}

scripts/setup.sh
scripts/setup.sh --guest
# Select the test files that read one of these variables.
mapfile -t files < <(printf 'env.%s\n' "${counts[@]%=*}" | grep -rlF -e 'selectReleases(' -f - --include='*.test.ts' test packages/*/test)
mapfile -t -O "${#files[@]}" files < <(find test -name '*.long.test.ts')
echo "test:long: OVSDB_TEST_SEED=${OVSDB_TEST_SEED:-1}"
env "${counts[@]}" vitest run --testTimeout=600000 "${files[@]}" "$@"
