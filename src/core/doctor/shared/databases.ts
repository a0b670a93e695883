import type { Finding } from "#core/diagnostics/finding";
import type { Fix } from "#core/diagnostics/fixes";
import { SCHEMAS } from "#core/model/index";
import type { DumpResult } from "#core/state/database-dump";
import { isDatabaseDump } from "#core/state/database-dump";
import type { AnyRowSource, FleetState } from "#core/state/fleet-state";
import type { ProbeReport, ServerState } from "#core/state/probe-servers";

export interface ConfiguredDatabase {
  /** The zone that it is of; null: all have it in common. */
  readonly zone: string | null;
  readonly reading: DumpResult;
  readonly rows: AnyRowSource;
}

/** All that somebody said where to find. */
export function* listDatabases({ dumps, rows, zones }: FleetState): Generator<ConfiguredDatabase> {
  for (const name of ["icNb", "icSb"] as const) yield { zone: null, reading: dumps[name], rows: rows[name] };
  for (const { name: zone, dumps: own, rows: found } of zones.values())
    if (own !== null && found !== null)
      for (const name of ["nb", "sb"] as const) yield { zone, reading: own[name], rows: found[name] };
}

/** Those whose servers were asked, too. */
export function* listProbedDatabases(
  fleet: FleetState,
): Generator<ConfiguredDatabase & { readonly probe: ProbeReport }> {
  for (const database of listDatabases(fleet)) {
    const { probe } = database.reading;
    if (probe !== undefined) yield { ...database, probe };
  }
}

/** Why nothing can be said of servers; null if it can. */
export function skipUnlessProbed(fleet: FleetState): string | null {
  return listProbedDatabases(fleet).next().done === true ? "what was read says nothing of servers" : null;
}

/** What each of a database's servers says, with where it is. */
export function listServerStates(
  dumpResult: DumpResult,
): { readonly remote: string; readonly state: ServerState }[] {
  const { probe } = dumpResult;
  if (probe !== undefined)
    return probe.servers.flatMap(({ remote, state }) => (state === null ? [] : [{ remote, state }]));
  // A snapshot of an older program knows the one server that was read.
  return isDatabaseDump(dumpResult) && dumpResult.server !== null
    ? [{ remote: dumpResult.remote, state: dumpResult.server }]
    : [];
}

/** What is to be said of a database, and the servers that it is about. */
export function createServerFinding(
  { zone, reading: { database } }: Pick<ConfiguredDatabase, "zone" | "reading">,
  remotes: readonly string[],
  text: string,
  fix: readonly Fix[] = [],
): Finding {
  const { name } = SCHEMAS[database];
  return {
    zone,
    text: `${name}: ${remotes.join(", ")} ${text}`,
    rows: [],
    key: `${zone ?? ""} ${name}`,
    fix,
  };
}
