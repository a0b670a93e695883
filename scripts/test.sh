#!/usr/bin/env bash
# `npm test`: set-up if needed, build, tests, lint, types, import rules, dead code.
# Arguments go to vitest, and limit the tests only: `npm test -- packages/ovsdb-client-ts`.
#
# A check that fails keeps no test from running: one run tells all that is wrong. At the end stands what failed, and
# the last line counts, `N passed, N failed`, with one failure for each such check. The exit status is 0 only if
# nothing failed.
set -uo pipefail
cd "$(dirname "$0")/.."
export PATH="$PWD/node_modules/.bin:$PATH:/usr/sbin:/sbin"

# Tests and the servers that they start talk to each other all the time. If who is spoken to doesn't take the
# processor at once from who speaks, that saves a tenth of all work.
chrt --batch --pid 0 $$ >/dev/null 2>&1 || true

outputs=$(mktemp -d)
report=$outputs/report.json
trap 'rm -rf "$outputs"' EXIT

failed=()
declare -A checks=()
# Begins a check: its name, and the command. It runs beside the tests, while these wait for something.
begin() {
  nice -n 19 "${@:2}" >"$outputs/$1" 2>&1 &
  checks[$1]=$!
}

# Says how it went.
end() {
  printf '== %s\n' "$1"
  wait "${checks[$1]}" || failed+=("$1")
  cat "$outputs/$1"
}

# Without these two there is nothing to run.
need() {
  printf '== %s\n' "$1"
  "${@:2}" && return
  printf 'npm test: %s failed\n0 passed, 1 failed\n' "$1"
  exit 1
}

need set-up scripts/setup.sh
# What many tests compare with comes while the first ones run.
if (($# == 0)) && [[ -z ${OVN_SID_ROOT-} && ! -e .cache/ovn-sid ]]; then
  mkdir -p .cache
  flock .cache/ovn-sid.lock scripts/install-ovn.sh sid >/dev/null 2>&1 &
fi
need build node scripts/build.mjs
begin types scripts/check-types.sh
begin lint biome ci --colors=off .
begin "import rules" depcruise src packages/*/src
begin "dead code" knip --no-progress

printf '== tests\n'
vitest run --reporter=default --reporter=./scripts/outcome-reporter.mjs --outputFile="$report" "$@"
tests=$?
for name in lint "import rules" "dead code" types; do end "$name"; done

node scripts/count-tests.mjs "$report" "$tests" "${failed[@]}"
