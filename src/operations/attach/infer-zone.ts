/** Finds the zone of a router that was named without one. */

import { PreconditionError } from "#core/model/tables/database-edit";
import type { ChangeSession } from "../pipeline/index.ts";
import { describeUnknownRouter } from "./name-hints.ts";
import { hasRouter, hasRouterOrSwitch, hasTransitRouter, listConfiguredZones } from "./name-lookup.ts";
import type { RouterLink } from "./router-spec.ts";

/**
 * Selects the zone for a router that was specified without a zone. If only one zone is configured, that zone
 * is selected. Otherwise, the function looks for a zone that has a router or switch with the given name.
 *
 * @throws PreconditionError if no zone or several zones match, or if a zone that could match is unreadable
 */
export function inferZone(session: ChangeSession, link: RouterLink, selectZone?: () => string): string {
  const { router } = link;
  const zones = listConfiguredZones(session);
  if (zones.length === 1 && zones[0] !== undefined) return zones[0];
  if (zones.length === 0)
    throw new PreconditionError("no zone is configured", {
      code: "invalid-config",
      hints: [{ parts: ["add a zone to ", { option: "configuredZones", values: ["ZONE"] }] }],
    });
  const [found, ...others] = zones.filter((zone) => hasRouterOrSwitch(session.openZone("nb", zone), router));
  if (found !== undefined && others.length === 0) return found;
  if (found === undefined && selectZone !== undefined) return selectZone();
  if (found === undefined) {
    const { noun, hints } = describeUnknownRouter(session, link);
    throw new PreconditionError(`unknown ${noun} "${router}"`, {
      code: "unknown-router",
      hints: [...hints, `searched zones ${zones.join(", ")}`],
    });
  }
  // Every zone has a copy of a transit router.
  if (hasTransitRouter(session, router))
    throw new PreconditionError(`${router} is a transit router`, {
      code: "invalid-argument",
      hints: ["name the router or switch first, then the transit router"],
    });
  const matches = [found, ...others];
  const isRouter = matches.every((zone) => hasRouter(session.openZone("nb", zone), router));
  throw new PreconditionError(
    `${isRouter ? "router" : "the name"} ${router} exists in several zones: ${matches.join(", ")}`,
    {
      code: "invalid-argument",
      hints: [`use ZONE/${isRouter ? "ROUTER" : "NAME"}`],
    },
  );
}
