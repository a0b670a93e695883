/** The database changes that the benchmark makes after a controller has converged. */
import type { Transaction } from "ovsdb-client-ts";
import { commit } from "./databases.ts";
import type { Dataset } from "./dataset.ts";
import {
  countAdvertisableRoutes,
  countLearnableRoutes,
  FILTERED_PREFIX,
  makeUuid,
  routeRow,
} from "./dataset.ts";
import type { BenchSession, BenchStep } from "./session.ts";

/** Large datasets get fewer repetitions, because OVN's ovn-ic takes seconds per change. */
const getRepeatCount = ({ routes }: Dataset) => (routes > 20_000 ? 5 : 10);
const BURST_SIZE = 1000;

/** Makes a change, and returns the time from the commit request until the change takes effect. */
async function timeChange(
  session: BenchSession,
  change: () => Promise<unknown>,
  effect: () => Promise<number>,
) {
  const reached = effect();
  // Avoid an unhandled rejection. The error is thrown when the promise is awaited below.
  reached.catch(() => {});
  const begin = performance.now();
  await change();
  const value = (await Promise.race([reached, session.running.ended])) - begin;
  await session.running.waitUntilIdle();
  return value;
}

/** Measures the latency and CPU time of one change. */
async function measureOnce(
  session: BenchSession,
  metric: string,
  change: () => Promise<unknown>,
  effect: () => Promise<number>,
): Promise<void> {
  const before = session.running.cpu;
  session.sample(metric, await timeChange(session, change, effect));
  session.sample(`${metric}, CPU`, session.running.cpu - before);
}

/** Measures the latency and CPU time of repeated changes. */
async function measureRepeatedly(
  session: BenchSession,
  metric: string,
  once: (n: number) => Promise<number>,
): Promise<void> {
  const before = session.running.cpu;
  const count = getRepeatCount(session.dataset);
  for (let n = 0; n < count; n++) session.sample(metric, await once(n));
  session.sample(`${metric}, CPU`, (session.running.cpu - before) / count);
}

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

/** Removes and restores the gateway of the remote ports. */
const gateway: BenchStep = async (session) => {
  const { dataset, clients, watches, limit } = session;
  const { icSb } = clients;
  const remote = dataset.switches * dataset.otherZones * dataset.portsPerZone;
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
    () => {
      const transaction = icSb.transaction();
      const name = "gateway-other0";
      const encap = { gateway_name: name, type: "geneve", ip: "10.255.0.0" };
      const encaps = [transaction.insert("Encap", encap as never)];
      const row = { name, availability_zone: makeUuid("zone", 0), hostname: name, encaps };
      transaction.insert("Gateway", row as never, { uuid: makeUuid("gateway", 0) });
      return commit(transaction);
    },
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
  await session.running.waitUntilIdle();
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
  warm: warmStart,
} as const satisfies Record<string, BenchStep>;

export type StepName = keyof typeof STEPS;
