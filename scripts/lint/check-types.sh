#!/usr/bin/env bash
# Type-checks the source, but not the tests, benchmarks or scripts. Multiple checkers would duplicate most of the work.
set -uo pipefail
cd "$(dirname "$0")/../.."
# The compiler is written in Go. Collecting garbage less often saves a fifth of its CPU time.
export GOGC=400
status=0
for project in scripts/lint/tsconfig.{node,web}.json packages/ovsdb-client-ts; do
  node_modules/.bin/tsc -p "$project" --noEmit --checkers 1 || status=1
done
exit $status
