/** Role-based access control (RBAC) for the IC databases, enforced by ovsdb-server. */
export { extendSchema, reduceSchema } from "./extend-schema.ts";
export { buildRoleInsertion, listPermissionRows, type PermissionRow } from "./permissions.ts";
export { OWNER_COLUMN, PERMISSION_ERROR, RBAC_POLICIES, ZONE_ROLE } from "./policy.ts";
export { isZoneRoleInstalled, ZONE_ROLE_QUERY } from "./role-query.ts";
