/** A zone with many routers, few of which are interconnected. */
import { joinCtlCommands } from "#sandbox/command-line";
import { describeTenant } from "#sandbox/layouts/tenants";
import { createTenants } from "#sandbox/tenants";
import { waitUntil } from "#test/harness/wait";
import { buildUnattachedTenants } from "#test/harness/zones/unattached-tenants";
import type { LargeZone } from "./deployment.ts";
import { waitUntilIdle, ZONES } from "./deployment.ts";
import type { ZoneShape } from "./shape.ts";
import { formatCount } from "./shape.ts";

const ATTACHED_TENANTS = 10;
const VMS_PER_TENANT = 20;
const TENANTS_PER_HYPERVISOR = 10;

/** The size is the number of unattached tenants. The routes are rounded down to a multiple of `ATTACHED_TENANTS`. */
export const TENANTS_SHAPE: ZoneShape = {
  defaultSize: 2000,
  minSize: 0,
  maxSize: Number.POSITIVE_INFINITY,
  targets: { transitSwitch: "ts-t7", source: "t7-az1-vm1", destination: "t7-az2-vm1" },
  parts: ["commands", "elections", "controller"],
  commands: ["status", "trace", "drain", "status-switch", "doctor", "sync", "snapshot", "monitor"],
  electionCommands: ["status", "trace", "snapshot"],
  electionRuns: 20,
  describe: (
    tenants,
    routes,
  ) => `Zone az1 has ${ATTACHED_TENANTS} routers that are attached to transit switches, and ${formatCount(tenants)} unattached tenants with ${formatCount(tenants * VMS_PER_TENANT)} VM ports.
Zone az2 advertises ${formatCount(routes)} static routes.`,
  async populate(zone, tenants, routes) {
    const hypervisors = Math.ceil(tenants / TENANTS_PER_HYPERVISOR);
    await addAttachedTenants(zone, Math.floor(routes / ATTACHED_TENANTS));
    await zone.addWorkloads({
      operations: buildUnattachedTenants({ tenants, vms: VMS_PER_TENANT, chassis: "hv0" }),
      hypervisors,
      selectHypervisor: (_, index) => index % hypervisors,
    });
  },
};

async function addAttachedTenants({ sandbox, databases }: LargeZone, routesPerTenant: number): Promise<void> {
  await createTenants(sandbox, { tenants: ATTACHED_TENANTS, vms: VMS_PER_TENANT });
  for (const [i, name] of ZONES.entries()) {
    for (let tenant = 1; tenant <= ATTACHED_TENANTS; tenant++) {
      const { router, vms } = describeTenant(tenant, { name, n: i + 1 }, VMS_PER_TENANT);
      const group = `pg_t${tenant}`;
      const routes = Array.from(
        { length: name === "az2" ? routesPerTenant : 0 },
        (_, n) => `lr-route-add ${router} 172.${16 + (n >> 8)}.${n & 255}.0/24 ${vms[0]?.address}`,
      );
      const commands = joinCtlCommands(
        `pg-add ${group} ${vms.map((vm) => vm.name).join(" ")}`,
        `acl-add ${group} to-lport 1002 'outport == @${group} && ip4' allow-related`,
        `acl-add ${group} from-lport 1002 'inport == @${group} && ip4' allow-related`,
        ...routes,
      );
      await sandbox.run("ovn-nbctl", commands, name);
    }
  }
  const countRoutes = async () => (await databases.select("az1.nb", "Logical_Router_Static_Route")).length;
  // Each router also learns the subnet of its tenant in az2.
  const expected = ATTACHED_TENANTS * (routesPerTenant + 1);
  await waitUntil(async () => (await countRoutes()) === expected, "az1 has learned all routes");
  await waitUntilIdle([...sandbox.processes.values()]);
}
