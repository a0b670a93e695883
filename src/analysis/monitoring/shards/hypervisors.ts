/**
 * Determines which routing domains depend on a hypervisor. A `ReadSet` cannot, because each analysis reads all chassis
 * to find the gateways.
 */
import type { AnyRow, Change } from "ovsdb-client-ts";
import { symmetricDifference } from "#core/model/index";
import {
  IS_INTERCONN_KEY,
  IS_REMOTE_KEY,
  REQUESTED_CHASSIS_OPTION,
  ROUTER_CHASSIS_OPTION,
} from "#core/schema/keys/index";
import type { DatabaseId } from "#deployment/state/database-id";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isPeer } from "#deployment/state/deployment-state";

/** Lists the names or UUIDs of all gateways, of the chassis to which some rows refer, and of their Encap rows. */
export function listUsedChassis({ ic, zones }: DeploymentState, rows: Iterable<AnyRow>): Set<unknown> {
  const used = new Set<unknown>(Array.from(ic.icSb.Gateway, ({ name }) => name));
  for (const { chassis, chassis_name: name, gateway, options } of rows) {
    for (const reference of [chassis, name, gateway]) used.add(reference);
    if (!(options instanceof Map)) continue;
    used.add(ROUTER_CHASSIS_OPTION.get({ options }));
    for (const requested of REQUESTED_CHASSIS_OPTION.get({ options })?.split(",") ?? []) used.add(requested);
  }
  // An unset column must not match an unset hostname.
  for (const unset of [undefined, null, ""]) used.delete(unset);
  for (const zone of zones.values())
    for (const row of isPeer(zone) ? [] : zone.rows.sb.table("Chassis"))
      if (isUsed(used, row)) for (const uuid of row.encaps) used.add(uuid);
  return used;
}

/** Checks whether a change concerns only a chassis that is neither a gateway nor in the result of `listUsedChassis`. */
export function isUnusedHypervisorChange(
  used: ReadonlySet<unknown>,
  { database }: DatabaseId,
  change: Change,
): boolean {
  if (database !== "sb" || (change.table !== "Chassis" && change.table !== "Encap")) return false;
  return [change.old, change.new].every((row) => row === null || !isUsed(used, row));
}

/**
 * Checks whether a change only adds or removes remote chassis in `ref_chassis`, where the analyses count only local ones.
 * After a failover, ovn-northd makes this change for each affected router in the other zones.
 */
export function isRemoteReferenceChange(
  { rows }: DeploymentState,
  { database, zone }: DatabaseId,
  { table, old, new: row, changed }: Change,
): boolean {
  if (database !== "sb" || zone === null || table !== "HA_Chassis_Group") return false;
  if (old === null || row === null || [...changed].join() !== "ref_chassis") return false;
  const chassis = rows.zones[zone]?.sb.table("Chassis");
  // The cast is safe because the column is a set of references.
  const [before, after] = [old.ref_chassis, row.ref_chassis] as [readonly string[], readonly string[]];
  return symmetricDifference(before, after).every((uuid) => IS_REMOTE_KEY.get(chassis?.get(uuid)));
}

function isUsed(used: ReadonlySet<unknown>, row: AnyRow): boolean {
  const { _uuid, name, hostname, other_config: config } = row;
  const isGateway =
    config instanceof Map &&
    [IS_INTERCONN_KEY, IS_REMOTE_KEY].some((key) => key.get({ other_config: config }));
  return isGateway || [_uuid, name, hostname].some((key) => used.has(key));
}
