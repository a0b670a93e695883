/** Pairs NB files with SB files. Only NB has the name of its zone, and file names are the same in every zone. */

import type { ComponentLiveness } from "#core/connection/component-liveness";
import { SCHEMAS } from "#core/model/index";
import { getDatapathNbUuid } from "#core/model/transit/datapaths";
import { listLocalGatewayNames } from "#core/model/zone/local-gateways";
import { MONITOR_MAC_OPTION } from "#core/schema/keys/index";
import { groupByKeys } from "#core/util/group-by";
import type { ZoneLiveness } from "#deployment/liveness/liveness";
import { listMacBindingPorts, MAC_BINDING_TABLES } from "#deployment/ports/mac-bindings";
import type { DatabaseDump, DumpResult } from "#deployment/state/database-dump";
import { createAbsentDatabase, filterDump, isDatabaseDump, loadDump } from "#deployment/state/database-dump";
import type { ZoneDumps } from "#deployment/state/deployment-state";
import { applyRowSelection } from "#deployment/state/table-selection";
import type { Candidate } from "./candidates.ts";
import { selectNewest, selectNewestCopy } from "./candidates.ts";

interface NbFile extends Candidate {
  readonly name: string | null;
  /** The values that ovn-northd copies to the zone's SB. */
  readonly sharedValues: ReadonlySet<string>;
}

/**
 * Returns a zone for each NB, and one for each SB that belongs to none of them, which is named after its file.
 *
 * @throws ProblemError if unrelated files contain the NB of one zone
 */
export function pairZoneFiles(nbs: readonly Candidate[], sbs: readonly Candidate[]): ZoneDumps[] {
  const nbFiles = selectNbFiles(nbs.map(identifyNb));
  const sbsByNb = groupByKeys(sbs, ({ dump }) => [findNbOf(dump, nbFiles)]);
  const zones = nbFiles.map(({ dump: nb, name }) => ({ name, nb, sb: selectSb(sbsByNb.get(nb) ?? []) }));
  const unpaired = groupByKeys(sbsByNb.get(undefined) ?? [], ({ globalId }) => [globalId]);
  return [
    ...zones,
    ...[...unpaired.values()]
      .map(selectSb)
      .map((sb) => ({ name: `(${sb.remote})`, nb: createAbsentDatabase("nb"), sb })),
  ];
}

/** Selects one file for each zone. Zones that were cloned from one disk image differ in their names, but not in `globalId`. */
function selectNbFiles(files: readonly NbFile[]): NbFile[] {
  // A copy can be older than the name of its zone.
  const findName = (id: string | undefined) =>
    files.find(({ name, globalId }) => name && globalId === id)?.name;
  const byZone = groupByKeys(files, ({ name, globalId }) => [name ?? findName(globalId) ?? globalId]);
  return [...byZone].flatMap(([zone, own]) => selectNewestCopy(own, `the NB of zone ${zone}`) ?? []);
}

function selectSb(files: readonly Candidate[]): DumpResult {
  const newest = selectNewest(files);
  return newest === undefined ? createAbsentDatabase("sb") : omitLocalMacBindings(newest.dump);
}

function selectTables(dump: DatabaseDump, ...names: string[]): DatabaseDump {
  return filterDump(dump, Object.fromEntries(names.map((name) => [name, true] as const)));
}

function identifyNb(file: Candidate): NbFile {
  const nb = loadDump(SCHEMAS.nb, selectTables(file.dump, "NB_Global", "Logical_Switch", "Logical_Router"));
  const [global] = nb.table("NB_Global");
  const datapaths = [...nb.table("Logical_Switch"), ...nb.table("Logical_Router")];
  const sharedValues = new Set<string>(datapaths.map(({ _uuid }) => _uuid));
  // ovn-northd chooses this address at random, so it identifies a zone that has no datapath yet.
  const monitorMac = global?.options.get(MONITOR_MAC_OPTION.name);
  if (monitorMac !== undefined) sharedValues.add(monitorMac);
  return { ...file, name: global?.name || null, sharedValues };
}

/** Returns the NB that shares the most values with an SB. Files of different ages share only some. */
function findNbOf(dump: DatabaseDump, nbFiles: readonly NbFile[]): DatabaseDump | undefined {
  const sb = loadDump(SCHEMAS.sb, selectTables(dump, "SB_Global", "Datapath_Binding"));
  const values = [
    ...[...sb.table("SB_Global")].flatMap((global) => MONITOR_MAC_OPTION.get(global) ?? []),
    ...[...sb.table("Datapath_Binding")].flatMap((datapath) => getDatapathNbUuid(datapath) ?? []),
  ];
  const counts = nbFiles.map(({ sharedValues }) => values.filter((value) => sharedValues.has(value)).length);
  const highest = counts.reduce((a, b) => Math.max(a, b), 0);
  if (highest === 0) return undefined;
  const best = nbFiles.filter((_, i) => counts[i] === highest);
  return selectNewestCopy(best, `the NB that belongs to ${dump.remote}`)?.dump;
}

/**
 * Removes the MAC bindings that are not on a link between routers. A read of live databases omits them too,
 * and both sources must give the same result.
 */
function omitLocalMacBindings(dump: DatabaseDump): DatabaseDump {
  const sb = loadDump(SCHEMAS.sb, selectTables(dump, "Datapath_Binding", "Port_Binding"));
  const where = { column: "logical_port", values: listMacBindingPorts(sb) };
  const tables = { ...dump.tables };
  for (const name of MAC_BINDING_TABLES)
    if (tables[name] !== undefined) tables[name] = applyRowSelection(tables[name], { columns: true, where });
  return { ...dump, tables };
}

const NOT_TESTED: ComponentLiveness = {
  state: "unknown",
  text: "cannot be tested from database files",
  hint: "run the command against the live databases",
  isOffline: true,
};

/** Returns the liveness of a zone. Sequence numbers are ignored, because the files have different ages. */
export function describeUntestedZone({ name: zone, sb }: ZoneDumps, configIndex: number): ZoneLiveness {
  const chassis = isDatabaseDump(sb)
    ? loadDump(SCHEMAS.sb, selectTables(sb, "Chassis")).table("Chassis")
    : [];
  const gateways = listLocalGatewayNames(chassis).map((name) => ({ name, liveness: NOT_TESTED }));
  return { zone, configIndex, activeController: null, controller: NOT_TESTED, northd: NOT_TESTED, gateways };
}
