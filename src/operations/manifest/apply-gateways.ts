/**
 * Writes the gateways of router ports and the members of HA chassis groups: those that a manifest lists, those that
 * return because it no longer lists them, or the default choice. The caller must call `applyGatewayDrains` afterwards.
 */
import type { Transaction, Uuid } from "ovsdb-client-ts";
import type { GatewayPriority, Schemas } from "#core/model/index";
import { hasGatewayChassis } from "#core/model/index";
import { PreconditionError } from "#core/model/tables/database-edit";
import { CREATOR_KEY } from "#core/schema/keys/index";
import type { HAChassisGroup, LogicalRouterPort } from "#core/schema/nb";
import { groupByKeys } from "#core/util/group-by";
import { setPortGateways } from "../attach/attach.ts";
import { diffGateways } from "../attach/gateways.ts";
import { pinNatRules } from "../attach/nat-rules.ts";
import { setConfiguredPriority } from "../gateway/gateway-drain.ts";
import { recordChosenGateways, releaseChosenGateways } from "./chosen-gateways.ts";
import { claimColumn, releaseColumn } from "./column-records.ts";
import type { ManifestLocation } from "./location.ts";
import type { AttachmentManifest, ChassisPriorities, ZoneManifest } from "./manifest.ts";
import { toAnyTransaction } from "./ownership.ts";
import type { GatewayAssignment } from "./saved-gateways.ts";
import {
  findGroupRecord,
  findPortRecord,
  formatAssignment,
  GROUP_MEMBERS_COLUMN,
  PORT_GATEWAYS_COLUMN,
  parseAssignment,
  toConfiguredGateways,
} from "./saved-gateways.ts";

type NbTransaction = Transaction<Schemas["nb"]>;

/** The zone in which gateways are written. */
export interface GatewayZone {
  readonly zone: string;
  /** The zone's interconnection gateways, in order of preference. */
  readonly defaultGateways: readonly GatewayPriority[];
}

/** A router port, and its router. */
export interface PortOfRouter {
  readonly router: Uuid<"Logical_Router">;
  readonly routerPort: Uuid<"Logical_Router_Port">;
}

/** Checks whether a manifest's port has `gateway_chassis` or `ha_chassis_group`. */
export function listsGateways(spec: AttachmentManifest): boolean {
  return (spec.gateway_chassis ?? spec.ha_chassis_group) !== undefined;
}

/**
 * Gives a port the gateways that a manifest lists.
 *
 * @param isReleasing see `claimColumn`
 * @throws PreconditionError if the group does not exist, or if the gateways change but belong to another manifest
 */
export function applyListedGateways(
  txn: NbTransaction,
  { zone, defaultGateways }: GatewayZone,
  port: PortOfRouter,
  { source, spec }: { readonly source: ManifestLocation; readonly spec: AttachmentManifest },
  isReleasing: (owner: string) => boolean,
): void {
  const { gateway_chassis: priorities, ha_chassis_group: group } = spec;
  const row = txn.get("Logical_Router_Port", port.routerPort);
  if (row === undefined) return;
  if (group !== undefined && findGroup(txn, group) === undefined)
    throw new PreconditionError(`ha_chassis_group ${group} not found in the manifest or in zone ${zone}`, {
      code: "not-found",
    });
  const current = readAssignment(txn, row);
  // A port has chassis behind a group only if it had them behind that group before the first change.
  const record = findPortRecord(row);
  const earlier = record === undefined ? current : parseAssignment(record.earlierValue);
  const unlisted = group === earlier.group ? earlier.chassis : [];
  const listed = { chassis: priorities === undefined ? unlisted : toGateways(priorities), group };
  const [before, after] = [formatAssignment(current), formatAssignment(listed)];
  claimColumn(
    toAnyTransaction(txn),
    { table: "Logical_Router_Port", uuid: row._uuid, location: `zone ${zone}` },
    { column: PORT_GATEWAYS_COLUMN, sources: [source], current: before, isChanged: before !== after },
    isReleasing,
  );
  writeAssignment(txn, port, listed);
  const effective = group === undefined ? listed.chassis : readMembers(txn, findGroup(txn, group));
  const names = effective.map(({ chassis }) => chassis);
  releaseChosenGateways(txn, row._uuid, names, defaultGateways);
}

/**
 * Sets the gateways of a port for which no manifest lists any. The port keeps its gateways unless it has none, or
 * `isReturning` is set.
 *
 * @param choose returns the default choice, and is called only if the port needs one
 */
export function applyUnlistedGateways(
  txn: NbTransaction,
  request: GatewayZone,
  port: PortOfRouter,
  {
    choose,
    isReturning,
  }: { readonly choose: () => readonly GatewayPriority[]; readonly isReturning: boolean },
): void {
  const row = txn.get("Logical_Router_Port", port.routerPort);
  if (row === undefined || (!isReturning && hasGatewayChassis(row))) return;
  const earlier = isReturning ? findEarlierGateways(txn, request, row) : undefined;
  if (isReturning) {
    const target = { table: "Logical_Router_Port", uuid: row._uuid, location: `zone ${request.zone}` };
    releaseColumn(toAnyTransaction(txn), target, PORT_GATEWAYS_COLUMN);
  }
  const assignment = earlier ?? { chassis: choose() };
  writeAssignment(txn, port, assignment);
  if (earlier === undefined) recordChosenGateways(txn, row._uuid, assignment.chassis);
}

/**
 * Returns the saved gateways of a port, without the chassis that are no longer gateways. A group counts while it
 * exists and has a gateway. The result is undefined if nothing remains.
 */
