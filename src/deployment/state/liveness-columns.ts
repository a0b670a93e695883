/** The values in the global rows that only show whether a process works. They change even in an idle deployment. */

import { CONTROLLER_PROBLEM_KEY, CRON_LAST_RUN_KEY } from "#core/schema/keys/index";

/** The columns that only the liveness analysis evaluates. */
export const SEQUENCE_COLUMNS: ReadonlySet<string> = new Set(["nb_ic_cfg", "sb_ic_cfg"]);

const LIVENESS_KEYS = new Set([CRON_LAST_RUN_KEY.name, CONTROLLER_PROBLEM_KEY.name]);

/** Checks whether at most the liveness analysis evaluates a key of a map column. */
export function isLivenessKey(table: string, column: string, key: string): boolean {
  if (table !== "NB_Global" || column !== "external_ids") return false;
  // Neutron records the time of each liveness check of its agents.
  return key.startsWith("neutron:") || LIVENESS_KEYS.has(key);
}
