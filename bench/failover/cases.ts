/** The faults that the failover benchmark measures. */
import { setTimeout as delay } from "node:timers/promises";
import { joinCtlCommands } from "#test/harness/command-line";
import { getSelectedRows, insert, namedUuid } from "#test/harness/databases/transact";
import type { ChildDaemon } from "#test/harness/programs/process";
import { waitUntil } from "#test/harness/wait";
import type { Deployment } from "./deployment.ts";
import { ZONES } from "./deployment.ts";

const RECOVERY_TIMEOUT_MS = 30_000;
/**
 * The recovery timeout while a database is down. The timeout is short, because waiting longer does not help:
 * a controller that depends on that database cannot recover.
 */
const DATABASE_DOWN_TIMEOUT_MS = 3_000;
const INACTIVITY_PROBE_MS = 5_000;
const MAX_RECONNECT_BACKOFF_MS = 8_000;
const IC_SB_DOWNTIME_MS = 30_000;
const ROUTE_COUNT = 50_000;
/**
 * The transit switches that carry the routes of the bulk update. Each switch has its own router in each zone.
 */
const BULK_SWITCHES = Array.from({ length: 50 }, (_, n) => `bulk${n}`);
const BULK_NEXTHOP = "169.254.200.3";

/** The state at the start of a run: traffic flows through gw1a. */
interface FailoverRun {
  readonly deployment: Deployment;
  /** The active controller of az1. */
  readonly controller: ChildDaemon;
  /**
   * A number between 0 and 1 that increases in equal steps from run to run. Some outages depend on a periodic
   * timer. For those outages, this number selects the point in the timer's period at which the fault is
   * injected. With a fixed delay, every run would inject the fault at the same point.
   */
  readonly phase: number;
  readonly timeoutMs: number;
}

export interface FailoverCase {
  /** The name that selects this case with `--case`. */
  readonly name: string;
  readonly title: string;
  /** How long to wait for traffic to recover. */
  readonly timeoutMs: number;
  /**
   * Whether the controllers under test are measured concurrently. Set this for benchmark cases that spend
   * most of their time waiting.
   */
  readonly concurrent?: boolean;
  /**
   * Injects the fault. Returns the outage duration in milliseconds, or Infinity if traffic does not recover
   * before the timeout.
   */
  measure(run: FailoverRun): Promise<number>;
}

export const CASES: readonly FailoverCase[] = [
  {
    name: "power",
    title: "gateway loses power",
    timeoutMs: RECOVERY_TIMEOUT_MS,
    measure: ({ deployment, timeoutMs }) => deployment.measureFailover(timeoutMs),
  },
  {
    name: "ic-nb-down",
    title: "the same with IC-NB down",
    timeoutMs: DATABASE_DOWN_TIMEOUT_MS,
    measure: (run) => measureWithoutDatabase(run, "ic-nb"),
  },
  {
    name: "nb-down",
    title: "the same with the zone's NB down",
    timeoutMs: DATABASE_DOWN_TIMEOUT_MS,
    measure: (run) => measureWithoutDatabase(run, "az1/nb"),
  },
  {
    name: "controller-dies",
    title: "the active controller dies with the gateway",
    timeoutMs: RECOVERY_TIMEOUT_MS,
    measure: measureControllerLoss,
  },
  {
    name: "ic-sb-returns",
    title: "IC-SB returns after 30 to 38 s with a move pending",
    timeoutMs: RECOVERY_TIMEOUT_MS,
    concurrent: true,
    measure: measureIcSbReturn,
  },
  {
    name: "50th-move",
    title: "the 50th move within a minute",
    timeoutMs: RECOVERY_TIMEOUT_MS,
    measure: measureFiftiethMove,
  },
  {
    name: "routes",
    title: "while 50,000 routes are being learned",
    timeoutMs: RECOVERY_TIMEOUT_MS,
    measure: measureWhileLearning,
  },
];

async function measureWithoutDatabase(
  { deployment, timeoutMs }: FailoverRun,
  server: string,
): Promise<number> {
  await deployment.kill(server);
  await deployment.waitForSteadyTraffic();
  return deployment.measureFailover(timeoutMs);
}

async function measureControllerLoss({
  deployment,
  controller,
  phase,
  timeoutMs,
}: FailoverRun): Promise<number> {
  await deployment.startController("az1", "standby");
  await delay(phase * INACTIVITY_PROBE_MS);
  await deployment.waitForSteadyTraffic();
  // A stopped process keeps its connections open, so it holds its locks until the inactivity probe fails.
  controller.signal("SIGSTOP");
  return deployment.measureFailover(timeoutMs);
}

async function measureIcSbReturn({ deployment, phase, timeoutMs }: FailoverRun): Promise<number> {
  await deployment.kill("ic-sb");
  const downtime = delay(IC_SB_DOWNTIME_MS + phase * MAX_RECONNECT_BACKOFF_MS);
  await deployment.waitForSteadyTraffic();
  deployment.cutPower();
  await deployment.waitForGateway("az1", "gw1b");
  await downtime;
  await deployment.waitForGateway("az2", "gw1a", 0);
  await deployment.restart("ic-sb");
  return deployment.measureOutage(performance.now(), timeoutMs);
}

