/**
 * Checks route aggregation with real packets. Zone az1 aggregates its routes, and az2 learns them.
 * `OVSDB_TEST_CONTRIBUTORS` sets the number of static routes inside the IPv4 aggregate.
 */
import { beforeAll, describe, expect, it } from "vitest";
import { MAX_BULK_ADDITIONS } from "#core/sync/scheduler/staged-writes";
import { DatabaseClients } from "#test/harness/databases/database-clients";
import { getSandboxRemotes } from "#test/harness/databases/names";
import type { LoggedTransaction } from "#test/harness/databases/transaction-log";
import { followTransactionLog } from "#test/harness/databases/transaction-log";
import { PacketOracle } from "#test/harness/packets/packet-oracle";
import { createHost, twoZoneDeployment } from "#test/harness/packets/topology";
import { INSTALL_TIMEOUT_MS } from "#test/harness/programs/ovn-releases";

const CONTRIBUTORS = Array.from(
  { length: Number(process.env.OVSDB_TEST_CONTRIBUTORS ?? 10) },
  (_, i) => `10.1.${100 + Math.floor(i / 250)}.${1 + (i % 250)}`,
);
const AGGREGATES = ["10.1.0.0/16", "fd00:1::/32"];
const ENABLE = `az1 set Logical_Router lr1 'options:ic-route-aggregate="${AGGREGATES.join()}"'`;
const DISABLE = "az1 remove Logical_Router lr1 options ic-route-aggregate";
/** Addresses of vm1-1, in connected networks and behind static routes. */
const USED = ["10.1.1.10", "fd00:1:1::10", "10.1.100.1", ...CONTRIBUTORS.slice(-1)];
/** Addresses inside the aggregates that only the default routes of lr1 match. They lead back to az2. */
const UNUSED = ["10.1.200.1", "fd00:1:200::1"];
/** An address of vm2-1 that az2 advertises, although it is inside an aggregate of az1. */
const MOVED = "10.1.50.1";

/** Checks that a change is split only if its additions fill a transaction, and that only the last part deletes rows. */
function expectMakeBeforeBreak(log: readonly LoggedTransaction[], table: string): void {
  const parts = log.filter((tables) => table in tables).map((tables) => Object.values(tables[table] ?? {}));
  const additions = parts.flat().filter((row) => row !== null).length;
  expect(parts.length).toBeLessThanOrEqual(Math.ceil(additions / MAX_BULK_ADDITIONS));
  expect(parts.at(-1)).toContain(null);
  expect(parts.slice(0, -1).flat()).not.toContain(null);
}

