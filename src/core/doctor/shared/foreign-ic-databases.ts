import type { Fix } from "#core/diagnostics/fixes";
import { icNbctlFix, nbctlFix, syncOnceFix } from "#core/diagnostics/fixes";
import type { OrphanedResources, ZoneView } from "#core/model/index";
import {
  findOrphans,
  formatOrphans,
  getRecordedIcNbUuid,
  hasRemoteChassis,
  IC_NB_UUID_KEY,
  isLearnedRoute,
} from "#core/model/index";
import type { FleetState, LoadedZone } from "#core/state/fleet-state";

/** An IC database without any of the rows that a zone got from it: it is the wrong one, or was recreated. */
interface ForeignIcDatabase {
  readonly zone: LoadedZone;
  readonly database: "icNb" | "icSb";
  readonly text: string;
  readonly fix: readonly Fix[];
}

export function detectForeignIcDatabases({ zones }: FleetState): ForeignIcDatabase[] {
  return [...zones.values()].flatMap((zone) => {
    if (zone.view === null) return [];
    const read = { ...zone, view: zone.view };
    return detectForeignIcNb(read) ?? detectForeignIcSb(read) ?? [];
  });
}

/**
 * Transit switches and routers are gone that a zone has from another database: its controller has noted
 * which. Where it hasn't, since it is one of C, all of them must be gone, while others' gateways are there.
 */
function detectForeignIcNb(zone: LoadedZone): ForeignIcDatabase | null {
  const { name, view } = zone;
  const lacks = getRecordedIcNbUuid(view) === null ? findOrphansIfAllMissing(view) : findOrphans(view);
  if (lacks === null) return null;
  const { switches, routers, ports } = lacks;
  const condition = "it is the right one, and was made anew";
  const forget = nbctlFix(name, ["remove", "NB_Global", ".", "external_ids", IC_NB_UUID_KEY]);
  return {
    zone,
    database: "icNb",
    text: `it lacks ${formatOrphans(lacks)} of zone ${name}`,
    fix: [
      ...switches.map((one) => ({ ...icNbctlFix("ts-add", one), condition })),
      ...routers.map((one) => ({ ...icNbctlFix("tr-add", one), condition })),
      ...ports.flatMap((one) => addRouterPortFixes(view, one)).map((fix) => ({ ...fix, condition })),
      ...(getRecordedIcNbUuid(view) === null ? [] : [{ ...forget, condition: "they are to be deleted" }]),
    ],
  };
}

/** The command that made a transit router's port: all of it is in each zone, unlike those of switches. */
function addRouterPortFixes({ nbIndexes }: ZoneView, name: string): Fix[] {
  const port = nbIndexes.routerPortByTransitRouterPort.get(name);
  if (port === undefined) return [];
  const router = nbIndexes.routerByPort.get(port._uuid)?.options.get("interconn-tr");
  if (router === undefined) return [];
  const chassis = port.options.get("requested-chassis");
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
    text: `zone ${name} has learned of other zones, and none is there`,
    fix: [{ ...syncOnceFix(name), condition: "it is the right one, and was made anew" }],
  };
}

/** Whether a zone has routes or gateways of other ones. */
function hasRemoteState(view: ZoneView): boolean {
  return hasRemoteChassis(view) || [...view.nb.Logical_Router_Static_Route].some(isLearnedRoute);
}
