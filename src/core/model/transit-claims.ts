/** Selects the NB logical switch or router that represents a transit switch or router. */
import type { Uuid } from "ovsdb-client-ts";
import type { LogicalRouter, LogicalRouterPort, LogicalSwitch, LogicalSwitchPort } from "../schema/nb.ts";
import type { Diagnostic, RowRef } from "./diagnostic.ts";
import { memoizePerPass } from "./memoize.ts";
import type { RowChange } from "./row-changes.ts";
import type { ZoneView } from "./zone-view.ts";

/**
 * Rows of NB that all claim to stand for one transit switch or router: what is left by a race of controllers,
 * or marked by somebody.
 */
export interface ClaimResolution<R> {
  /** The one that does stand for it. */
  readonly chosen: R | undefined;
  /** Those that can go. */
  readonly redundant: readonly R[];
  /**
   * Those that have ports of somebody else, who may have made and marked them after us: they are left alone.
   */
  readonly foreign: readonly R[];
}

/**
 * Of several, the one with most ports that are not ours to make, then the one with the lowest key, then uuid,
 * stands for a transit switch. Nobody can make such ports again, and ours come back by themselves.
 */
function resolveClaims<R extends { readonly _uuid: Uuid }>(
  rows: Iterable<R>,
  getKey: (row: R) => number,
  countForeignPorts: (row: R) => number,
): ClaimResolution<R> {
  const [chosen, ...others] = sortByTunnelKey(rows, getKey);
  if (others.length === 0 || chosen === undefined) return { chosen, redundant: [], foreign: [] };
  // The sort is stable: of those with as many ports, the order by key stays.
  const [first, ...rest] = [chosen, ...others].sort((a, b) => countForeignPorts(b) - countForeignPorts(a));
  return {
    chosen: first,
    redundant: rest.filter((row) => countForeignPorts(row) === 0),
    foreign: rest.filter((row) => countForeignPorts(row) > 0),
  };
}

/** The logical switches marked as a transit switch's. */
export const resolveSwitchClaims = memoizePerPass(
  (view: ZoneView, transitSwitch: string): ClaimResolution<LogicalSwitch> => {
    const isOwned = (port: LogicalSwitchPort | undefined) => port !== undefined && isManagedSwitchPort(port);
    return resolveClaims(
      view.nbIndexes.switchByTransitSwitch.find(transitSwitch),
      (row) => getRequestedTunnelKey(row.other_config),
      (row) => row.ports.filter((uuid) => !isOwned(view.nb.Logical_Switch_Port.get(uuid))).length,
    );
  },
);

/** The logical switch that stands for a transit switch. */
export function findSwitchForTransitSwitch(view: ZoneView, transitSwitch: string): LogicalSwitch | undefined {
  return resolveSwitchClaims(view, transitSwitch).chosen;
}

/**
 * The transit switch (none or one) of which another logical switch may be chosen, since a port became ours,
 * or ceased to be.
 */
export function findContendedTransitSwitch(
  view: ZoneView,
  { old, new: now }: RowChange<LogicalSwitchPort>,
): string[] {
  // Ports that come or go change the row of their switch.
  if (old === null || now === null || isManagedSwitchPort(old) === isManagedSwitchPort(now)) return [];
  const name = view.nbIndexes.switchByPort.get(now._uuid)?.other_config.get("interconn-ts");
  return name !== undefined && view.nbIndexes.switchByTransitSwitch.find(name).length > 1 ? [name] : [];
}

function isManagedSwitchPort(port: LogicalSwitchPort): boolean {
  return port.type === "remote" || port.options.has("interconn-tsp");
}

/** The logical routers marked as a transit router's. */
export const resolveRouterClaims = memoizePerPass(
  (view: ZoneView, transitRouter: string): ClaimResolution<LogicalRouter> => {
    const isOwned = (port: LogicalRouterPort | undefined) => port?.options.has("interconn-tr") === true;
    return resolveClaims(
      view.nbIndexes.routerByTransitRouter.find(transitRouter),
      (row) => getRequestedTunnelKey(row.options),
      (row) => row.ports.filter((uuid) => !isOwned(view.nb.Logical_Router_Port.get(uuid))).length,
    );
  },
);

/** The logical router that stands for a transit router, chosen as that of a transit switch is. */
export function findRouterForTransitRouter(view: ZoneView, transitRouter: string): LogicalRouter | undefined {
  return resolveRouterClaims(view, transitRouter).chosen;
}

/**
 * The transit router (none or one) of which another logical router may be chosen, since a port became ours,
 * or ceased to be.
 */
export function findContendedTransitRouter(
  view: ZoneView,
  { old, new: now }: RowChange<LogicalRouterPort>,
): string[] {
  if (old === null || now === null || old.options.has("interconn-tr") === now.options.has("interconn-tr"))
    return [];
  const name = view.nbIndexes.routerByPort.get(now._uuid)?.options.get("interconn-tr");
  return name !== undefined && view.nbIndexes.routerByTransitRouter.find(name).length > 1 ? [name] : [];
}

/** Rows by tunnel key, then uuid: of several that should be one, the first is kept. */
export function sortByTunnelKey<R extends { readonly _uuid: Uuid }>(
  rows: Iterable<R>,
  getKey: (row: R) => number | bigint,
): R[] {
  return [...rows].sort((a, b) => Number(getKey(a)) - Number(getKey(b)) || (a._uuid < b._uuid ? -1 : 1));
}

function getRequestedTunnelKey(options: ReadonlyMap<string, string>): number {
  const key = Number(options.get("requested-tnl-key"));
  return Number.isInteger(key) && key > 0 ? key : Number.MAX_SAFE_INTEGER;
}

/**
 * The name of the transit switch that a port is on, if it exists, and the switch is the one that stands for
 * it.
 */
export function findTransitSwitchOfPort(view: ZoneView, port: LogicalSwitchPort): string | undefined {
  const ls = view.nbIndexes.switchByPort.get(port._uuid);
  const name = ls?.other_config.get("interconn-ts");
  if (ls === undefined || name === undefined || !view.icNbIndexes.transitSwitchByName.has(name))
    return undefined;
  return findSwitchForTransitSwitch(view, name)?._uuid === ls._uuid ? name : undefined;
}

/** Somebody else's switch or router claims to stand for what another one stands for. */
export function describeDuplicateClaim(mark: string, row: RowRef, chosen: RowRef): Diagnostic {
  const summary =
    `${row.table} ${row.name} (${row.uuid}) and ${chosen.name} (${chosen.uuid}) both have ${mark}: using ${chosen.name}; ` +
    `${row.name} is not deleted because it has local ports`;
  return {
    reason: "duplicate-transit-marker",
    text: `${summary}. Remove the marker or move the ports`,
    summary,
    subject: row,
    decidedBy: chosen,
  };
}
