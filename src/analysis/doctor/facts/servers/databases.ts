import type { Finding } from "#analysis/fixes/finding";
import type { DatabaseLiveness } from "#core/connection/database-liveness";
import { assessDatabase } from "#core/connection/database-liveness";
import type { ProbeReport, ServerState } from "#core/connection/server-status";
import { IC_DATABASES, SCHEMAS } from "#core/model/index";
import type { Fix } from "#core/util/problem";
import type { DumpResult } from "#deployment/state/database-dump";
import type { AnyRowSource, DeploymentState } from "#deployment/state/deployment-state";
import { isPeer } from "#deployment/state/deployment-state";

export interface ConfiguredDatabase {
  /** Owning zone; null for an IC database. */
  readonly zone: string | null;
  readonly reading: DumpResult;
  readonly rows: AnyRowSource;
}

/** Yields every configured database. */
export function* listDatabases({ dumps, rows, zones }: DeploymentState): Generator<ConfiguredDatabase> {
  for (const name of IC_DATABASES) yield { zone: null, reading: dumps[name], rows: rows[name] };
  for (const zone of zones.values())
    if (!isPeer(zone))
      for (const name of ["nb", "sb"] as const)
        yield { zone: zone.name, reading: zone.dumps[name], rows: zone.rows[name] };
}

/** Yields the databases whose servers were probed. */
export function* listProbedDatabases(
  deployment: DeploymentState,
): Generator<ConfiguredDatabase & { readonly probe: ProbeReport }> {
  for (const database of listDatabases(deployment)) {
    const { probe } = database.reading;
    if (probe !== undefined) yield { ...database, probe };
  }
}

/** Returns a reason to skip a check if no database server was probed. Otherwise returns null. */
export function skipUnlessProbed(deployment: DeploymentState): string | null {
  return listProbedDatabases(deployment).next().done === true ? "no server information was collected" : null;
}

/** Returns the address and reported state of each of a database's servers. */
export function listServerStates(
  dumpResult: DumpResult,
): { readonly remote: string; readonly state: ServerState }[] {
  const servers = dumpResult.probe?.servers ?? [];
  return servers.flatMap(({ remote, state }) => (state === null ? [] : [{ remote, state }]));
}

/** Creates a finding of the form `DATABASE TEXT`. */
export function createDatabaseFinding(
  { zone, reading: { database } }: Pick<ConfiguredDatabase, "zone" | "reading">,
  text: string,
  fix: readonly Fix[] = [],
): Finding {
  const { name } = SCHEMAS[database];
  return { zone, text: `${name} ${text}`, rows: [], key: [name], fix };
}

/** Creates a finding of the form `DATABASE: REMOTES TEXT`. */
export function createServerFinding(
  database: Pick<ConfiguredDatabase, "zone" | "reading">,
  remotes: readonly string[],
  text: string,
  fix: readonly Fix[] = [],
): Finding {
  const { name } = SCHEMAS[database.reading.database];
  return { ...createDatabaseFinding(database, text, fix), text: `${name}: ${remotes.join(", ")} ${text}` };
}

export function assessServers({ reading }: ConfiguredDatabase): DatabaseLiveness {
  return assessDatabase(reading.probe?.servers ?? []);
}
