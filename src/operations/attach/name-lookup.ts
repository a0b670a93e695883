/** Looks up the zones, routers and switches that the arguments of an attachment can name. */

import { findRoutersByName } from "#core/model/index";
import type { ChangeSession, OpenDatabase } from "../pipeline/index.ts";

/** Lists the zones that have an NB remote. */
export function listConfiguredZones(session: ChangeSession): string[] {
  return [...session.deployment().zones.keys()].filter((zone) => session.getZoneEndpoints(zone)?.nb != null);
}

/** Checks whether a zone has a logical switch with this name. */
export function hasSwitch(nb: OpenDatabase<"nb">, name: string): boolean {
  return nb.table("Logical_Switch").index(["name"]).count(name) > 0;
}

/** Checks whether a zone has a logical router with this name. */
export function hasRouter(nb: OpenDatabase<"nb">, name: string): boolean {
  return findRoutersByName(nb.table("Logical_Router"), name).length > 0;
}

/** Checks whether a zone has a logical router or a logical switch with this name. */
export function hasRouterOrSwitch(nb: OpenDatabase<"nb">, name: string): boolean {
  return hasSwitch(nb, name) || hasRouter(nb, name);
}

/** Checks whether IC-NB has a transit router with this name. */
export function hasTransitRouter({ icNb }: ChangeSession, name: string): boolean {
  return icNb.table("Transit_Router").index(["name"]).count(name) > 0;
}
