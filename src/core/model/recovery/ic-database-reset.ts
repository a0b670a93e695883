/**
 * Detects recreated or replaced IC databases.
 *
 * The controller records the UUIDs of IC_NB_Global and IC_SB_Global in NB. If a database's UUID differs from
 * the recorded UUID, the controller must not delete local rows just because they are missing from that
 * database.
 */

import {
  IC_NB_UUID_KEY,
  IC_SB_UUID_KEY,
  TRANSIT_ROUTER_OPTION,
  TRANSIT_SWITCH_KEY,
  TRANSIT_SWITCH_PORT_OPTION,
} from "../../schema/keys/index.ts";
import { summarizeNames } from "../../util/summarize-names.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import type { IcDatabaseName } from "../tables/databases.ts";
import { memoizePerPass } from "../tables/memoize.ts";
import { TRANSIT_ROUTERS_FEATURE, TRANSIT_SWITCH_PORTS_FEATURE } from "../tables/schema-features.ts";
import { nbGlobalRef } from "../zone/zone-options.ts";
import type { ZoneView } from "../zone/zone-view.ts";

/** For each IC database, the table whose only row identifies the database. */
export const IC_GLOBAL_TABLES = { icNb: "IC_NB_Global", icSb: "IC_SB_Global" } as const;

/** The value of `IC_NB_UUID_KEY` with which an operator accepts any IC-NB. The controller replaces it with the UUID. */
export const ACCEPT_IC_NB = "accept";
export const ACCEPT_IC_NB_COMMAND = `ovn-nbctl set NB_Global . external_ids:${IC_NB_UUID_KEY.name}=${ACCEPT_IC_NB}`;

/** The names of local resources that are missing from IC-NB after the database was replaced. */
export interface OrphanedResources {
  readonly switches: readonly string[];
  readonly routers: readonly string[];
  /** The names of the missing ports. Only ports that were declared in IC-NB are included. */
  readonly ports: readonly string[];
}

/**
 * Returns the transit switches, routers and ports that are in use, and are missing from IC-NB because that database
 * was replaced. Returns null if there are none. The controller suspends all writes as long as such resources exist.
 */
export const findOrphans = memoizePerPass((view: ZoneView): OrphanedResources | null => {
  if (!isIcDatabaseReplaced(view, "icNb")) return null;
  const missing = listMissingResources(view);
  return missing.switches.length + missing.routers.length + missing.ports.length === 0 ? null : missing;
});

/**
 * Lists the names of the transit switches and routers that have a port, and of all declared ports on them.
 *
 * The ports of other zones count too, so that all zones suspend and resume together. A zone that resumed alone
 * would delete the rows of the suspended zones, because those zones cannot register in a recreated IC-SB.
 */
export function listUsedResources(view: ZoneView) {
  const { Logical_Switch_Port: switchPorts, Logical_Router_Port: routerPorts } = view.nb;
  const { switchByTransitSwitch, routerByTransitRouter } = view.nbIndexes;
  const switches = [...switchByTransitSwitch.keys()]
    .flatMap((name) => switchByTransitSwitch.find(name))
    .filter(({ ports }) => ports.length > 0);
  const routers = [...routerByTransitRouter.keys()]
    .flatMap((name) => routerByTransitRouter.find(name))
    .filter(({ ports }) => ports.length > 0);
  return {
    switches: collectNames(switches, TRANSIT_SWITCH_KEY),
    routers: collectNames(routers, TRANSIT_ROUTER_OPTION),
    switchPorts: collectNames(
      switchPorts.follow(switches.flatMap(({ ports }) => ports)),
      TRANSIT_SWITCH_PORT_OPTION,
    ),
    routerPorts: collectNames(
      routerPorts.follow(routers.flatMap(({ ports }) => ports)),
      TRANSIT_ROUTER_OPTION,
    ),
  };
}

/** Lists the resources of `listUsedResources` that IC-NB lacks. */
export function listMissingResources(view: ZoneView): OrphanedResources {
  const ic = view.icNbIndexes;
  const used = listUsedResources(view);
  const switches = findMissingNames(used.switches, ic.transitSwitchByName);
  // Ignore resource types that are not in the IC-NB schema, because the controller never deletes resources of
  // those types.
  const hasRouters = view.supports(TRANSIT_ROUTERS_FEATURE);
  const routers = hasRouters ? findMissingNames(used.routers, ic.transitRouterByName) : [];
  const ports = [
    ...(hasRouters ? findMissingNames(used.routerPorts, ic.transitRouterPortByName) : []),
    ...(view.supports(TRANSIT_SWITCH_PORTS_FEATURE)
      ? findMissingNames(used.switchPorts, ic.transitSwitchPortByName)
      : []),
  ];
  return { switches, routers, ports };
}

