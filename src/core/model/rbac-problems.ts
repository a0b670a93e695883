/** The RBAC problems that affect a whole controller. */

import { RBAC_ENABLED_OPTION } from "../schema/keys/index.ts";
import { shellQuote } from "../util/printable.ts";
import { SCHEMAS } from "./databases.ts";
import type { Diagnostic } from "./diagnostic.ts";
import { ZONE_ROLE } from "./rbac/index.ts";
import { nbGlobalRef } from "./zone-options.ts";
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

/**
 * Returns the reason why a restricted controller must suspend its writes, or null. The zone's name must be the
 * same in NB, in IC-SB and in the certificate, because the controller cannot change the last two.
 */
export function describeNameMismatch(view: ZoneView): Diagnostic | null {
  const { name, zone } = view.identity;
  if (!view.hasRbac || view.access?.restricted !== true || name === "") return null;
  const describe = (cause: string, fix: string): Diagnostic => {
    const summary = `${cause}: synchronization is suspended, except for gateway failover`;
    return { reason: "rbac-name-mismatch", text: `${summary}. ${fix}`, summary, subject: nbGlobalRef(view) };
  };
  const { clientName } = view.access;
  if (clientName !== null && clientName !== name)
    return describe(
      `the zone is named ${name} (NB_Global.name), but the common name (CN) in its certificate is ${clientName}`,
      `Restart the controller with a certificate for ${name}, or correct the zone name`,
    );
  const registered = view.icSb.Availability_Zone.get(zone)?.name ?? name;
  if (registered === name) return null;
  return describe(
    `the zone is named ${name} (NB_Global.name) but is registered as ${registered}, and RBAC does not allow a zone to rename itself`,
    `To rename the zone in IC-SB: ${shellQuote(["ovn-icctl", "az", "adopt", registered, name])}`,
  );
}
