import type { Chassis, PortBinding } from "../../schema/sb.ts";

/**
 * Returns the UUID of the chassis to which a port is bound, or undefined if the port is unbound or missing.
 *
 * During a live migration, the old host can release the port before the new host becomes its main chassis. The port
 * is then bound to its `additional_chassis` (ovn-sb(5)).
 */
export function getBoundChassisUuid(binding: PortBinding | undefined): Chassis["_uuid"] | undefined {
  return binding?.chassis ?? binding?.additional_chassis[0];
}
