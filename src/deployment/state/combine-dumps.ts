/** Combines snapshots that were taken in different zones of one deployment. */

import { isDeepStrictEqual } from "node:util";
import { IC_DATABASES, IC_GLOBAL_TABLES } from "#core/model/index";
import type { DumpResult } from "./database-dump.ts";
import { isDatabaseDump } from "./database-dump.ts";
import type { DeploymentDumps } from "./deployment-state.ts";
import { getJsonMember } from "./dump-codec.ts";

/** The columns that probes, connections and the choice of a server change. */
const VOLATILE_COLUMNS = new Set(["_version", "nb_ic_cfg", "sb_ic_cfg", "status", "is_connected"]);

function readFirstRow(dump: DumpResult, table: string, column: string) {
  return isDatabaseDump(dump) ? getJsonMember(dump.tables[table]?.[0], column) : undefined;
}

/**
 * Checks whether two snapshots have the same IC-NB or the same IC-SB, by the UUID of the global row. One
 * match is enough, because the other database may have been recreated between the snapshots.
 */
export function isSameDeployment(a: DeploymentDumps, b: DeploymentDumps): boolean {
  return IC_DATABASES.some((database) => {
    const [uuid, otherUuid] = [a, b].map((dumps) =>
      readFirstRow(dumps[database], IC_GLOBAL_TABLES[database], "_uuid"),
    );
    return uuid !== undefined && isDeepStrictEqual(uuid, otherUuid);
  });
}

/** Compares the IC databases of two snapshots, regardless of the order of their rows. */
export function haveSameIcRows(a: DeploymentDumps, b: DeploymentDumps): boolean {
  const listRows = (dump: DumpResult) =>
    Object.values(isDatabaseDump(dump) ? dump.tables : {})
      .flat()
      .map((row) => Object.entries(row ?? {}).filter(([column]) => !VOLATILE_COLUMNS.has(column)))
      .map((columns) => JSON.stringify(columns.sort()))
      .sort();
  return IC_DATABASES.every((database) => isDeepStrictEqual(listRows(a[database]), listRows(b[database])));
}

/** Returns when a pair of databases was read, or 0 unless both were read. */
function getReadTime(north: DumpResult, south: DumpResult): number {
  return isDatabaseDump(north) && isDatabaseDump(south) ? Date.parse(south.timestamp) : 0;
}

/** Takes the IC databases and each zone from the later snapshot that could read them. */
export function combineDumps(a: DeploymentDumps, b: DeploymentDumps): DeploymentDumps {
  const latest = getReadTime(a.icNb, a.icSb) > getReadTime(b.icNb, b.icSb) ? a : b;
  const candidates = [a, b].flatMap(({ zones, liveness }) =>
    zones.map((dumps, i) => ({
      dumps,
      name: readFirstRow(dumps.nb, "NB_Global", "name") || dumps.name,
      uuid: readFirstRow(dumps.nb, "NB_Global", "_uuid"),
      time: getReadTime(dumps.nb, dumps.sb),
      liveness: liveness?.zones.find(({ configIndex }) => configIndex === i),
    })),
  );
  const zones: typeof candidates = [];
  for (const candidate of candidates.sort((x, y) => y.time - x.time)) {
    // Two zones with the same name are a fault, which must remain visible.
    const isKnown = zones.some(({ name, uuid }) =>
      uuid && candidate.uuid ? isDeepStrictEqual(uuid, candidate.uuid) : name === candidate.name,
    );
    if (!isKnown) zones.push(candidate);
  }
  const probed = zones.flatMap(({ liveness }, configIndex) => (liveness ? { ...liveness, configIndex } : []));
  const peers = latest.liveness?.zones.filter(({ configIndex }) => configIndex === null) ?? [];
  const liveness = latest.liveness && { ...latest.liveness, zones: [...probed, ...peers] };
  return { ...latest, zones: zones.map(({ dumps }) => dumps), liveness };
}
