/** What could not be read, and so is no part of an answer. */
import type { DumpResult } from "./database-dump.ts";
import { isDatabaseDump } from "./database-dump.ts";
import type { FleetState } from "./fleet-state.ts";

export interface UnavailableDatabase {
  /** null: a global database, which all zones have to do with. */
  readonly zone: string | null;
  readonly reason: string;
}

export function listUnavailableDatabases({ dumps, zones }: FleetState): UnavailableDatabase[] {
  const reasonsOf = (zone: string | null, all: readonly DumpResult[]): UnavailableDatabase[] =>
    all.flatMap((dumpResult) => (isDatabaseDump(dumpResult) ? [] : [{ zone, reason: dumpResult.reason }]));
  return [
    ...reasonsOf(null, [dumps.icNb, dumps.icSb]),
    ...[...zones.values()].flatMap(({ name, dumps: own }) =>
      own === null
        ? [{ zone: name, reason: "nobody said where its databases are" }]
        : reasonsOf(name, [own.nb, own.sb]),
    ),
  ];
}
