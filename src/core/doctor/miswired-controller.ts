/**
 * IC0213: a controller that works with the northbound database of one zone, and the southbound one of
 * another: it registers the gateways of the latter under the name of the former.
 */

import type { Finding, LoadedZone } from "../diagnostics/check.ts";
import { restartControllerFix } from "../diagnostics/fixes.ts";
import type { FleetState } from "../state/fleet-state.ts";
import { detectDatabaseMismatches } from "./mismatched-databases.ts";

interface MiswiredController {
  /** Whose gateway it is. */
  readonly zone: LoadedZone;
  /** Under whose name it is registered. */
  readonly other: LoadedZone;
  readonly gateway: string;
}

export function detectMiswiredControllers(fleet: FleetState): MiswiredController[] {
  const { zones, ic } = fleet;
  // Whoever asks may have mixed them up, and not a controller.
  const mixed = new Set(detectDatabaseMismatches(fleet).map(({ zone }) => zone.name));
  const read = [...zones.values()].flatMap((zone) =>
    zone.view === null || mixed.has(zone.name) ? [] : [{ ...zone, view: zone.view }],
  );
  return read.flatMap((zone) =>
    [...zone.view.listOwnGatewaysByZone()].flatMap(([uuid, [gateway = ""]]): MiswiredController[] => {
      const name = ic.icSb.Availability_Zone.get(uuid)?.name;
      // A name that no other zone has may be this one's former one (IC0203).
      const other = read.find(({ view }) => view !== zone.view && view.identity.name === name);
      return other === undefined || zone.view.identity.name === name ? [] : [{ zone, other, gateway }];
    }),
  );
}

export function* findMiswiredControllers(_fleet: FleetState, rawFleet: FleetState): Generator<Finding> {
  for (const { zone, other, gateway } of detectMiswiredControllers(rawFleet)) {
    const row = zone.view.icSbIndexes.gatewayByName.get(gateway);
    yield {
      zone: zone.name,
      text:
        `gateway ${gateway} of zone ${zone.name} is registered as zone ${other.name}'s: ` +
        `a controller (ovn-ic) works with the northbound database of ${other.name} and the southbound one of ${zone.name}`,
      rows: [{ database: "icSb", table: "Gateway", uuid: row?._uuid ?? "", name: gateway }],
      fix: [zone, other].map(({ name }) => ({
        ...restartControllerFix(name),
        condition: "its --ovnnb-db and --ovnsb-db are this zone's",
      })),
    };
  }
}
