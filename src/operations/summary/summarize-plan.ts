/**
 * Groups the row changes of a plan by the objects that an operator works with, such as a port with its gateways.
 *
 * Each changed column is either covered by a detail that this module builds, or becomes a detail as it is. A row of
 * any other table is an object of its own. A change that this module does not recognize therefore still appears.
 */

import { formatReservationKey, isReservationKey, joinKey } from "#core/model/index";
import { getMap } from "#core/model/tables/map-column";
import { SHARED_TRANSIT_KEY, SUBNET_KEY } from "#core/schema/keys/index";
import type { ChangedObject, ObjectDetail, RowDescription } from "#core/sync/plan/index";
import { isFilterChange, listRowDetails, splitLabel, toChangedObject } from "#core/sync/plan/index";
import { groupByKeys } from "#core/util/group-by";
import { getOrCreate } from "#core/util/maps";
import { compareNatural } from "#core/util/natural-order";
import { getReservationOwner } from "../attach/reservation-edit.ts";
import type { DescribedChange, EditStep } from "../pipeline/index.ts";
import {
  describeGateways,
  describeSwitchPort,
  findPortLinks,
  findRouterPort,
  GATEWAY_LABELS,
  GATEWAY_LISTS,
  listStandardLabels,
} from "./attachments.ts";
import type { RowVersions } from "./net-changes.ts";
import { getLatest, getName, getSet, NetChanges } from "./net-changes.ts";
import {
  describeAssertions,
  describeKeyOwners,
  describeOwner,
  isRecordKey,
  listValidAssertionKeys,
} from "./records.ts";

/** The changed objects of one database. */
export interface DatabaseSummary {
  /** The first step that writes the database. */
  readonly step: EditStep;
  readonly objects: readonly ChangedObject[];
}

/** A table whose rows are objects. */
interface ObjectKind {
  readonly kind: string;
  readonly plural: string;
  /** The table whose `ports` column contains the row. */
  readonly parent?: string;
}

/** In the order of the output. */
const KINDS = new Map<string, ObjectKind>([
  ["IC_NB_Global", { kind: "global options", plural: "global options" }],
  ["Transit_Switch", { kind: "transit switch", plural: "transit switches" }],
  ["Transit_Router", { kind: "transit router", plural: "transit routers" }],
  ["Transit_Switch_Port", { kind: "port", plural: "ports", parent: "Transit_Switch" }],
  ["Transit_Router_Port", { kind: "port", plural: "ports", parent: "Transit_Router" }],
  ["NB_Global", { kind: "zone", plural: "zones" }],
  ["HA_Chassis_Group", { kind: "HA chassis group", plural: "HA chassis groups" }],
  ["Logical_Router", { kind: "router", plural: "routers" }],
  ["Logical_Switch", { kind: "switch", plural: "switches" }],
  ["Logical_Router_Port", { kind: "port", plural: "ports", parent: "Logical_Router" }],
  ["Logical_Switch_Port", { kind: "switch port", plural: "switch ports", parent: "Logical_Switch" }],
]);

const SHARED_LABEL = `external_ids:${SHARED_TRANSIT_KEY.name}`;
const SHORT_LABELS = new Map([
  ["networks", "address"],
  [`other_config:${SUBNET_KEY.name}`, "subnet"],
  [SHARED_LABEL, "shared"],
]);

/** Summarizes the steps of a plan, by database. The result has no secrets. */
export function summarizePlan(steps: readonly EditStep[]): DatabaseSummary[] {
  const databases = [
    ...groupByKeys(steps, ({ zone, database }) => [joinKey(database, zone ?? "")]).values(),
  ].flatMap(([step, ...others]) => {
    if (step === undefined) return [];
    const rows = new NetChanges([step, ...others]);
    return { step, rows, zone: step.zone ?? "", ...groupRows(step, rows) };
  });
  const implied = new Set(
    databases.flatMap(({ zone, rows, objects }) =>
      objects.flatMap(({ main }) => listImpliedReservations(zone, rows, main)),
    ),
  );
  return databases
    .map(({ step, zone, rows, objects, others }) => ({
      step,
      objects: [
        ...objects.flatMap((object) => describeObject(zone, rows, object, implied)),
        ...objects.flatMap(({ main }) => (main.table === "Transit_Switch" ? describeAssertions(main) : [])),
        ...others.map(toChangedObject),
      ],
    }))
    .filter(({ objects }) => objects.length > 0);
}

