/** Explains a name that is misspelled, or that belongs to the wrong kind of row. */

import { PreconditionError } from "#core/model/tables/database-edit";
import { findIntendedName } from "#core/util/known-names";
import type { ChangeSession } from "../pipeline/index.ts";
import { hasRouter, hasSwitch, hasTransitRouter, listConfiguredZones } from "./name-lookup.ts";
import type { RouterLink } from "./router-spec.ts";

/** Returns a hint with the row name that is closest to a misspelled name, if there is one. */
export function suggestClosestName(name: string, rows: Iterable<{ readonly name: string }>): string[] {
  const closest = findIntendedName(
    name,
    Array.from(rows, (row) => row.name),
  );
  return closest === undefined ? [] : [`did you mean "${closest}"?`];
}

/**
 * Describes a name that the zones do not have. A transit router accepts a switch too, so the name can then be
 * either.
 *
 * @param zones default: all configured zones
 */
export function describeUnknownRouter(
  session: ChangeSession,
  { router, transit }: RouterLink,
  zones: readonly string[] = listConfiguredZones(session),
): { noun: string; hints: string[] } {
  const acceptsSwitch = hasTransitRouter(session, transit);
  const rows = zones.flatMap((zone) => {
    const nb = session.openZone("nb", zone);
    return [...nb.table("Logical_Router"), ...(acceptsSwitch ? nb.table("Logical_Switch") : [])];
  });
  return { noun: acceptsSwitch ? "router or switch" : "router", hints: suggestClosestName(router, rows) };
}

/** @throws PreconditionError if `link.router` names only switches, unless `link.transit` is a transit router */
export function rejectSwitchAsRouter(
  session: ChangeSession,
  { zone, router: name, transit }: RouterLink,
): void {
  if (hasTransitRouter(session, transit)) return;
  const zones = zone === undefined ? listConfiguredZones(session) : [zone];
  const databases = zones.map((candidate) => session.openZone("nb", candidate));
  if (databases.some((nb) => hasRouter(nb, name)) || !databases.some((nb) => hasSwitch(nb, name))) return;
  const isTransitSwitch = (text: string) =>
    session.icNb.table("Transit_Switch").index(["name"]).count(text) > 0;
  if (isTransitSwitch(name))
    throw new PreconditionError(`${name} is a transit switch, not a router`, {
      code: "unknown-router",
      hints: ["name the router first, then the transit switch"],
    });
  if (isTransitSwitch(transit))
    throw new PreconditionError(`${name} is a switch, not a router`, {
      code: "unknown-router",
      hints: ["a switch can be attached only to a transit router"],
    });
  throw new PreconditionError(`unknown transit router "${transit}"`, {
    code: "unknown-transit-switch",
    hints: [
      ...suggestClosestName(transit, session.icNb.table("Transit_Router")),
      `if it was deleted, remove its port from switch ${name} with ovn-nbctl lsp-del`,
    ],
  });
}
