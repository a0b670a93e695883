/**
 * The cost of a change must not grow with the database size. The cost is measured as the number of work items
 * planned and the number of rows read. Rows read by watches are included.
 * `OVSDB_TEST_ROUTES` takes a comma-separated list of route counts. If it is set, the test prints the
 * measurements.
 */
import { describe, expect, it } from "vitest";
import { icNb } from "#core/schema/ic-nb";
import { nb } from "#core/schema/nb";
import { sb } from "#core/schema/sb";
import { joinCtlCommands } from "#test/harness/command-line";
import { SLOW_TEST_TIMEOUT_MS, WAIT_TIMEOUT_MS } from "#test/harness/wait";
import type { TestController } from "#test/harness/zones/zones";
import { startTwoZones, writeDatabase } from "#test/harness/zones/zones";

const ROUTE_COUNTS = (process.env.OVSDB_TEST_ROUTES ?? "100,2000").split(",").map(Number);

interface Cost {
  planned: number;
  rows: number;
  /** The rows read in each turn of the controller's event loop. */
  turns: readonly number[];
}

type TwoZones = Awaited<ReturnType<typeof startTwoZones>>;

interface ChangeKind {
  readonly name: string;
  readonly change: (deployment: TwoZones, round: number) => Promise<unknown>;
  /**
   * Set if the operation processes all routes. The value is "planned" if the operation plans every route, and
   * "read" if the operation reads only the prefix of every route.
   */
  readonly all?: "planned" | "read";
}

/** Returns the remote for a zone's NB or SB, so that the test can write changes as an external client. */
function remote(deployment: TwoZones, zone: string, database: "nb" | "sb"): string {
  return deployment.sandbox.azs.get(zone)?.[database] ?? "";
}

/**
 * Adds or deletes the routes numbered `from` to `to`, a few thousand at a time. The routes belong to a third
 * zone and are on ts1.
 */
async function writeRemoteRoutes({ az1 }: TwoZones, from: number, to: number, add = true): Promise<void> {
  const { replica } = az1.connections.icSb;
  const routes = replica.table("Route").index(["ip_prefix"]);
  const zoneRow = () => [...replica.table("Availability_Zone")].find(({ name }) => name === "az3");
  for (let start = from; start < to; start += 5000) {
    const transaction = replica.transaction();
    const availability_zone = zoneRow()?._uuid ?? transaction.insert("Availability_Zone", { name: "az3" });
    const route = { transit_switch: "ts1", availability_zone, nexthop: "169.254.100.3" };
    for (let i = start; i < Math.min(start + 5000, to); i++) {
      const ip_prefix = `${20 + (i >> 16)}.${(i >> 8) & 255}.${i & 255}.0/24`;
      const existing = routes.get(ip_prefix);
      if (add) transaction.insert("Route", { ...route, origin: "static", ip_prefix });
      else if (existing !== undefined) transaction.delete("Route", existing._uuid);
    }
    expect(await transaction.commit({ timeout: SLOW_TEST_TIMEOUT_MS })).toMatchObject({
      status: "committed",
    });
    await az1.waitUntil(() => zoneRow() !== undefined, AbortSignal.timeout(WAIT_TIMEOUT_MS));
  }
}

/**
 * Writes the rows that northd would create for a router port and its peer on ts2. northd is stopped because
 * it would take minutes with this many routes.
 */
function bindPort(deployment: TwoZones, round: number): Promise<void> {
  const { router } = names(round);
  return writeDatabase(sb, remote(deployment, "az1", "sb"), (transaction) => {
    const datapath = transaction.insert("Datapath_Binding", { tunnel_key: 9000 + round });
    const common = { datapath, type: "patch" };
    transaction.insert("Port_Binding", {
      ...common,
      logical_port: `ts2-${router}`,
      tunnel_key: 1,
      options: { peer: `${router}-ts2` },
    });
    transaction.insert("Port_Binding", {
      ...common,
      logical_port: `${router}-ts2`,
      tunnel_key: 2,
      options: { peer: `ts2-${router}` },
      mac: ["aa:aa:aa:aa:bb:01 169.254.101.9/24"],
    });
  });
}

