// Benchmarks use this file too, so it must not import vitest.
import type { OvsSchema } from "ovsdb-client-ts";
import { OvsdbClient } from "ovsdb-client-ts";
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
 * Binds each gateway port in a zone to its registered chassis with the highest priority, as ovn-controller
 * would. Of two chassis with equal priority, the name that sorts last wins. Keeps doing so until the
 * returned function is called.
 */
export async function startGatewayElection(sandbox: Sandbox, zone: string): Promise<() => Promise<void>> {
  const client = await OvsdbClient.connect({ remotes: sandbox.azs.get(zone)?.sb ?? "", schema: HA_SCHEMA });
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
          (left, right) =>
            Number(right.priority) - Number(left.priority) ||
            (getName(left.chassis) < getName(right.chassis) ? 1 : -1),
        );
      if (best !== undefined) transaction.update("Port_Binding", _uuid, { chassis: best.chassis });
    }
    await transaction.commit();
  };
  replica.subscribe(() => void claim().catch(() => {}));
  await claim();
  return () => client.close();
}