describe.each(["23.03.1", "sid"] as const)("route aggregation on OVN %s", (release) => {
  let oracle: PacketOracle;
  let databases: DatabaseClients;
  beforeAll(async () => {
    oracle = await PacketOracle.start(release);
    const [vm1, vm2] = [createHost(1, 1, 2), createHost(2, 1, 2)];
    await oracle.deploy({
      ...twoZoneDeployment([
        ...CONTRIBUTORS.map((address) => `az1 lr-route-add lr1 ${address} 10.1.1.10`),
        "az1 lr-route-add lr1 0.0.0.0/0 169.254.1.2",
        "az1 lr-route-add lr1 ::/0 fd99:1::2",
        `az2 lr-route-add lr2 ${MOVED} 10.2.1.10`,
      ]),
      hosts: [
        { ...vm1, addresses: [...vm1.addresses, ...CONTRIBUTORS] },
        { ...vm2, addresses: [...vm2.addresses, MOVED] },
      ],
    });
    databases = new DatabaseClients(getSandboxRemotes(oracle.lab.sandbox));
    return () => databases.close().then(() => oracle.stop());
  }, INSTALL_TIMEOUT_MS);

  async function useOvnControllerIn(ovnZone: string | null): Promise<void> {
    await oracle.lab.stopControllers();
    await oracle.lab.startControllers((zone) => (zone === ovnZone ? "upstream" : "ovn-ic-tools"));
    await oracle.lab.settle();
  }

  async function listPrefixes(zone: "az1" | "az2", isWanted: (nexthop: unknown) => boolean) {
    const rows = await databases.select(`${zone}.nb`, "Logical_Router_Static_Route");
    return rows.flatMap((row) => (isWanted(row.nexthop) ? [row.ip_prefix] : [])).sort();
  }
  const listLearned = () => listPrefixes("az2", (nexthop) => nexthop !== "10.2.1.10");
  const listDiscarded = () => listPrefixes("az1", (nexthop) => nexthop === "discard");

  async function listUnreachable(): Promise<string[]> {
    const lost: string[] = [];
    for (const to of USED)
      if (!(await oracle.send({ from: "vm2-1", to, protocol: "udp", port: 53 })).works) lost.push(to);
    return lost;
  }

  /** Sends packets until every chassis has applied a change, and checks its transactions. */
  async function expectLossless(command: string): Promise<void> {
    const { lab } = oracle;
    const readIcSb = followTransactionLog(lab.sandbox.icSb);
    const readLearner = followTransactionLog(lab.sandbox.azs.get("az2")?.nb ?? "");
    let isApplied = false;
    const applied = (async () => {
      await lab.run([command]);
      await lab.settle();
      await lab.run(["az1 --wait=hv sync", "az2 --wait=hv sync"]);
    })().finally(() => {
      isApplied = true;
    });
    const lost: string[] = [];
    while (!isApplied) lost.push(...(await listUnreachable()));
    await applied;
    expect([...lost, ...(await listUnreachable())]).toEqual([]);
    expectMakeBeforeBreak(readIcSb(), "Route");
    expectMakeBeforeBreak(readLearner(), "Logical_Router_Static_Route");
  }

  it.each([
    ["this controller", null],
    ["OVN's controller", "az2"],
  ])("loses no packets when it is enabled and disabled, with %s as the learner", async (_, ovnZone) => {
    await useOvnControllerIn(ovnZone);
    const specifics = await listLearned();
    expect(specifics).toHaveLength(CONTRIBUTORS.length + 2);
    await expectLossless(ENABLE);
    expect(await listLearned()).toEqual(AGGREGATES);
    expect(await listDiscarded()).toEqual(AGGREGATES);
    await expectLossless(DISABLE);
    expect(await listLearned()).toEqual(specifics);
    expect(await listDiscarded()).toEqual([]);
  });

  it("drops packets to unused addresses, and still uses a more specific learned route", async () => {
    await useOvnControllerIn(null);
    const listReturned = async () => {
      const tracer = await oracle.lab.startTracer("az1");
      const returned: string[] = [];
      for (const address of UNUSED) {
        const ip = address.includes(":") ? "ip6.src==fd00:2:1::10 && ip6" : "ip4.src==10.2.1.10 && ip4";
        const flow = `inport=="lr1-ts1" && eth.dst==02:00:01:01:01:01 && ip.ttl==64 && ${ip}.dst==${address}`;
        const trace = await tracer.run("trace", ["lr1", flow]);
        expect(trace).toContain("lr_in_ip_routing");
        if (trace.includes('outport = "lr1-ts1"')) returned.push(address);
      }
      await tracer.stop();
      return returned;
    };
    expect(await listReturned()).toEqual(UNUSED);
    await oracle.change([ENABLE]);
    expect(await listReturned()).toEqual([]);
    expect(await oracle.send({ from: "vm1-1", to: MOVED, protocol: "icmp" })).toMatchObject({ works: true });
  });

  it("keeps forwarding when OVN's controller takes over the aggregating zone, and after the return", async () => {
    await oracle.change([ENABLE]);
    await useOvnControllerIn("az1");
    await oracle.change([]);
    const learned = await listLearned();
    expect(learned).toEqual(expect.arrayContaining(["10.1.1.1/24", "fd00:1:1::1/64", "10.1.100.1/32"]));
    // OVN 26.03 advertises a discard route like any other static route.
    const remaining = learned.filter((prefix) => AGGREGATES.includes(String(prefix)));
    expect(remaining).toEqual(release === "23.03.1" ? [] : AGGREGATES);
    expect(await listDiscarded()).toEqual(AGGREGATES);
    expect(await listUnreachable()).toEqual([]);

    await useOvnControllerIn(null);
    await oracle.change([]);
    expect(await listLearned()).toEqual(AGGREGATES);
    expect(await listDiscarded()).toEqual(AGGREGATES);
    expect(await listUnreachable()).toEqual([]);
  });
});
