/** Checks with real packets that the tunnel keys of ports isolate tenants, and need no recompute. */
import { beforeAll, expect, it } from "vitest";
import type { Controller } from "#core/sync/controller/controller";
import { syncZone } from "#core/sync/pass/sync-zone";
import { waitForReplicas } from "#test/harness/controllers";
import { backUpRemote } from "#test/harness/databases/reset";
import type { PacketHost } from "#test/harness/packets/packet-oracle";
import { PacketOracle } from "#test/harness/packets/packet-oracle";
import { INSTALL_TIMEOUT_MS } from "#test/harness/programs/ovn-releases";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import { createTestController } from "#test/harness/zones/zones";

const ZONE_NUMBERS = [1, 2];
const ZONES = ["az1", "az2"];

let oracle: PacketOracle;
beforeAll(async () => {
  oracle = await PacketOracle.start("23.03.1");
  return () => oracle.stop();
}, INSTALL_TIMEOUT_MS);

/** Returns a tenant's VM in zone `n`. All tenants use the same addresses, so a misdirected packet is delivered. */
function createVm(tenant: string, n: number): PacketHost {
  return {
    name: `${tenant}-vm${n}`,
    zone: `az${n}`,
    chassis: `az${n}-gw1`,
    mac: `02:00:00:0${n}:01:10`,
    addresses: [`10.${n}.1.10`],
    gatewayMac: `02:00:00:0${n}:01:01`,
  };
}

/** Adds a tenant's router and VM to zone `n`, and attaches the router to the transit switch `ts-TENANT`. */
function attachCommands(tenant: string, n: number): string[] {
  const { name, zone, chassis, mac, addresses, gatewayMac } = createVm(tenant, n);
  const connect = (logicalSwitch: string, macAndNetwork: string) => [
    `lrp-add ${tenant} lrp-${logicalSwitch} ${macAndNetwork}`,
    `lsp-add ${logicalSwitch} ${logicalSwitch}-${zone}`,
    `lsp-set-type ${logicalSwitch}-${zone} router`,
    `lsp-set-addresses ${logicalSwitch}-${zone} router`,
    `lsp-set-options ${logicalSwitch}-${zone} router-port=lrp-${logicalSwitch}`,
  ];
  return [
    `lr-add ${tenant}`,
    `ls-add ls-${tenant}`,
    ...connect(`ls-${tenant}`, `${gatewayMac} 10.${n}.1.1/24`),
    `lsp-add ls-${tenant} ${name}`,
    `lsp-set-addresses ${name} '${mac} ${addresses.join(" ")}'`,
    ...connect(`ts-${tenant}`, `02:00:01:0${n}:01:01 169.254.1.${n}/24`),
    `lrp-set-gateway-chassis lrp-ts-${tenant} ${chassis}`,
  ].map((command) => `${zone} ${command}`);
}

const attachInAllZones = (tenant: string) => ZONE_NUMBERS.flatMap((n) => attachCommands(tenant, n));

function deployVms(...tenants: string[]): Promise<void> {
  const hosts = tenants.flatMap((tenant) => ZONE_NUMBERS.map((n) => createVm(tenant, n)));
  return oracle.deploy({ zones: ZONES, steps: [], hosts });
}

const ping = (from: string, to: string) => oracle.send({ from, to, protocol: "icmp" });

async function waitUntilIdle(controller: Controller): Promise<void> {
  await waitForReplicas(controller);
  await controller.waitUntil(
    () => controller.settled || controller.stuck,
    AbortSignal.timeout(WAIT_TIMEOUT_MS),
  );
}

it("a zone that is suspended after a restore exchanges no packets with the tenant that has its datapath key", async () => {
  const { lab } = oracle;
  await deployVms("old", "new");
  const addTenant = async (tenant: string) => {
    await oracle.change([`ic ts-add ts-${tenant}`]);
    // The zones register in the same order for both tenants.
    for (const n of ZONE_NUMBERS) await oracle.change(attachCommands(tenant, n));
    expect(await ping(`${tenant}-vm1`, "10.2.1.10")).toMatchObject({
      works: true,
      request: { host: `${tenant}-vm2` },
    });
  };
  await addTenant("old");
  const restores = await Promise.all(
    (["ic.nb", "ic.sb", "az1.nb"] as const).map((database) => backUpRemote(lab.getRemote(database))),
  );
  await oracle.change([
    "ic ts-del ts-old",
    ...ZONES.flatMap((zone) => [`${zone} lr-del old`, `${zone} ls-del ls-old`]),
  ]);
  await addTenant("new");

  // The lab cannot wait for a suspended controller.
  await lab.stopControllers();
  const [az1, az2] = [createTestController(lab.sandbox, "az1"), createTestController(lab.sandbox, "az2")];
  az2.start();
  await waitUntilIdle(az2);
  const nbCfg = (await lab.query("az1 get NB_Global . nb_cfg")).trim();
  for (const restore of restores) await restore();
  // With the restored number, the chassis would appear to have installed their flows already.
  await lab.run([`az1 set NB_Global . nb_cfg=${nbCfg}`]);
  az1.start();
  for (const controller of [az1, az2]) await waitUntilIdle(controller);
  await oracle.waitForFlows(ZONES);

  expect([az1, az2].map(({ blockedReason }) => blockedReason !== null)).toEqual([false, true]);
  const getKey = (zone: string, name: string) =>
    lab.query(`${zone} get Logical_Switch ${name} other_config:requested-tnl-key`);
  expect(await getKey("az2", "ts-new")).toBe(await getKey("az1", "ts-old"));
  expect(await ping("old-vm1", "10.1.1.1")).toMatchObject({ works: true });
  expect(await ping("new-vm2", "10.2.1.1")).toMatchObject({ works: true });
  const outcomes = [await ping("new-vm2", "10.1.1.10"), await ping("old-vm1", "10.2.1.10")];
  expect(outcomes.map(({ request }) => request?.host)).toEqual([undefined, undefined]);
});

// ovn-northd gives both ports the key 1 at first. If the local port of one zone then passes that key to the remote
// port, ovn-controller 23.03 keeps the flows of the old keys.
it("a tenant that two cron zones attach in one interval has traffic after two runs, without a recompute", async () => {
  const { lab } = oracle;
  const tenants = ["red", "green", "blue"];
  await deployVms(...tenants);
  await lab.stopControllers();
  const waitForFlows = () => oracle.waitForFlows(ZONES, { recompute: false });
  const runJobs = async () => {
    for (const zone of ZONES) {
      const result = await syncZone({ environment: lab.sandbox.env, zone, mode: "cron", cronInterval: 60 });
      expect(result, zone).toMatchObject({ status: "in-sync" });
      await waitForFlows();
    }
  };
  await lab.run(tenants.map((tenant) => `ic ts-add ts-${tenant}`));
  await runJobs();
  for (const tenant of tenants) {
    await lab.run(attachInAllZones(tenant));
    await waitForFlows();
    await runJobs();
    await runJobs();
    expect(await ping(`${tenant}-vm1`, "10.2.1.10"), tenant).toMatchObject({
      works: true,
      request: { host: `${tenant}-vm2` },
    });
  }
});
