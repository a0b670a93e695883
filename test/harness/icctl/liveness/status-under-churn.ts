/** Runs `status` concurrently on a healthy deployment whose routes and cluster leaders keep changing. */
import { readFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import type { Cluster } from "ovsdb-client-ts/testing";
import { startCluster } from "ovsdb-client-ts/testing";
import { onTestFinished } from "vitest";
import { collectStatus } from "#commands/icctl/subcommands/status/collect";
import { joinCtlCommands } from "#test/harness/command-line";
import { getSchemaPath } from "#test/harness/faults/controller-under-test";
import { DaemonInstance } from "#test/harness/faults/daemon-instance";
import type { FaultDatabaseId, FaultZoneName } from "#test/harness/faults/fault-deployment";
import { FaultDeployment, ZONES } from "#test/harness/faults/fault-deployment";
import { OVN_IC_COMMAND } from "#test/harness/programs/ic-daemon";
import { WAIT_TIMEOUT_MS, waitUntil } from "#test/harness/wait";

export interface ChurnOptions {
  /** The total number of `status` runs. */
  readonly runs: number;
  /** The databases that are clustered. Their leaders change in turn. */
  readonly clustered: readonly FaultDatabaseId[];
  /** The number of runs between two leader changes. */
  readonly runsPerLeaderChange: number;
  /** The value of `--timeout`. Default: that of the command. */
  readonly timeoutSeconds?: number;
}

export interface ChurnResult {
  /** The output of each run that reported a finding or did not exit with 0. */
  readonly falseAlarms: string[];
  /** The output of each other run that could not check everything. */
  readonly unknown: string[];
  /** How often a controller lost its zone lock while the leader of its SB stayed the same. */
  readonly lostLocks: number;
  readonly routeChanges: number;
  readonly leaderChanges: number;
}

const CONCURRENT_RUNS = 10;
const ROUTES_PER_TRANSACTION = 10;
const CHURN_INTERVAL_MS = 50;
/** Long enough that a busy machine causes no elections. A transfer of leadership does not wait for it. */
const ELECTION_TIMER_MS = 10_000;

/** Starts the deployment, which stops when the test ends, and runs `status`. */
export async function runStatusUnderChurn({
  runs,
  clustered,
  runsPerLeaderChange,
  timeoutSeconds = 30,
}: ChurnOptions): Promise<ChurnResult> {
  const clusters = new Map(
    await Promise.all(clustered.map(async (id) => [id, await startTestCluster(id)] as const)),
  );
  const deployment = await FaultDeployment.start(
    new Map([...clusters].map(([id, { remotes }]) => [id, remotes])),
  );
  onTestFinished(() => deployment.stop(), WAIT_TIMEOUT_MS);
  const controllers = await connectZones(deployment);
  const options = {
    icNbDb: deployment.remote("ic.nb"),
    icSbDb: deployment.remote("ic.sb"),
    az: ZONES.map((zone) => `${zone},nb=${deployment.remotes(zone).nb},sb=${deployment.remotes(zone).sb}`),
    timeout: timeoutSeconds,
    failOn: "warning",
  } as const;
  await waitUntil(async () => (await collectStatus(options)).exitStatus === 0, "the zones are healthy");

  const countLostLocks = async () => {
    let count = 0;
    for (const [zone, { logFile }] of controllers) {
      const losses = readFileSync(logFile, "utf8").split("ovn-ic lock lost").length - 1;
      count += Math.max(0, losses - (await countElections(clusters.get(`${zone}.sb`))));
    }
    return count;
  };
  const outputs = { falseAlarms: [] as string[], unknown: [] as string[] };
  let [started, leaderChanges] = [0, 0];
  const runStatusRepeatedly = async () => {
    while (started < runs) {
      started++;
      const isLeaderChange = started % runsPerLeaderChange === 0;
      const cluster = isLeaderChange ? [...clusters.values()][leaderChanges % clusters.size] : undefined;
      if (isLeaderChange) leaderChanges++;
      const [{ shown, text, exitStatus, report }] = await Promise.all([
        collectStatus(options),
        cluster && transferLeadership(cluster),
      ]);
      const states = [shown.ic, ...shown.zones].map(({ state }) => state);
      const output = [text, ...report.findings.map((finding) => `${finding.code} ${finding.text}`)].join(
        "\n",
      );
      if (states.includes("failed") || states.includes("degraded")) outputs.falseAlarms.push(output);
      else if (states.includes("unknown")) outputs.unknown.push(output);
      else if (exitStatus !== 0) outputs.falseAlarms.push(output);
    }
  };
  const stop = new AbortController();
  const [changes] = await Promise.all([
    Promise.all(ZONES.map((zone) => churnRoutes(deployment, zone, stop.signal))),
    Promise.all(Array.from({ length: CONCURRENT_RUNS }, runStatusRepeatedly)).finally(() => stop.abort()),
  ]);
  const routeChanges = changes.reduce((sum, count) => sum + count);
  return { ...outputs, lostLocks: await countLostLocks(), routeChanges, leaderChanges };
}

async function startTestCluster(database: FaultDatabaseId): Promise<Cluster> {
  const cluster = await startCluster({ schema: getSchemaPath(database), electionTimer: ELECTION_TIMER_MS });
  onTestFinished(() => cluster.stop(), WAIT_TIMEOUT_MS);
  return cluster;
}

async function transferLeadership(cluster: Cluster): Promise<void> {
  await (await cluster.leader()).appctl("cluster/failure-test", "transfer-leadership");
}

/** Returns the number of elections since the cluster was created; 0 for a standalone database. */
async function countElections(cluster: Cluster | undefined): Promise<number> {
  if (cluster === undefined) return 0;
  const status = await (await cluster.leader()).appctl("cluster/status", cluster.database);
  return Number(/^Term: (\d+)/m.exec(status)?.[1]) - 1;
}

/** Starts a controller in each zone, and attaches one router per zone to a transit switch. */
async function connectZones(deployment: FaultDeployment): Promise<Map<FaultZoneName, DaemonInstance>> {
  const run = (
    program: "ovn-nbctl" | "ovn-sbctl" | "ovn-ic-nbctl",
    database: FaultDatabaseId,
    ...commands: string[]
  ) =>
    deployment.sandbox.run(program, [`--db=${deployment.remote(database)}`, ...joinCtlCommands(...commands)]);
  await run("ovn-ic-nbctl", "ic.nb", "ts-add ts1");
  const connect = async (zone: FaultZoneName, i: number) => {
    const n = i + 1;
    const controller = new DaemonInstance(deployment.remotes(zone), deployment.sandbox.dir, {
      command: OVN_IC_COMMAND,
    });
    onTestFinished(() => controller.kill());
    await run(
      "ovn-sbctl",
      `${zone}.sb`,
      `chassis-add gw${n} geneve 10.255.0.${n}`,
      `set Chassis gw${n} other_config:is-interconn=true`,
    );
    await waitUntil(
      async () => (await deployment.select(`${zone}.nb`, "Logical_Switch")).length > 0,
      "ts1 exists",
    );
    await run(
      "ovn-nbctl",
      `${zone}.nb`,
      "--wait=sb lr-add lr1",
      `lrp-add lr1 lr1-ls1 aa:aa:aa:aa:0${n}:01 10.0.${n}.1/24`,
      `lrp-add lr1 lr1-ts1 aa:aa:aa:aa:aa:0${n} 169.254.100.${n}/24`,
      `lrp-set-gateway-chassis lr1-ts1 gw${n}`,
      `lsp-add ts1 ts1-${zone}`,
      `lsp-set-type ts1-${zone} router`,
      `lsp-set-addresses ts1-${zone} router`,
      `lsp-set-options ts1-${zone} router-port=lr1-ts1`,
    );
    await run("ovn-sbctl", `${zone}.sb`, `lsp-bind cr-lr1-ts1 gw${n}`);
    return [zone, controller] as const;
  };
  return new Map(await Promise.all(ZONES.map(connect)));
}

/** Replaces a zone's oldest static routes with new ones until `signal` aborts. Returns the number of changes. */
async function churnRoutes(
  deployment: FaultDeployment,
  zone: FaultZoneName,
  signal: AbortSignal,
): Promise<number> {
  const n = ZONES.indexOf(zone) + 1;
  const listPrefixes = (round: number) =>
    Array.from(
      { length: ROUTES_PER_TRANSACTION },
      (_, i) => `10.${100 + n}.${(round + 256) % 256}.${16 * i}/28`,
    );
  let round = 0;
  for (; !signal.aborted; round++) {
    // A leader change can make a transaction run twice.
    const commands = joinCtlCommands(
      ...listPrefixes(round).map((prefix) => `--may-exist lr-route-add lr1 ${prefix} 10.0.${n}.9`),
      ...listPrefixes(round - 3).map((prefix) => `--if-exists lr-route-del lr1 ${prefix}`),
    );
    await deployment.sandbox.run("ovn-nbctl", [`--db=${deployment.remote(`${zone}.nb`)}`, "--", ...commands]);
    await delay(CHURN_INTERVAL_MS);
  }
  return ROUTES_PER_TRANSACTION * (round + Math.max(0, round - 3));
}
