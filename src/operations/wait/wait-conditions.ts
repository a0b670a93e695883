/** The conditions for `ovn-icctl wait`. Each condition monitors only the rows that it needs. */

import type { OvsdbClient } from "ovsdb-client-ts";
import type { IcClients } from "#core/connection/connection-pool";
import type { Schemas } from "#core/model/index";
import { findRoutersByName, getNeutronRouterName, isAggregateRoute, networkKey } from "#core/model/index";
import { isRouterPortType } from "#core/model/tables/southbound-enumerations";
import { listLocalNames } from "#core/util/local-names";

export interface WaitResult {
  /** Whether the condition is met. The state is `unknown` if a required database or probe is unavailable. */
  readonly state: "reached" | "missing" | "unknown";
  /** Describes the current state. */
  readonly text: string;
  /** True if waiting longer cannot change the result. */
  readonly isFinal?: boolean;
  /** True while the first probe is running. Such a result is not a problem yet, and has a time limit of its own. */
  readonly isInProgress?: boolean;
  /** What could not be tested, although the condition counts as met. */
  readonly warning?: string;
}

export interface WaitCondition {
  /** Display name of the condition. */
  readonly name: string;
  /** Calls `listener` whenever the result may have changed. Returns a function that unsubscribes. */
  subscribe(listener: () => void): () => void;
  evaluate(): WaitResult;
}

const reachedResult = (text: string): WaitResult => ({ state: "reached", text });
const missingResult = (text: string): WaitResult => ({ state: "missing", text });

/** A replica of any database. */
interface ObservableReplica {
  readonly complete: boolean;
  subscribe(listener: () => void): () => void;
  onStateChange(listener: () => void): () => void;
}

/** Creates a condition that is `unknown` unless all replicas are in sync. */
function createWaitCondition(
  name: string,
  replicas: readonly (readonly [Pick<OvsdbClient, "database" | "session">, ObservableReplica])[],
  evaluateRows: () => WaitResult,
): WaitCondition {
  return {
    name,
    subscribe(listener) {
      const unsubscribers = replicas.flatMap(([, replica]) => [
        replica.subscribe(listener),
        replica.onStateChange(listener),
      ]);
      return () => {
        for (const unsubscribe of unsubscribers) unsubscribe();
      };
    },
    evaluate() {
      const away = replicas.find(([, { complete }]) => !complete);
      if (away === undefined) return evaluateRows();
      const [{ database, session }] = away;
      return { state: "unknown", text: `${database}: ${session.lastError?.message ?? "no response yet"}` };
    },
  };
}

type Client<D extends keyof Schemas> = OvsdbClient<Schemas[D]>;

/** Waits until a zone is registered, and its controller, ovn-northd and gateways have responded. */
export function zoneReadyCondition({ icSb }: IcClients, zone: string, readiness: ZoneResults): WaitCondition {
  const south = icSb.replica({ Availability_Zone: { columns: ["name"], where: [["name", "==", zone]] } });
  const condition = createWaitCondition(`zone ${zone}`, [[icSb, south]], () => {
    const result = readiness.getResult(zone);
    if (south.table("Availability_Zone").size === 0 && result?.state !== "missing")
      return missingResult(`zone ${zone} is not registered`);
    return result ?? { state: "unknown", text: `zone ${zone} has not been probed yet`, isInProgress: true };
  });
  return {
    ...condition,
    subscribe(listener) {
      const unsubscribers = [condition.subscribe(listener), readiness.subscribe(listener)];
      return () => {
        for (const unsubscribe of unsubscribers) unsubscribe();
      };
    },
  };
}

/** The results of the probes of the awaited zones. */
export interface ZoneResults {
  /** Returns the latest result for a zone, or null before the first one. */
  getResult(zone: string): WaitResult | null;
  /** Calls `listener` after each result. Returns a function that unsubscribes. */
  subscribe(listener: () => void): () => void;
}

/** Waits until a zone's Availability_Zone row is deleted. */
export function zoneRemovedCondition({ icSb }: IcClients, zone: string): WaitCondition {
  const south = icSb.replica({ Availability_Zone: { where: [["name", "==", zone]] } });
  return createWaitCondition(`${zone} gone`, [[icSb, south]], () =>
    south.table("Availability_Zone").size === 0
      ? reachedResult(`zone ${zone} is not registered`)
      : missingResult(`zone ${zone} is still registered`),
  );
}