export function findEarlierGateways(
  txn: NbTransaction,
  request: GatewayZone,
  port: LogicalRouterPort,
): GatewayAssignment | undefined {
  const saved = parseAssignment(findPortRecord(port)?.earlierValue ?? "");
  const chassis = selectGateways(request, saved.chassis);
  const members = saved.group === undefined ? [] : readMembers(txn, findGroup(txn, saved.group));
  if (selectGateways(request, members).length > 0) return { chassis, group: saved.group };
  return chassis.length > 0 ? { chassis } : undefined;
}

/**
 * Creates or updates the listed HA chassis groups, and restores the members of those that are no longer listed. The
 * members of a manifest's own group need no record, because that group is pruned instead.
 *
 * @param specs the zone's section in each manifest, by manifest name
 * @returns the groups that were written
 * @throws ManifestError if the members change but belong to another manifest
 */
export function applyChassisGroups(
  txn: NbTransaction,
  request: GatewayZone,
  specs: ReadonlyMap<string, ZoneManifest>,
): Uuid<"HA_Chassis_Group">[] {
  const { zone, defaultGateways } = request;
  const locate = (uuid: Uuid) => ({ table: "HA_Chassis_Group", uuid, location: `zone ${zone}` });
  const entries = [...specs].flatMap(([owner, { ha_chassis_groups = {} }]) =>
    Object.entries(ha_chassis_groups).map(([name, priorities]) => ({
      name,
      members: toGateways(priorities ?? {}),
      source: [owner, "zones", zone, "ha_chassis_groups", name] as const,
    })),
  );
  const listed = groupByKeys(entries, ({ name }) => [name]);
  const written: Uuid<"HA_Chassis_Group">[] = [];
  for (const [name, same] of listed) {
    const [first] = same;
    if (first === undefined) continue;
    const existing = findGroup(txn, name);
    const external_ids = { [CREATOR_KEY.name]: first.source[0] };
    const uuid = existing?._uuid ?? txn.insert("HA_Chassis_Group", { name, external_ids });
    const sources = same.map(({ source }) => source);
    if (existing !== undefined && !sources.some(([owner]) => owner === CREATOR_KEY.get(existing))) {
      const current = formatAssignment({ chassis: readMembers(txn, existing) });
      const isChanged = current !== formatAssignment({ chassis: first.members });
      const column = { column: GROUP_MEMBERS_COLUMN, sources, current, isChanged };
      claimColumn(toAnyTransaction(txn), locate(uuid), column, (owner) => specs.has(owner));
    }
    writeMembers(txn, uuid, first.members);
    written.push(uuid);
  }
  for (const group of [...txn.rows("HA_Chassis_Group")]) {
    const record = findGroupRecord(group);
    if (record === undefined || !specs.has(record.owner) || listed.has(group.name)) continue;
    const earlier = selectGateways(request, parseAssignment(record.earlierValue).chassis);
    releaseColumn(toAnyTransaction(txn), locate(group._uuid), GROUP_MEMBERS_COLUMN);
    writeMembers(txn, group._uuid, earlier.length > 0 ? earlier : defaultGateways);
    written.push(group._uuid);
  }
  return written;
}

function selectGateways({ defaultGateways }: GatewayZone, all: readonly GatewayPriority[]) {
  return all.filter(({ chassis }) => defaultGateways.some((gateway) => gateway.chassis === chassis));
}

function toGateways(priorities: ChassisPriorities): GatewayPriority[] {
  return Object.entries(priorities).map(([chassis, priority]) => ({ chassis, priority }));
}

function findGroup(txn: NbTransaction, name: string): HAChassisGroup | undefined {
  const [group] = txn.find("HA_Chassis_Group", "name", name);
  return group;
}

function readAssignment(txn: NbTransaction, port: LogicalRouterPort): GatewayAssignment {
  const rows = port.gateway_chassis.flatMap((uuid) => txn.get("Gateway_Chassis", uuid) ?? []);
  const group = txn.get("HA_Chassis_Group", port.ha_chassis_group ?? "");
  return { chassis: toConfiguredGateways(rows), group: group?.name };
}

function writeAssignment(
  txn: NbTransaction,
  { router, routerPort }: PortOfRouter,
  { chassis, group }: GatewayAssignment,
): void {
  const row = group === undefined ? undefined : findGroup(txn, group);
  if (row !== undefined) pinNatRules(txn, router, routerPort);
  setPortGateways(txn, router, routerPort, { gateways: chassis, suggested: [] });
  if (row !== undefined) txn.update("Logical_Router_Port", routerPort, { ha_chassis_group: row._uuid });
}

function listMemberRows(txn: NbTransaction, group: HAChassisGroup | undefined) {
  return (group?.ha_chassis ?? []).flatMap((uuid) => txn.get("HA_Chassis", uuid) ?? []);
}

function readMembers(txn: NbTransaction, group: HAChassisGroup | undefined): GatewayPriority[] {
  return toConfiguredGateways(listMemberRows(txn, group));
}

function writeMembers(
  txn: NbTransaction,
  uuid: Uuid<"HA_Chassis_Group">,
  members: readonly GatewayPriority[],
): void {
  const rows = listMemberRows(txn, txn.get("HA_Chassis_Group", uuid));
  const { left: obsolete, kept, missing } = diffGateways(rows, members);
  if (obsolete.length > 0) txn.mutate("HA_Chassis_Group", uuid, "ha_chassis", "delete", obsolete);
  for (const [member, priority] of kept) setConfiguredPriority(txn, "HA_Chassis", member, priority);
  for (const { chassis: chassis_name, priority } of missing) {
    const member = txn.insert("HA_Chassis", { chassis_name, priority });
    txn.mutate("HA_Chassis_Group", uuid, "ha_chassis", "insert", [member]);
  }
}
