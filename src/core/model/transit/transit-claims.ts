/** Selects the NB logical switch or router that represents a transit switch or router. */
import type { Uuid } from "ovsdb-client-ts";
import {
  SWITCH_TUNNEL_KEY,
  TRANSIT_ROUTER_OPTION,
  TRANSIT_SWITCH_KEY,
  TRANSIT_SWITCH_PORT_OPTION,
  TUNNEL_KEY_OPTION,
} from "../../schema/keys/index.ts";
import type { LogicalRouter, LogicalRouterPort, LogicalSwitch, LogicalSwitchPort } from "../../schema/nb.ts";
import type { Diagnostic, RowRef } from "../diagnostics/diagnostic.ts";
import { memoizePerPass } from "../tables/memoize.ts";
import type { RowChange } from "../tables/row-changes.ts";
import type { ZoneView } from "../zone/zone-view.ts";

/**
 * The result of choosing among duplicate NB rows. Rows are duplicates if they are marked as the same transit
 * switch or router. Duplicates are caused by a race between controllers or by manual changes.
 */
export interface ClaimResolution<R> {
  /** The row that represents the transit switch or router. */
  readonly chosen: R | undefined;
  /** Duplicates that can be deleted. */
  readonly redundant: readonly R[];
  /** The duplicates that are kept because some of their ports are not managed by the controller. */
  readonly foreign: readonly R[];
}

/**
 * Chooses among NB rows that are marked as the same transit switch or router. The row with the most unmanaged
 * ports is preferred, because the controller cannot recreate those ports. Ties are broken by the lowest
 * tunnel key and then by the lowest UUID.
 */
function resolveClaims<R extends { readonly _uuid: Uuid }>(
  rows: Iterable<R>,
  getKey: (row: R) => number,
  countForeignPorts: (row: R) => number,
): ClaimResolution<R> {
  const [chosen, ...others] = sortByTunnelKey(rows, getKey);
  if (others.length === 0 || chosen === undefined) return { chosen, redundant: [], foreign: [] };
  // The sort is stable, so rows with the same number of unmanaged ports stay ordered by tunnel key.
  const [first, ...rest] = [chosen, ...others].sort((a, b) => countForeignPorts(b) - countForeignPorts(a));
  return {
    chosen: first,
    redundant: rest.filter((row) => countForeignPorts(row) === 0),
    foreign: rest.filter((row) => countForeignPorts(row) > 0),
  };
}

/** Chooses which logical switch represents a transit switch. */
export const resolveSwitchClaims = memoizePerPass(
  (view: ZoneView, transitSwitch: string): ClaimResolution<LogicalSwitch> => {
    const isOwned = (port: LogicalSwitchPort | undefined) => port !== undefined && isManagedSwitchPort(port);
    return resolveClaims(
      view.nbIndexes.switchByTransitSwitch.find(transitSwitch),
      (row) => parseRequestedTunnelKey(SWITCH_TUNNEL_KEY.get(row)),
      (row) => row.ports.filter((uuid) => !isOwned(view.nb.Logical_Switch_Port.get(uuid))).length,
    );
  },
);

/** Returns the logical switch that represents a transit switch. */
export function findSwitchForTransitSwitch(view: ZoneView, transitSwitch: string): LogicalSwitch | undefined {
  return resolveSwitchClaims(view, transitSwitch).chosen;
}

/**
 * Returns the name of a port's transit switch if a change to the port may affect which of several duplicate
 * logical switches is chosen. This can happen when the controller starts or stops managing the port.
 */
export function findContendedTransitSwitch(
  view: ZoneView,
  { old, new: now }: RowChange<LogicalSwitchPort>,
): string[] {
  // Ignore inserted and deleted ports. They also change the parent switch, so the watch on Logical_Switch
  // handles them.
  if (old === null || now === null || isManagedSwitchPort(old) === isManagedSwitchPort(now)) return [];
  const name = TRANSIT_SWITCH_KEY.get(view.nbIndexes.switchByPort.get(now._uuid));
  return name !== undefined && view.nbIndexes.switchByTransitSwitch.find(name).length > 1 ? [name] : [];
}