function names(round: number) {
  return { router: `r${round}`, network: `10.77.${round}.1/24`, static: `172.16.${round}.0/24` };
}

const CHANGE_KINDS: readonly ChangeKind[] = [
  {
    name: "a route in ISB",
    change: (deployment, round) => writeRemoteRoutes(deployment, 200_000 + round, 200_001 + round),
  },
  {
    name: "a route in ISB removed",
    change: (deployment, round) => writeRemoteRoutes(deployment, 200_000 + round, 200_001 + round, false),
  },
  {
    name: "a static route",
    change: ({ nbctl }, round) => nbctl("az1", "lr-route-add", "lr1", names(round).static, "10.0.1.9"),
  },
  {
    name: "a static route removed",
    change: ({ nbctl }, round) => nbctl("az1", "lr-route-del", "lr1", names(round).static),
  },
  {
    name: "a learned route deleted",
    change: (deployment, round) =>
      writeDatabase(nb, remote(deployment, "az2", "nb"), (transaction, replica) => {
        const learned = [...replica.table("Logical_Router_Static_Route")];
        const victim = learned.filter((row) => row.external_ids.has("ic-learned-route"))[round];
        const [router] = replica.table("Logical_Router");
        if (victim === undefined || router === undefined) throw new Error("no learned route");
        transaction.mutate("Logical_Router", router._uuid, "static_routes", "delete", [victim._uuid]);
      }),
  },
  {
    name: "a connected network",
    change: ({ nbctl }, round) =>
      nbctl("az1", "lrp-add", "lr1", `lrp${round}`, "aa:aa:aa:aa:cc:01", names(round).network),
  },
  {
    name: "a gateway down",
    change: ({ sbctl }) => sbctl("az1", "set", "Chassis", "gw1", "other_config:is-interconn=false"),
  },
  {
    name: "a gateway up",
    change: ({ sbctl }) => sbctl("az1", "set", "Chassis", "gw1", "other_config:is-interconn=true"),
  },
  {
    name: "a transit switch",
    change: ({ sandbox }, round) =>
      writeDatabase(icNb, sandbox.icNb, (transaction) => {
        transaction.insert("Transit_Switch", { name: `other${round}` });
      }),
  },
  {
    name: "a port on another transit switch",
    change: async (deployment, round) => {
      const { router } = names(round);
      await deployment.nbctl(
        "az1",
        ...joinCtlCommands(
          `lr-add ${router}`,
          `lrp-add ${router} ${router}-ts2 aa:aa:aa:aa:bb:01 169.254.101.9/24`,
          `lsp-add ts2 ts2-${router}`,
          `lsp-set-type ts2-${router} router`,
          `lsp-set-options ts2-${router} router-port=${router}-ts2`,
        ),
      );
    },
  },
  { name: "the binding of that port", change: bindPort },
  {
    name: "a port that is on no transit switch",
    change: ({ nbctl }, round) => nbctl("az1", "lsp-add", "ls1", `vm${round}`),
  },
  {
    name: "an option that is northd's",
    change: ({ nbctl }, round) => nbctl("az2", "set", "NB_Global", ".", `options:northd-backoff=${round}`),
  },
  {
    name: "a prefix denied",
    all: "read",
    change: ({ nbctl }, round) =>
      nbctl("az2", "set", "NB_Global", ".", `options:ic-route-denylist=9.${round}.0.0/16`),
  },
  {
    name: "a filter set",
    all: "planned",
    change: ({ nbctl }) =>
      nbctl("az2", "set", "Logical_Router_Port", "lr1-ts1", "options:ic-route-deny-learn=9.0.0.0/8"),
  },
  {
    name: "a filter removed",
    all: "planned",
    change: ({ nbctl }) => nbctl("az2", "clear", "Logical_Router_Port", "lr1-ts1", "options"),
  },
];

