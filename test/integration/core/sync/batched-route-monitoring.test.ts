/**
 * In a zone with hundreds of transit switches, the controller requests the routes in batches and starts
 * reconciling before all batches have arrived.
 */
import { describe, expect, it, onTestFinished } from "vitest";
import { icNb } from "#core/schema/ic-nb";
import { icSb } from "#core/schema/ic-sb";
import { nb } from "#core/schema/nb";
import { countTransactions, followTransactionLog } from "#test/harness/databases/transaction-log";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import type { TestController } from "#test/harness/zones/zones";
import {
  createTestController,
  listLearnedRoutes,
  startTwoZones,
  syncOnce,
  writeDatabase,
} from "#test/harness/zones/zones";

const SWITCHES = Array.from({ length: 450 }, (_, n) => ({ n, name: `net${n}` }));

/** Creates a zone with one learned route per switch and no running controller. */
async function startAttachedToAllSwitches() {
  const deployment = await startTwoZones();
  const { sandbox, az1, settled } = deployment;
  // The addresses are link-local, so that one transit switch's network is not advertised on the other
  // switches.
  const address = (n: number, host: number) => `169.254.${n >> 5}.${(n & 31) * 8 + host}`;
  await writeDatabase(icNb, sandbox.icNb, (transaction) => {
    for (const { name } of SWITCHES) transaction.insert("Transit_Switch", { name });
  });
  await settled();
  await writeDatabase(nb, sandbox.azs.get("az1")?.nb ?? "", (transaction, replica) => {
    const [router] = replica.table("Logical_Router");
    if (router === undefined) throw new Error("no router");
    const byName = new Map([...replica.table("Logical_Switch")].map((row) => [row.name, row._uuid]));
    const routerPorts = SWITCHES.map(({ n, name }) =>
      transaction.insert("Logical_Router_Port", {
        name: `lr1-${name}`,
        networks: [`${address(n, 1)}/29`],
        mac: `aa:bb:dd:00:${(n >> 8).toString(16).padStart(2, "0")}:${(n & 255).toString(16).padStart(2, "0")}`,
      }),
    );
    transaction.mutate("Logical_Router", router._uuid, "ports", "insert", routerPorts);
    for (const { name } of SWITCHES) {
      const options = { "router-port": `lr1-${name}` };
      const port = { name: `${name}-az1`, type: "router", addresses: ["router"], options };
      const added = [transaction.insert("Logical_Switch_Port", port)];
      transaction.mutate("Logical_Switch", byName.get(name) ?? "", "ports", "insert", added);
    }
  });
  await settled();
  await writeDatabase(icSb, sandbox.icSb, (transaction) => {
    const availability_zone = transaction.insert("Availability_Zone", { name: "az3" });
    for (const { n, name: transit_switch } of SWITCHES) {
      const route = {
        ip_prefix: `172.18.${n >> 8}.${n & 255}/32`,
        nexthop: address(n, 3),
        origin: "static" as const,
      };
      transaction.insert("Route", { ...route, availability_zone, transit_switch });
    }
  });
  await settled();
  expect(await listLearnedRoutes(sandbox, "az1")).toHaveLength(451);
  await az1.close();
  return sandbox;
}

describe("a controller of a zone on hundreds of transit switches", { timeout: 3 * WAIT_TIMEOUT_MS }, () => {
  it("withdraws no routes while loading them", async () => {
    const sandbox = await startAttachedToAllSwitches();
    const before = countTransactions(sandbox);
    expect(await syncOnce(sandbox, "az1")).toEqual([]);
    expect(countTransactions(sandbox)).toEqual(before);
  });

  it("learns new routes as they arrive and keeps existing ones until loading completes", async () => {
    const sandbox = await startAttachedToAllSwitches();
    await writeDatabase(icSb, sandbox.icSb, (transaction, replica) => {
      for (const row of [...replica.table("Route")].filter(({ ip_prefix }) =>
        ip_prefix.startsWith("172.18."),
      )) {
        const { ip_prefix, nexthop, origin, availability_zone, transit_switch } = row;
        const columns = { nexthop, origin, availability_zone, transit_switch };
        transaction.insert("Route", { ...columns, ip_prefix: ip_prefix.replace("172.18.", "172.20.") });
        if (ip_prefix === "172.18.0.10/32" || ip_prefix === "172.18.0.20/32")
          transaction.delete("Route", row._uuid);
        if (ip_prefix === "172.18.0.20/32") transaction.insert("Route", { ...columns, ip_prefix });
      }
    });
    const nbLog = followTransactionLog(sandbox.azs.get("az1")?.nb ?? "");
    const written = () =>
      nbLog().flatMap((transaction) => Object.values(transaction.Logical_Router_Static_Route ?? {}));
    const server = sandbox.processes.get("ic-sb");
    onTestFinished(() => server?.kill("SIGCONT"));
    const limit = AbortSignal.timeout(WAIT_TIMEOUT_MS);
    const freshOf = (zone: TestController) =>
      [...zone.view.icSb.Route].filter(({ ip_prefix }) => ip_prefix.startsWith("172.20."));
    /** Starts a controller, and suspends the IC-SB server after the server has sent some of the routes. */
    const startWithPart = async (zone: TestController) => {
      zone.start();
      await zone.waitUntil(() => {
        // Suspend the IC-SB server only when Route is the last incomplete table. One more batch of routes may
        // still be in flight.
        const missing = [...zone.view.incompleteTables].filter((table) => table.startsWith("icSb."));
        const begun = freshOf(zone).length > 0 && missing.join() === "icSb.Route";
        if (begun) server?.kill("SIGSTOP");
        return begun;
      }, limit);
    };

    const observer = createTestController(sandbox, "az1", { readOnly: true });
    await startWithPart(observer);
    await observer.waitUntil(() => [...observer.view.incompleteTables].join() === "icSb.Route", limit);
    expect(observer.state).toBe("connecting");
    server?.kill("SIGCONT");
    await observer.waitUntil(() => observer.state === "standby", limit);
    expect(freshOf(observer)).toHaveLength(450);
    await observer.close();

    const again = createTestController(sandbox, "az1");
    await startWithPart(again);
    const fresh = () => freshOf(again);
    const isLearned = ({ ip_prefix }: { ip_prefix: string }) =>
      again.view.nbIndexes.routeByNetwork.has(ip_prefix);
    await again.waitUntil(() => fresh().every(isLearned), limit);
    expect(fresh().length).toBeLessThan(450);
    expect(written()).toHaveLength(fresh().length);
    expect(written()).not.toContain(null);
    server?.kill("SIGCONT");
    await again.waitUntil(() => again.settled, limit);
    await again.close();
    expect(written().filter((row) => row === null)).toHaveLength(1);
    expect(written().filter((row) => row !== null && "ip_prefix" in row)).toHaveLength(450);
    // The only other write updates external_ids to refer to the recreated route.
    const others = written().filter((row) => row !== null && !("ip_prefix" in row));
    expect(others).toEqual([{ external_ids: expect.anything() }]);
  });
});
