#!/usr/bin/env bash
# Checks both published packages with publint and "Are the types wrong?", and runs
# the examples in the client's README with Bun and Deno.
#
# These tools are large, so `npm run setup -- --tools` installs them separately, in tools/package.
set -euo pipefail
cd "$(dirname "$0")/.."

scripts/setup.sh --check
scripts/setup.sh --check --tools
programs=$PWD/tools/package/node_modules/.bin
directory=$(mktemp -d)
trap 'rm -rf "$directory"' EXIT

npm pack --silent --workspace ovsdb-client-ts --pack-destination "$directory" >&2
npm pack --silent --pack-destination "$directory" >&2
for package in "$directory"/*.tgz; do
  "$programs/publint" run --strict "$package"
  # Both packages are declared as ESM only.
  "$programs/attw" "$package" --profile esm-only
done

for runtime in "$programs/bun" "$programs/deno run --allow-all"; do
  OVSDB_TEST_RUNTIME=$runtime DENO_NO_UPDATE_CHECK=1 npx vitest run packages/ovsdb-client-ts/test/readme
done