/** An object, and the changed rows that belong to it. `main` itself may be unchanged. */
interface ObjectRows {
  readonly kind: ObjectKind;
  readonly main: RowVersions;
  readonly parts: DescribedChange[];
}

function groupRows({ database }: EditStep, rows: NetChanges) {
  const byUuid = new Map<string, ObjectRows>();
  const others: RowDescription[] = [];
  for (const part of rows.changes) {
    const mains = database === "nb" || database === "icNb" ? listMainRows(rows, part.change) : [];
    const objects = mains.flatMap((main) => {
      const kind = KINDS.get(main.table);
      return kind ? getOrCreate(byUuid, main.uuid, () => ({ kind, main, parts: [] })) : [];
    });
    for (const { parts } of objects) parts.push(part);
    if (objects.length === 0) others.push(part.row);
  }
  const byTable = groupByKeys(byUuid.values(), ({ main }) => [main.table]);
  const objects = [...KINDS.keys()].flatMap((table) =>
    (byTable.get(table) ?? []).toSorted((a, b) => compareNatural(getName(a.main), getName(b.main))),
  );
  return { objects, others };
}

/** Lists the main rows of the objects to which a row belongs. Several ports can share a gateway row. */
function listMainRows(rows: NetChanges, row: RowVersions): readonly RowVersions[] {
  const list = GATEWAY_LISTS.find(({ table }) => table === row.table);
  if (list !== undefined) return rows.find(list.parent, list.column, row.uuid);
  const port = row.table === "Logical_Switch_Port" ? findRouterPort(rows, row) : undefined;
  // The line of an added or deleted port cannot show an old and a new value.
  const fits = port !== undefined && [getAction(row), "update"].includes(getAction(port));
  return [fits ? port : row];
}

function getAction({ old, new: now }: RowVersions): RowDescription["action"] {
  return old === null ? "insert" : now === null ? "delete" : "update";
}

/** Identifies the reservation of an address (`new`) or its release (`old`). */
const formatReservation = (side: "old" | "new", transitSwitch: string, key: string, holder: string) =>
  joinKey(side, transitSwitch, key, holder);

/** Lists the changes of reservations that follow from the line of a port. */
function listImpliedReservations(zone: string, rows: NetChanges, port: RowVersions): string[] {
  if (port.table !== "Logical_Router_Port") return [];
  const { router, switchName } = findPortLinks(rows, port);
  if (router === undefined || switchName === undefined) return [];
  const holder = getReservationOwner({ zone, router: getName(router) });
  const kept = getSet(port.new, "networks");
  const released = getSet(port.old, "networks").filter((address) => !kept.includes(address));
  return [
    ...kept.map((address) => formatReservation("new", switchName, formatReservationKey(address), holder)),
    ...released.map((address) => formatReservation("old", switchName, formatReservationKey(address), holder)),
  ];
}

