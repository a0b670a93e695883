/**
 * Reconciles IC-NB Transit_Router_Port rows. One zone registers the port in IC-SB (see `ic-nb-ports.ts`), and
 * every zone then creates a router port. Work keys are port names.
 */

import type { RowChange, ZoneView } from "#core/model/index";
import {
  findContendedTransitRouter,
  findRouterForTransitRouter,
  isColumnChanged,
  joinKey,
  oldAndNewRows,
  routerPortRef,
  symmetricDifference,
  TRANSIT_ROUTERS_FEATURE,
} from "#core/model/index";
import { isRouterPortType } from "#core/model/tables/southbound-enumerations";
import type { TransitRouter, TransitRouterPort } from "#core/schema/ic-nb";
import { REQUESTED_CHASSIS_OPTION, TRANSIT_ROUTER_OPTION, TUNNEL_KEY_OPTION } from "#core/schema/keys/index";
import type { LogicalRouter } from "#core/schema/nb";
import type { DesiredRow, Plan, Reconciler } from "#core/sync/plan/index";
import { reconcileRows } from "#core/sync/plan/index";
import { describeRejection } from "../shared/rejection.ts";
import type { IcPortSpec } from "./ic-nb-ports.ts";
import {
  createChassisWatch,
  createPortParentWatch,
  listChangedKeys,
  planIcPortBinding,
} from "./ic-nb-ports.ts";
import { checkPortName, namesReservedBy } from "./port-guards.ts";
import { getPortIndexes } from "./tables.ts";

export const transitRouterPortReconciler: Reconciler = {
  name: "transit-router-ports",
  features: [TRANSIT_ROUTERS_FEATURE],
  writes: ["icSb", "nb"],
  dependsOnLeader: true,
  watches: {
    icNb: {
      Transit_Router_Port: (change) => oldAndNewRows(change).map((port) => port.name),
      Transit_Router: createPortParentWatch("Transit_Router_Port"),
    },
    icSb: {
      Port_Binding: (change, view) => [
        ...oldAndNewRows(change).flatMap(({ logical_port: name, type }) =>
          isRouterPortType(type) || view.icNbIndexes.transitRouterPortByName.has(name) ? [name] : [],
        ),
        ...listChangedKeys(change)
          .flatMap((key) => getPortIndexes(view).nbDeclaredRouterPortByKey.find(key))
          .flatMap((port) => TRANSIT_ROUTER_OPTION.get(port) ?? []),
      ],
    },
    sb: {
      Chassis: createChassisWatch(listPortsOnChassis),
      Port_Binding: (change, view) =>
        filterRequestedNames(
          view,
          oldAndNewRows(change).map((row) => row.logical_port),
        ),
    },
    nb: {
      Logical_Switch_Port: (change, view) =>
        filterRequestedNames(
          view,
          oldAndNewRows(change).map((row) => row.name),
        ),
      Logical_Router_Port: (change, view) => [
        ...oldAndNewRows(change).flatMap((port) => [
          ...(TRANSIT_ROUTER_OPTION.has(port) ? [TRANSIT_ROUTER_OPTION.get(port) ?? ""] : []),
          ...filterRequestedNames(view, namesReservedBy(port.name)),
        ]),
        ...findContendedTransitRouter(view, change).flatMap((name) => listRequestedPorts(view, name)),
      ],
      Logical_Router: keysForChangedRouter,
    },
  },
  *keys(view) {
    for (const port of view.icNb.Transit_Router_Port) yield port.name;
    for (const name of view.nbIndexes.routerPortByTransitRouterPort.keys()) yield String(name);
    for (const binding of view.icSb.Port_Binding)
      if (isRouterPortType(binding.type)) yield binding.logical_port;
  },
  plan(name, view, plan) {
    if (view.zone === null || !view.supports(TRANSIT_ROUTERS_FEATURE)) return;
    if (view.pendingPorts.has(name)) return plan.waitForRows();
    const icNbPort = view.icNbIndexes.transitRouterPortByName.get(name);
    const router = icNbPort && view.icNbIndexes.transitRouterByPort.get(icNbPort._uuid);
    if (icNbPort === undefined || router === undefined) {
      const binding = view.icSbIndexes.portByName.get(name);
      const isOwn =
        binding !== undefined && isRouterPortType(binding.type) && binding.availability_zone === view.zone;
      const why = `transit-router-ports: no IC-NB Transit_Router_Port ${name}`;
      if (isOwn) plan.delete("icSb", "Port_Binding", binding, { why });
      planRouterPort(view, plan, name, undefined);
      return;
    }
    const key = planIcPortBinding(view, plan, toIcPortSpec(view, icNbPort, router));
    planRouterPort(view, plan, name, key === undefined ? undefined : { icNbPort, router, key });
  },
};

function filterRequestedNames(view: ZoneView, names: readonly string[]): string[] {
  return names.filter((name) => view.icNbIndexes.transitRouterPortByName.has(name));
}

function* listPortsOnChassis(view: ZoneView, chassis: string): Generator<string, void, void> {
  for (const port of getPortIndexes(view).icNbTransitRouterPortByChassis.find(chassis)) yield port.name;
}

