/** Finds the rows whose change can explain a lost path. */

import { isDeepStrictEqual } from "node:util";
import type { StoppedPaths } from "#analysis/reachability/baseline";
import { findPort, listPathRouters } from "#analysis/reachability/lost-paths";
import type { PathCause } from "#analysis/reachability/paths";
import type { RowRef } from "#core/model/index";
import {
  listOwnStaticRoutes,
  listRouterPorts,
  routerPortRef,
  routerRef,
  staticRouteRef,
} from "#core/model/index";
import { parsePrefix, parseRoutePrefix, prefixContains } from "#core/net/prefix";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { getTable } from "#deployment/state/deployment-state";
import { getRowKey } from "./row-keys.ts";

/** A row that has changed since some paths worked. */
export interface ChangedRow {
  /** null for a row of IC-NB. */
  readonly zone: string | null;
  /** Absent if the row was removed. */
  readonly row?: RowRef;
  readonly key: readonly string[];
  /** @example "Transit_Switch ts1 was removed" */
  readonly text: string;
}

type States = readonly [baseline: DeploymentState, current: DeploymentState];

/** The obstacles that name the place where a packet ends, although the change is often in another row. */
const INDIRECT_CAUSES: ReadonlySet<PathCause["cause"]> = new Set([
  "no-path",
  "no-route",
  "not-advertised",
  "discard-route",
  "shared-network",
  "policy",
]);

/** The columns of a router that change with its other rows, which are compared separately. */
const CHILD_COLUMNS = ["ports", "static_routes", "policies", "nat"];

/** Lists the changes that can explain a cause, the most likely first. */
export function listChangedRows(states: States, paths: StoppedPaths, cause: PathCause): ChangedRow[] {
  const { row } = cause;
  // The row of a filter can be in another zone than the router that lacks the route.
  const own =
    row?.database === "nb"
      ? [...states[1].loadedZones.keys()].flatMap((zone) => compareRow(states, zone, row))
      : [];
  if (own.length > 0 || !INDIRECT_CAUSES.has(cause.cause)) return own;
  return states
    .flatMap((state) => [...listAttachmentPorts(state, paths), ...listRouterRows(state, paths)])
    .flatMap(({ zone, row }) => compareRow(states, zone, row));
}

/** Finds a transit switch or a port that the paths used, and that no longer exists. This needs no baseline. */
export function findRemovedRow(
  { ic, loadedZones }: DeploymentState,
  { attachments }: StoppedPaths,
): ChangedRow | undefined {
  for (const { transit, ports } of attachments)
    if (ports[0]?.table === "Logical_Switch_Port" && !ic.icNbIndexes.transitSwitchByName.has(transit))
      return { zone: null, key: [transit], text: `Transit_Switch ${transit} was removed` };
  for (const { zone, ports } of attachments) {
    const view = loadedZones.get(zone)?.view;
    const port = view && ports.find(({ name }) => findPort(view, name) === undefined);
    if (port)
      return { zone, key: [zone, `port=${port.name}`], text: `${port.table} ${port.name} was removed` };
  }
  return undefined;
}

/** Lists the ports that the paths used, and that exist in a state. */
export function listAttachmentPorts({ loadedZones }: DeploymentState, { attachments }: StoppedPaths) {
  return attachments.flatMap(({ zone, ports }) => {
    const view = loadedZones.get(zone)?.view;
    return ports.flatMap(({ name }) => (view && findPort(view, name)) ?? []).map((row) => ({ zone, row }));
  });
}

/** Lists the routers at both ends with their rules and ports, and their routes to the networks of the paths. */
function listRouterRows(deployment: DeploymentState, paths: StoppedPaths) {
  const networks = [...paths.sources, ...paths.destinations].flatMap(
    ({ prefix }) => parsePrefix(prefix) ?? [],
  );
  const isRelevant = ({ ip_prefix }: { readonly ip_prefix: string }) => {
    const prefix = parseRoutePrefix(ip_prefix);
    return (
      prefix !== null && networks.some((one) => prefixContains(prefix, one) || prefixContains(one, prefix))
    );
  };
  return listPathRouters(deployment, paths).flatMap(({ zone, view, router }) =>
    [
      ...listOwnStaticRoutes(view, router).filter(isRelevant).map(staticRouteRef),
      ...view.nb.Logical_Router_Policy.follow(router.policies).map(({ _uuid, priority, match }) =>
        createRef("Logical_Router_Policy", _uuid, `${priority} ${match}`),
      ),
      ...view.nb.NAT.follow(router.nat).map(({ _uuid, external_ip }) => createRef("NAT", _uuid, external_ip)),
      ...listRouterPorts(view, router).map(routerPortRef),
      routerRef(router),
    ].map((row) => ({ zone, row })),
  );
}

function createRef(table: string, uuid: string, name: string): RowRef {
  return { database: "nb", table, uuid, name };
}

/** Returns an empty list if the row is the same in both states, or if the zone was read in only one of them. */
function compareRow(states: States, zone: string, row: RowRef): ChangedRow[] {
  const tables = states.flatMap(({ loadedZones }) => {
    const nb = loadedZones.get(zone)?.rows.nb;
    return nb === undefined ? [] : [getTable(nb, row.table)];
  });
  if (tables.length < states.length) return [];
  const [old, now] = tables.map((table) => {
    const found = table.get(row.uuid);
    return found && Object.entries(found).filter(([column]) => !CHILD_COLUMNS.includes(column));
  });
  if (isDeepStrictEqual(old, now)) return [];
  const change = old === undefined ? "added" : now === undefined ? "removed" : "changed";
  const key = getRowKey(states[now === undefined ? 0 : 1], zone, row);
  return [{ zone, key, text: `${row.table} ${row.name} was ${change}`, ...(now && { row }) }];
}
