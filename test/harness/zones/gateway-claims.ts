import { OvsdbClient } from "ovsdb-client-ts";
import { onTestFinished } from "vitest";
import { PROBE_SCHEMAS } from "#core/connection/probe-schemas";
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

/** Copies `nb_cfg` to the Chassis_Private row of a chassis, as ovn-controller would, until the test ends. */
export async function acknowledgeNbCfg(sandbox: Sandbox, zone: string, chassisName: string): Promise<void> {
  const remotes = sandbox.azs.get(zone)?.sb ?? "";
  const client = await OvsdbClient.connect({ remotes, schema: PROBE_SCHEMAS.sb });
  onTestFinished(() => client.close());
  const replica = await client.replica({ SB_Global: {}, Chassis_Private: {} }).synced();
  const acknowledge = async () => {
    const transaction = replica.transaction();
    for (const { nb_cfg } of replica.table("SB_Global"))
      for (const { _uuid, name } of replica.table("Chassis_Private"))
        if (name === chassisName) transaction.update("Chassis_Private", _uuid, { nb_cfg });
    await transaction.commit();
  };
  replica.subscribe(() => void acknowledge().catch(() => {}));
  await acknowledge();
}

/** Runs `startGatewayElection` in a zone until the test ends or the returned function is called. */
export async function followGatewayPriorities(sandbox: Sandbox, zone: string): Promise<() => Promise<void>> {
  const stop = await startGatewayElection(sandbox, zone);
  onTestFinished(stop);
  return stop;
}
