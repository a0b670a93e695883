/** Finds the bound transit ports that a change moves to another gateway, and builds the edits that move them back. */

import type { Change, Datum, OvsSchema, Transaction } from "ovsdb-client-ts";
import { datumEquals } from "ovsdb-client-ts";
import { findBoundChassis, findRedirectChassis } from "#core/model/gateways/chassis";
import { getConfiguredPriority, listAssignedGateways } from "#core/model/gateways/gateways";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { ConflictError } from "#core/model/tables/database-edit";
import { REQUESTED_CHASSIS_OPTION, ROUTER_CHASSIS_OPTION } from "#core/schema/keys/index";
import type { ForwardingDiff } from "#core/sync/impact/forwarding-state";
import { getOrCreate } from "#core/util/maps";
import { suggestArgv } from "#core/util/suggested-commands";
import {
  findConnectedRouterPort,
  listAttachedZones,
  listZoneTransitPorts,
} from "#deployment/ports/resolved-ports";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isLoaded, isPeer } from "#deployment/state/deployment-state";
import type { PlanStep, PortMove } from "./change.ts";

/** The columns that select the gateway of a port, by table. */
const GATEWAY_COLUMNS: Readonly<Record<string, readonly string[]>> = {
  Logical_Router_Port: ["gateway_chassis", "ha_chassis_group"],
  Gateway_Chassis: ["chassis_name", "priority", "external_ids"],
  HA_Chassis_Group: ["ha_chassis"],
  HA_Chassis: ["chassis_name", "priority", "external_ids"],
  Transit_Router_Port: ["chassis"],
  Transit_Switch_Port: ["chassis"],
};
/** The key in `options` that pins a port to a gateway, by table. */
const GATEWAY_OPTIONS: Readonly<Record<string, string>> = {
  Logical_Router: ROUTER_CHASSIS_OPTION.name,
  Logical_Switch_Port: REQUESTED_CHASSIS_OPTION.name,
};

/** Returns the ports that have a gateway both before and after a change, but not the same one. */
export function listPortMoves(before: DeploymentState, { added, removed }: ForwardingDiff): PortMove[] {
  const bound = new Set([...added.values()].flatMap(({ kind, name }) => (kind === "gateway" ? name : [])));
  const previous = new Map(
    [...removed.values()].flatMap((entry) =>
      entry.kind === "gateway" && bound.has(entry.name) ? [[entry.name, entry] as const] : [],
    ),
  );
  const owners = new Set([...previous.values()].flatMap(({ zone }) => before.zones.get(zone) ?? []));
  return [...owners].flatMap((zone) =>
    listZoneTransitPorts(before, zone).flatMap((port) => {
      const { name, transit, router, routerPort, switchPort, declaration, published } = port;
      const from = previous.get(name)?.location;
      if (from === undefined) return [];
      const gateways = isLoaded(zone) && routerPort ? listAssignedGateways(zone.view, routerPort) : [];
      const rows = [router, routerPort, switchPort, declaration, ...gateways.map(({ row }) => row)];
      const assigned =
        port.pinnedTo === null
          ? gateways.map(({ chassis, row }) => `${chassis}:${getConfiguredPriority(row)}`)
          : [];
      const options = (assigned.length > 0 ? assigned : [from]).flatMap((gateway) => ["--gateway", gateway]);
      return {
        zone: zone.name,
        port: name,
        from,
        isPublished: published === from,
        peers: listPeers(before, [name]),
        rows: [...rows.map((row) => row?._uuid), routerPort?.ha_chassis_group].flatMap((uuid) => uuid ?? []),
        // `attach` refuses to replace an HA chassis group.
        reverseArgv:
          router && !routerPort?.ha_chassis_group
            ? suggestArgv("attach", `${zone.name}/${router.name}`, transit, ...options)
            : null,
      };
    }),
  );
}

/** Returns the peers on the transit switches and transit routers of the given ports. */
export function listPeers(deployment: DeploymentState, ports: readonly string[]): string[] {
  const transits = new Set(
    ports.flatMap((port) => deployment.ic.icSbIndexes.portByName.get(port)?.transit_switch ?? []),
  );
  const zones = new Set([...transits].flatMap((transit) => listAttachedZones(deployment, transit)));
  return [...zones].filter(isPeer).map(({ name }) => name);
}

