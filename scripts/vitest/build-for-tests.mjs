// The vitest global setup for test projects that run the built programs. Rebuilds the programs if they are
// out of date, and builds the command host.
import { isBuilt } from "../build/freshness.mjs";
import { buildCommandHost, buildPrograms } from "../build/programs.mjs";

/** Each vitest project reloads this module, but the programs need to be built only once. */
const BUILT = Symbol.for("ovn-ic-tools: programs built for tests");

export default async function setup() {
  globalThis[BUILT] ??= Promise.all([isBuilt() ? null : buildPrograms(), buildCommandHost()]);
  await globalThis[BUILT];
}
