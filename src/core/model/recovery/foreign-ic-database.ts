/**
 * Detects an IC database that lacks the rows that a zone has copied from it. Either the remotes are wrong, or the
 * database was recreated. `doctor` reports the result as IC0211, and the controller uses it to protect the zone.
 */
import { IC_NB_UUID_KEY } from "../../schema/keys/index.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import type { IcDatabaseName } from "../tables/databases.ts";
import { SCHEMAS } from "../tables/databases.ts";
import { isLearnedRoute } from "../tables/keys.ts";
import { hasRemoteChassis, isRemoteRouterPort } from "../transit/transit-ports.ts";
import { nbGlobalRef } from "../zone/zone-options.ts";
import type { ZoneView } from "../zone/zone-view.ts";
import type { OrphanedResources } from "./ic-database-reset.ts";
import {
  ACCEPT_IC_NB_COMMAND,
  findOrphans,
  formatOrphans,
  getRecordedIcNbUuid,
  IC_NB_RESET_REASON,
  listMissingResources,
  listUsedResources,
} from "./ic-database-reset.ts";

export const FOREIGN_IC_REASON = "ic-database-foreign";

type IcRemotes = Readonly<Record<IcDatabaseName, string>>;

/**
 * Detects an IC-NB other than the one that the zone has used. Returns the zone's resources that this IC-NB
 * lacks, or null.
 *
 * If NB records the UUID of IC-NB, `findOrphans` decides. OVN's controller records no UUID. In that case,
 * IC-NB is foreign if both of these conditions hold:
 * - IC-NB lacks all transit switches that the zone uses. If it uses none, the transit routers are compared.
 * - The zone has chassis, routes or ports from other zones.
 */
export function detectForeignIcNb(view: ZoneView): OrphanedResources | null {
  if (getRecordedIcNbUuid(view) !== null) return findOrphans(view);
  const missing = listMissingResources(view);
  const { switches, routers } = listUsedResources(view);
  const lacksAll =
    switches.size > 0
      ? missing.switches.length === switches.size
      : routers.size > 0 && missing.routers.length === routers.size;
  return lacksAll && (hasRemoteChassis(view) || hasRemoteRoutesOrPorts(view)) ? missing : null;
}

/** Checks whether IC-SB has no zones, although this zone has gateways or routes of others. */
export function isForeignIcSb(view: ZoneView): boolean {
  return view.icSb.Availability_Zone.size === 0 && (hasRemoteChassis(view) || hasLearnedRoutes(view));
}

/**
 * Describes a foreign IC database.
 *
 * @param missing the result of `detectForeignIcNb`, or null to describe IC-SB
 */
export function formatForeignIcDatabase(
  zone: string,
  missing: OrphanedResources | null,
  remotes: IcRemotes,
): string {
  const database = missing === null ? "icSb" : "icNb";
  const evidence =
    missing === null
      ? `it contains no zones, but zone ${zone} has routes or gateways from other zones`
      : `missing ${formatOrphans(missing)} of zone ${zone}`;
  return `${SCHEMAS[database].name} (${remotes[database]}) was recreated or belongs to a different OVN-IC deployment: ${evidence}`;
}

/** Returns the finding IC0211 for a zone, or null if both IC databases can be the zone's own. */
export function describeForeignIcDatabase(view: ZoneView, remotes: IcRemotes): Diagnostic | null {
  const missing = detectForeignIcNb(view);
  if (missing === null && !isForeignIcSb(view)) return null;
  const text = `${formatForeignIcDatabase(view.identity.name, missing, remotes)} (IC0211)`;
  return { reason: FOREIGN_IC_REASON, text, subject: nbGlobalRef(view) };
}

/**
 * Checks whether the controller's first reconciliation would delete a working interconnection, because the IC
 * databases belong to another deployment.
 *
 * Returns false if the zone is registered in IC-SB. The databases are then the right ones, so any missing
 * transit switches were deleted on purpose.
 */
export function isOnForeignInterconnection(view: ZoneView): boolean {
  const global = view.nb.NB_Global.first();
  const isListed = view.zone !== null || view.icSbIndexes.zoneByName.has(global?.name ?? "");
  if (isListed || IC_NB_UUID_KEY.has(global)) return false;
  return detectForeignIcNb(view) !== null && hasRemoteRoutesOrPorts(view);
}

/** Returns the reason why a controller refuses IC databases that its zone has not recorded, or null. */
export function describeForeignInterconnection(view: ZoneView, remotes: IcRemotes): Diagnostic | null {
  const foreign = isOnForeignInterconnection(view) ? describeForeignIcDatabase(view, remotes) : null;
  if (foreign === null) return null;
  const summary = `${foreign.text}, and ${SCHEMAS.icSb.name} (${remotes.icSb}) does not list the zone: synchronization is suspended`;
  // The message asks for one transaction, because synchronization resumes as soon as one of the zone's
  // transit switches exists in IC-NB. The controller would then delete the zone's other transit switches.
  const text =
    `${summary}. Check the remotes. If they are correct, restore IC-NB before IC-SB, or recreate all missing resources in one transaction. ` +
    `To delete them from this zone instead: ${ACCEPT_IC_NB_COMMAND}`;
  return { reason: IC_NB_RESET_REASON, text, summary, subject: foreign.subject };
}

/**
 * Checks whether a controller that has refused the IC databases may evaluate them again. It may if IC-NB has
 * all transit switches, routers and declared ports that the zone uses, or if `IC_NB_UUID_KEY` is set in NB.
 *
 * A partial restore is not enough. For example, a controller that resumed as soon as ts1 was restored would
 * delete the zone's copy of ts2.
 */
export function mayResume(view: ZoneView): boolean {
  return (
    IC_NB_UUID_KEY.has(view.nb.NB_Global.first()) ||
    Object.values(listMissingResources(view)).flat().length === 0
  );
}

function hasLearnedRoutes({ nb }: ZoneView): boolean {
  return [...nb.Logical_Router_Static_Route].some(isLearnedRoute);
}

function hasRemoteRoutesOrPorts(view: ZoneView): boolean {
  const { nb, nbIndexes } = view;
  const hasSwitchPort = [...nb.Logical_Switch_Port].some(
    (port) => port.type === "remote" && nbIndexes.switchByPort.has(port._uuid),
  );
  const hasRouterPort = [...nb.Logical_Router_Port].some((port) => isRemoteRouterPort(view, port));
  return hasSwitchPort || hasRouterPort || hasLearnedRoutes(view);
}
