import type { FleetDumps } from "#core/state/fleet-state";
import { isDatabaseDump } from "#core/state/database-dump";
import { toPrintable } from "#core/util/printable";
import { writeEscaped } from "../index.ts";
import { EXIT_STATUS } from "../output.ts";

/**
 * Names on standard error each configured zone database that could not be read. Databases without a
 * configured endpoint are outside the command's scope and are ignored.
 *
 * @param status the exit status that the command's result alone would give
 * @returns `status`, or 1 instead of 0 if the result is incomplete
 */
export function reportUnreadableZones(command: string, { zones }: Pick<FleetDumps, "zones">, status: number): number {
  let isComplete = true;
  for (const { name, nb, sb } of zones) {
    for (const dump of [nb, sb]) {
      if (isDatabaseDump(dump) || dump.remote === null) continue;
      isComplete = false;
      const zone = name === null ? "the local zone" : `zone ${name}`;
      const problem = `cannot read the ${dump.database.toUpperCase()} of ${zone}: ${dump.reason}`;
      writeEscaped(2, `ovn-icctl ${command}: ${toPrintable(problem)}\n`);
    }
  }
  return isComplete || status !== EXIT_STATUS.ok ? status : EXIT_STATUS.unknown;
}
