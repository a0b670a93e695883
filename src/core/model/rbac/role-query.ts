/** The query with which the controller and doctor check that a database with RBAC tables restricts zones. */
import type { JsonObject, JsonValue } from "ovsdb-client-ts";
import { isJsonObject } from "ovsdb-client-ts/internal";
import { RBAC_LISTENER_KEY } from "#core/schema/keys/index";
import { ZONE_ROLE } from "./policy.ts";

/** Selects the zone role, and the listeners that were added as restricted listeners but lack that role. */
export const ZONE_ROLE_QUERY: readonly JsonObject[] = [
  { op: "select", table: "RBAC_Role", columns: ["name"], where: [["name", "==", ZONE_ROLE]] },
  {
    op: "select",
    table: "Connection",
    columns: ["role"],
    where: [
      ["external_ids", "includes", ["map", [[RBAC_LISTENER_KEY.name, "true"]]]],
      ["role", "!=", ZONE_ROLE],
    ],
  },
];

/**
 * Checks that the zone role exists and that every restricted listener has it. A failed query yields false.
 *
 * @param reply the reply to a transaction that ends with `ZONE_ROLE_QUERY`
 */
export function isZoneRoleInstalled(reply: JsonValue): boolean {
  const [roles = 0, exposedListeners] = (Array.isArray(reply) ? reply : [])
    .slice(-ZONE_ROLE_QUERY.length)
    .map((result) =>
      isJsonObject(result) && Array.isArray(result["rows"]) ? result["rows"].length : undefined,
    );
  return roles > 0 && exposedListeners === 0;
}
