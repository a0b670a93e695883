/** The cost of a running monitor while VMs or pods are replaced. */

import { setTimeout as delay } from "node:timers/promises";
import type { JsonRow } from "#test/harness/databases/transact";
import { insert, ovsdbMap } from "#test/harness/databases/transact";
import type { Build } from "./commands.ts";
import { readUsage, withMonitor } from "./commands.ts";
import type { Cost } from "./cost.ts";
import { measureCost } from "./cost.ts";
import type { LargeZone } from "./deployment.ts";
import { waitUntilIdle } from "./deployment.ts";
import { buildPort, NbTransaction } from "./workload-rows.ts";

const PORT_LIFETIME_MS = 1000;
/** The temporary ports cycle through address numbers and tunnel keys that no shape reaches. */
const TEMPORARY_PORTS = { firstAddress: 62_000, firstTunnelKey: 32_000, count: 500 };

/** The location of the temporary ports in az1. They are bound to hv0. */
export interface ChurnTarget {
  readonly logicalSwitch: string;
  readonly portGroup: string;
  /** The first two octets of the addresses. */
  readonly network: string;
}

/** Measures a monitor after its start, while one port is replaced every second. The peak memory includes the start. */
export async function measureChurn(
  zone: LargeZone,
  build: Build,
  target: ChurnTarget,
  seconds: number,
): Promise<Cost> {
  const [datapath = null] = await zone.selectColumn("az1.sb", "Datapath_Binding", "_uuid", [
    ["external_ids", "includes", ovsdbMap({ name: target.logicalSwitch })],
  ]);
  const [chassis = null] = await zone.selectColumn("az1.sb", "Chassis", "_uuid", [["name", "==", "hv0"]]);
  const processes = [...zone.sandbox.processes.values()];
  const northd = zone.getProcess("az1/northd");
  const cost = await withMonitor(build, zone.environment, async (pid) => {
    await waitUntilIdle([...processes, { pid }]);
    // ovn-northd can take seconds for each change, so the benchmark writes the bindings itself.
    northd.kill("SIGSTOP");
    return measureCost(zone, async () => {
      const before = readUsage(pid);
      for (let i = 0; i < seconds; i++)
        await createAndDeletePort(zone, target, i % TEMPORARY_PORTS.count, { datapath, chassis });
      const { cpuSeconds, memory } = readUsage(pid);
      return { cpuSeconds: cpuSeconds - before.cpuSeconds, memory };
    });
  }).finally(() => northd.kill("SIGCONT"));
  await zone.commitToSb([]);
  await waitUntilIdle(processes);
  return cost;
}

/** @param location the `datapath` and `chassis` of the port's binding */
async function createAndDeletePort(
  { databases }: LargeZone,
  { logicalSwitch, portGroup, network }: ChurnTarget,
  n: number,
  location: JsonRow,
): Promise<void> {
  const row = buildPort(network, TEMPORARY_PORTS.firstAddress + n, 0);
  const creation = new NbTransaction();
  const reference = creation.insert("Logical_Switch_Port", row);
  creation.mutate("Logical_Switch", logicalSwitch, "ports", "insert", reference);
  creation.mutate("Port_Group", portGroup, "ports", "insert", reference);
  const [port] = await databases.transact("az1.nb", creation.operations);
  const [binding] = await databases.transact("az1.sb", [
    insert("Port_Binding", "binding", {
      ...location,
      logical_port: row.name,
      mac: row.addresses,
      tunnel_key: TEMPORARY_PORTS.firstTunnelKey + n,
      up: true,
    }),
  ]);

  await delay(PORT_LIFETIME_MS);

  const deletion = new NbTransaction();
  deletion.mutate("Logical_Switch", logicalSwitch, "ports", "delete", port?.uuid ?? null);
  await databases.transact("az1.nb", deletion.operations);
  await databases.transact("az1.sb", [
    { op: "delete", table: "Port_Binding", where: [["_uuid", "==", binding?.uuid ?? null]] },
  ]);
}
