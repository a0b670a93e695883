import { existsSync } from "node:fs";
import { join } from "node:path";

/**
 * Whether this is a copy of the repository without the upper layers (scripts/test/core.sh). The programs of such a
 * copy embed no help pages and no web UI. If only some of the directories are missing, the build fails.
 */
export const IS_CORE_ONLY = !["src/analysis", "src/web", "src/commands/icctl"].some((path) =>
  existsSync(join(import.meta.dirname, "../..", path)),
);
