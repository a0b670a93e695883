/** The changes whose cost `monitor-changes` measures. Each scenario leaves all databases running. */
import { OvsdbClient } from "ovsdb-client-ts";
import { sb } from "#core/schema/sb";
import { describeTenant } from "#sandbox/layouts/tenants";
import { createTenants } from "#sandbox/tenants";
import { VMS_PER_ZONE } from "../tenants/deployment.ts";
import type { MonitoredDeployment } from "./deployment.ts";

interface MeasuredChange {
  readonly label: string;
  readonly apply: () => unknown;
}

const getTenant = (tenant: number) => describeTenant(tenant, { name: "az1", n: 1 });

function addPolicy({ sandbox }: MonitoredDeployment, tenant: number): Promise<string> {
  const args = ["lr-policy-add", getTenant(tenant).router, "10", "ip4.dst == 198.51.100.1", "drop"];
  return sandbox.run("ovn-nbctl", args, "az1");
}

/** Binds the ports of the first gateway of az1 to the second, as ovn-controller does after a failure. */
async function failOver({ sandbox }: MonitoredDeployment): Promise<void> {
  const client = await OvsdbClient.connect({ remotes: sandbox.azs.get("az1")?.sb ?? "", schema: sb });
  try {
    const replica = await client.replica({ Chassis: {}, Port_Binding: {} }).synced();
    const hosts = replica.table("Chassis").index(["name"]);
    const [failed, standby] = getTenant(1).gateways.map((name) => hosts.get(name)?._uuid);
    await replica.transact((transaction) => {
      for (const { _uuid, chassis } of replica.table("Port_Binding"))
        if (chassis === failed) transaction.update("Port_Binding", _uuid, { chassis: standby ?? null });
    });
  } finally {
    await client.close();
  }
}

export const SCENARIOS: Readonly<Record<string, (deployment: MonitoredDeployment) => MeasuredChange[]>> = {
  policy: (deployment) => [{ label: "One policy", apply: () => addPolicy(deployment, 1) }],
  tenant: ({ sandbox, tenants }) =>
    [tenants, tenants + 1].map((existing) => ({
      label: "A new tenant",
      apply: () => createTenants(sandbox, { tenants: existing + 1, existing, vms: VMS_PER_ZONE }),
    })),
  mute: (deployment) => {
    const { routerPort } = getTenant(2);
    const setEnabled = (state: string) =>
      deployment.sandbox.run("ovn-nbctl", ["lrp-set-enabled", routerPort, state], "az1");
    return [
      { label: "A port is disabled", apply: () => setEnabled("disabled") },
      { label: "Its finding is muted", apply: () => deployment.runIcctl("doctor", "mute", "IC0412") },
      { label: "The port is enabled", apply: () => setEnabled("enabled") },
    ];
  },
  follower: ({ cluster }) => {
    // The first member is the leader.
    const follower = cluster.members.at(-1);
    return [
      { label: "An IC-NB follower stops", apply: () => follower?.kill("SIGTERM") },
      { label: "The follower returns", apply: () => follower?.restart() },
    ];
  },
  outage: (deployment) => {
    const server = deployment.sandbox.processes.get("ic-sb");
    return [
      { label: "IC-SB stops", apply: () => server?.stop() },
      { label: "One policy while IC-SB is down", apply: () => addPolicy(deployment, 3) },
      { label: "IC-SB returns", apply: () => server?.start() },
    ];
  },
  failover: (deployment) => [
    { label: "A failover moves half of the ports", apply: () => failOver(deployment) },
  ],
};