/**
 * Checks whether an IC database has been replaced, by comparing the UUID of its global row with the UUID recorded
 * in the zone's NB. After a replacement, other zones may not have registered in the new database yet.
 */
export const isIcDatabaseReplaced = memoizePerPass((view: ZoneView, database: IcDatabaseName): boolean => {
  const { recorded, current } = getIcDatabaseIdentity(view, database);
  return recorded !== null && recorded !== current;
});

/**
 * Returns the UUID of an IC database's global row, as recorded in the zone's NB and as found in the database.
 * A missing UUID is null.
 */
export function getIcDatabaseIdentity(
  { nb, icNb, icSb }: ZoneView,
  database: IcDatabaseName,
): Record<"recorded" | "current", string | null> {
  const [key, globalRow] =
    database === "icNb"
      ? [IC_NB_UUID_KEY, icNb.IC_NB_Global.first()]
      : [IC_SB_UUID_KEY, icSb.IC_SB_Global.first()];
  const value = key.get(nb.NB_Global.first()) ?? null;
  return { recorded: value === ACCEPT_IC_NB ? null : value, current: globalRow?._uuid ?? null };
}

/** Returns the recorded UUID of IC_NB_Global, or null. */
export function getRecordedIcNbUuid(view: ZoneView): string | null {
  return getIcDatabaseIdentity(view, "icNb").recorded;
}

function collectNames<R>(rows: readonly R[], key: { get(row: R): string | undefined }): ReadonlySet<string> {
  return new Set(rows.flatMap((row) => key.get(row) ?? []));
}

function findMissingNames(local: ReadonlySet<string>, ic: { has(name: string): boolean }): readonly string[] {
  return [...local].filter((name) => !ic.has(name)).sort();
}

export const IC_NB_RESET_REASON = "ic-nb-recreated";

/** Formats the orphaned resources as a noun phrase. */
export function formatOrphans({ switches, routers, ports }: OrphanedResources): string {
  return [
    ...summarizeNames("transit switch", switches, "transit switches"),
    ...summarizeNames("transit router", routers),
    ...summarizeNames("port", ports),
  ].join(" and ");
}

const MAX_SUGGESTED_COMMANDS = 5;

/** Returns the reason why writes are suspended, or null if writes are allowed. */
export function describeOrphans(view: ZoneView): Diagnostic | null {
  const found = findOrphans(view);
  if (found === null) return null;
  const { switches, routers, ports } = found;
  const now = view.icNb.IC_NB_Global.first()?._uuid;
  const summary =
    `IC-NB was recreated or replaced (IC_NB_Global was ${getRecordedIcNbUuid(view)}, ` +
    `is now ${now ?? "missing"}) and lacks this zone's ${formatOrphans(found)}: synchronization is suspended, except for gateway failover`;
  const add = [...switches.map((name) => `ts-add ${name}`), ...routers.map((name) => `tr-add ${name}`)];
  const fixes = [
    ...(add.length === 0 ? [] : [`ovn-ic-nbctl ${add.slice(0, MAX_SUGGESTED_COMMANDS).join(" -- ")}`]),
    ...(ports.length === 0 ? [] : ["add the ports with tsp-add or trp-add"]),
  ];
  return {
    reason: IC_NB_RESET_REASON,
    text:
      `${summary}. Restore IC-NB from a backup, or recreate the missing resources: ${fixes.join(", and ")}. ` +
      `To delete them from this zone instead: ${ACCEPT_IC_NB_COMMAND}`,
    summary,
    subject: nbGlobalRef(view),
  };
}

/**
 * Explains why the controller avoids some remotes of an IC database.
 *
 * @param uuid the UUID of the global row in the database that the zone uses
 */
export function describeClusterSplit(
  view: ZoneView,
  database: IcDatabaseName,
  uuid: string,
  avoidedRemotes: readonly string[],
): Diagnostic {
  const summary =
    `the ${database === "icNb" ? "IC-NB" : "IC-SB"} remotes belong to different clusters: ` +
    `ignoring ${avoidedRemotes.join(", ")}, where ${IC_GLOBAL_TABLES[database]} is not ${uuid}`;
  return {
    reason: "ic-cluster-split",
    text: `${summary}. Join the ignored servers to the cluster again. If they replace the cluster, stop its remaining servers`,
    summary,
    subject: nbGlobalRef(view),
  };
}
