/**
 * Two interconnected zones, one of which has two gateways. Gateway gw1a has the higher priority.
 *
 *     vm1 -- hv1 == gw1a, gw1b ==(ts1)== gw2 -- vm2
 */
import type { Sandbox, SandboxOptions } from "#sandbox/index";
import { programCommand } from "#test/harness/programs/built-programs";
import { runOrThrow } from "#test/harness/programs/process";
import { waitUntil } from "#test/harness/wait";
import type { Chassis } from "../chassis.ts";
import type { Namespace } from "../namespaces.ts";
import type { CleanUp } from "../zones.ts";
import {
  addTopology,
  DATAPLANE_TIMEOUT_MS,
  isReachable,
  startControllers,
  startDataplaneZones,
  waitForFlows,
} from "../zones.ts";

/** A VM and its IPv4 address. */
export interface Vm {
  readonly namespace: Namespace;
  readonly address: string;
}

/** A running deployment in which the two VMs can reach each other through gw1a. */
export interface RedundantGateways {
  readonly sandbox: Sandbox;
  readonly gw1a: Chassis;
  readonly gw1b: Chassis;
  readonly gw2: Chassis;
  /** The namespace whose bridge connects all chassis. */
  readonly underlay: Namespace;
  readonly vm1: Vm;
  readonly vm2: Vm;
}

/** Starts the deployment with OVN's default BFD timers, and waits until it forwards packets. */
export async function startRedundantGateways(
  cleanUp: CleanUp,
  options: SandboxOptions = {},
): Promise<RedundantGateways> {
  const { sandbox, chassis, underlay } = await startDataplaneZones(
    [
      ["hv1", "az1", false],
      ["gw1a", "az1", true],
      ["gw1b", "az1", true],
      ["gw2", "az2", true],
    ],
    cleanUp,
    options,
  );
  const [hv1, gw1a, gw1b, gw2] = chassis.values();
  if (!hv1 || !gw1a || !gw1b || !gw2) throw new Error("a chassis is missing");
  const addVm = async (host: Chassis, n: number): Promise<Vm> => {
    const address = `10.0.${n}.10`;
    const namespace = await host.addVm(`vm${n}`, `aa:aa:aa:aa:0${n}:10`, address, `10.0.${n}.1`);
    cleanUp(() => namespace.remove());
    return { namespace, address };
  };
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
  await Promise.all([addTopology(sandbox, 1, ["gw1a", "gw1b"]), addTopology(sandbox, 2, ["gw2"])]);
  const [vm1, vm2] = await Promise.all([addVm(hv1, 1), addVm(gw2, 2), startControllers(sandbox)]);
  // Both gateways claim the port until the BFD session between them is up.
  for (const host of [hv1, gw1a, gw1b]) {
    const isBfdUp = async () => (await host.showBfd()).match(/Forwarding: true/g)?.length === 2;
    await waitUntil(isBfdUp, `BFD is up on ${host.name}`, DATAPLANE_TIMEOUT_MS);
  }
  await waitForFlows(sandbox, chassis.values());
  const isReady = async () =>
    (await getRemoteBinding(sandbox)) === "gw1a" && isReachable(vm1.namespace, vm2.address);
  await waitUntil(isReady, "vm1 reaches vm2 through gw1a", DATAPLANE_TIMEOUT_MS);
  return { sandbox, gw1a, gw1b, gw2, underlay, vm1, vm2 };
}

/** Returns the gateway to which az2 sends traffic for az1, or an empty string if the port is unbound. */
export async function getRemoteBinding(sandbox: Sandbox): Promise<string> {
  const sbctl = async (...args: string[]) =>
    (await sandbox.run("ovn-sbctl", ["--bare", ...args], "az2")).trim();
  const uuid = await sbctl("--columns=chassis", "find", "Port_Binding", "logical_port=ts1-az1");
  return uuid === "" ? "" : sbctl("--columns=name", "list", "Chassis", uuid);
}

/**
 * Drains or undrains gw1a with `ovn-icctl`, and returns the command's output.
 * @throws Error if the command fails.
 */
export function runGatewayCommand(sandbox: Sandbox, action: "drain" | "undrain"): Promise<string> {
  const command = [...programCommand("ovn-icctl"), "gateway", action, "gw1a", "--yes"];
  return runOrThrow(command, { ...process.env, ...sandbox.env });
}
