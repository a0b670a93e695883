/**
 * The topology of `sandbox --example`. Each zone has a gateway, and a router that connects a local network
 * to transit switch ts1.
 *
 *     vm1, 10.0.1.2 -- ls1 -- lr1 (169.254.100.1) -- ts1 -- (169.254.100.2) lr2 -- ls2 -- vm2, 10.0.2.2
 */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { selfExecCommand } from "#platform/self-exec";
import { joinCtlCommands } from "#sandbox/command-line";
import type { Sandbox } from "#sandbox/index";
import type { PlatformLayout } from "#sandbox/layouts/index";
import { createTenants } from "#sandbox/tenants";

/**
 * Maximum number of zones in the example topology. The limit exists because each zone's number is used as an
 * octet of an IPv4 address.
 */
export const MAX_EXAMPLE_ZONES = 250;

const EXAMPLE_TENANT_COUNTS = { tenants: 3, vms: 2 };

/** Creates the topology and waits until all routes are learned. Every zone must have a controller. */
export async function createExampleTopology(sandbox: Sandbox, signal: AbortSignal): Promise<void> {
  const ovnIc = (...words: readonly string[]) => runSelf(sandbox, words, signal);
  const zones = [...sandbox.azs.keys()].map((name, index) => ({ name, n: index + 1 }));
  const set = joinCtlCommands("ts-add ts1", "set Transit_Switch ts1 other_config:subnet=169.254.100.0/24");
  await sandbox.run("ovn-ic-nbctl", set);
  await Promise.all(zones.map(({ name, n }) => addNetwork(sandbox, name, n)));
  // Attach the routers one at a time, so that addresses are allocated in zone order.
  for (const { name, n } of zones)
    await ovnIc("attach", `${name}/lr${n}`, "ts1", `--switch-port=lsp-ts1-lr${n}`, "--yes");
  await Promise.all(zones.map(({ name, n }) => bindPorts(sandbox, name, n)));
  const learned = zones.flatMap(({ name, n }) =>
    zones.filter((other) => other.n !== n).map((other) => `--route=10.0.${other.n}.0/24@${name}/lr${n}`),
  );
  if (learned.length > 0) await ovnIc("wait", ...learned);
}

/**
 * Creates the network topology of a specific platform instead of the default topology, and waits until all
 * routes are learned.
 */
export async function createPlatformExample(
  sandbox: Sandbox,
  layout: PlatformLayout,
  signal: AbortSignal,
): Promise<void> {
  const zones = [...sandbox.azs.keys()].map((name, index) => ({
    name,
    ...layout.describeZone(name, index + 1),
  }));
  const allocations = zones.flatMap(({ attachment }) => attachment.icNbCommands);
  await sandbox.run("ovn-ic-nbctl", joinCtlCommands(...layout.icNbCommands, ...allocations));
  const learned: string[] = [];
  for (const { name, router, vm, uplink, gateways, attachment, sbCommands, nbCommands } of zones) {
    const prefixes = zones.flatMap((other) => (other.name === name ? [] : other.subnets));
    const policies = prefixes.flatMap((prefix) => layout.followLearnedRoute?.(prefix, "added") ?? []);
    const bindings = [
      `lsp-bind ${vm.name} ${vm.chassis}`,
      `lsp-bind cr-${attachment.routerPort} ${attachment.gateway}`,
      uplink.neighbor === null
        ? `lsp-bind ${uplink.name} ${vm.chassis}`
        : `lsp-bind cr-${uplink.neighbor.routerPort} ${gateways[0]}`,
    ];
    await sandbox.run("ovn-sbctl", joinCtlCommands(...sbCommands), name);
    await sandbox.run("ovn-nbctl", ["wait-until", "Logical_Switch", layout.transitSwitch], name);
    await sandbox.run(
      "ovn-nbctl",
      ["--wait=sb", ...joinCtlCommands(...nbCommands, ...attachment.nbCommands, ...policies)],
      name,
    );
    await sandbox.run("ovn-sbctl", joinCtlCommands(...bindings), name);
    for (const prefix of prefixes) learned.push(`--route=${prefix}@${name}/${router}`);
  }
  if (learned.length > 0) await runSelf(sandbox, ["wait", ...learned], signal);
}

/** Creates several tenants that use the same addresses, and waits until all routes are learned. */
export async function createTenantsExample(sandbox: Sandbox, signal: AbortSignal): Promise<void> {
  const learned = await createTenants(sandbox, EXAMPLE_TENANT_COUNTS);
  if (learned.length > 0) await runSelf(sandbox, ["wait", ...learned], signal);
}

async function runSelf(sandbox: Sandbox, words: readonly string[], signal: AbortSignal): Promise<void> {
  const { file, args, options } = selfExecCommand(words);
  await promisify(execFile)(file, args, { ...options, env: { ...process.env, ...sandbox.env }, signal });
}

async function addNetwork(sandbox: Sandbox, zone: string, n: number): Promise<void> {
  const hex = n.toString(16).padStart(2, "0");
  await sandbox.run(
    "ovn-sbctl",
    joinCtlCommands(
      `chassis-add gw${n} geneve 192.0.2.${n}`,
      `set Chassis gw${n} other_config:is-interconn=true`,
    ),
    zone,
  );
  await sandbox.run(
    "ovn-nbctl",
    joinCtlCommands(
      `lr-add lr${n}`,
      `lrp-add lr${n} lr${n}-ls${n} 0a:00:00:00:${hex}:01 10.0.${n}.1/24`,
      `ls-add ls${n}`,
      `lsp-add ls${n} ls${n}-lr${n}`,
      `lsp-set-type ls${n}-lr${n} router`,
      `lsp-set-addresses ls${n}-lr${n} router`,
      `lsp-set-options ls${n}-lr${n} router-port=lr${n}-ls${n}`,
      `lsp-add ls${n} vm${n}`,
    ),
    zone,
  );
  await sandbox.run("ovn-nbctl", ["lsp-set-addresses", `vm${n}`, `0a:00:00:00:${hex}:02 10.0.${n}.2`], zone);
  await sandbox.run("ovn-nbctl", ["wait-until", "Logical_Switch", "ts1"], zone);
}

/** Binds the ports, as `ovn-controller` would on a real gateway. */
async function bindPorts(sandbox: Sandbox, zone: string, n: number): Promise<void> {
  await sandbox.run("ovn-nbctl", ["--wait=sb", "sync"], zone);
  await sandbox.run(
    "ovn-sbctl",
    joinCtlCommands(`lsp-bind cr-lrp-lr${n}-ts1 gw${n}`, `lsp-bind vm${n} gw${n}`),
    zone,
  );
}
