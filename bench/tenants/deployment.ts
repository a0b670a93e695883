/** The deployment of the benchmarks with many tenants. */
import { execFileSync } from "node:child_process";
import { OvsdbClient } from "ovsdb-client-ts";
import { nb } from "#core/schema/nb";
import type { Sandbox } from "#sandbox/index";
import { createTenants } from "#sandbox/tenants";
import { addProviderNetwork } from "./provider-network.ts";
import { addSecurityGroups } from "./security-groups.ts";

export const ZONES = ["az1", "az2", "az3"];
export const VMS_PER_ZONE = 20;
const LEARN_TIMEOUT_MS = 600_000;

/** Creates the tenants with their security groups, and waits until all routes are in the flows. */
export async function populateTenants(sandbox: Sandbox, tenants: number): Promise<void> {
  const routes = await createTenants(sandbox, { tenants, vms: VMS_PER_ZONE });
  for (const zone of sandbox.azs.values()) await addSecurityGroups(zone.nb);
  // `ovn-icctl wait` is too slow for thousands of routes.
  for (const zone of sandbox.azs.values()) {
    const client = await OvsdbClient.connect({ remotes: zone.nb, schema: nb });
    const replica = client.replica({ Logical_Router_Static_Route: {} });
    const isComplete = () =>
      replica.table("Logical_Router_Static_Route").size === routes.length / ZONES.length;
    await replica.when(isComplete, { timeout: LEARN_TIMEOUT_MS }).finally(() => client.close());
  }
  waitForFlows(sandbox);
}

/** Connects the tenants that `populateTenants` has created to one provider network in each zone. */
export async function connectToProviders(sandbox: Sandbox, tenants: number): Promise<void> {
  const zones = [...sandbox.azs.values()];
  await Promise.all(zones.map((zone, i) => addProviderNetwork({ ...zone, n: i + 1 }, tenants)));
  waitForFlows(sandbox);
}

/** Waits until ovn-northd has processed the changes in each zone's NB. */
export function waitForFlows(sandbox: Sandbox): void {
  // On a busy machine, ovn-northd needs more time than `sandbox.run` allows.
  for (const zone of sandbox.azs.values())
    execFileSync("ovn-nbctl", [`--db=${zone.nb}`, "--wait=sb", "sync"], { timeout: LEARN_TIMEOUT_MS });
}
