// The rows that the reader selects and follows, in a zone with provider networks.

import { beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { startProxy } from "#client/test/fixtures/proxy";
import { ConnectionPool } from "#core/connection/connection-pool";
import { nb } from "#core/schema/nb";
import { listDownGateways } from "#deployment/gateways/bypassed-gateways";
import { EVERYTHING, LiveDeployment, needInterconnection, readDeployment } from "#deployment/reader/index";
import { ScopeTracker } from "#deployment/scope/scope-tracker";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { applyManifest, detachRouter, openSession } from "#operations/index";
import { SimulatedDeployment } from "#operations/pipeline/index";
import { joinCtlCommands } from "#sandbox/command-line";
import { shareTenants } from "#test/harness/icctl/tenants";
import { WAIT_TIMEOUT_MS as timeout, waitUntil } from "#test/harness/wait";
import { getEndpoints } from "#test/harness/zones/endpoints";
import { writeDatabase } from "#test/harness/zones/zones";

const [NETWORKS, PORTS_PER_NETWORK] = [70, 75];
const getSandbox = shareTenants({ tenants: 3 });
const nbctl = async (...commands: string[]) =>
  (await getSandbox()).run("ovn-nbctl", ["--wait=sb", ...joinCtlCommands(...commands)], "az1");

beforeAll(async () => {
  await writeDatabase(nb, (await getSandbox()).azs.get("az1")?.nb ?? "", (transaction) => {
    for (let i = 0; i < NETWORKS; i++) {
      const ports = Array.from({ length: PORTS_PER_NETWORK }, (_, j) =>
        transaction.insert("Logical_Switch_Port", { name: `provider-vm${i}-${j}` }),
      );
      transaction.insert("Logical_Switch", { name: `provider${i}`, ports });
    }
  });
  await nbctl(
    "lr-add spare",
    "pg-add outside",
    "pg-add inside t1-az1-vm1",
    "set Logical_Switch provider0 other_config:mcast_snoop=false",
  );
}, timeout);

function listNames({ rows }: DeploymentState, table: "Logical_Router" | "Logical_Switch_Port"): string[] {
  return Array.from(rows.zones[0]?.nb.table(table) ?? [], ({ name }) => name).sort();
}

async function openLibrarySession() {
  const session = await openSession({ config: (await getSandbox()).env.OVN_IC_CONFIG, timeout });
  onTestFinished(() => session.close());
  return session;
}

/** Follows the interconnection as `monitor` does. `change` returns the switch ports after a change has arrived. */
async function follow() {
  const pool = new ConnectionPool({ timeout });
  onTestFinished(() => pool.close());
  const clients = pool.openAll(getEndpoints(await getSandbox()));
  const live = new LiveDeployment(clients, needInterconnection(), {
    pool,
    timeout: 10 * timeout,
    defersWorkloadChanges: true,
    waitsForReconnect: false,
  });
  await Promise.all(live.replicas.databases.map((database) => database.load(pool, timeout)));
  await live.read();
  const searches = vi.spyOn(ScopeTracker.prototype, "search");
  onTestFinished(() => searches.mockRestore());
  const change = async (...commands: string[]) => {
    await nbctl(...commands);
    await Promise.all(clients.zones.flatMap((zone) => [zone.nb?.sync(), zone.sb?.sync()]));
    return listNames(await live.read(), "Logical_Switch_Port");
  };
  return { live, searches, change };
}

describe.sequential("3 tenants and 5,250 ports on provider networks", () => {
  test.each([
    ["the interconnection", needInterconnection(), 0],
    ["everything", EVERYTHING, NETWORKS * PORTS_PER_NETWORK],
  ])("a read of %s fetches only the ports that it needs, in short replies", async (_, need, count) => {
    const all = getEndpoints(await getSandbox());
    const proxy = await startProxy({ target: all.zones[0]?.nb?.remotes ?? "" });
    onTestFinished(() => proxy.stop());
    const replySizes: number[] = [];
    proxy.onMessage(({ text }) => replySizes.push(text.match(/provider-vm/g)?.length ?? 0));
    const zones = all.zones.map((zone, i) =>
      i === 0 ? { ...zone, nb: { remotes: proxy.remote, tls: {} } } : zone,
    );
    const deployment = await readDeployment({ endpoints: { ...all, zones }, timeout }, need);
    const ports = listNames(deployment, "Logical_Switch_Port").filter((name) => name.startsWith("provider"));
    expect([ports.length, replySizes.reduce((sum, value) => sum + value)]).toEqual([count, count]);
    expect(replySizes.filter((size) => size > 50)).toEqual([]);
  });

  test("a session reads an unattached router only on request", async () => {
    const session = await openLibrarySession();
    expect(listNames(await session.read(), "Logical_Router")).not.toContain("spare");
    await expect(session.read({ routers: ["az1/sprae"] })).rejects.toThrow("unknown router");
    for (const options of [{ routers: ["az1/spare"] }, { everything: true }])
      expect(listNames(await session.read(options), "Logical_Router")).toContain("spare");
  });

  test("a session simulates a detach on one domain, a new switch on none, and a zone option on all", async () => {
    const session = await openLibrarySession();
    const converge = vi.spyOn(SimulatedDeployment.prototype, "converge");
    onTestFinished(() => converge.mockRestore());
    const listRouters = () =>
      listNames((converge.mock.contexts.at(-1) as SimulatedDeployment).getState(), "Logical_Router");
    await detachRouter(session, { zone: "az1", router: "vpc-t2", transit: "ts-t2" }, { dryRun: true });
    expect(listRouters()).toEqual(["vpc-t2"]);
    await applyManifest(
      session,
      { version: 1, name: "new", transit_switches: { new: {} } },
      { dryRun: true },
    );
    expect(listRouters()).toEqual([]);
    const zones = { az1: { options: { "ic-route-adv-default": true } } };
    await applyManifest(session, { version: 1, zones }, { dryRun: true });
    expect(listRouters()).toEqual(["vpc-t1", "vpc-t2", "vpc-t3"]);
  });

  test("a new VM outside the interconnection causes no search", async () => {
    const { live, searches, change } = await follow();
    await change("lsp-add provider0 other-vm", "pg-set-ports outside other-vm");
    live.includeWorkloadChanges();
    await live.read();
    expect(searches).not.toHaveBeenCalled();
  });

  test("a new VM in the interconnection is deferred, but a new localnet port is not", async () => {
    const { live, change } = await follow();
    expect(await change("lsp-add net-t1 new-vm", "pg-set-ports inside t1-az1-vm1 new-vm")).not.toContain(
      "new-vm",
    );
    live.includeWorkloadChanges();
    expect(await change("sync")).toContain("new-vm");
    expect(await change("lsp-add net-t2 uplink", "lsp-set-type uplink localnet")).toContain("uplink");
  });

  test("a port that was replicated only because of its type stays after the type is cleared", async () => {
    await nbctl("lsp-add net-t3 former-uplink", "lsp-set-type former-uplink localnet");
    const { live, change } = await follow();
    await change(`set Logical_Switch_Port former-uplink 'type=""'`);
    expect(listNames(await live.read(), "Logical_Switch_Port")).toContain("former-uplink");
  });

  test("a chain of 12 routers is read without the ports of the provider networks", async () => {
    const links = Array.from({ length: 12 }, (_, i) => i + 1);
    const connect = (router: string, link: number, end: number) => [
      `lrp-add ${router} chain${link}-${end} 0a:03:00:00:00:0${end} 10.200.${link}.${end}/24`,
      `lsp-add link${link} link${link}-${end}`,
      `set Logical_Switch_Port link${link}-${end} type=router options:router-port=chain${link}-${end}`,
    ];
    await nbctl(
      ...links.flatMap((i) => [
        `lr-add chain${i}`,
        `ls-add link${i}`,
        `lsp-add link${i} link${i}-vm`,
        ...connect(i === 1 ? "vpc-t3" : `chain${i - 1}`, i, 1),
        ...connect(`chain${i}`, i, 2),
      ]),
    );
    onTestFinished(async () => {
      await nbctl("lrp-del chain1-1", ...links.flatMap((i) => [`lr-del chain${i}`, `ls-del link${i}`]));
    });
    const { live } = await follow();
    expect(listNames(await live.read(), "Logical_Switch_Port")).toContain("link12-vm");
    expect(listNames(live.replicas.snapshot(), "Logical_Switch_Port")).not.toContain("provider-vm0-0");
  });

  test("a session sees the port that it has just created, although no monitor condition matches it", async () => {
    const session = await openLibrarySession();
    const { replica } = session.openZone("nb", "az1");
    await replica.transact((transaction) => {
      const port = transaction.insert("Logical_Switch_Port", { name: "own-vm" });
      for (const { _uuid, ports } of replica.table("Logical_Switch").index(["name"]).find("net-t1"))
        transaction.update("Logical_Switch", _uuid, { ports: [...ports, port] });
    });
    expect(listNames(await session.refresh(), "Logical_Switch_Port")).toContain("own-vm");
  });

  test("a read of one tenant finds the gateway that the port of another tenant bypasses", async () => {
    const sandbox = await getSandbox();
    const chassis = [
      "chassis-add spare geneve 192.0.2.99",
      "set Chassis spare other_config:is-interconn=true",
    ];
    await sandbox.run("ovn-sbctl", joinCtlCommands(...chassis), "az1");
    const read = () =>
      readDeployment({ endpoints: getEndpoints(sandbox), timeout }, { domains: { switches: ["ts-t1"] } });
    expect(listDownGateways(await read())).toEqual([]);
    await nbctl("lrp-set-gateway-chassis lrp-vpc-t2-ts-t2 spare 100");
    const deployment = await read();
    expect(listDownGateways(deployment)).toMatchObject([{ zone: "az1", chassis: "spare" }]);
    expect(listNames(deployment, "Logical_Router")).toEqual(["vpc-t1"]);
  });

  test("an NB that is down does not delay a read, and has the new rows when it is back", async () => {
    const { live } = await follow();
    const server = (await getSandbox()).processes.get("az1/nb");
    await server?.stop();
    live.include({ names: ["provider-vm3-3"] });
    expect([...(await live.read()).loadedZones.keys()]).toEqual(["az2"]);
    await server?.start();
    await waitUntil(async () => (await live.read()).loadedZones.has("az1"), "az1 is read again");
    expect(listNames(await live.read(), "Logical_Switch_Port")).toContain("provider-vm3-4");
  });
});
