#!/usr/bin/env bash
# `npm run docs`: generates the HTML API documentation of ovsdb-client-ts in docs/api.
#
# typedoc needs the compiler's JavaScript API, which TypeScript 7 lacks, so scripts/docs/tools has its own compiler.
set -euo pipefail
cd "$(dirname "$0")/../.."

scripts/setup.sh --check --tools
rm -rf docs/api
cd packages/ovsdb-client-ts
node ../../scripts/docs/tools/node_modules/typedoc/bin/typedoc "$@"
