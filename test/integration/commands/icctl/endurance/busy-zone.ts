/** Makes zone az1 of `shareTenants` large, distant and busy. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { OvsdbClient } from "ovsdb-client-ts";
import { onTestFinished } from "vitest";
import { startProxy } from "#client/test/fixtures/proxy";
import { nb } from "#core/schema/nb";
import type { Sandbox } from "#sandbox/index";
import { createTempDirectory } from "#test/harness/programs/ic-daemon";
import { WideAreaNetwork } from "#test/harness/wan/wide-area-network";
import { writeDatabase } from "#test/harness/zones/zones";

/** The reader replicates smaller tables in full. */
const [NETWORKS, PORT_GROUPS] = [100, 600];

/** Adds enough rows outside the interconnection that the reader uses monitor conditions. */
export async function addUnrelatedRows(sandbox: Sandbox, portCount: number): Promise<void> {
  await writeDatabase(nb, sandbox.azs.get("az1")?.nb ?? "", (transaction) => {
    for (let i = 0; i < NETWORKS; i++) {
      const ports = Array.from({ length: portCount / NETWORKS }, (_, j) =>
        transaction.insert("Logical_Switch_Port", { name: `unrelated${i}-${j}` }),
      );
      transaction.insert("Logical_Switch", { name: `unrelated${i}`, ports });
    }
    for (let i = 0; i < PORT_GROUPS; i++) transaction.insert("Port_Group", { name: `group${i}` });
  });
}

/** Returns a function that replaces the port `job` of switch net-t1 by a new row. */
async function openPortReplacer(remotes: string): Promise<() => Promise<unknown>> {
  const client = await OvsdbClient.connect({ remotes, schema: nb });
  onTestFinished(() => client.close());
  const replica = await client
    .replica({
      Logical_Switch: { where: [["name", "==", "net-t1"]] },
      Logical_Switch_Port: { where: [["name", "==", "job"]] },
    })
    .synced();
  return () =>
    replica.transact((transaction) => {
      const [old] = replica.table("Logical_Switch_Port");
      const port = transaction.insert("Logical_Switch_Port", { name: "job" });
      for (const { _uuid, ports } of replica.table("Logical_Switch"))
        transaction.update("Logical_Switch", _uuid, {
          ports: [...ports.filter((uuid) => uuid !== old?._uuid), port],
        });
    });
}

/** The access of a client to the distant zone. */
export interface DistantZone {
  /** The path of a config file in which az1 is distant. */
  readonly config: string;
  /** The number of changes of monitor conditions that the client has sent to the zone. */
  requests: number;
}

/**
 * Puts az1 at a distance until the test ends. Whenever the client requests rows from NB, a port is replaced before the
 * reply arrives. The churn is thus faster than the reader on any machine.
 *
 * @param busyRequests the number of requests after which the churn ends, so that an unbounded read ends too. With 0,
 * the zone is quiet.
 */
export async function connectToDistantZone(
  sandbox: Sandbox,
  roundTripMs: number,
  busyRequests: number,
): Promise<DistantZone> {
  const zone = { config: join(createTempDirectory(), "config.toml"), requests: 0 };
  const replacePort = await openPortReplacer(sandbox.azs.get("az1")?.nb ?? "");
  let replacement: Promise<unknown> | undefined;
  onTestFinished(async () => void (await replacement));
  const network = new WideAreaNetwork();
  onTestFinished(() => network.close());
  let config = readFileSync(sandbox.env.OVN_IC_CONFIG ?? "", "utf8");
  for (const database of ["nb", "sb"] as const) {
    const target = sandbox.azs.get("az1")?.[database] ?? "";
    const proxy = await startProxy({ target, tcp: true });
    onTestFinished(() => proxy.stop());
    proxy.onMessage(({ text }) => {
      if (!text.includes('"monitor_cond_change"')) return;
      zone.requests++;
      if (database === "sb" || zone.requests > busyRequests) return;
      proxy.stall();
      replacement = replacePort().finally(() => proxy.resume());
    });
    config = config.replace(target, (await network.addLink(proxy.remote)).remote);
  }
  network.setLatency(roundTripMs);
  writeFileSync(zone.config, config);
  return zone;
}
