#!/usr/bin/env bash
# Runs the examples in the client's README with Bun and Deno.
#
# These runtimes are large, so `npm run setup -- --tools` installs them separately, in scripts/package/tools.
set -euo pipefail
cd "$(dirname "$0")/../.."

scripts/setup.sh --check
scripts/setup.sh --check --tools
programs=$PWD/scripts/package/tools/node_modules/.bin

for runtime in "$programs/bun" "$programs/deno run --allow-all"; do
  OVSDB_TEST_RUNTIME=$runtime DENO_NO_UPDATE_CHECK=1 npx vitest run packages/ovsdb-client-ts/test/readme
done
