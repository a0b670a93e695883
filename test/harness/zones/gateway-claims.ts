import type { OvsSchema } from "ovsdb-client-ts";
import { OvsdbClient } from "ovsdb-client-ts";
import { onTestFinished } from "vitest";
import { sb } from "#core/schema/sb";
import type { Sandbox } from "#sandbox/index";

const OPTIONAL_UUID = { type: { key: "uuid", min: 0, max: 1 } } as const;

/** The SB columns from which ovn-controller selects the active gateway of a port. */
const HA_SCHEMA = {
  name: sb.name,
  version: sb.version,
  tables: {
    Chassis: { columns: { name: { type: "string" } } },
    Port_Binding: { columns: { chassis: OPTIONAL_UUID, ha_chassis_group: OPTIONAL_UUID } },
    HA_Chassis_Group: { columns: { ha_chassis: { type: { key: "uuid", min: 0, max: "unlimited" } } } },
    HA_Chassis: { columns: { chassis: OPTIONAL_UUID, priority: { type: "integer" } } },
  },
} as const satisfies OvsSchema;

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

/**
 * Binds each gateway port in a zone to its registered chassis with the highest priority, as ovn-controller
 * would. Of two chassis with equal priority, the name that sorts last wins. Keeps doing so until the test
 * ends or the returned function is called.
 */
export async function followGatewayPriorities(sandbox: Sandbox, zone: string): Promise<() => Promise<void>> {
  const client = await OvsdbClient.connect({ remotes: sandbox.azs.get(zone)?.sb ?? "", schema: HA_SCHEMA });
  onTestFinished(() => client.close());
  const replica = await client
    .replica({ Chassis: {}, Port_Binding: {}, HA_Chassis_Group: {}, HA_Chassis: {} })
    .synced();
  const getName = (uuid: string | null) => replica.table("Chassis").get(uuid ?? "")?.name ?? "";
  const claim = async () => {
    const transaction = replica.transaction();
    for (const { _uuid, ha_chassis_group } of replica.table("Port_Binding")) {
      const [best] = (replica.table("HA_Chassis_Group").get(ha_chassis_group ?? "")?.ha_chassis ?? [])
        .flatMap((uuid) => replica.table("HA_Chassis").get(uuid) ?? [])
        .filter(({ chassis }) => chassis !== null)
        .sort(
          (a, b) =>
            Number(b.priority) - Number(a.priority) || (getName(a.chassis) < getName(b.chassis) ? 1 : -1),
        );
      if (best !== undefined) transaction.update("Port_Binding", _uuid, { chassis: best.chassis });
    }
    await transaction.commit();
  };
  replica.subscribe(() => void claim().catch(() => {}));
  await claim();
  return () => client.close();
}