/**
 * Measures the outage caused by the last of 50 consecutive gateway changes. The first change occurs when gw1a
 * comes back up at the start of the run. The next 48 are triggered by changing the gateway priority.
 */
async function measureFiftiethMove({ deployment, timeoutMs }: FailoverRun): Promise<number> {
  const setPriority = (priority: number) =>
    deployment.nbctl("az1", `lrp-set-gateway-chassis lr1-ts1 gw1b ${priority}`);
  const start = performance.now();
  for (let moves = 1; moves < 49; moves += 2) {
    await setPriority(30);
    await deployment.waitForGateway("az2", "gw1b").finally(() => setPriority(10));
    await deployment.waitForGateway("az2", "gw1a");
  }
  // Inject the fault as soon as traffic is steady. The previous gateway change may have triggered a rate
  // limit. If the benchmark waited longer, that limit could expire and would not affect the result.
  await deployment.waitForSteadyTraffic();
  if (performance.now() - start > 58_000) throw new Error("49 moves took about a minute or longer");
  return deployment.measureFailover(timeoutMs);
}

/**
 * Measures a failover while the controllers of both zones are learning many routes. A third zone advertises
 * these routes in one transaction. To keep flow compilation out of the measurement, northd is stopped, and
 * the routes are learned by routers that do not carry the test traffic.
 */
async function measureWhileLearning({ deployment, phase, timeoutMs }: FailoverRun): Promise<number> {
  const countRoutes = () => Promise.all(ZONES.map((zone) => countLearnedRoutes(deployment, zone)));
  try {
    await attachRouters(deployment);
    for (const zone of ZONES) await deployment.kill(`${zone}/northd`);
    await deployment.waitForSteadyTraffic();
    await advertiseRoutes(deployment);
    // Wait until the IC-SB server has finished serializing the route update for its clients. That delay is
    // the same for every controller, so it is not measured.
    await deployment.databases.ping(["ic.sb"]);
    await delay(phase * 1000);
    if ((await countRoutes()).includes(ROUTE_COUNT)) throw new Error("routes were learned before the fault");
    const outage = await deployment.measureFailover(timeoutMs);
    await waitUntil(async () => !(await countRoutes()).includes(0), "both zones learn the routes");
    return outage;
  } finally {
    await deployment.endRun();
    await deployment.databases.transact("ic.sb", [
      { op: "delete", table: "Route", where: [["nexthop", "==", BULK_NEXTHOP]] },
      { op: "delete", table: "Availability_Zone", where: [["name", "==", "az3"]] },
    ]);
    const clear = BULK_SWITCHES.map((name) => `--if-exists clear Logical_Router lr-${name} static_routes`);
    for (const zone of ZONES) await deployment.nbctl(zone, ...clear);
  }
}

/** Attaches a router to each transit switch in `BULK_SWITCHES`, unless an earlier run has already done so. */
async function attachRouters(deployment: Deployment): Promise<void> {
  const run = (program: "ovn-ic-nbctl" | "ovn-ic-sbctl", line: (name: string) => string) =>
    deployment.sandbox.run(program, joinCtlCommands(...BULK_SWITCHES.map(line)));
  await run("ovn-ic-nbctl", (name) => `--may-exist ts-add ${name}`);
  for (const [index, zone] of ZONES.entries()) {
    await deployment.nbctl(zone, ...BULK_SWITCHES.map((name) => `wait-until Logical_Switch ${name}`));
    const attach = (name: string) => [
      `--may-exist lr-add lr-${name}`,
      `--may-exist lrp-add lr-${name} lrp-${name} aa:aa:aa:aa:bb:0${index + 1} 169.254.200.${index + 1}/24`,
      `--may-exist lsp-add ${name} ${name}-${zone}`,
      `set Logical_Switch_Port ${name}-${zone} type=router addresses=router options:router-port=lrp-${name}`,
    ];
    await deployment.nbctl(zone, ...BULK_SWITCHES.flatMap(attach));
    await run("ovn-ic-sbctl", (name) => `wait-until Port_Binding ${name}-${zone}`);
  }
}

async function advertiseRoutes(deployment: Deployment): Promise<void> {
  const routes = Array.from({ length: ROUTE_COUNT }, (_, n) => ({
    op: "insert",
    table: "Route",
    row: {
      availability_zone: namedUuid("az3"),
      transit_switch: `bulk${n % BULK_SWITCHES.length}`,
      ip_prefix: `172.16.${n >> 8}.${n & 255}/32`,
      nexthop: BULK_NEXTHOP,
      origin: "static",
    },
  }));
  await deployment.databases.transact("ic.sb", [
    insert("Availability_Zone", "az3", { name: "az3" }),
    ...routes,
  ]);
}

async function countLearnedRoutes(deployment: Deployment, zone: string): Promise<number> {
  const where = [["nexthop", "==", BULK_NEXTHOP]];
  const select = { op: "select", table: "Logical_Router_Static_Route", where, columns: ["_uuid"] };
  const [result] = await deployment.databases.transact(`${zone}.nb`, [select]);
  return getSelectedRows(result).length;
}
