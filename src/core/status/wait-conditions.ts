/**
 * What somebody can wait for: each goal follows just the rows that decide about it, and says at any time
 * whether it is reached, and what is missing.
 */
import type { OvsdbClient } from "ovsdb-client-ts";
import type { Schemas } from "../model/index.ts";
import { networkKey } from "../model/index.ts";
import { configLag } from "./config-lag.ts";

export interface WaitResult {
  /** `unknown`: a database that decides can't be read now. */
  readonly state: "reached" | "missing" | "unknown";
  /** What is, or what is missing, for people. */
  readonly text: string;
}

export interface WaitCondition {
  /** As whoever waits has asked for it. */
  readonly name: string;
  /** Calls a function whenever the judgement may be another one. Returns what ends that. */
  subscribe(listener: () => void): () => void;
  evaluate(): WaitResult;
}

const reachedResult = (text: string): WaitResult => ({ state: "reached", text });
const missingResult = (text: string): WaitResult => ({ state: "missing", text });

/** A replica of one of these databases, whichever it is. */
interface ObservableReplica {
  readonly complete: boolean;
  subscribe(listener: () => void): () => void;
  onStateChange(listener: () => void): () => void;
}

/** A goal about rows; without all of them nothing can be told. */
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
      return { state: "unknown", text: `${database}: ${session.lastError?.message ?? "no answer yet"}` };
    },
  };
}

type Client<D extends keyof Schemas> = OvsdbClient<Schemas[D]>;

export interface IcClients {
  readonly icNb: Client<"icNb">;
  readonly icSb: Client<"icSb">;
}

/**
 * A zone's controller has done what was asked of it, as far as sequence numbers tell: then it has seen all
 * changes of the northbound database up to now.
 */
export function zoneAcknowledgedCondition({ icNb, icSb }: IcClients, zone: string): WaitCondition {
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
      // Old schemas have no such numbers: registered is all that can be told.
      const asked = Number([...north.table("IC_NB_Global")][0]?.nb_ic_cfg ?? 0);
      const answered = Number([...south.table("IC_SB_Global")][0]?.nb_ic_cfg ?? 0);
      const seen = Number(row.nb_ic_cfg);
      if (configLag({ requested: asked, ackedByAll: answered, ackedByZone: seen }) > 0)
        return missingResult(`zone ${zone} was asked for ${asked}, and has acknowledged ${seen}`);
      return reachedResult(
        asked === 0 || seen < asked
          ? `zone ${zone} is registered, and was not asked for anything`
          : `zone ${zone} has acknowledged ${asked}`,
      );
    },
  );
}

/** A zone is no more: its controller has taken back all of it, or somebody else has. */
export function zoneRemovedCondition({ icSb }: IcClients, zone: string): WaitCondition {
  const south = icSb.replica({ Availability_Zone: { where: [["name", "==", zone]] } });
  return createWaitCondition(`${zone} gone`, [[icSb, south]], () =>
    south.table("Availability_Zone").size === 0
      ? reachedResult(`zone ${zone} is gone`)
      : missingResult(`zone ${zone} is still there`),
  );
}

/** A port on a transit switch or router is bound to a gateway. */
export function portBoundCondition({ icSb }: IcClients, port: string): WaitCondition {
  const south = icSb.replica({
    Port_Binding: { columns: ["logical_port", "gateway", "type"], where: [["logical_port", "==", port]] },
  });
  return createWaitCondition(`port ${port}`, [[icSb, south]], () => {
    const [row] = south.table("Port_Binding");
    if (row === undefined) return missingResult(`port ${port} is not known`);
    // No gateway is written there: a zone makes such a port known if it has the port's chassis.
    if (row.type === "transit-router-port")
      return reachedResult(`port ${port} of a transit router has been made by its zone`);
    return row.gateway === ""
      ? missingResult(`port ${port} is bound to no gateway`)
      : reachedResult(`port ${port} is at ${row.gateway}`);
  });
}

/** A router of a zone has a route to a network, learned or its own; without a router, any of them has. */
export function routePresentCondition(
  nb: Client<"nb">,
  prefix: string,
  zone: string,
  router: string | null,
): WaitCondition {
  const north = nb.replica({
    NB_Global: { columns: ["name"] },
    Logical_Router: { columns: ["name", "static_routes"] },
    Logical_Router_Static_Route: { columns: ["ip_prefix"] },
  });
  const network = networkKey(prefix);
  const where = router === null ? `zone ${zone}` : `router ${router} of zone ${zone}`;
  return createWaitCondition(`route ${prefix} in ${where}`, [[nb, north]], () => {
    const [own] = north.table("NB_Global");
    if (own?.name !== zone)
      return missingResult(`the database of zone ${zone} says that it is "${own?.name ?? ""}"`);
    const routers = [...north.table("Logical_Router")].filter(
      ({ name }) => router === null || name === router,
    );
    if (router !== null && routers.length === 0) return missingResult(`there is no ${where}`);
    const routes = north.table("Logical_Router_Static_Route");
    const found = routers.find(({ static_routes }) =>
      static_routes.some((uuid) => {
        const route = routes.get(uuid);
        return route !== undefined && networkKey(route.ip_prefix) === network;
      }),
    );
    return found === undefined
      ? missingResult(`no route to ${prefix} in ${where}`)
      : reachedResult(`router ${found.name} of zone ${zone} has ${prefix}`);
  });
}
