/** The database changes that the benchmark makes after a controller has converged. */
import type { Transaction } from "ovsdb-client-ts";
import { CLOUD_STEPS } from "./cloud-steps.ts";
import { commit } from "./databases.ts";
import type { Dataset } from "./dataset.ts";
import {
  countAdvertisableRoutes,
  countLearnableRoutes,
  countRemotePorts,
  FILTERED_PREFIX,
  makeUuid,
  routeRow,
} from "./dataset.ts";
import {
  getRepeatCount,
  measureOnce,
  measureRepeatedly,
  timeChange,
  withRowCounter,
} from "./measure-change.ts";
import type { BenchStep } from "./session.ts";

const BURST_SIZE = 1000;

/**
 * Returns the n-th additional route. The route is placed on a transit switch where the zone will learn it.
 */
function addedRoute(dataset: Dataset, n: number): { uuid: string; row: Record<string, unknown> } {
  const number =
    dataset.routes + Math.floor(n / dataset.attached) * dataset.switches + (n % dataset.attached);
  return { uuid: makeUuid("route", number), row: routeRow(dataset, number) };
}

function insertRoutes(transaction: Transaction, dataset: Dataset, from: number, count: number): Transaction {
  for (let n = from; n < from + count; n++) {
    const { uuid, row } = addedRoute(dataset, n);
    transaction.insert("Route", row as never, { uuid });
  }
  return transaction;
}

function deleteRoute(transaction: Transaction, dataset: Dataset, n: number): Transaction {
  transaction.delete("Route", addedRoute(dataset, n).uuid);
  return transaction;
}

const oneRoute: BenchStep = async (session) => {
  const { dataset, clients, watches, limit } = session;
  const learned = countLearnableRoutes(dataset);
  const { icSb } = clients;
  await session.running.probe?.report();
  await measureRepeatedly(session, "add a route", (n) =>
    timeChange(
      session,
      () => commit(insertRoutes(icSb.transaction(), dataset, n, 1)),
      () => watches.learned.waitForCount(learned + n + 1, limit),
    ),
  );
  const report = await session.running.probe?.report();
  for (const reaction of report?.reactions ?? [])
    session.sample("add a route, time in the controller", reaction);
  await measureRepeatedly(session, "delete a route", (n) =>
    timeChange(
      session,
      () => commit(deleteRoute(icSb.transaction(), dataset, n)),
      () => watches.learned.waitForCount(learned + getRepeatCount(dataset) - n - 1, limit),
    ),
  );
};

const oneNetwork: BenchStep = async (session) => {
  const { dataset, clients, watches, limit } = session;
  await measureRepeatedly(session, "advertise a network", (n) =>
    timeChange(
      session,
      () => {
        const transaction = clients.nb.transaction();
        const port = makeUuid("addedPort", n);
        const row = { name: `added${n}`, mac: "0a:00:00:00:00:01", networks: [`192.168.255.${n}/32`] };
        transaction.insert("Logical_Router_Port", row as never, { uuid: port });
        const router = makeUuid("lr", n % dataset.attached);
        transaction.mutate("Logical_Router", router, "ports", "insert", [port]);
        return commit(transaction);
      },
      () => watches.advertised.waitForCount(countAdvertisableRoutes(dataset) + n + 1, limit),
    ),
  );
};

/** Adds and removes a deny list that filters every tenth route. */
const filter: BenchStep = async (session) => {
  const { dataset, clients, watches, limit } = session;
  const learned = countLearnableRoutes(dataset);
  const tenth = Array.from({ length: dataset.routes }, (_, n) => n).filter(
    (n) => n % 10 === 0 && n % dataset.switches < dataset.attached,
  ).length;
  const set = (list: string) => {
    const transaction = clients.nb.transaction();
    const global = makeUuid("global", 0);
    transaction.setKey("NB_Global", global, "options", "ic-route-denylist", list);
    // Before OVN 24.09, the deny list option was named `ic-route-blacklist`.
    transaction.setKey("NB_Global", global, "options", "ic-route-blacklist", list);
    return commit(transaction);
  };
  await measureOnce(
    session,
    "filter 10% of the routes",
    () => set(FILTERED_PREFIX),
    () => watches.learned.waitForCount(learned - tenth, limit),
  );
  await measureOnce(
    session,
    "remove the filter",
    () => set(""),
    () => watches.learned.waitForCount(learned, limit),
  );
};

