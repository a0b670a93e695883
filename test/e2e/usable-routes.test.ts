/**
 * Checks `ic-route-usable-only` with real packets. The routers spread the flows over two transit switches.
 *
 *     vm1 -- hv1 == gw1a, gw1b ==(ts1)== gw2 -- vm2
 *             \\==================(ts2)==//
 *
 * hv1 is also the only gateway of az1's port on ts2.
 */
import { expect, it, onTestFinished } from "vitest";
import type { Sandbox } from "#sandbox/index";
import { joinCtlCommands } from "../harness/command-line.ts";
import { programCommand } from "../harness/programs/built-programs.ts";
import { runSuccessfully } from "../harness/programs/ic-daemon.ts";
import { waitUntil } from "../harness/wait.ts";
import type { Namespace } from "./namespaces.ts";
import { requireNetworking } from "./namespaces.ts";
import type { CleanUp } from "./zones.ts";
import {
  addTopology,
  attachRouterCommands,
  DATAPLANE_TIMEOUT_MS,
  startControllers,
  startDataplaneZones,
  waitForFlows,
  waitForTunnelKeys,
} from "./zones.ts";

const cleanUp: CleanUp = (remove) => onTestFinished(async () => void (await remove()), DATAPLANE_TIMEOUT_MS);

/** The last bytes of vm2's addresses. ECMP hashes the addresses, so each one is a separate flow. */
const HOSTS = Array.from({ length: 16 }, (_, i) => 100 + i);

/** Pings all of vm2's addresses in parallel, and returns the number of flows that got no reply. */
async function countLostFlows(vm1: Namespace): Promise<number> {
  const script = `for n in ${HOSTS.join(" ")}; do (ping -n -c 1 -W 0.5 10.0.2.$n >/dev/null || echo lost) & done; wait`;
  return (await vm1.run("sh", "-c", script)).match(/lost/g)?.length ?? 0;
}

/** Lists the UUIDs of all routes in IC-SB and in both zones. A route that is added again gets a new UUID. */
async function listRouteUuids(sandbox: Sandbox): Promise<string[]> {
  const list = ["--bare", "--columns=_uuid", "list"];
  const outputs = await Promise.all([
    sandbox.run("ovn-ic-sbctl", [...list, "Route"]),
    ...["az1", "az2"].map((zone) => sandbox.run("ovn-nbctl", [...list, "Logical_Router_Static_Route"], zone)),
  ]);
  return outputs.join(" ").split(/\s+/).filter(Boolean).sort();
}

/** The number of routes if each zone advertises its network on both transit switches and learns the other's. */
const ALL_ROUTES = 8;
/** The number of routes without the one that az1 advertises on ts1, its copy in az2, and the one that az1 learns. */
const ROUTES_WITHOUT_TS1 = 5;

async function startTwoTransitSwitches() {
  const { sandbox, chassis } = await startDataplaneZones(
    [
      ["hv1", "az1", true],
      ["gw1a", "az1", true],
      ["gw1b", "az1", true],
      ["gw2", "az2", true],
    ],
    cleanUp,
  );
  const [hv1, gw1a, gw1b, gw2] = chassis.values();
  if (!hv1 || !gw1a || !gw1b || !gw2) throw new Error("a chassis is missing");
  const nbctl = (zone: string, ...commands: string[]) =>
    sandbox.run("ovn-nbctl", joinCtlCommands(...commands), zone);
  await sandbox.run("ovn-ic-nbctl", joinCtlCommands("ts-add ts1", "ts-add ts2"));
  await Promise.all([addTopology(sandbox, 1, ["gw1a", "gw1b"]), addTopology(sandbox, 2, ["gw2"])]);
  for (const [n, gateway] of [
    [1, "hv1"],
    [2, "gw2"],
  ] as const)
    await nbctl(
      `az${n}`,
      ...attachRouterCommands(n, 2),
      `lrp-set-gateway-chassis lr${n}-ts2 ${gateway}`,
      "set NB_Global . options:ic-route-usable-only=true options:bfd-min-rx=500 options:bfd-min-tx=500",
    );
  const addresses = HOSTS.map((host) => `10.0.2.${host}`);
  await nbctl("az2", `lsp-set-addresses vm2 'aa:aa:aa:aa:02:10 10.0.2.10 ${addresses.join(" ")}'`);
  const vm1 = await hv1.addVm("vm1", "aa:aa:aa:aa:01:10", "10.0.1.10", "10.0.1.1");
  cleanUp(() => vm1.remove());
  const vm2 = await gw2.addVm("vm2", "aa:aa:aa:aa:02:10", "10.0.2.10", "10.0.2.1");
  cleanUp(() => vm2.remove());
  await vm2.ip(...addresses.map((address) => `addr add ${address}/24 dev eth0`));
  await startControllers(sandbox);
  await waitForTunnelKeys(sandbox, "ts2");
  // Both gateways claim the port until the BFD session between them is up.
  for (const host of [gw1a, gw1b]) {
    const isBfdUp = async () =>
      /Forwarding: true/.test(await host.showBfd()) && !/Forwarding: false/.test(await host.showBfd());
    await waitUntil(isBfdUp, `BFD is up on ${host.name}`, DATAPLANE_TIMEOUT_MS);
  }
  await waitForFlows(sandbox, chassis.values());
  return { sandbox, nbctl, gw1a, gw1b, vm1 };
}

