import type { DeploymentState, LoadedZone } from "#deployment/state/deployment-state";
import { detectDatabaseMismatches } from "./mismatched-databases.ts";

/**
 * A controller that uses one zone's NB and another zone's SB. As a result, the controller registers gateways
 * in the wrong zone.
 */
interface MiswiredController {
  /** Zone that owns the gateway. */
  readonly zone: LoadedZone;
  /** Zone under which the gateway is registered. */
  readonly other: LoadedZone;
  readonly gateway: string;
}

export function detectMiswiredControllers(deployment: DeploymentState): MiswiredController[] {
  const { ic, loadedZones } = deployment;
  // Skip zones whose NB and SB do not match, because the mistake may be in the doctor's configuration instead
  // of the controller's.
  const mixed = new Set(detectDatabaseMismatches(deployment).map(({ zone }) => zone.name));
  const read = [...loadedZones.values()].filter(({ name }) => !mixed.has(name));
  return read.flatMap((zone) =>
    [...zone.view.listOwnGatewaysByZone()].flatMap(([uuid, [gateway = ""]]): MiswiredController[] => {
      const name = ic.icSb.Availability_Zone.get(uuid)?.name;
      // Report the gateway only if it is registered under the name of another loaded zone. If no loaded zone
      // has that name, this zone may have been renamed. Check IC0203 reports renamed zones.
      const other = read.find(({ view }) => view !== zone.view && view.identity.name === name);
      return other === undefined || zone.view.identity.name === name ? [] : [{ zone, other, gateway }];
    }),
  );
}
