/** Lets a scenario of the core also check the analyses, without importing them. */
import { IS_CORE_ONLY } from "../layers.ts";
import type { Lab } from "./lab/lab.ts";
import type { MemoryZone } from "./memory/memory-zone.ts";

/** The function `crossCheck` of each module in `analysis/cross-checks`, keyed by the module's name. */
export interface CrossChecks {
  readonly "idle-controllers": (lab: Lab, commands: readonly string[]) => Promise<void>;
  readonly rejections: (memoryZone: MemoryZone, messages: readonly string[]) => void;
  readonly "route-fixes": (lab: Lab, zones: readonly string[], seed: number) => Promise<void>;
}

/**
 * Loads a cross-check. Returns undefined only in a copy of the repository without the upper layers.
 *
 * @throws Error if the module or its function is missing
 */
export async function loadCrossCheck<Name extends keyof CrossChecks>(
  name: Name,
): Promise<CrossChecks[Name] | undefined> {
  if (IS_CORE_ONLY) return undefined;
  const path = `${import.meta.dirname}/analysis/cross-checks/${name}.ts`;
  const { crossCheck }: { crossCheck?: CrossChecks[Name] } = await import(path);
  if (crossCheck === undefined) throw new Error(`${path} does not export crossCheck`);
  return crossCheck;
}
