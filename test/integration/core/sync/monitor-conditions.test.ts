/** Controllers monitor only the rows they need, regardless of database size. */
import { describe, expect, it, vi } from "vitest";
import { icSb } from "#core/schema/ic-sb";
import { nb } from "#core/schema/nb";
import { sb } from "#core/schema/sb";
import { countTransactions, followTransactionLog } from "#test/harness/databases/transaction-log";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import { listRejectionReasons } from "#test/harness/zones/fake-remote-zone";
import type { TestController } from "#test/harness/zones/zones";
import {
  attachToSwitch,
  listLearnedRoutes,
  selectRows,
  settle,
  startTwoZones,
  syncOnce,
  writeDatabase,
} from "#test/harness/zones/zones";

type TwoZones = Awaited<ReturnType<typeof startTwoZones>>;

function listPortNames(zone: TestController, database: "nb" | "sb"): string[] {
  const { nb, sb } = zone.connections;
  const ports =
    database === "nb"
      ? [...nb.replica.table("Logical_Switch_Port")].map((port) => port.name)
      : [...sb.replica.table("Port_Binding")].map((port) => port.logical_port);
  return ports.sort();
}

const UNRELATED_PORT_COUNT = 20_000;

/** Creates VM ports as northd would. */
async function addUnrelatedPorts({ sandbox }: TwoZones): Promise<void> {
  await sandbox.processes.get("az1/northd")?.stop();
  const az1 = sandbox.azs.get("az1");
  if (az1 === undefined) throw new Error("no zone az1");
  await writeDatabase(nb, az1.nb, (transaction) => {
    const ports = Array.from({ length: UNRELATED_PORT_COUNT }, (_, i) =>
      transaction.insert("Logical_Switch_Port", { name: `vm${i}` }),
    );
    transaction.insert("Logical_Switch", { name: "many", ports });
    for (let i = 0; i < 100; i++)
      transaction.insert("Load_Balancer", { name: `lb${i}`, vips: { [`172.16.0.${i}:80`]: "10.0.0.1:80" } });
    for (let i = 0; i < 100; i++) transaction.insert("Address_Set", { name: `as${i}` });
  });
  await writeDatabase(sb, az1.sb, (transaction) => {
    const datapath = transaction.insert("Datapath_Binding", { tunnel_key: 9999 });
    for (let i = 0; i < UNRELATED_PORT_COUNT; i++)
      transaction.insert("Port_Binding", { logical_port: `vm${i}`, datapath, tunnel_key: i + 1 });
  });
}

/** Adds routes that a third zone advertises on a transit switch. */
function addRoutes({ sandbox }: TwoZones, transitSwitch: string, count: number): Promise<void> {
  return writeDatabase(icSb, sandbox.icSb, (transaction, replica) => {
    const az3 = [...replica.table("Availability_Zone")].find(({ name }) => name === "az3");
    const availability_zone = az3?._uuid ?? transaction.insert("Availability_Zone", { name: "az3" });
    for (let i = 0; i < count; i++)
      transaction.insert("Route", {
        transit_switch: transitSwitch,
        availability_zone,
        ip_prefix: `172.${transitSwitch === "ts1" ? 18 : 19}.${i >> 8}.${i & 255}/32`,
        nexthop: `169.254.${transitSwitch === "ts1" ? 100 : 101}.3`,
        origin: "static",
      });
  });
}

const TS1_PORTS = ["ts1-az1", "ts1-az2"];
/** Router-type ports are monitored on every switch. */
const MONITORED_PORTS = ["ls1-lr1", ...TS1_PORTS];

