#!/usr/bin/env bash
# `npm run generate`: regenerates src/core/schema, the manual pages and the shell completions.
set -euo pipefail
cd "$(dirname "$0")/.."

scripts/setup.sh --check --npm
for generator in schema man completion; do
  node scripts/run-ts.mjs "scripts/$generator/write.ts"
done
node_modules/.bin/biome format --write src/core/schema