/** Returns the gateway that each readable zone on a port's transit switch uses for the port, if it has one. */
export function listPortBindings(
  deployment: DeploymentState,
  ports: readonly string[],
): { readonly zone: string; readonly chassis: string | undefined }[] {
  return ports.flatMap((port) => {
    const binding = deployment.ic.icSbIndexes.portByName.get(port);
    if (binding === undefined) return [];
    return listAttachedZones(deployment, binding.transit_switch)
      .filter(isLoaded)
      .flatMap(({ name: zone, view }) => {
        const routerPort = findConnectedRouterPort(view, port);
        const bound = routerPort ? findRedirectChassis(view, routerPort.name) : findBoundChassis(view, port);
        return { zone, chassis: bound?.name };
      });
  });
}

/**
 * Builds the edits that restore the gateway settings of moved ports. The other writes of `steps` remain, because
 * they may already carry traffic. An edit throws a `ConflictError` if another client has changed these settings.
 */
export function buildReturnEdits(steps: readonly PlanStep[], moves: readonly PortMove[]): DatabaseEdit[] {
  const rows = new Set(moves.flatMap((move) => move.rows));
  return steps.toReversed().flatMap(({ edit: { database, zone }, simulated: { changes } }) => {
    const updates = changes.filter((change) => rows.has(change.uuid) && change.new !== null);
    if (updates.length === 0) return [];
    // Cast away the schema-specific types, because the changes name their tables and columns.
    const fill = (txn: unknown) => restoreGateways(txn as Transaction<OvsSchema>, updates, changes);
    return { database, zone, fill };
  });
}

function restoreGateways(
  txn: Transaction<OvsSchema>,
  updates: readonly Change[],
  all: readonly Change[],
): void {
  const deleted = new Map<unknown, Change>(
    all.filter((change) => change.new === null).map((change) => [change.uuid, change]),
  );
  const inserted = new Set<unknown>(all.filter(({ old }) => old === null).map(({ uuid }) => uuid));
  const recreated = new Map<unknown, string>();
  const restoreValue = (value: Datum): Datum => {
    if (Array.isArray(value)) return value.map(restoreValue) as Datum;
    const change = deleted.get(value);
    if (change === undefined) return value;
    const columns = Object.entries(change.old ?? {}).filter(([name]) => !name.startsWith("_"));
    const insert = () =>
      txn.insert(change.table, Object.fromEntries(columns.map(([name, old]) => [name, restoreValue(old)])));
    return getOrCreate(recreated, value, insert);
  };
  // An inserted row has another UUID in the simulation than on the server.
  const isAsWritten = (now: Datum, written: Datum) => {
    const [current, expected] = [[now].flat(), [written].flat()];
    return expected.some((uuid) => inserted.has(uuid))
      ? current.length === expected.length &&
          expected.every((uuid) => inserted.has(uuid) || current.includes(uuid))
      : datumEquals(now, written);
  };
  for (const { table, uuid, old, new: written, changed } of updates) {
    const now = txn.get(table, uuid);
    const conflict = new ConflictError(`another client has changed ${table} ${uuid}`);
    for (const column of (GATEWAY_COLUMNS[table] ?? []).filter((name) => changed.has(name))) {
      if (now === undefined || !isAsWritten(now[column] ?? null, written?.[column] ?? null)) throw conflict;
      txn.verify(table, uuid, [column]);
      txn.update(table, uuid, { [column]: restoreValue(old?.[column] ?? null) });
    }
    const key = GATEWAY_OPTIONS[table];
    const [before, after, current] = [old, written, now].map((row) =>
      row?.["options"] instanceof Map ? row["options"].get(key) : undefined,
    );
    if (key === undefined || before === after) continue;
    if (now === undefined || current !== after) throw conflict;
    txn.verify(table, uuid, ["options"]);
    if (before === undefined) txn.removeKey(table, uuid, "options", key);
    else txn.setKey(table, uuid, "options", key, before);
  }
}
