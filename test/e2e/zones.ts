/** Availability zones whose VMs exchange real packets. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Sandbox, SandboxOptions } from "#sandbox/index";
import { startSandbox } from "#sandbox/index";
import { findInstallation } from "#sandbox/installation";
import { joinCtlCommands } from "../harness/command-line.ts";
import { programCommand } from "../harness/programs/built-programs.ts";
import { waitUntil } from "../harness/wait.ts";
import type { ChassisOptions } from "./chassis.ts";
import { Chassis } from "./chassis.ts";
import { Namespace } from "./namespaces.ts";

/** The data plane converges more slowly than the databases. */
export const DATAPLANE_TIMEOUT_MS = 90_000;

const listZones = (sandbox: Sandbox) => [...sandbox.azs.keys()];

/** A chassis, its zone, and whether it is a gateway. */
export type ChassisPlacement = readonly [name: string, zone: string, gateway: boolean];

/**
 * Registers a cleanup function. Cleanup functions run in reverse order of registration when the test ends.
 */
export type CleanUp = (remove: () => Promise<unknown> | unknown) => void;

export interface DataplaneZones {
  readonly sandbox: Sandbox;
  readonly chassis: Map<string, Chassis>;
  /** The namespace whose bridge connects all chassis. Each bridge port is named after its chassis. */
  readonly underlay: Namespace;
}

/**
 * Starts az1, az2 and any other zone in `places`, and connects all their chassis to one network. The zones have
 * no logical topology and no IC controllers.
 *
 * @param options additional sandbox options. `ovnRoot` also selects the OVN release of the chassis.
 */
export async function startDataplaneZones(
  places: readonly ChassisPlacement[],
  cleanUp: CleanUp,
  options: SandboxOptions = {},
  datapath: ChassisOptions["datapath"] = "netdev",
): Promise<DataplaneZones> {
  const sandbox = await startSandbox({
    ...options,
    azs: [...new Set(["az1", "az2", ...places.map(([, zone]) => zone)])],
    routes: true,
    ovnIc: programCommand("ovn-ic"),
  });
  cleanUp(() => sandbox.stop());
  const directory = mkdtempSync(join(tmpdir(), "ovn-ic-e2e-"));
  cleanUp(() => rmSync(directory, { recursive: true, force: true }));
  const underlay = await Namespace.make();
  cleanUp(() => underlay.remove());
  const bridge = "underlay";
  await underlay.ip(`link add ${bridge} type bridge`, `link set ${bridge} up`);
  const installation = findInstallation(options.ovnRoot);
  const chassis = await Promise.all(
    places.map(([name, az, gateway], index) => {
      const zone = sandbox.azs.get(az);
      if (zone === undefined) throw new Error(`no zone ${az}`);
      const address = `192.168.100.${index + 1}`;
      return Chassis.start(
        { name, directory, zone, underlay, bridge, address, gateway, installation, datapath },
        (made) => cleanUp(() => made.kill()),
      );
    }),
  );
  return { sandbox, underlay, chassis: new Map(chassis.map((node) => [node.name, node])) };
}

/** Returns the `ovn-nbctl` commands that create transit switch tsK in zone azN and attach router lrN to it. */
export function attachRouterCommands(n: number, k: number): string[] {
  const [port, peer] = [`lr${n}-ts${k}`, `ts${k}-az${n}`];
  return [
    `ls-add ts${k}`,
    `set Logical_Switch ts${k} other_config:interconn-ts=ts${k}`,
    `lrp-add lr${n} ${port} aa:aa:aa:aa:aa:${k - 1}${n} 169.254.${99 + k}.${n}/24`,
    `lsp-add ts${k} ${peer}`,
    `lsp-set-type ${peer} router`,
    `lsp-set-addresses ${peer} router`,
    `lsp-set-options ${peer} router-port=${port}`,
  ];
}