/**
 * Returns the ports that were added to or removed from a logical router. If a transit router may now be
 * represented by a different logical router, also returns all ports of the transit router.
 */
function keysForChangedRouter(change: RowChange<LogicalRouter>, view: ZoneView): string[] {
  const names = oldAndNewRows(change).flatMap((row) => TRANSIT_ROUTER_OPTION.get(row) ?? []);
  const moved = symmetricDifference(change.old?.ports, change.new?.ports).flatMap(
    (uuid) => TRANSIT_ROUTER_OPTION.get(view.nb.Logical_Router_Port.get(uuid)) ?? [],
  );
  const affectsAllPorts = (name: string) =>
    isColumnChanged(change, "options") || view.nbIndexes.routerByTransitRouter.find(name).length > 1;
  return [...moved, ...names.filter(affectsAllPorts).flatMap((name) => listRequestedPorts(view, name))];
}

function listRequestedPorts(view: ZoneView, transitRouter: string): string[] {
  const uuids = view.icNbIndexes.transitRouterByName.get(transitRouter)?.ports ?? [];
  return view.icNb.Transit_Router_Port.follow(uuids).map(({ name }) => name);
}

function toIcPortSpec(
  { nbIndexes }: ZoneView,
  icNbPort: TransitRouterPort,
  router: TransitRouter,
): IcPortSpec {
  return {
    type: "transit-router-port",
    subject: { database: "icNb", table: "Transit_Router_Port", uuid: icNbPort._uuid, name: icNbPort.name },
    on: router.name,
    onUuid: router._uuid,
    address: icNbPort.mac,
    chassis: icNbPort.chassis,
    copy: nbIndexes.routerPortByTransitRouterPort
      .find(icNbPort.name)
      .find(({ _uuid }) => TRANSIT_ROUTER_OPTION.get(nbIndexes.routerByPort.get(_uuid)) === router.name),
  };
}

interface ResolvedPort {
  readonly icNbPort: TransitRouterPort;
  readonly router: TransitRouter;
  /** The tunnel key. */
  readonly key: string;
}

/** Plans the local router port. Deletes it if `requested` is undefined. */
function planRouterPort(view: ZoneView, plan: Plan, name: string, requested: ResolvedPort | undefined): void {
  const existing = [...view.nbIndexes.routerPortByTransitRouterPort.find(name)];
  const portRequest = {
    name,
    table: "Logical_Router_Port",
    exists: existing.length > 0,
    description: `Transit_Router_Port ${name}`,
  } as const;
  const rejection = requested === undefined ? null : checkPortName(view, plan, portRequest);
  const wanted = rejection === null ? requested : undefined;
  const logicalRouter = wanted && findRouterForTransitRouter(view, wanted.router.name);
  const sameNamePort = view.nbIndexes.routerPortByName.get(name);
  if (wanted !== undefined && sameNamePort !== undefined && !existing.includes(sameNamePort)) {
    plan.reject({
      reason: "port-name-taken",
      text: `cannot create Transit_Router_Port ${name} on ${wanted.router.name}: a port with this name already exists`,
      subject: routerPortRef(sameNamePort),
    });
    return;
  }
  const findParentUuid = (uuid: string) => view.nbIndexes.routerByPort.get(uuid)?._uuid;
  const desired: DesiredRow<"nb", "Logical_Router_Port">[] = [];
  if (wanted !== undefined && logicalRouter !== undefined) {
    const { icNbPort, key, router } = wanted;
    desired.push({
      keys: [joinKey(logicalRouter._uuid, name)],
      columns: { mac: icNbPort.mac, networks: icNbPort.networks },
      initial: () => ({ name }),
      mapKeys: {
        options: {
          [TRANSIT_ROUTER_OPTION.name]: name,
          [REQUESTED_CHASSIS_OPTION.name]: icNbPort.chassis === "" ? null : icNbPort.chassis,
          [TUNNEL_KEY_OPTION.name]: key,
        },
      },
      why: `transit-router-ports: IC-NB Transit_Router_Port ${name} on ${router.name}`,
    });
  }
  reconcileRows(view, plan, {
    database: "nb",
    table: "Logical_Router_Port",
    existing,
    matchKeys: (row) => [joinKey(findParentUuid(row._uuid) ?? "", row.name)],
    desired,
    deletionReason: () => {
      if (rejection !== null)
        return `transit-router-ports: IC-NB Transit_Router_Port ${name} is ${describeRejection(rejection)}`;
      return wanted === undefined
        ? `transit-router-ports: port ${name} is missing from IC-NB or IC-SB`
        : `transit-router-ports: ${name} is no longer on this router`;
    },
    mayBeHeld: () =>
      view.icNbIndexes.transitRouterPortByName.has(name) && !view.icSbIndexes.portByName.has(name),
    parent: (row) => {
      const uuid = row === null ? logicalRouter?._uuid : findParentUuid(row._uuid);
      return uuid === undefined ? null : { table: "Logical_Router", uuid, column: "ports" };
    },
  });
}
