/** Divides the tests between the core and the upper layers. See test/README.md, "Layers". */
import { existsSync } from "node:fs";
import { join } from "node:path";

/** The source directories that are built on the core. `scripts/test/core.sh` removes them. */
export const UPPER_LAYERS = [
  "src/deployment",
  "src/analysis",
  "src/operations",
  "src/ping",
  "src/web",
  "src/commands/icctl/files",
  "src/commands/icctl/databases",
  "src/commands/icctl/format",
  "src/commands/icctl/change",
  "src/commands/icctl/health",
  "src/commands/icctl/subcommands",
];

/** Whether this is a copy of the repository that contains none of the upper layers. */
export const IS_CORE_ONLY = !UPPER_LAYERS.some((path) => existsSync(join(import.meta.dirname, "..", path)));

/** Checks whether a test or harness may use the upper layers. `path` is relative to the repository's root. */
export function isUpperLayerTest(path: string): boolean {
  return /^test\/(.*\/)?(deployment|analysis|operations|ping|web|icctl|package|docs)\//.test(path);
}
