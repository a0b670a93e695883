/** The RBAC problems that affect a whole controller. */

import { RBAC_ENABLED_OPTION } from "../../schema/keys/index.ts";
import { ZONE_ROLE } from "../rbac/index.ts";
import { SCHEMAS } from "../tables/databases.ts";
import type { ZoneView } from "./zone-view.ts";

/** Checks whether `rbac enable` has recorded in an IC database that RBAC is enabled. */
export function isRbacEnabled({ icNb, icSb }: ZoneView, database: "icNb" | "icSb"): boolean {
  const global = database === "icNb" ? icNb.IC_NB_Global.first() : icSb.IC_SB_Global.first();
  return RBAC_ENABLED_OPTION.has(global);
}

/**
 * Returns the problem if RBAC was enabled in an IC database that no longer enforces it, or null. A conversion
 * to the stock schema removes the RBAC tables. Converting back restores the tables, but not the role.
 *
 * @param hasZoneRole the result of `isZoneRoleInstalled`; undefined if the role was not read
 */
export function describeLostRbac(
  view: ZoneView,
  database: "icNb" | "icSb",
  hasZoneRole: boolean | undefined,
): string | null {
  const hasTables = view.schemas.has(database, "RBAC_Role");
  if (!isRbacEnabled(view, database) || (hasTables && hasZoneRole !== false)) return null;
  const problem = hasTables
    ? `role ${ZONE_ROLE} is missing from the database or from a listener`
    : "the RBAC tables are missing";
  return `${SCHEMAS[database].name}: RBAC was enabled, but ${problem}: zones are not isolated`;
}
