import { asAlternative, icNbctlFix, nbctlFix, syncOnceFix } from "#analysis/fixes/fixes";
import { setKey } from "#analysis/fixes/nb-writes";
import type { OrphanedResources, ZoneView } from "#core/model/index";
import { getRecordedIcNbUuid } from "#core/model/index";
import {
  detectForeignIcNb,
  formatForeignIcDatabase,
  isForeignIcSb,
  isOnForeignInterconnection,
} from "#core/model/recovery/foreign-ic-database";
import { ACCEPT_IC_NB } from "#core/model/recovery/ic-database-reset";
import { IC_NB_UUID_KEY, REQUESTED_CHASSIS_OPTION, TRANSIT_ROUTER_OPTION } from "#core/schema/keys/index";
import type { Fix } from "#core/util/problem";
import { suggestArgv } from "#core/util/suggested-commands";
import type { DeploymentState, LoadedZone } from "#deployment/state/deployment-state";

/**
 * Suggests restoring a lost IC database from a snapshot. A restore also recovers the subnets and address
 * reservations, which the zones do not have.
 */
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

const RECREATED_ON_PURPOSE = "the IC database was recreated or restored on purpose";

export function detectForeignIcDatabases(deployment: DeploymentState): ForeignIcDatabase[] {
  if (!deployment.hasIc) return [];
  const { scope, dumps, loadedZones } = deployment;
  const remotes = { icNb: dumps.icNb.remote ?? "?", icSb: dumps.icSb.remote ?? "?" };
  // If a zone has not recorded the UUID of its IC-NB, `detectForeignIcNb` needs all transit switches. It is
  // therefore skipped if some may be outside the selected routing domains.
  const hasOtherTransits = (scope?.transitCount ?? 0) > 0;
  return [...loadedZones.values()].flatMap((zone): ForeignIcDatabase[] => {
    const { name, view } = zone;
    const missing = hasOtherTransits && getRecordedIcNbUuid(view) === null ? null : detectForeignIcNb(view);
    if (missing === null && !isForeignIcSb(view)) return [];
    const text = formatForeignIcDatabase(name, missing, remotes);
    if (missing !== null) return [{ zone, database: "icNb", text, fix: listIcNbFixes(zone, missing) }];
    return [
      { zone, database: "icSb", text, fix: [{ ...syncOnceFix(name), condition: RECREATED_ON_PURPOSE }] },
    ];
  });
}

function listIcNbFixes(
  { name: zone, view }: LoadedZone,
  { switches, routers, ports }: OrphanedResources,
): Fix[] {
  // Recreate everything in one transaction. A zone that has not recorded the UUID of its IC-NB accepts the
  // database as soon as the first switch exists.
  const words = [
    ...switches.flatMap((name) => ["--", "ts-add", name]),
    ...routers.flatMap((name) => ["--", "tr-add", name]),
    ...ports.flatMap((name) => listAddPortWords(view, name)),
  ].slice(1);
  const accept = nbctlFix(zone, [
    setKey("NB_Global", ".", "external_ids", IC_NB_UUID_KEY.name, ACCEPT_IC_NB),
  ]);
  const isSuspended = getRecordedIcNbUuid(view) !== null || isOnForeignInterconnection(view);
  return [
    restoreSnapshotFix(),
    ...(words.length > 0
      ? [asAlternative({ ...icNbctlFix(...words), condition: RECREATED_ON_PURPOSE })]
      : []),
    ...(isSuspended
      ? [
          asAlternative({
            ...accept,
            condition: "the missing resources should also be deleted from this zone",
          }),
        ]
      : []),
  ];
}

/**
 * Recreates a transit router port from its copy in the zone's NB. Transit switch ports cannot be recreated
 * this way, because the NB holds only incomplete copies of them.
 */
function listAddPortWords({ nbIndexes }: ZoneView, name: string): string[] {
  const port = nbIndexes.routerPortByTransitRouterPort.get(name);
  if (port === undefined) return [];
  const router = TRANSIT_ROUTER_OPTION.get(nbIndexes.routerByPort.get(port._uuid));
  if (router === undefined) return [];
  const chassis = REQUESTED_CHASSIS_OPTION.get(port);
  const place = chassis === undefined ? [] : [`chassis=${chassis}`];
  return ["--", "trp-add", router, name, port.mac, ...port.networks, ...place];
}
