// vitest global setup that rebuilds stale programs for the projects that run them.
import { isBuilt } from "./build/freshness.mjs";
import { buildPrograms } from "./build/programs.mjs";

/** Each vitest project reloads this module, but the programs need to be built only once. */
const BUILT = Symbol.for("ovn-ic-tools: programs built for tests");

export default async function setup() {
  globalThis[BUILT] ??= isBuilt() ? Promise.resolve() : buildPrograms();
  await globalThis[BUILT];
}
