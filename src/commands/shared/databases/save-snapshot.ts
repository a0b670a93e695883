// Writing a snapshot: all that can be read, whole or not at all.

import type { DumpResult } from "#core/state/database-dump";
import { isDatabaseDump } from "#core/state/database-dump";
import type { FleetDumps } from "#core/state/fleet-state";
import { iterateDumps } from "#core/state/fleet-state";
import type { SnapshotReports } from "#core/state/snapshot";
import { writeSnapshot } from "#core/state/snapshot";
import { toPrintable } from "#core/util/printable";
import { checkOverwrite, writeFileAtomically } from "../files.ts";
import { CommandError, writeEscaped } from "../index.ts";
import { EXIT_STATUS, print } from "../output.ts";
import type { FleetOptions } from "./read-fleet.ts";
import { readDatabases } from "./read-fleet.ts";

export interface SaveSnapshotOptions extends FleetOptions {
  readonly force?: boolean;
}

/**
 * Reads what can be read, and writes it to a file.
 *
 * @param command what somebody has typed for it, for messages.
 * @param report what is to be said besides of what was read.
 * @returns the exit status: not all could be read is something that was found.
 */
export async function saveSnapshot(
  command: string,
  file: string,
  options: SaveSnapshotOptions,
  report?: (dumps: FleetDumps) => Promise<SnapshotReports>,
): Promise<number> {
  checkOverwrite(file, options.force === true);
  const dumps = await readDatabases(options, process.env);
  const unreachable = flattenDumps(dumps).filter(([, dump]) => !isDatabaseDump(dump));
  for (const [zone, dump] of unreachable) {
    if (!isDatabaseDump(dump))
      writeEscaped(
        2,
        `ovn-ic ${command}: ${formatDatabaseName(zone, dump)} is left out: ${toPrintable(dump.reason)}\n`,
      );
  }
  const successfulDumps = [...iterateDumps(dumps)];
  if (successfulDumps.length === 0) throw new CommandError("no database could be read: nothing is written");
  const reports = await report?.(dumps);
  const bytes = await writeSnapshot(dumps, new Date().toISOString(), reports);
  writeFileAtomically(file, bytes);
  const also = reports === undefined ? "" : `, reports ${[...reports.keys()].join(", ")}`;
  print(
    `${toPrintable(file)}: ${successfulDumps.length} databases${also}, ${Math.ceil(bytes.length / 1024)} KiB\n`,
  );
  return unreachable.length === 0 ? EXIT_STATUS.ok : EXIT_STATUS.findings;
}

export function flattenDumps({ icNb, icSb, zones }: FleetDumps): (readonly [string | null, DumpResult])[] {
  const own = zones.flatMap(({ name, nb, sb }) => [[name, nb] as const, [name, sb] as const]);
  return [[null, icNb], [null, icSb], ...own];
}

function formatDatabaseName(zone: string | null, { database }: DumpResult): string {
  return zone === null ? database : `${database} of ${toPrintable(zone)}`;
}
