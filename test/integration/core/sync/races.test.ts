/** Concurrent controllers must never assign the same tunnel key twice, and must converge in a single run. */

import { execFileSync } from "node:child_process";
import { describe, expect, it, onTestFinished } from "vitest";
import { startRelay } from "#client/test/fixtures/index";
import { icNb } from "#core/schema/ic-nb";
import { icSb } from "#core/schema/ic-sb";
import type { WorkItem, WorkItemProblem } from "#core/sync/plan/index";
import { getInitialPortKey } from "#core/sync/plan/index";
import type { Sandbox } from "#sandbox/index";
import type { LoggedTransaction } from "#test/harness/databases/transaction-log";
import { followTransactionLog } from "#test/harness/databases/transaction-log";
import { writeNewestSchemas } from "#test/harness/schemas/newest";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import {
  addRouter,
  attachToSwitch,
  createTestController,
  settle,
  startTestSandbox,
  syncOnce,
  writeDatabase,
} from "#test/harness/zones/zones";

const ZONES = ["az1", "az2", "az3", "az4", "az5"];
const SWITCHES = Array.from({ length: 10 }, (_, i) => `ts${i + 1}`);

/** Replays the writes to a table. After each transaction, checks that no two rows share a value. */
function checkUnique(
  log: readonly LoggedTransaction[],
  table: string,
  read: (row: Record<string, unknown>) => string,
): number {
  const rows = new Map<string, Record<string, unknown>>();
  for (const transaction of log) {
    for (const [uuid, row] of Object.entries(transaction[table] ?? {})) {
      if (row === null) rows.delete(uuid);
      else rows.set(uuid, { ...rows.get(uuid), ...row });
    }
    const values = [...rows.values()].map(read);
    expect(new Set(values).size, `${table}: ${values.join(", ")}`).toBe(values.length);
  }
  return rows.size;
}

function addSwitches(sandbox: Sandbox, names: readonly string[]): Promise<void> {
  return writeDatabase(icNb, sandbox.icNb, (transaction) => {
    for (const name of names) transaction.insert("Transit_Switch", { name });
  });
}

const schemas: [string, () => { schemas?: string }][] = [
  ["the installed schemas", () => ({})],
  ["the newest schemas", () => ({ schemas: writeNewestSchemas() })],
];

describe.each(schemas)("controllers that start at once, with %s", (_, options) => {
  it("agree on one key for each switch and port", { timeout: 4 * WAIT_TIMEOUT_MS }, async () => {
    const sandbox = await startTestSandbox({ azs: ZONES, ...options() });
    const log = followTransactionLog(sandbox.icSb);
    await addSwitches(sandbox, SWITCHES);
    await Promise.all(ZONES.map((zone, i) => addRouter(sandbox, zone, i + 1)));
    const controllers = ZONES.map((zone) => createTestController(sandbox, zone));
    for (const controller of controllers) controller.start();
    await settle(sandbox, ...controllers);
    await Promise.all(
      ZONES.map(async (zone, i) => {
        for (const name of ["ts1", "ts2", "ts3"]) await attachToSwitch(sandbox, zone, i + 1, name);
      }),
    );
    await settle(sandbox, ...controllers);

    // Delete all bindings and stop the leader, so that the remaining controllers allocate tunnel keys at the
    // same time.
    await writeDatabase(icSb, sandbox.icSb, (transaction, replica) => {
      for (const row of replica.table("Datapath_Binding")) transaction.delete("Datapath_Binding", row._uuid);
      for (const row of replica.table("Port_Binding")) transaction.delete("Port_Binding", row._uuid);
    });
    const leader = controllers.find((controller) => controller.view.leader);
    await leader?.close();
    const others = controllers.filter((controller) => controller !== leader);
    await settle(sandbox, ...others);
    expect(others.some((controller) => controller.view.leader)).toBe(true);

    const written = log();
    const text = (row: Record<string, unknown>, ...columns: string[]) =>
      JSON.stringify(columns.map((column) => row[column]));
    expect(checkUnique(written, "Datapath_Binding", (row) => text(row, "transit_switch"))).toBe(10);
    checkUnique(written, "Datapath_Binding", (row) => text(row, "tunnel_key"));
    const ports = checkUnique(written, "Port_Binding", (row) => text(row, "logical_port"));
    checkUnique(written, "Port_Binding", (row) => text(row, "transit_switch", "tunnel_key"));
    expect(ports).toBeGreaterThanOrEqual(12);
    for (const controller of others) expect(controller.scheduler.problems).toEqual([]);
  });
});

