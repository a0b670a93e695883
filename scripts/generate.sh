#!/usr/bin/env bash
# `npm run generate`: regenerates src/core/schema, the manual pages, the shell completions and the chart's files.
set -euo pipefail
cd "$(dirname "$0")/.."

scripts/setup.sh --check --npm
for generator in schema man completion; do
  node scripts/run-ts.mjs "scripts/$generator/write.ts"
done
node_modules/.bin/biome format --write src/core/schema
# A chart cannot read files outside its directory, and npm omits symbolic links from a package.
cp contrib/prometheus/ovn-ic.rules.yml contrib/grafana/ovn-ic.json contrib/helm/ovn-ic-tools/files
