import type { OvsSchema } from "ovsdb-client-ts";
import { expect, test } from "vitest";
import { listPermissionRows, ZONE_ROLE } from "#core/model/rbac/index";
import type { Listener, RbacState } from "#operations/rbac/database";
import { IcDatabase } from "#operations/rbac/database";
import { assessDatabase, isRestricted } from "#operations/rbac/drift";
import { PLAIN_IC_SB, RBAC_IC_SB } from "../snapshot/ic-databases.ts";

const ENDPOINT = { remotes: "unix:none", tls: {} };
const ROLE = { permissions: listPermissionRows(RBAC_IC_SB), permissionUuids: [] };
const RESTRICTED: Listener = {
  uuid: "",
  target: "pssl:6656",
  role: ZONE_ROLE,
  isManaged: true,
  isConnected: false,
  row: {},
};
const EXPOSED = { ...RESTRICTED, target: "pssl:6657", role: "" };
const ADMIN = { ...EXPOSED, isManaged: false };
const ENABLED: RbacState = {
  database: new IcDatabase("icSb", { endpoints: { icNb: ENDPOINT, icSb: ENDPOINT, zones: [] }, timeout: 1 }),
  schema: RBAC_IC_SB,
  remote: ENDPOINT.remotes,
  isClustered: false,
  hasGlobalRow: true,
  hasOption: true,
  roles: [ROLE],
  listeners: [ADMIN, RESTRICTED],
  zones: [],
  unownedRows: [],
};
const DISABLED = { schema: PLAIN_IC_SB, hasOption: false, roles: [], listeners: [ADMIN] };
const WITHOUT_OWNERS: OvsSchema = { ...RBAC_IC_SB, tables: { ...RBAC_IC_SB.tables, ...PLAIN_IC_SB.tables } };

const NO_TABLES = "the schema no longer has the RBAC tables";
const NO_ROLE = `listener pssl:6657 no longer has the role ${ZONE_ROLE}`;
const WRONG_ROLE = `the role ${ZONE_ROLE} is missing or differs from the policy`;

test.each<[string, Partial<RbacState>, string, string[]]>([
  ["the complete configuration", {}, "enabled", []],
  ["the stock schema", DISABLED, "disabled", []],
  ["the stock schema and the option", { ...DISABLED, hasOption: true }, "lost", [NO_TABLES]],
  [
    "the stock schema and a marked listener",
    { ...DISABLED, listeners: [EXPOSED] },
    "lost",
    [NO_TABLES, NO_ROLE],
  ],
  ["no owner columns", { schema: WITHOUT_OWNERS }, "drifted", ["the schema lacks some of the RBAC columns"]],
  ["no role", { roles: [] }, "drifted", [WRONG_ROLE]],
  ["two roles", { roles: [ROLE, ROLE] }, "drifted", [WRONG_ROLE]],
  ["only an unrestricted listener", { listeners: [ADMIN] }, "drifted", ["no listener is restricted"]],
  ["a marked listener without a role", { listeners: [RESTRICTED, EXPOSED] }, "drifted", [NO_ROLE]],
])("a database with %s has the listed verdict and findings", (_, changes, verdict, findings) => {
  expect(assessDatabase({ ...ENABLED, ...changes })).toEqual({ verdict, findings });
});

test("a listener is restricted only if it has the zone role and the schema has the RBAC tables", () => {
  expect([
    isRestricted(ENABLED, RESTRICTED),
    isRestricted(ENABLED, EXPOSED),
    isRestricted({ ...ENABLED, ...DISABLED }, RESTRICTED),
  ]).toEqual([true, false, false]);
});
