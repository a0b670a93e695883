/** Lists the zones with their software, gateways and drains. Runs no check and traces no path. */

import type { ZoneView } from "#core/model/index";
import { isDrained, isDrainReverted, listDrainedGateways } from "#core/model/index";
import { getNorthdVersion } from "#core/model/releases/releases";
import type { ZoneController } from "#deployment/state/controller-release";
import { detectController } from "#deployment/state/controller-release";
import type { DeploymentState, ZoneState } from "#deployment/state/deployment-state";
import { isLoaded, isPeer } from "#deployment/state/deployment-state";
import type { TableSelection } from "#deployment/state/table-selection";
import type { ListedGateway } from "./gateways.ts";
import { listZoneGateways } from "./gateways.ts";

/** A zone that is registered or configured. */
export interface ListedZone {
  readonly name: string;
  /** `peer`: the zone is not configured. `unread`: one of its databases, or an IC database, was not read. */
  readonly kind: "loaded" | "peer" | "unread";
  /** Whether IC-SB has the zone; null if IC-SB was not read. */
  readonly registered: boolean | null;
  /** The active controller, or else the one that last wrote the zone's rows. */
  readonly controller: ZoneController;
  /** The release that ovn-northd reports, such as `23.03.1`; null if it is unknown. */
  readonly release: string | null;
  /** `reverted`: another client has enabled advertising again since the drain. */
  readonly drain: "none" | "drained" | "reverted" | "unknown";
  /** The value is null if IC-SB was not read. */
  readonly gateways: readonly Pick<ListedGateway, "name" | "hostname" | "unusableReason" | "drain">[] | null;
}

/** The rows that `listZones` needs, unless `hasDrainedGateways` is true. The routes identify OVN's controller. */
export const ZONE_LIST_TABLES: TableSelection = {
  icNb: { IC_NB_Global: true },
  icSb: { Availability_Zone: true, Gateway: true, Route: ["availability_zone", "nexthop", "external_ids"] },
  nb: { NB_Global: true, Logical_Router_Static_Route: ["external_ids"] },
  sb: { Chassis: ["name", "hostname", "other_config"] },
};

/** Checks whether `listZones` needs the transit ports, which show whether the drain of a gateway is in effect. */
export function hasDrainedGateways({ loadedZones }: DeploymentState): boolean {
  return [...loadedZones.values()].some(({ view }) => listDrainedGateways(view.options).length > 0);
}

/** Lists the zones by name, except the ignored ones. */
export function listZones(deployment: DeploymentState): ListedZone[] {
  return [...deployment.zones.values()].flatMap((zone) =>
    zone.kind === "ignored" ? [] : describeZone(deployment, zone),
  );
}

function describeZone(deployment: DeploymentState, zone: ZoneState): ListedZone {
  const hasIcSb = deployment.isAvailable("icSb");
  const gateways = listZoneGateways(deployment, zone).map(({ name, hostname, unusableReason, drain }) => ({
    name,
    hostname,
    unusableReason,
    drain,
  }));
  return {
    name: zone.name,
    kind: isLoaded(zone) ? "loaded" : isPeer(zone) ? "peer" : "unread",
    registered: hasIcSb ? zone.row !== undefined : null,
    controller: isLoaded(zone) ? detectController(zone) : { kind: "unknown", release: null },
    release: isLoaded(zone) ? getNorthdVersion(zone.view) : null,
    drain: isLoaded(zone) ? getDrainState(zone.view) : "unknown",
    gateways: hasIcSb ? gateways : null,
  };
}

function getDrainState(view: ZoneView): ListedZone["drain"] {
  if (isDrained(view)) return "drained";
  return isDrainReverted(view) ? "reverted" : "none";
}