const bursts: BenchStep = async (session) => {
  const { dataset, clients, watches, limit } = session;
  const learned = countLearnableRoutes(dataset);
  const { icSb } = clients;
  await measureOnce(
    session,
    `${BURST_SIZE} routes in one transaction`,
    () => commit(insertRoutes(icSb.transaction(), dataset, 0, BURST_SIZE)),
    () => watches.learned.waitForCount(learned + BURST_SIZE, limit),
  );
  await measureOnce(
    session,
    `${BURST_SIZE} routes deleted in ${BURST_SIZE} transactions`,
    () =>
      Promise.all(
        Array.from({ length: BURST_SIZE }, (_, n) => commit(deleteRoute(icSb.transaction(), dataset, n))),
      ),
    () => watches.learned.waitForCount(learned, limit),
  );
};

/** Adds a gateway to the first remote zone. */
function insertGateway(transaction: Transaction, name: string, ip: string): Transaction {
  const encaps = [transaction.insert("Encap", { gateway_name: name, type: "geneve", ip } as never)];
  const row = { name, availability_zone: makeUuid("zone", 0), hostname: name, encaps };
  transaction.insert("Gateway", row as never);
  return transaction;
}

/** Moves all ports of the first remote zone to a second gateway, as that zone's controller does in a failover. */
const failover: BenchStep = async (session) => {
  const { dataset, clients, watches, limit } = session;
  const { sb, icSb } = clients;
  const gateway = "standby-other0";
  await timeChange(
    session,
    () => commit(insertGateway(icSb.transaction(), gateway, "10.253.0.1")),
    () => watches.remoteChassis.waitForCount(dataset.otherZones + 1, limit),
  );
  const [chassis] = await sb.select("Chassis", { where: [["name", "==", gateway]], columns: ["_uuid"] });
  await withRowCounter(sb, "Port_Binding", [["chassis", "==", String(chassis?._uuid)]], (moved) =>
    measureOnce(
      session,
      "remote ports fail over",
      () => {
        const transaction = icSb.transaction();
        const where = [["gateway", "==", "gateway-other0"]];
        transaction.operation({ op: "update", table: "Port_Binding", where, row: { gateway } } as never);
        return commit(transaction);
      },
      () => moved.waitForCount(dataset.switches * dataset.portsPerZone, limit),
    ),
  );
};

/** Removes and restores the gateway of the remote ports. */
const gateway: BenchStep = async (session) => {
  const { dataset, clients, watches, limit } = session;
  const { icSb } = clients;
  const remote = countRemotePorts(dataset);
  await measureOnce(
    session,
    "gateway down",
    () => {
      const transaction = icSb.transaction();
      transaction.delete("Gateway", makeUuid("gateway", 0));
      return commit(transaction);
    },
    () => watches.remoteChassis.waitForCount(dataset.otherZones - 1, limit),
  );
  await measureOnce(
    session,
    "gateway up",
    () => commit(insertGateway(icSb.transaction(), "gateway-other0", "10.255.0.0")),
    () => watches.bound.waitForCount(dataset.attached + remote, limit),
  );
};

/**
 * Restarts the controller after the databases have converged. A few routes are added while the controller is
 * stopped. The restart is complete when the controller has learned these routes. The routes are spread across
 * the transit switches, because this project's controller starts learning routes before it has read the
 * routes of every switch.
 */
const warmStart: BenchStep = async (session) => {
  const { dataset, clients, watches, limit } = session;
  const learned = countLearnableRoutes(dataset);
  const tenths = Array.from({ length: 10 }, (_, i) => Math.ceil(((i + 1) * dataset.attached) / 10) - 1);
  const marks = [...new Set(tenths)].map((n) => dataset.attached * 1000 + n);
  await session.running.stop();
  await commit(marks.reduce((all, n) => insertRoutes(all, dataset, n, 1), clients.icSb.transaction()));
  const begin = performance.now();
  session.start();
  const reached = Promise.race([
    watches.learned.waitForCount(learned + marks.length, limit),
    session.running.ended,
  ]);
  session.sample("warm restart", (await reached) - begin);
  await session.waitUntilIdle();
  session.sample("warm restart, CPU", session.running.cpu);
  session.sample("warm restart, peak memory", session.running.memory.peak, "MiB");
  await timeChange(
    session,
    () => commit(marks.reduce((all, n) => deleteRoute(all, dataset, n), clients.icSb.transaction())),
    () => watches.learned.waitForCount(learned, limit),
  );
};

/** The benchmark steps, keyed by the name used on the command line. */
export const STEPS = {
  route: oneRoute,
  network: oneNetwork,
  filter,
  bursts,
  gateway,
  failover,
  warm: warmStart,
  ...CLOUD_STEPS,
} as const satisfies Record<string, BenchStep>;

export type StepName = keyof typeof STEPS;
