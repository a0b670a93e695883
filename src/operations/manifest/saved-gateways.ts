/** Encodes the gateways that a port or an HA chassis group had before a manifest changed them. */
import { getConfiguredPriority, MAX_GATEWAY_PRIORITY } from "#core/model/gateways/gateways";
import type { GatewayPriority, ZoneView } from "#core/model/index";
import type { HAChassis, HAChassisGroup, LogicalRouterPort } from "#core/schema/nb";
import type { ColumnRecord } from "./column-records.ts";
import { findColumnRecord } from "./column-records.ts";

/** The column after which the record of a port is named. That record also covers `ha_chassis_group`. */
export const PORT_GATEWAYS_COLUMN = "gateway_chassis";
/** The column after which the record of an HA chassis group is named. */
export const GROUP_MEMBERS_COLUMN = "ha_chassis";

/** The gateways of a router port, or the members of an HA chassis group. */
export interface GatewayAssignment {
  readonly chassis: readonly GatewayPriority[];
  /** The name of a port's HA chassis group, which takes precedence over `chassis`. */
  readonly group?: string | undefined;
}

/** Returns the record of a port's gateways, or undefined if no manifest has changed them. */
export function findPortRecord(port: LogicalRouterPort | undefined): ColumnRecord | undefined {
  return findColumnRecord("Logical_Router_Port", port, PORT_GATEWAYS_COLUMN);
}

/** Returns the record of a group's members, or undefined if no manifest has changed them. */
export function findGroupRecord(group: HAChassisGroup): ColumnRecord | undefined {
  return findColumnRecord("HA_Chassis_Group", group, GROUP_MEMBERS_COLUMN);
}

/** Lists the HA chassis groups to which a zone's ports can return. No row may refer to such a group meanwhile. */
export function listSavedGroups({ nb }: ZoneView): string[] {
  return [...nb.Logical_Router_Port].flatMap((port) => {
    const record = findPortRecord(port);
    return record === undefined ? [] : (parseAssignment(record.earlierValue).group ?? []);
  });
}

/** Returns the configured priorities of gateway rows, because a drain must not outlast its undrain in a record. */
export function toConfiguredGateways(
  rows: readonly Pick<HAChassis, "chassis_name" | "priority" | "external_ids">[],
): GatewayPriority[] {
  return rows.map((row) => ({ chassis: row.chassis_name, priority: getConfiguredPriority(row) }));
}

/** Formats an assignment as `gw1:20,gw2:10,@group`, with percent-encoded names. Equal assignments have equal texts. */
export function formatAssignment({ chassis, group }: GatewayAssignment): string {
  const entries = chassis.map(({ chassis: name, priority }) => `${encodeURIComponent(name)}:${priority}`);
  return [
    ...new Set(entries.sort()),
    ...(group === undefined ? [] : [`@${encodeURIComponent(group)}`]),
  ].join();
}

/** Reverses `formatAssignment`. Any client can edit a record, so invalid entries are skipped. */
export function parseAssignment(text: string): GatewayAssignment {
  const priorities = new Map<string, number>();
  let group: string | undefined;
  for (const entry of text.split(",")) {
    const [, encoded, priority] = /^(.*):(\d+)$/.exec(entry) ?? [];
    const name = encoded === undefined ? undefined : decodeName(encoded);
    if (entry.startsWith("@")) group = decodeName(entry.slice(1));
    else if (name !== undefined && Number(priority) <= MAX_GATEWAY_PRIORITY)
      priorities.set(name, Number(priority));
  }
  return { chassis: Array.from(priorities, ([chassis, priority]) => ({ chassis, priority })), group };
}

function decodeName(encoded: string): string | undefined {
  try {
    return decodeURIComponent(encoded);
  } catch {
    return undefined;
  }
}