it(
  "all flows move to the other transit switch if a port is disabled or loses its gateways, but not in a failover",
  async () => {
    await requireNetworking();
    const { sandbox, nbctl, gw1a, gw1b, vm1 } = await startTwoTransitSwitches();
    const waitFor = (what: string, condition: () => Promise<boolean>) =>
      waitUntil(condition, what, DATAPLANE_TIMEOUT_MS);
    const waitForAllFlows = async (routes: number) => {
      await waitFor(`${routes} routes exist`, async () => (await listRouteUuids(sandbox)).length === routes);
      await waitFor("no flow is lost", async () => (await countLostFlows(vm1)) === 0);
    };
    const waitForLoss = () => waitFor("flows are lost", async () => (await countLostFlows(vm1)) > 0);
    const waitForGateway = (name: string) =>
      waitFor(`ts1-az1 is on gateway "${name}"`, async () => {
        const find = ["--bare", "--columns=gateway", "find", "Port_Binding", "logical_port=ts1-az1"];
        return (await sandbox.run("ovn-ic-sbctl", find)).trim() === name;
      });
    const expectExplained = async (prefix: string, reason: string) => {
      const command = [...programCommand("ovn-icctl"), "route", "explain", prefix];
      expect(await runSuccessfully(command, { ...process.env, ...sandbox.env })).toContain(reason);
    };
    await waitForGateway("gw1a");
    await waitForAllFlows(ALL_ROUTES);

    // The port's option overrides the zone's, which shows the loss that the option prevents.
    await nbctl("az1", "set Logical_Router_Port lr1-ts1 enabled=false options:ic-route-usable-only=false");
    await waitForLoss();
    await nbctl("az1", "remove Logical_Router_Port lr1-ts1 options ic-route-usable-only");
    await waitForAllFlows(ROUTES_WITHOUT_TS1);
    await expectExplained("10.0.1.0/24", "transit-port-disabled (Logical_Router_Port lr1-ts1)");
    await nbctl("az1", "lrp-set-enabled lr1-ts1 enabled");
    await waitForAllFlows(ALL_ROUTES);

    const routes = await listRouteUuids(sandbox);
    await gw1a.leave();
    await waitForGateway("gw1b");
    await waitForAllFlows(ALL_ROUTES);
    expect(await listRouteUuids(sandbox)).toEqual(routes);

    // No chassis is left to claim or release the port, so SB keeps the binding of the dead gateway.
    await gw1b.kill();
    await waitForLoss();
    await waitForGateway("gw1b");
    await sandbox.run("ovn-sbctl", ["chassis-del", "gw1b"], "az1");
    await waitForAllFlows(ROUTES_WITHOUT_TS1);
    await expectExplained("10.0.2.0/24", "transit-port-without-gateway (Logical_Router_Port lr1-ts1)");
  },
  4 * DATAPLANE_TIMEOUT_MS,
);
