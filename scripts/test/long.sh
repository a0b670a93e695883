#!/usr/bin/env bash
# `npm run test:long`: runs the randomized tests with more cases than `npm run test:all`, the comparisons with
# OVN on all four releases, and the files `*.long.test.ts`.
#
#   scripts/test/long.sh [PATH...] [VITEST-OPTION...]
#
# Paths select a part of these files, and the environment overrides each count:
#
#   OVSDB_TEST_WALKS=30 npm run test:long -- test/oracle/core/sync
set -euo pipefail
cd "$(dirname "$0")/../.."

counts=(
  OVSDB_TEST_WALKS=300
  OVSDB_TEST_TRACE_WALKS=80
  OVSDB_TEST_FLOWS=2400
  OVSDB_TEST_ASSERTIONS=1000
  OVSDB_TEST_PLAN_SEEDS=200
  OVSDB_TEST_WORLDS=30
  OVSDB_TEST_LINES=2000
  OVSDB_TEST_MESSAGES=10000
  OVSDB_TEST_KILLS=5
  OVSDB_TEST_FILE_STEPS=600
  OVSDB_TEST_SEQUENCES=1000
  OVSDB_TEST_CRON_SEQUENCES=100
  OVSDB_TEST_RESET_SEQUENCES=1000
  OVSDB_TEST_CONTRIBUTORS=1600
  OVSDB_TEST_SCOPE_ROUNDS=30
  OVSDB_TEST_RULE_SETS=10
  OVSDB_TEST_AGE_CHANGES=5000
  OVSDB_TEST_RUN_FACTOR=4
  OVSDB_TEST_ALL_COMBINATIONS=1
  OVSDB_TEST_ALL_PINGS=1
  OVSDB_TEST_ALL_RBAC=1
)
export OVSDB_TEST_LONG_TIMEOUTS=1
export OVSDB_TEST_RELEASES=${OVSDB_TEST_RELEASES:-23.03.1,25.03.0,sid,experimental}
for count in "${counts[@]}"; do
  [[ -v ${count%=*} ]] || export "${count?}"
done

paths=()
while [[ $# -gt 0 && $1 != -* ]]; do
  paths+=("$1")
  shift
done
((${#paths[@]} > 0)) || paths=(test packages/*/test)

# Lists the long files in a path, and the files that read one of the variables, directly or through the harness.
list_files() {
  find "$1" -name '*.long.test.ts'
  printf 'env.%s\n' "${counts[@]%=*}" |
    grep -rlF -e 'selectReleases(' -e 'scaleRounds(' -e 'scaleRuns(' -e 'sampleCases(' -e 'sampleOneMore(' \
      -e 'useRuleDeployments(' -e RUNS_ALL_COMBINATIONS -f - --include='*.test.ts' "$1"
}

files=()
for path in "${paths[@]}"; do
  mapfile -t found < <(list_files "$path")
  if ((${#found[@]} == 0)); then
    echo "test:long: no long tests in $path" >&2
    exit 1
  fi
  files+=("${found[@]}")
done

[[ ${files[*]} != *kernel* ]] || scripts/setup.sh --guest
echo "test:long: OVSDB_TEST_SEED=${OVSDB_TEST_SEED:-1}"
exec scripts/test/run.sh long --testTimeout=600000 "${files[@]}" "$@"