/** Returns nothing if the lines of other objects cover all changes, as for a router that only gets a port. */
function describeObject(
  zone: string,
  rows: NetChanges,
  { kind: { kind, plural, parent }, main, parts }: ObjectRows,
  implied: ReadonlySet<string>,
): ChangedObject[] {
  const links = main.table === "Logical_Router_Port" ? findPortLinks(rows, main) : undefined;
  const switchPort = parts.map(({ change }) => change).find((row) => row.uuid === links?.switchPort?.uuid);
  const uncovered = parts.flatMap((part) =>
    listUncoveredDetails(rows, part, implied).map((detail) => ({ ...part, detail })),
  );
  const settings = uncovered.filter(({ change, detail }) => !isFolded(change, main, detail.label));
  const own = settings.map(({ change, detail }) => ({
    ...detail,
    label: formatLabel(change, main, detail.label),
  }));
  const isAddress = (_: ObjectDetail, i: number) => settings[i]?.detail.label === "networks";
  const details = [
    ...own.filter(isAddress),
    ...describeGateways(rows, main),
    ...own.filter((detail, i) => !isAddress(detail, i)),
    ...(links && switchPort ? describeSwitchPort(zone, main, links) : []),
    ...[main, switchPort ?? []].flat().flatMap(describeOwner),
    ...describeKeyOwners(main, switchPort),
  ];
  const action = getAction(main);
  const isEmpty = action === "update" && details.length === 0;
  const isCoveredElsewhere =
    uncovered.length === 0 && parts.some(({ row }) => listRowDetails(row).length > 0);
  if (isEmpty && isCoveredElsewhere) return [];
  const [container] = parent === undefined ? [] : rows.find(parent, "ports", main.uuid);
  const name = [
    ...(main.table === "IC_NB_Global" ? [] : [main.table === "NB_Global" ? zone : getName(main)]),
    ...(container ? [links ? "of" : "on", getName(container)] : []),
    ...(links?.switchName === undefined ? [] : ["on", links.switchName]),
  ].join(" ");
  const isEssential = settings.some(
    ({ row, detail }) =>
      isFilterChange(row, detail) || (row.action === "update" && detail.label === SHARED_LABEL),
  );
  return [
    {
      action,
      kind,
      plural,
      name,
      details,
      isEssential,
      ...(isEmpty && { why: "no setting changes; use -v" }),
    },
  ];
}

/** Lists the changed columns and keys of a row, except for those that the lines of other objects cover. */
function listUncoveredDetails(
  rows: NetChanges,
  { change, row }: DescribedChange,
  implied: ReadonlySet<string>,
): ObjectDetail[] {
  const isSwitch = change.table === "Transit_Switch";
  const hasAssertionLines = isSwitch && describeAssertions(change).length > 0;
  const assertionKeys = hasAssertionLines ? listValidAssertionKeys(change) : new Set();
  const isImplied = (key: string) =>
    (["old", "new"] as const).every((side) => {
      const holder = getMap(change[side], "external_ids").get(key);
      return holder === undefined || implied.has(formatReservation(side, getName(change), key, holder));
    });
  return listRowDetails(row).filter(({ label }) => {
    if (label === "ports") return !hasOnlyPortLines(rows, change);
    const [column, key] = splitLabel(label);
    if (!isSwitch || column !== "external_ids") return true;
    return !(assertionKeys.has(key) || (isReservationKey(key) && isImplied(key)));
  });
}

/** Checks whether each port that a row gains or loses is itself added or deleted, and so has a line. */
function hasOnlyPortLines(rows: NetChanges, { table, old, new: now }: RowVersions): boolean {
  const [portTable] = [...KINDS].find(([, { parent }]) => parent === table) ?? [];
  const [before, after] = [new Set(getSet(old, "ports")), new Set(getSet(now, "ports"))];
  return (
    portTable !== undefined &&
    [...after].every((uuid) => before.has(uuid) || rows.get(portTable, uuid)?.old === null) &&
    [...before].every((uuid) => after.has(uuid) || rows.get(portTable, uuid)?.new === null)
  );
}

/** Checks whether a column or key is a record, has a standard value, or is covered by the object's gateways. */
function isFolded(row: RowVersions, main: RowVersions, label: string): boolean {
  if (isRecordKey(row.table, ...splitLabel(label))) return true;
  if (GATEWAY_LISTS.some(({ parent, column }) => parent === row.table && column === label)) return true;
  if (GATEWAY_LISTS.some(({ table }) => table === row.table)) return GATEWAY_LABELS.includes(label);
  const only = getAction(row) === "update" ? undefined : getLatest(row);
  const isPartOfPort = main.table === "Logical_Router_Port";
  return only !== undefined && isPartOfPort && listStandardLabels(row.table, only).includes(label);
}

function formatLabel(row: RowVersions, main: RowVersions, label: string): string {
  const short = SHORT_LABELS.get(label) ?? label.replace(/^options:(?=(ovn-)?ic-)/, "");
  if (row.uuid === main.uuid) return short;
  return row.table === "Logical_Switch_Port"
    ? `switch port ${short}`
    : `gateway ${getLatest(row)?.["chassis_name"]} ${short}`;
}