/** Waits until a port on a transit switch or transit router is bound to a gateway. */
export function portBoundCondition({ icSb }: IcClients, port: string): WaitCondition {
  const south = icSb.replica({
    Availability_Zone: { columns: ["name"] },
    Port_Binding: {
      columns: ["logical_port", "gateway", "type", "availability_zone"],
      where: listLocalNames(port.split("/")[0] ?? "", port).map((name) => ["logical_port", "==", name]),
    },
  });
  return createWaitCondition(`port ${port}`, [[icSb, south]], () => {
    const row = [...south.table("Port_Binding")].find(({ availability_zone: zone, logical_port: name }) =>
      listLocalNames(south.table("Availability_Zone").get(zone)?.name ?? "", port).includes(name),
    );
    if (row === undefined) return missingResult(`port ${port} not found in IC-SB`);
    // A transit router port has no gateway. The port counts as bound as soon as its IC-SB row exists, because
    // the row is created by the zone that contains the port's chassis.
    if (isRouterPortType(row.type))
      return reachedResult(`transit router port ${port} is registered in IC-SB`);
    return row.gateway === ""
      ? missingResult(`port ${port} is not bound to a gateway`)
      : reachedResult(`port ${port} is bound to gateway ${row.gateway}`);
  });
}

/** Waits until another zone advertises `prefix` on a transit switch on which a peer has a port. */
export function routeOfferedCondition({ icSb }: IcClients, prefix: string, peer: string): WaitCondition {
  const south = icSb.replica({
    Availability_Zone: { columns: ["name"], where: [["name", "==", peer]] },
    Port_Binding: { columns: ["availability_zone", "transit_switch"] },
    Route: { columns: ["availability_zone", "transit_switch", "ip_prefix"] },
  });
  const network = networkKey(prefix);
  return createWaitCondition(`route ${prefix} in zone ${peer}`, [[icSb, south]], () => {
    const [zone] = south.table("Availability_Zone");
    const ports = [...south.table("Port_Binding")].filter((port) => port.availability_zone === zone?._uuid);
    const switches = new Set(ports.map((port) => port.transit_switch));
    const routes = [...south.table("Route")].filter((route) => route.availability_zone !== zone?._uuid);
    return routes.some(
      (route) => switches.has(route.transit_switch) && networkKey(route.ip_prefix) === network,
    )
      ? reachedResult(`${prefix} is advertised to peer ${peer}; its routers were not checked`)
      : missingResult(`${prefix} is not advertised to peer ${peer}`);
  });
}

/**
 * Waits until a router has a static or learned route to `prefix`. If `router` is null, any router counts. The
 * discard route of an aggregate does not count.
 */
export function routePresentCondition(
  nb: Client<"nb">,
  prefix: string,
  zone: string,
  router: string | null,
): WaitCondition {
  const north = nb.replica({
    NB_Global: { columns: ["name"] },
    Logical_Router: { columns: ["name", "static_routes", "external_ids"] },
    Logical_Router_Static_Route: { columns: ["ip_prefix", "external_ids"] },
  });
  const network = networkKey(prefix);
  const where = router === null ? `zone ${zone}` : `router ${router} of zone ${zone}`;
  return createWaitCondition(`route ${prefix} in ${where}`, [[nb, north]], () => {
    const [own] = north.table("NB_Global");
    if (own?.name !== zone)
      return missingResult(`the NB configured for zone ${zone} has NB_Global.name "${own?.name ?? ""}"`);
    const all = [...north.table("Logical_Router")];
    const routers = router === null ? all : findRoutersByName(all, router);
    const names = [...new Set(routers.map(({ name }) => name))].sort();
    if (router !== null && names.length > 1)
      return missingResult(`${where} is ambiguous: it matches ${names.join(", ")}`);
    if (router !== null && routers.length === 0) return missingResult(`${where} not found`);
    const routes = north.table("Logical_Router_Static_Route");
    const found = routers.find(({ static_routes }) =>
      static_routes.some((uuid) => {
        const route = routes.get(uuid);
        return route !== undefined && networkKey(route.ip_prefix) === network && !isAggregateRoute(route);
      }),
    );
    if (found === undefined) return missingResult(`no route to ${prefix} in ${where}`);
    const alias = getNeutronRouterName(found);
    return reachedResult(
      `router ${found.name}${alias ? ` (${alias})` : ""} of zone ${zone} has a route to ${prefix}`,
    );
  });
}
