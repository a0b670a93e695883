/** The conditions for `ovn-icctl wait`. Each condition monitors only the rows that it needs. */

import { setTimeout as delay } from "node:timers/promises";
import type { OvsdbClient } from "ovsdb-client-ts";
import type { IcClients } from "#core/deployment/state/fleet-monitor";
import type { Schemas } from "#core/model/index";
import {
  configLag,
  findRoutersByName,
  getNeutronRouterName,
  isAggregateRoute,
  networkKey,
} from "#core/model/index";

export interface WaitResult {
  /** Whether the condition is met. The state is `unknown` if a required database is unavailable. */
  readonly state: "reached" | "missing" | "unknown";
  /** Describes the current state. */
  readonly text: string;
  /** True if waiting longer cannot change the result. */
  readonly isFinal?: boolean;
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

/** Waits until a zone is registered and its controller has acknowledged the current nb_ic_cfg. */
function zoneAcknowledgedCondition({ icNb, icSb }: IcClients, zone: string): WaitCondition {
  const north = icNb.replica({ IC_NB_Global: {} });
  const south = icSb.replica({ Availability_Zone: { where: [["name", "==", zone]] }, IC_SB_Global: {} });
  return createWaitCondition(
    `zone ${zone}`,
    [
      [icNb, north],
      [icSb, south],
    ],
    () => {
      const [row] = south.table("Availability_Zone");
      if (row === undefined) return missingResult(`zone ${zone} is not registered`);
      // Old schemas have no nb_ic_cfg column. With such a schema, the condition only checks that the zone is
      // registered.
      const asked = Number([...north.table("IC_NB_Global")][0]?.nb_ic_cfg ?? 0);
      const answered = Number([...south.table("IC_SB_Global")][0]?.nb_ic_cfg ?? 0);
      const seen = Number(row.nb_ic_cfg);
      if (configLag({ requested: asked, ackedByAll: answered, ackedByZone: seen }) > 0)
        return missingResult(`zone ${zone} is not responding (nb_ic_cfg ${seen}, expected ${asked})`);
      const acknowledged = asked === 0 || seen < asked ? "" : ` and acknowledged nb_ic_cfg ${asked}`;
      return reachedResult(`zone ${zone} is registered${acknowledged}`);
    },
  );
}

/** The state of a zone's controller. `unreachable` and `unconfigured` refer to the zone's SB. */
export type ControllerLiveness = "running" | "stopped" | "unreachable" | "unconfigured";

/** The interval between probes. OVSDB does not report when another client acquires a lock. */
const PROBE_INTERVAL_MS = 500;

/** Waits until a zone is registered and has a running controller that has acknowledged nb_ic_cfg. */
export function zoneReadyCondition(
  clients: IcClients,
  zone: string,
  probe: () => Promise<ControllerLiveness>,
): WaitCondition {
  const acknowledged = zoneAcknowledgedCondition(clients, zone);
  let liveness: ControllerLiveness | null = null;
  return {
    name: acknowledged.name,
    subscribe(listener) {
      const unsubscribe = acknowledged.subscribe(listener);
      let isSubscribed = true;
      const poll = async () => {
        for (; isSubscribed; await delay(PROBE_INTERVAL_MS, undefined, { ref: false })) {
          const result = await probe();
          if (!isSubscribed) return;
          liveness = result;
          listener();
        }
      };
      void poll();
      return () => {
        isSubscribed = false;
        unsubscribe();
      };
    },
    evaluate() {
      const result = acknowledged.evaluate();
      if (result.state !== "unknown" && liveness === "stopped")
        return missingResult(`no controller is running in zone ${zone}`);
      if (result.state !== "reached") return result;
      if (liveness === "running") return reachedResult(`${result.text}; its controller is running`);
      const isFinal = liveness === "unconfigured";
      const reason = isFinal
        ? "its SB is not configured (use --az or the config file)"
        : "no response from its SB";
      return { state: "unknown", text: `cannot check the controller of zone ${zone}: ${reason}`, isFinal };
    },
  };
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
    Port_Binding: { columns: ["logical_port", "gateway", "type"], where: [["logical_port", "==", port]] },
  });
  return createWaitCondition(`port ${port}`, [[icSb, south]], () => {
    const [row] = south.table("Port_Binding");
    if (row === undefined) return missingResult(`port ${port} not found in IC-SB`);
    // A transit router port has no gateway. The port counts as bound as soon as its IC-SB row exists, because
    // the row is created by the zone that contains the port's chassis.
    if (row.type === "transit-router-port")
      return reachedResult(`transit router port ${port} is registered in IC-SB`);
    return row.gateway === ""
      ? missingResult(`port ${port} is not bound to a gateway`)
      : reachedResult(`port ${port} is bound to gateway ${row.gateway}`);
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
