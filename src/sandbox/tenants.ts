/** Creates the layout of `layouts/tenants.ts` in a sandbox. */
import { OvsdbClient } from "ovsdb-client-ts";
import { sb } from "#core/schema/sb";
import { joinCtlCommands } from "./command-line.ts";
import { SandboxError } from "./error.ts";
import type { OvnProgram } from "./installation.ts";
import type { TenantLayout } from "./layouts/tenants.ts";
import { addTenantChassis, addTenantSwitch, describeTenant } from "./layouts/tenants.ts";
import type { Sandbox } from "./sandbox.ts";

/** Keeps a command line below the kernel's limit of 2 MiB, which includes a pointer for each argument. */
const MAX_COMMANDS_PER_TRANSACTION = 6000;
/** ovn-northd can take minutes for 1,000 tenants on a busy machine. */
const NORTHD_TIMEOUT_MS = 600_000;

/** The size of a multi-tenant deployment. */
export interface TenantCounts {
  readonly tenants: number;
  /** The number of VMs of each tenant in each zone. Default: 1. */
  readonly vms?: number;
  /** The number of tenants that an earlier call has created. Default: 0. */
  readonly existing?: number;
}

/**
 * Creates tenants 1 to `counts.tenants` in all zones, and binds their ports. Every zone must have a controller
 * and ovn-northd. Returns the arguments with which `ovn-icctl wait` waits for their routes; a single zone has none.
 *
 * @throws SandboxError if a transaction fails.
 */
export async function createTenants(sandbox: Sandbox, counts: TenantCounts): Promise<string[]> {
  const numbers = Array.from({ length: counts.tenants }, (_, i) => i + 1).slice(counts.existing);
  const zones = [...sandbox.azs.values()].map((remotes, i) => {
    const zone = { ...remotes, n: i + 1 };
    return { ...zone, tenants: numbers.map((tenant) => describeTenant(tenant, zone, counts.vms)) };
  });
  await runInBatches(sandbox, "ovn-ic-nbctl", numbers.map(addTenantSwitch));
  await Promise.all(
    zones.map(async (zone) => {
      const { name, tenants } = zone;
      const waits = tenants.map(({ transitSwitch }) => [`wait-until Logical_Switch ${transitSwitch}`]);
      const rows = tenants.map(({ nbCommands }) => nbCommands);
      // ovn-northd would recompute all flows after each transaction.
      const northd = sandbox.processes.get(`${name}/northd`);
      await northd?.stop();
      if (!counts.existing) await runInBatches(sandbox, "ovn-sbctl", [addTenantChassis(zone)], name);
      await runInBatches(sandbox, "ovn-nbctl", waits, name);
      await runInBatches(sandbox, "ovn-nbctl", rows, name);
      await northd?.start();
      await bindPorts(zone.sb, tenants);
    }),
  );
  return zones.flatMap(({ name }) =>
    zones
      .flatMap((other) => (other.name === name ? [] : other.tenants))
      .map(({ subnet, router }) => `--route=${subnet}@${name}/${router}`),
  );
}

/**
 * Waits until ovn-northd has created the ports, and binds them in one transaction. `ovn-sbctl lsp-bind` would index
 * all ports again for each port.
 */
async function bindPorts(remotes: string, tenants: readonly TenantLayout[]): Promise<void> {
  const client = await OvsdbClient.connect({ remotes, schema: sb });
  try {
    const replica = await client.replica({ Chassis: {}, Port_Binding: {} }).synced();
    const ports = replica.table("Port_Binding").index(["logical_port"]);
    const hosts = replica.table("Chassis").index(["name"]);
    const bindings = tenants.flatMap((tenant) => tenant.bindings);
    await replica.when(() => bindings.every(({ port }) => ports.count(port) > 0), {
      timeout: NORTHD_TIMEOUT_MS,
    });
    await replica.transact((transaction) => {
      for (const { port, chassis } of bindings) {
        const [row, host] = [ports.get(port), hosts.get(chassis)];
        if (row === undefined || host === undefined)
          throw new SandboxError(`cannot bind port ${port} to chassis ${chassis}: not found in ${remotes}`);
        transaction.update("Port_Binding", row._uuid, { chassis: host._uuid, up: true });
      }
    });
  } finally {
    await client.close();
  }
}

/** Runs groups of commands in few transactions. A group is never split. */
async function runInBatches(
  sandbox: Sandbox,
  program: OvnProgram,
  groups: readonly (readonly string[])[],
  zone?: string,
): Promise<void> {
  const size = Math.floor(MAX_COMMANDS_PER_TRANSACTION / (groups[0]?.length ?? 1));
  for (let start = 0; start < groups.length; start += size)
    await sandbox.run(program, joinCtlCommands(...groups.slice(start, start + size).flat()), zone);
}