describe("a controller", { timeout: 3 * WAIT_TIMEOUT_MS }, () => {
  it("monitors the ports of transit switches and routers, but not thousands of VM ports", async () => {
    const deployment = await startTwoZones();
    const { sandbox, az1, settled } = deployment;
    const bindings = [...MONITORED_PORTS, "cr-lr1-ts1", "lr1-ts1", "lr1-ls1"].filter((name) =>
      listPortNames(az1, "sb").includes(name),
    );
    await addUnrelatedPorts(deployment);
    await settled();
    expect(listPortNames(az1, "nb")).toEqual(MONITORED_PORTS);
    expect(listPortNames(az1, "sb")).toEqual(bindings.sort());
    expect(bindings).toContain("lr1-ts1");
    expect([...az1.connections.nb.replica.table("Load_Balancer")]).toEqual([]);
    expect([...az1.connections.nb.replica.table("Address_Set")]).toEqual([]);
    expect([...az1.connections.nb.replica.table("Logical_Switch")].map(({ name }) => name)).toContain("many");
    await az1.close();

    const before = countTransactions(sandbox);
    expect(await syncOnce(sandbox, "az1")).toEqual([]);
    expect(countTransactions(sandbox)).toEqual(before);
  });

  it("monitors all load balancers if its routers use hundreds", async () => {
    const { sandbox, az1, settled } = await startTwoZones();
    await writeDatabase(nb, sandbox.azs.get("az1")?.nb ?? "", (transaction) => {
      const [, ...load_balancer] = Array.from({ length: 600 }, () => transaction.insert("Load_Balancer", {}));
      for (const { _uuid } of az1.view.nb.Logical_Router)
        transaction.update("Logical_Router", _uuid, { load_balancer });
    });
    await settled();
    expect(az1.view.nb.Load_Balancer.size).toBe(600);
  });

  it("writes nothing until the rows for hundreds of names have loaded", async () => {
    const deployment = await startTwoZones();
    const { sandbox, az1, settled } = deployment;
    const ports = Array.from({ length: 450 }, (_, n) => `ts1-az3-${n}`);
    await writeDatabase(icSb, sandbox.icSb, (transaction) => {
      const availability_zone = transaction.insert("Availability_Zone", { name: "az3" });
      for (const [n, logical_port] of ports.entries())
        transaction.insert("Port_Binding", {
          logical_port,
          transit_switch: "ts1",
          availability_zone,
          tunnel_key: 1000 + n,
          address: `aa:bb:cc:00:${(n >> 8).toString(16)}:${(n & 255).toString(16)} 169.254.100.9/24`,
        });
    });
    await settled();
    expect(listPortNames(az1, "nb")).toEqual([...MONITORED_PORTS, ...ports].sort());
    await az1.close();
    const before = countTransactions(sandbox);
    expect(await syncOnce(sandbox, "az1")).toEqual([]);
    expect(countTransactions(sandbox)).toEqual(before);
  });

  it("monitors its own routes and those of attached transit switches", async () => {
    const deployment = await startTwoZones();
    const { sandbox, az1, az2, settled, nbctl } = deployment;
    const routes = (zone: TestController) =>
      [...zone.connections.icSb.replica.table("Route")].map((route) => route.transit_switch);
    await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
    await addRoutes(deployment, "ts1", 50);
    await addRoutes(deployment, "ts2", 1000);
    await settled();
    expect(new Set(routes(az1))).toEqual(new Set(["ts1"]));
    expect(await listLearnedRoutes(sandbox, "az1")).toHaveLength(51);

    // When the zone attaches its first port to ts2, the controller loads all routes on ts2. The controller
    // must not delete any route while loading them, even temporarily.
    const [nbLog, icSbLog] = [sandbox.azs.get("az1")?.nb ?? "", sandbox.icSb].map(followTransactionLog);
    const rowsOf = (log: typeof nbLog, table: string) =>
      (log?.() ?? []).flatMap((transaction) => Object.values(transaction[table] ?? {}));
    const deleted = (log: typeof nbLog, table: string) => rowsOf(log, table).filter((row) => row === null);
    await attachToSwitch(sandbox, "az1", 1, "ts2");
    await settled();
    expect(new Set(routes(az1))).toEqual(new Set(["ts1", "ts2"]));
    expect(new Set(routes(az2))).toEqual(new Set(["ts1"]));
    expect(await listLearnedRoutes(sandbox, "az1")).toHaveLength(1051);
    expect(deleted(nbLog, "Logical_Router_Static_Route")).toEqual([]);
    expect(deleted(icSbLog, "Route")).toEqual([]);
    expect(rowsOf(nbLog, "Logical_Router_Static_Route")).toHaveLength(1000);

    await nbctl("az1", "lrp-del", "lr1-ts2", "--", "lsp-del", "ts2-az1");
    await settled();
    expect(new Set(routes(az1))).toEqual(new Set(["ts1"]));
    expect(await listLearnedRoutes(sandbox, "az1")).toHaveLength(51);
    expect(deleted(nbLog, "Logical_Router_Static_Route")).toHaveLength(1000);
  });

  it("delays only the port whose name lookup is pending", async () => {
    const { sandbox, az1, az2 } = await startTwoZones();
    const server = sandbox.processes.get("az1/nb");
    await sandbox.processes.get("az1/northd")?.stop();
    server?.kill("SIGSTOP");
    // ovn-northd could generate this name, so az1's controller queries the stalled NB server before it imports
    // the port.
    await writeDatabase(icSb, sandbox.icSb, (transaction) => {
      const availability_zone = transaction.insert("Availability_Zone", { name: "az3" });
      const port = { logical_port: "cr-second", transit_switch: "ts1", tunnel_key: 1000 };
      transaction.insert("Port_Binding", { ...port, availability_zone });
    });
    const known = (zone: TestController) => zone.view.icSbIndexes.portByName.has("cr-second");
    await az1.waitUntil(() => known(az1) && !az1.settled, AbortSignal.timeout(WAIT_TIMEOUT_MS));
    await az2.waitUntil(() => known(az2) && az2.settled, AbortSignal.timeout(WAIT_TIMEOUT_MS));
    expect(az1.connections.nb.replica.conditionsAcknowledged("Logical_Switch_Port")).toBe(false);
    // az1's new port address must still reach az2. It would be delayed if the controller had sent the new
    // remote port to the stalled NB server and were waiting for the reply.
    const address = "aa:aa:aa:aa:cc:01 169.254.100.1/24";
    await sandbox.run("ovn-sbctl", ["set", "Port_Binding", "lr1-ts1", `mac="${address}"`], "az1");
    const isTold = () => az2.view.icSbIndexes.portByName.get("ts1-az1")?.address === address;
    await az2.waitUntil(isTold, AbortSignal.timeout(WAIT_TIMEOUT_MS));
    server?.kill("SIGCONT");
    await az1.waitUntil(() => az1.settled, AbortSignal.timeout(WAIT_TIMEOUT_MS));
    expect(az1.view.nbIndexes.switchPortByName.get("cr-second")?.type).toBe("remote");
  });

  it("changes no port condition for a new local or remote port", async () => {
    const { sandbox, az1, settled } = await startTwoZones();
    await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
    await settled();
    const requests = [az1.connections.nb, az1.connections.sb].map(({ replica }) =>
      vi.spyOn(replica, "setConditions"),
    );
    const lacking = new Set<string>();
    const known = az1.waitUntil(() => {
      for (const table of az1.view.incompleteTables) lacking.add(table);
      return az1.view.icSbIndexes.portByName.has("ts2-az1");
    }, AbortSignal.timeout(WAIT_TIMEOUT_MS));
    await attachToSwitch(sandbox, "az1", 1, "ts2");
    await known;
    expect([...lacking].filter((table) => table !== "icSb.Route")).toEqual([]);
    await attachToSwitch(sandbox, "az2", 2, "ts2");
    await settled();
    expect(listPortNames(az1, "sb")).toEqual(expect.arrayContaining(["lr1-ts2", "ts2-az1", "ts2-az2"]));
    const tables = requests.flatMap(({ mock }) => mock.calls.flatMap(([request]) => Object.keys(request)));
    expect(tables.filter((table) => table === "Logical_Switch_Port" || table === "Port_Binding")).toEqual([]);
  });

  it("detects a local port that takes a former remote port's name", async () => {
    const { sandbox, az1, settled } = await startTwoZones();
    // The zones may have raced for a tunnel key during setup.
    const { refused } = az1.scheduler.counters;
    await writeDatabase(nb, sandbox.azs.get("az1")?.nb ?? "", (transaction, replica) => {
      const row = [...replica.table("Logical_Switch_Port")].find(({ name }) => name === "ts1-az2");
      const ls1 = [...replica.table("Logical_Switch")].find(({ name }) => name === "ls1");
      transaction.update("Logical_Switch_Port", row?._uuid ?? "", { name: "was-ts1-az2" });
      const ports = [transaction.insert("Logical_Switch_Port", { name: "ts1-az2" })];
      transaction.mutate("Logical_Switch", ls1?._uuid ?? "", "ports", "insert", ports);
    });
    await settled();
    expect(listPortNames(az1, "nb")).toEqual(MONITORED_PORTS);
    expect(az1.view.nbIndexes.switchPortByName.get("ts1-az2")?.type).toBe("");
    expect(az1.scheduler.counters.refused).toBe(refused + 1);
  });

  it("imports thousands of ports after one rejection, although some have the names of local ports", async () => {
    const deployment = await startTwoZones();
    const { sandbox, az1, az2 } = deployment;
    await Promise.all([az2.close(), sandbox.processes.get("az1/northd")?.stop()]);
    const names = Array.from({ length: 2500 }, (_, n) => (n % 50 === 7 ? `vm${n}` : `remote${n}`));
    const vms = names.filter((name) => name.startsWith("vm"));
    await writeDatabase(nb, sandbox.azs.get("az1")?.nb ?? "", (transaction) => {
      const ports = vms.map((name) => transaction.insert("Logical_Switch_Port", { name }));
      transaction.insert("Logical_Switch", { name: "vms", ports });
    });
    const listLocalPorts = async () =>
      (await selectRows(sandbox, "az1.nb", "Logical_Switch_Port", "type,name,_uuid,_version")).filter(
        ([type]) => type !== "remote",
      );
    const before = await listLocalPorts();
    const { refused } = az1.scheduler.counters;
    await writeDatabase(icSb, sandbox.icSb, (transaction) => {
      const availability_zone = transaction.insert("Availability_Zone", { name: "az3" });
      const used = new Set(Array.from(az1.view.icSb.Port_Binding, (port) => port.tunnel_key));
      const keys = Array.from({ length: 3000 }, (_, n) => 1 + n).filter((key) => !used.has(key));
      // NB would accept the name of the router port.
      for (const [n, logical_port] of [...names, "lr1-ls1"].entries())
        transaction.insert("Port_Binding", {
          logical_port,
          transit_switch: "ts1",
          availability_zone,
          tunnel_key: keys[n] ?? 0,
        });
    });
    await settle(sandbox, az1);
    expect(az1.scheduler.counters.refused).toBe(refused + 1);
    const imported = [...az1.view.nb.Logical_Switch_Port].filter(({ type }) => type === "remote");
    expect(imported).toHaveLength(names.length - vms.length + 1);
    expect(await listLocalPorts()).toEqual(before);
    expect(listRejectionReasons(az1).filter((reason) => reason === "port-name-taken")).toHaveLength(
      vms.length + 1,
    );

    await deployment.nbctl("az1", "lsp-del", "vm7");
    await settle(sandbox, az1);
    expect(az1.view.nbIndexes.remotePortByName.has("vm7")).toBe(true);
  });
});
