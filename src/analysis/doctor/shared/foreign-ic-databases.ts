import { icNbctlFix, nbctlFix, syncOnceFix } from "#analysis/fixes/fixes";
import { changeElement } from "#analysis/fixes/nb-writes";
import type { OrphanedResources, ZoneView } from "#core/model/index";
import {
  findOrphans,
  formatOrphans,
  getRecordedIcNbUuid,
  hasRemoteChassis,
  isLearnedRoute,
} from "#core/model/index";
import { IC_NB_UUID_KEY, REQUESTED_CHASSIS_OPTION, TRANSIT_ROUTER_OPTION } from "#core/schema/keys/index";
import type { Fix } from "#core/util/problem";
import { suggestArgv } from "#core/util/suggested-commands";
import type { DeploymentState, LoadedZone } from "#deployment/state/deployment-state";

/** A restore also recovers the subnets and address reservations, which the zones do not have. */
function restoreSnapshotFix(): Fix {
  return {
    zone: null,
    argv: suggestArgv("snapshot", "restore", "FILE"),
    placeholders: ["FILE"],
    condition: "the IC database was lost and a snapshot exists",
  };
}

/**
 * An IC database that no longer contains rows that a zone copied earlier. Either the wrong database is
 * configured, or the database was recreated.
 */
interface ForeignIcDatabase {
  readonly zone: LoadedZone;
  readonly database: "icNb" | "icSb";
  readonly text: string;
  readonly fix: readonly Fix[];
}

export function detectForeignIcDatabases({ scope, loadedZones }: DeploymentState): ForeignIcDatabase[] {
  const hasOtherTransits = (scope?.transitCount ?? 0) > 0;
  return [...loadedZones.values()].flatMap(
    (zone) => detectForeignIcNb(zone, hasOtherTransits) ?? detectForeignIcSb(zone) ?? [],
  );
}

/**
 * Detects a zone that is configured with the wrong IC-NB. The configured IC-NB is wrong if it differs from
 * the IC-NB that the zone last used and also lacks the zone's transit switches or routers.
 *
 * OVN's ovn-ic does not record which IC-NB it used. For a zone that runs OVN's ovn-ic, a problem is reported
 * only if all transit switches are missing from IC-NB while the zone still has remote gateways or learned
 * routes.
 *
 * @param hasOtherTransits whether IC-NB has transit switches outside the selected routing domains
 */
function detectForeignIcNb(zone: LoadedZone, hasOtherTransits: boolean): ForeignIcDatabase | null {
  const { name, view } = zone;
  if (hasOtherTransits && getRecordedIcNbUuid(view) === null) return null;
  const lacks = getRecordedIcNbUuid(view) === null ? findOrphansIfAllMissing(view) : findOrphans(view);
  if (lacks === null) return null;
  const { switches, routers, ports } = lacks;
  const condition = "the IC database was recreated on purpose";
  const forget = nbctlFix(name, [
    changeElement("remove", "NB_Global", ".", "external_ids", IC_NB_UUID_KEY.name),
  ]);
  return {
    zone,
    database: "icNb",
    text: `missing ${formatOrphans(lacks)} of zone ${name}`,
    fix: [
      restoreSnapshotFix(),
      ...switches.map((one) => ({ ...icNbctlFix("ts-add", one), condition })),
      ...routers.map((one) => ({ ...icNbctlFix("tr-add", one), condition })),
      ...ports.flatMap((one) => addRouterPortFixes(view, one)).map((fix) => ({ ...fix, condition })),
      ...(getRecordedIcNbUuid(view) === null
        ? []
        : [{ ...forget, condition: "the missing resources should also be deleted from this zone" }]),
    ],
  };
}

/**
 * Recreates a transit router port from its copy in the zone's NB. Transit switch ports cannot be recreated
 * this way, because the NB holds only incomplete copies of them.
 */
function addRouterPortFixes({ nbIndexes }: ZoneView, name: string): Fix[] {
  const port = nbIndexes.routerPortByTransitRouterPort.get(name);
  if (port === undefined) return [];
  const router = TRANSIT_ROUTER_OPTION.get(nbIndexes.routerByPort.get(port._uuid));
  if (router === undefined) return [];
  const chassis = REQUESTED_CHASSIS_OPTION.get(port);
  const place = chassis === undefined ? [] : [`chassis=${chassis}`];
  return [icNbctlFix("trp-add", router, name, port.mac, ...port.networks, ...place)];
}

function findOrphansIfAllMissing(view: ZoneView): OrphanedResources | null {
  const names = Array.from(view.nbIndexes.switchByTransitSwitch.keys(), String);
  const isKnown = (one: string) => view.icNbIndexes.transitSwitchByName.has(one);
  if (names.length === 0 || names.some(isKnown) || !hasRemoteState(view)) return null;
  return { switches: names, routers: [], ports: [] };
}

function detectForeignIcSb(zone: LoadedZone): ForeignIcDatabase | null {
  const { name, view } = zone;
  if (view.icSb.Availability_Zone.size > 0 || !hasRemoteState(view)) return null;
  return {
    zone,
    database: "icSb",
    text: `it contains no zones, but zone ${name} has routes or gateways from other zones`,
    fix: [{ ...syncOnceFix(name), condition: "the IC database was recreated on purpose" }],
  };
}

/** Returns whether a zone has learned routes or remote chassis. */
function hasRemoteState(view: ZoneView): boolean {
  return hasRemoteChassis(view) || [...view.nb.Logical_Router_Static_Route].some(isLearnedRoute);
}
