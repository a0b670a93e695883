import { OvsdbClient } from "ovsdb-client-ts";
import { onTestFinished } from "vitest";
import { sb } from "#core/schema/sb";
import type { Sandbox } from "#sandbox/index";
import { startGatewayElection } from "./gateway-election.ts";

/**
 * Binds each unbound gateway port in a zone to a chassis, as ovn-controller would. Keeps doing so until the
 * test ends.
 *
 * @example await claimGatewayPorts(sandbox, "az1", "gw1");
 */
export async function claimGatewayPorts(sandbox: Sandbox, zone: string, chassisName: string): Promise<void> {
  const client = await OvsdbClient.connect({ remotes: sandbox.azs.get(zone)?.sb ?? "", schema: sb });
  onTestFinished(() => client.close());
  const replica = await client.replica({ Chassis: {}, Port_Binding: {} }).synced();
  const claim = async () => {
    const chassis = replica.table("Chassis").index(["name"]).get(chassisName)?._uuid ?? null;
    const transaction = replica.transaction();
    for (const port of replica.table("Port_Binding"))
      if (port.type === "chassisredirect" && port.chassis === null)
        transaction.update("Port_Binding", port._uuid, { chassis });
    await transaction.commit();
  };
  // A claim fails if the server stops or the port is deleted. The next update triggers another attempt.
  replica.subscribe(() => void claim().catch(() => {}));
  await claim();
}

/** Runs `startGatewayElection` in a zone until the test ends or the returned function is called. */
export async function followGatewayPriorities(sandbox: Sandbox, zone: string): Promise<() => Promise<void>> {
  const stop = await startGatewayElection(sandbox, zone);
  onTestFinished(stop);
  return stop;
}