/** Creates a zone's network and router, and attaches the router to ts1, as a CMS would. */
export async function addTopology(sandbox: Sandbox, n: number, gateways: readonly string[]): Promise<void> {
  const zone = `az${n}`;
  const router = `lr${n}`;
  await sandbox.run(
    "ovn-nbctl",
    joinCtlCommands(
      `lr-add ${router}`,
      `ls-add ls${n}`,
      `lrp-add ${router} ${router}-ls${n} aa:aa:aa:aa:0${n}:01 10.0.${n}.1/24`,
      `lsp-add ls${n} ls${n}-${router}`,
      `lsp-set-type ls${n}-${router} router`,
      `lsp-set-addresses ls${n}-${router} router`,
      `lsp-set-options ls${n}-${router} router-port=${router}-ls${n}`,
      `lsp-add ls${n} vm${n}`,
      `lsp-set-addresses vm${n} 'aa:aa:aa:aa:0${n}:10 10.0.${n}.10'`,
      ...attachRouterCommands(n, 1),
    ),
    zone,
  );
  for (const [i, gateway] of gateways.entries()) {
    await sandbox.run(
      "ovn-nbctl",
      ["lrp-set-gateway-chassis", `${router}-ts1`, gateway, String(20 - i)],
      zone,
    );
  }
}

/**
 * Starts the controllers, and waits until all zones use the IC-SB tunnel keys for ts1 and its ports. Until
 * then, the zones use tunnel keys allocated by northd, so {@link waitForFlows} would return too early.
 */
export async function startControllers(sandbox: Sandbox): Promise<void> {
  await Promise.all(listZones(sandbox).map((zone) => sandbox.startController(zone, "builtin")));
  await waitForTunnelKeys(sandbox);
}

/** Waits until all zones use the IC-SB tunnel keys for a transit switch and its ports. */
export async function waitForTunnelKeys(sandbox: Sandbox, name = "ts1"): Promise<void> {
  await waitForTunnelKey(sandbox, "Datapath_Binding", "transit_switch", name);
  for (const zone of listZones(sandbox))
    await waitForTunnelKey(sandbox, "Port_Binding", "logical_port", `${name}-${zone}`);
}

/**
 * Waits until a row has the same tunnel key in IC-SB and in each SB. The row is selected by `column=name`.
 */
async function waitForTunnelKey(
  sandbox: Sandbox,
  table: string,
  column: string,
  name: string,
): Promise<void> {
  const find = ["--bare", "--columns=tunnel_key", "find", table, `${column}=${name}`];
  let key = "";
  await waitUntil(async () => {
    key = (await sandbox.run("ovn-ic-sbctl", find)).trim();
    return key !== "";
  }, `${name} has a tunnel key`);
  const wait = ["--timeout=60", "wait-until", table, name, `tunnel_key=${key}`];
  await Promise.all(listZones(sandbox).map((zone) => sandbox.run("ovn-sbctl", wait, zone)));
}

/** Returns the output of `ping`. */
export async function ping(vm: Namespace, address: string, count: number): Promise<string> {
  const command = ["ping", "-n", "-c", String(count), "-i", "0.2", "-W", "1", address];
  return vm.run("sh", "-c", `${command.join(" ")} || true`);
}

/** Returns whether a ping gets a reply. The first packets are lost while each hop resolves its neighbor. */
export async function isReachable(vm: Namespace, address: string): Promise<boolean> {
  return / 0% packet loss/.test(await ping(vm, address, 1));
}

/** Waits until every hypervisor has installed the flows for the current NB. */
export async function waitForFlows(sandbox: Sandbox, chassis: Iterable<Chassis>): Promise<void> {
  const sync = ["--wait=hv", "--timeout=60", "sync"];
  await Promise.all(listZones(sandbox).map((zone) => sandbox.run("ovn-nbctl", sync, zone)));
  // Force a recompute, because OVN 23.03 keeps using the old tunnel key of a port after the key changes
  // (test/ovn-behavior/peer-keeps-old-key.sh).
  await Promise.all([...chassis].map((node) => node.recompute()));
}