async function measureCost(deployment: TwoZones, change: () => Promise<unknown>): Promise<Cost[]> {
  const zones = [deployment.az1, deployment.az2];
  const read = () =>
    zones.map((controller) => ({
      planned: controller.scheduler.counters.planned,
      rows: controller.view.reads.rows,
    }));
  const before = read();
  const end = new AbortController();
  const turns = zones.map((zone) => recordTurns(zone, end.signal));
  await change();
  // `settled` ends with a full pass that reads every row, so read the counters before that pass.
  await settleWithoutFullPass(zones);
  end.abort();
  return read().map(({ planned, rows }, i) => ({
    planned: planned - (before[i]?.planned ?? 0),
    rows: rows - (before[i]?.rows ?? 0),
    turns: turns[i] ?? [],
  }));
}

/** Appends the number of rows read in each turn to the returned list, until `signal` is aborted. */
function recordTurns(zone: TestController, signal: AbortSignal): number[] {
  const turns: number[] = [];
  let previous = zone.view.reads.rows;
  const record = () => {
    const { rows } = zone.view.reads;
    if (rows > previous) turns.push(rows - previous);
    previous = rows;
    return false;
  };
  zone.waitUntil(record, signal).catch(() => undefined);
  return turns;
}

async function settleWithoutFullPass(zones: readonly TestController[]): Promise<void> {
  for (let same = 0, before = ""; same < 3; ) {
    for (const zone of zones) {
      const names = ["nb", "sb", "icNb", "icSb"] as const;
      await Promise.all(
        names.map((name) => zone.connections[name].client.session.request("echo", [], { wait: true })),
      );
      await zone.waitUntil(() => zone.settled, AbortSignal.timeout(SLOW_TEST_TIMEOUT_MS));
    }
    const now = zones.map((zone) => `${zone.scheduler.counters.planned} ${zone.written.length}`).join();
    same = now === before && zones.every((zone) => zone.settled) ? same + 1 : 0;
    before = now;
  }
}

describe("the cost of a change", () => {
  it("does not depend on the database size", {
    timeout: SLOW_TEST_TIMEOUT_MS,
  }, async () => {
    const deployment = await startTwoZones();
    await deployment.sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
    await deployment.settled();
    for (const zone of ["az1", "az2"]) await deployment.sandbox.processes.get(`${zone}/northd`)?.stop();
    const costs = new Map<string, Cost[][]>(CHANGE_KINDS.map(({ name }) => [name, []]));
    for (const [round, size] of ROUTE_COUNTS.entries()) {
      await writeRemoteRoutes(deployment, ROUTE_COUNTS[round - 1] ?? 0, size);
      await settleWithoutFullPass([deployment.az1, deployment.az2]);
      for (const { name, change } of CHANGE_KINDS)
        costs.get(name)?.push(await measureCost(deployment, () => change(deployment, round)));
      await deployment.settled();
    }
    const table = CHANGE_KINDS.map(({ name }) => `${name}: ${JSON.stringify(costs.get(name))}`).join("\n");
    if (process.env.OVSDB_TEST_ROUTES !== undefined) console.log(table);
    // The number of turns depends on how the updates of four servers are batched. Each turn has a fixed cost, which
    // is taken from the smallest database, so that its growth would still be detected.
    const smallTurns = [...costs.values()].flatMap(([small = []]) => small.flatMap(({ turns }) => turns));
    const idleTurnRows = Math.min(...smallTurns);
    const countWork = (cost?: Cost) =>
      cost === undefined ? 0 : cost.rows - idleTurnRows * cost.turns.length;
    for (const { name, all } of CHANGE_KINDS) {
      const [small = []] = costs.get(name) ?? [];
      for (const [round, list] of (costs.get(name) ?? []).entries()) {
        for (const [i, cost] of list.entries()) {
          // When a port's route filter changes, each route on the port is processed once.
          const routes = all !== undefined && i === 1 ? (ROUTE_COUNTS[round] ?? 0) : 0;
          const text = `${name}, az${i + 1}, ${ROUTE_COUNTS[round]} routes\n${table}`;
          expect(cost.planned, text).toBeLessThanOrEqual(12 + (all === "planned" ? routes : 0));
          expect(cost.rows, text).toBeLessThanOrEqual(260 + 25 * routes);
          if (all === undefined) expect(countWork(cost), text).toBeLessThanOrEqual(countWork(small[i]) + 40);
        }
      }
    }
  });
});
