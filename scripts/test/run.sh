#!/usr/bin/env bash
# Prepares and runs one suite of tests.
#
#   scripts/test/run.sh SUITE [VITEST-ARGUMENT...]
#
#   check       the checks (types, lint, import rules, dead code) and the unit tests; installs nothing
#   fast        the checks and the fast tier (see test/tiers.ts)
#   remainder   the tests that the fast tier omits
#   all         the checks and both tiers
#   long        the files that scripts/test/long.sh passes
#   native      the tests that start programs, on the standalone executable
#   package     the tests of the packages, the image, the chart and the guides for real hosts
#
# `check` and `fast` need no root. The other suites need root, and install missing Debian packages.
#
# A path selects its tests whatever their tier: `npm run test:all -- test/faults`. A named file runs its whole tables.
# Join an option to its value with `=`, because a separate value would count as a path:
# `scripts/test/run.sh remainder --shard=1/4`.
#
# A failed check does not stop the tests. The output ends with the failures and `N passed, N failed`, where
# each failed check counts once. Exits 0 only if nothing failed.
set -uo pipefail
cd "$(dirname "$0")/../.."
export PATH="$PWD/node_modules/.bin:$PATH:/usr/sbin:/sbin"

suite=${1-}
shift
case $suite in
  check | fast) export OVSDB_TEST_TIER=fast ;;
  remainder) export OVSDB_TEST_TIER=remainder ;;
  *) export OVSDB_TEST_TIER=all ;;
esac
has_paths=false
for word; do
  [[ $word == -* ]] || OVSDB_TEST_TIER=all has_paths=true
done

# Tests and their servers exchange many small messages. Disabling wakeup preemption saves about 10% of CPU
# time.
chrt --batch --pid 0 $$ >/dev/null 2>&1 || true

outputs=$(mktemp -d)
report=$outputs/report.json
trap 'rm -rf "$outputs"' EXIT

failed=()
declare -A checks=()
# Starts a named check in parallel with the tests. With a low priority, it would starve on a busy machine.
begin() {
  "${@:2}" >"$outputs/$1" 2>&1 &
  checks[$1]=$!
}

# Waits for a check, and prints its output if it failed.
end() {
  if wait "${checks[$1]}"; then
    printf '== %s: passed\n' "$1"
  else
    failed+=("$1")
    printf '== %s: failed\n' "$1"
    cat "$outputs/$1"
  fi
}

# Runs a step that the tests depend on, and prints its standard output if it fails.
need() {
  "$@" >"$outputs/step" && return
  cat "$outputs/step"
  printf '== failures\n%s failed\n0 passed, 1 failed\n' "$*"
  exit 1
}

# Fetches the other OVN releases while the first tests run.
prefetch_releases() {
  local release releases=(trixie)
  [[ $suite == fast || -n ${OVN_SID_ROOT-} ]] || releases+=(sid)
  mkdir -p .cache
  for release in "${releases[@]}"; do
    flock ".cache/ovn-$release.lock" scripts/install-ovn.sh "$release" >/dev/null 2>&1 &
  done
}

# vitest builds the programs if they are out of date.
projects=()
case $suite in
  check)
    need scripts/setup.sh --check --npm
    projects=(--project unit)
    ;;
  fast | remainder | all | long)
    if [[ $suite == fast ]]; then need scripts/setup.sh; else need scripts/setup.sh --all; fi
    $has_paths || prefetch_releases
    need node scripts/build.mjs --libraries
    ;;
  native)
    need scripts/setup.sh --all
    need scripts/setup.sh --native
    need node scripts/build.mjs --libraries
    need node scripts/build/native.mjs
    export OVSDB_TEST_NATIVE=1
    projects=(--project programs)
    ;;
  package)
    need scripts/setup.sh --package
    PATH=$PATH:$PWD/.cache/conda-forge/bin
    projects=(--project package)
    ;;
  *)
    echo "test: unknown suite \"$suite\": expected check, fast, remainder, all, long, native or package" >&2
    exit 1
    ;;
esac
if [[ $suite =~ ^(check|fast|all)$ ]]; then
  begin types scripts/lint/check-types.sh
  begin lint biome ci --colors=off --error-on-warnings .
  # SWC, the parser of depcruise, would unpack itself in the home directory.
  begin "import rules" env XDG_CACHE_HOME="$outputs" depcruise src packages/*/src
  begin "dead code" knip --no-progress
fi

vitest run --reporter=./scripts/vitest/{progress,outcome}-reporter.mjs --outputFile="$report" "${projects[@]}" "$@"
tests=$?
for name in "${!checks[@]}"; do end "$name"; done
[[ ! -e $report ]] || install -D -m 644 "$report" ".cache/test-report-$suite.json"

node scripts/vitest/count-tests.mjs "$report" "$tests" "${failed[@]}"