function isManagedSwitchPort(port: LogicalSwitchPort): boolean {
  return port.type === "remote" || TRANSIT_SWITCH_PORT_OPTION.has(port);
}

/** Chooses which logical router represents a transit router. */
export const resolveRouterClaims = memoizePerPass(
  (view: ZoneView, transitRouter: string): ClaimResolution<LogicalRouter> => {
    const isOwned = (port: LogicalRouterPort | undefined) => TRANSIT_ROUTER_OPTION.has(port);
    return resolveClaims(
      view.nbIndexes.routerByTransitRouter.find(transitRouter),
      (row) => parseRequestedTunnelKey(TUNNEL_KEY_OPTION.get(row)),
      (row) => row.ports.filter((uuid) => !isOwned(view.nb.Logical_Router_Port.get(uuid))).length,
    );
  },
);

/** Returns the logical router that represents a transit router. */
export function findRouterForTransitRouter(view: ZoneView, transitRouter: string): LogicalRouter | undefined {
  return resolveRouterClaims(view, transitRouter).chosen;
}

/** Like `findContendedTransitSwitch`, for transit routers. */
export function findContendedTransitRouter(
  view: ZoneView,
  { old, new: now }: RowChange<LogicalRouterPort>,
): string[] {
  if (old === null || now === null || TRANSIT_ROUTER_OPTION.has(old) === TRANSIT_ROUTER_OPTION.has(now))
    return [];
  const name = TRANSIT_ROUTER_OPTION.get(view.nbIndexes.routerByPort.get(now._uuid));
  return name !== undefined && view.nbIndexes.routerByTransitRouter.find(name).length > 1 ? [name] : [];
}

/** Sorts rows by tunnel key, then UUID. Callers keep the first of several duplicates. */
export function sortByTunnelKey<R extends { readonly _uuid: Uuid }>(
  rows: Iterable<R>,
  getKey: (row: R) => number | bigint,
): R[] {
  return [...rows].sort((a, b) => Number(getKey(a)) - Number(getKey(b)) || (a._uuid < b._uuid ? -1 : 1));
}

function parseRequestedTunnelKey(text: string | undefined): number {
  const key = Number(text);
  return Number.isInteger(key) && key > 0 ? key : Number.MAX_SAFE_INTEGER;
}

/**
 * Returns the name of a port's transit switch. Returns undefined if the transit switch does not exist in
 * IC-NB. Also returns undefined if the port is not on the logical switch that represents the transit switch.
 */
export function findTransitSwitchOfPort(view: ZoneView, port: LogicalSwitchPort): string | undefined {
  const ls = view.nbIndexes.switchByPort.get(port._uuid);
  const name = TRANSIT_SWITCH_KEY.get(ls);
  if (ls === undefined || name === undefined || !view.icNbIndexes.transitSwitchByName.has(name))
    return undefined;
  return findSwitchForTransitSwitch(view, name)?._uuid === ls._uuid ? name : undefined;
}

/**
 * Describes a duplicate logical switch or router. A duplicate is marked as the same transit switch or router
 * as the chosen row.
 */
export function describeDuplicateTransitMarker(mark: string, row: RowRef, chosen: RowRef): Diagnostic {
  const summary =
    `${row.table} ${row.name} (${row.uuid}) and ${chosen.name} (${chosen.uuid}) both have ${mark}: using ${chosen.name}; ` +
    `${row.name} is not deleted because it has local ports`;
  return {
    reason: "duplicate-transit-marker",
    text: `${summary}. Remove ${mark} from ${row.name}, or move its ports to ${chosen.name}`,
    summary,
    subject: row,
    decidedBy: chosen,
  };
}
