#!/usr/bin/env bash
# Builds the executable that the packages ship, and runs a subset of the tests on it. The last
# line is `N passed, N failed`. `npm run test:native` runs all tests that start programs.
set -euo pipefail
cd "$(dirname "$0")/../.."

files=(
  test/oracle/commands/ctl/differential.test.ts
  test/integration/commands/ctl/process.test.ts
  test/integration/commands/ctl/tls.test.ts
  test/integration/commands/input-files.test.ts
  test/integration/commands/controller/startup.test.ts
  test/integration/commands/icctl/arguments.test.ts
  test/integration/commands/icctl/monitor/http-client.test.ts
  test/integration/commands/icctl/transaction-comments.test.ts
  test/integration/package/licenses.test.ts
  test/integration/sandbox/sandbox.test.ts
  test/integration/core/sync/command.test.ts
)

# vitest ignores paths that do not exist, so ls checks them.
ls "${files[@]}" >/dev/null
OVSDB_TEST_RELEASES=23.03.1 exec scripts/test/run.sh native "${files[@]}"
