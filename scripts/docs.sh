#!/usr/bin/env bash
# `npm run docs`: API documentation of ovsdb-client-ts, from its doc comments, as HTML in docs/api.
#
# typedoc reads TypeScript through the compiler's JavaScript interface, which TypeScript 7 no longer has; so it has a
# compiler of its own in tools/docs.
set -euo pipefail
cd "$(dirname "$0")/.."

scripts/setup.sh --check --tools
rm -rf docs/api
cd packages/ovsdb-client-ts
node ../../tools/docs/node_modules/typedoc/bin/typedoc "$@"
