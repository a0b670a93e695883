#!/usr/bin/env bash
# Runs setup, the build and one tier of tests (see test/tiers.ts).
#
#   test.sh fast|all|remainder [VITEST-ARGUMENT...]
#
# `npm test` (fast) and `npm run test:all` also run lint, type checks, import rules and dead code detection. A path
# selects its tests whatever their tier: `npm test -- test/faults`.
#
# A failed check does not stop the tests. The output ends with the failures and `N passed, N failed`, where
# each failed check counts once. Exits 0 only if nothing failed.
set -uo pipefail
cd "$(dirname "$0")/.."
export PATH="$PWD/node_modules/.bin:$PATH:/usr/sbin:/sbin"

tier=$1
shift
export OVSDB_TEST_TIER=$tier
for word; do
  [[ $word == -* ]] || OVSDB_TEST_TIER=all
done

# Tests and their servers exchange many small messages. Disabling wakeup preemption saves about 10% of CPU
# time.
chrt --batch --pid 0 $$ >/dev/null 2>&1 || true

outputs=$(mktemp -d)
report=$outputs/report.json
trap 'rm -rf "$outputs"' EXIT

failed=()
declare -A checks=()
# Starts a named check in parallel with the tests.
begin() {
  nice -n 19 "${@:2}" >"$outputs/$1" 2>&1 &
  checks[$1]=$!
}

# Reports the result of a check.
end() {
  printf '== %s\n' "$1"
  wait "${checks[$1]}" || failed+=("$1")
  cat "$outputs/$1"
}

# The tests cannot run if either step fails.
need() {
  printf '== %s\n' "$1"
  "${@:2}" && return
  printf 'npm test: %s failed\n0 passed, 1 failed\n' "$1"
  exit 1
}

need set-up scripts/setup.sh
# Fetch the other OVN releases while the first tests run.
if (($# == 0)); then
  suites=(trixie)
  [[ $tier == fast || -n ${OVN_SID_ROOT-} ]] || suites+=(sid)
  mkdir -p .cache
  for suite in "${suites[@]}"; do
    flock ".cache/ovn-$suite.lock" scripts/install-ovn.sh "$suite" >/dev/null 2>&1 &
  done
fi
need build node scripts/build.mjs
if [[ $tier != remainder ]]; then
  begin types scripts/check-types.sh
  begin lint biome ci --colors=off .
  begin "import rules" depcruise src packages/*/src
  begin "dead code" knip --no-progress
fi

printf '== tests\n'
vitest run --reporter=default --reporter=./scripts/outcome-reporter.mjs --outputFile="$report" "$@"
tests=$?
for name in "${!checks[@]}"; do end "$name"; done
[[ ! -e $report ]] || install -D -m 644 "$report" ".cache/test-report-$tier.json"

node scripts/count-tests.mjs "$report" "$tests" "${failed[@]}"