it.each(["the server", "a relay"])(
  "a zone that reads from %s keeps retrying lost tunnel key races without blocking other work",
  async (feed) => {
    const sandbox = await startTestSandbox({ azs: ["az1"] });
    await Promise.all([addSwitches(sandbox, ["ts1", "ts2"]), addRouter(sandbox, "az1", 1)]);
    await syncOnce(sandbox, "az1");
    for (const name of ["ts1", "ts2"]) await attachToSwitch(sandbox, "az1", 1, name);
    const other = (await sandbox.run("ovn-ic-sbctl", ["create", "Availability_Zone", "name=az2"])).trim();
    const relay = await startRelay({ of: { database: icSb.name, remote: sandbox.icSb } });
    onTestFinished(() => relay.stop());
    const initialKey = getInitialPortKey("ts1", "ts1-az1");
    let taken = 0;
    /**
     * Takes the tunnel key that the port would get on ts1 just before the controller sends its transaction, so that the
     * controller's replica is stale. This is repeated at least ten times, and continues until the port on ts2
     * exists.
     */
    const beFaster = ({ reconciler, key }: WorkItem) => {
      const isRace = reconciler.name === "port-bindings" && key === "ts1-az1";
      if (!isRace || (taken >= 10 && az1.view.icSbIndexes.portByName.has("ts2-az1"))) return;
      const port = { logical_port: `other${taken}`, transit_switch: "ts1", tunnel_key: initialKey + taken++ };
      const row = { ...port, availability_zone: ["uuid", other] };
      const insert = JSON.stringify([icSb.name, { op: "insert", table: "Port_Binding", row }]);
      execFileSync("ovsdb-client", ["transact", sandbox.icSb, insert]);
    };
    const problems: WorkItemProblem[] = [];
    const az1 = createTestController(sandbox, "az1", {
      observers: [{ afterPlan: beFaster }],
      onProblem: (problem) => problems.push(problem),
      readFrom: feed === "a relay" ? { icSb: relay.remote } : {},
    });
    az1.start();
    // Wait for the same condition as `ovn-icctl sync`.
    await az1.waitUntil(() => az1.settled || az1.stuck, AbortSignal.timeout(WAIT_TIMEOUT_MS));
    expect(problems.map(({ text }) => text)).toEqual([]);
    expect(taken).toBeGreaterThanOrEqual(10);
    expect(az1.view.icSbIndexes.portByName.get("ts1-az1")?.tunnel_key).toBe(initialKey + taken);
  },
);

it("repairs duplicates written by an older controller", {
  timeout: 2 * WAIT_TIMEOUT_MS,
}, async () => {
  const sandbox = await startTestSandbox({ azs: ["az1", "az2"], schemas: writeNewestSchemas() });
  const [az1, az2] = [createTestController(sandbox, "az1"), createTestController(sandbox, "az2")];
  az1.start();
  az2.start();
  for (const [round, name] of SWITCHES.entries()) {
    // These schemas allow one switch to have two Datapath_Binding rows. They also allow two switches to have
    // the same tunnel key. The rows are created with distinct keys, because duplicate keys are allowed only
    // after the rows refer to an IC-NB switch.
    const key = 16711682 + round;
    await Promise.all([
      addSwitches(sandbox, [name]),
      writeDatabase(icSb, sandbox.icSb, (transaction) => {
        transaction.insert("Datapath_Binding", { transit_switch: name, tunnel_key: key });
        if (round % 2 === 0)
          transaction.insert("Datapath_Binding", { transit_switch: name, tunnel_key: key + 1000 });
      }),
    ]);
  }
  await settle(sandbox, az1, az2);
  const datapaths = [...az1.view.icSb.Datapath_Binding];
  expect(datapaths.map((row) => row.transit_switch).sort()).toEqual([...SWITCHES].sort());
  expect(new Set(datapaths.map((row) => row.tunnel_key)).size).toBe(SWITCHES.length);
  for (const zone of [az1, az2]) {
    for (const { transit_switch: name, tunnel_key: key } of datapaths) {
      const rows = [...zone.view.nbIndexes.switchByTransitSwitch.find(name)];
      expect(rows.map((row) => row.other_config.get("requested-tnl-key"))).toEqual([String(key)]);
    }
  }
});
