import type { OvsSchema } from "ovsdb-client-ts";
import { parseSchema } from "ovsdb-client-ts";
import { expect, test } from "vitest";
import type { AccessPlan } from "#operations/snapshot/server-access";
import { listRbacSteps, NO_ACCESS_CHANGES, planAccess } from "#operations/snapshot/server-access";
import type { AnyColumns } from "#test/harness/memory/fixture-database";
import { labelToUuid, uuidToLabel } from "#test/harness/memory/fixture-database";
import { listTexts } from "../pipeline/fixture-states.ts";
import type { Tables } from "./ic-databases.ts";
import { buildSaved, PLAIN_IC_SB, RBAC_IC_SB } from "./ic-databases.ts";

const ADMIN = { target: "pssl:6646" };
const ZONES = { target: "pssl:6648", role: "ovn-ic-zone" };
const TCP = { target: "ptcp:6646" };
const ROLE = {
  RBAC_Role: [
    { name: "ovn-ic-zone", permissions: { Route: labelToUuid("icSb", "RBAC_Permission", "route") } },
  ],
  RBAC_Permission: [{ _uuid: "route", table: "Route" }],
};
const SSL = { IC_SB_Global: [{ ssl: "tls" }], SSL: [{ _uuid: "tls" }] };

function listen(...listeners: AnyColumns[]): Tables {
  return {
    IC_SB_Global: [{ connections: listeners.map(({ target }) => target) }],
    Connection: listeners.map((listener) => ({ _uuid: listener["target"], ...listener })),
  };
}

function plan(saved: Tables, live: Tables, server: OvsSchema = RBAC_IC_SB): AccessPlan {
  return planAccess(
    buildSaved("icSb", RBAC_IC_SB, saved),
    buildSaved("icSb", server, live).rows,
    parseSchema(server),
  );
}

const listRows = ({ rows }: AccessPlan) => [...rows].map(uuidToLabel);
const CLOSED = "IC-SB: listener pssl:6646 is not restored, because it may have been closed on purpose";

test.each<[string, Tables, Tables, string[], string[]]>([
  ["a TLS listener is restored if all listeners are lost", listen(ADMIN), {}, ["pssl:6646"], []],
  [
    "a TLS listener is skipped if another one exists",
    listen(ADMIN),
    listen({ target: "pssl:7000" }),
    [],
    [CLOSED],
  ],
  [
    "a listener on the same port replaces the saved one",
    listen(ADMIN),
    listen({ target: "pssl:6646:10.0.0.1" }),
    [],
    [],
  ],
  [
    "a saved listener does not replace another one on its port",
    listen(ADMIN, TCP),
    listen(TCP),
    [],
    [CLOSED],
  ],
  [
    "a TCP listener is never restored",
    listen(TCP),
    {},
    [],
    ["IC-SB: listener ptcp:6646 is not restored, because it is not a TLS listener"],
  ],
  ["missing TLS settings are restored", SSL, {}, ["tls"], []],
  ["existing TLS settings are kept", SSL, SSL, [], []],
])("%s", (_, saved, live, rows, steps) => {
  const access = plan(saved, live);
  expect([listRows(access), listTexts(access.manualSteps)]).toEqual([rows, steps]);
  expect(access).toMatchObject({ rbacFault: null, tlsListeners: rows.filter((row) => row !== "tls") });
});

test("a skipped listener has a command that recreates it with its settings", () => {
  const { manualSteps } = plan(listen({ ...TCP, inactivity_probe: 0, other_config: { dscp: "48" } }), {});
  const settings = 'target="ptcp:6646" inactivity_probe=0 other_config="dscp"="48"';
  const command = `ovn-ic-sbctl -- --id=@listener create Connection ${settings} -- add IC_SB_Global . connections @listener`;
  expect(manualSteps).toMatchObject([{ hints: [{ argv: command.split(" ") }] }]);
});

test.each<[string, Tables, string[], string | null, OvsSchema?]>([
  ["a server that has lost it", listen(ADMIN), ["pssl:6648", "ovn-ic-zone", "route"], null],
  ["a server that has only the role", { ...listen(ADMIN), ...ROLE }, ["pssl:6648"], null],
  ["a server without the tables", listen(ADMIN), [], "its schema lacks the RBAC tables", PLAIN_IC_SB],
  [
    "a server with another role",
    { ...listen(ADMIN), RBAC_Role: [{ name: "other" }] },
    [],
    "its role ovn-ic-zone is missing or has no permissions",
  ],
  [
    "a role without permissions",
    { ...listen(ADMIN, ZONES), RBAC_Role: [{ name: "ovn-ic-zone" }] },
    [],
    "its role ovn-ic-zone is missing or has no permissions",
  ],
  [
    "a listener that has lost its role",
    { ...listen(ADMIN, { ...ZONES, role: "" }), ...ROLE },
    [],
    "its listener pssl:6648 has no role",
  ],
])("restoring RBAC to %s selects the safe rows and names the fault", (_, live, rows, rbacFault, server) => {
  const access = plan({ ...listen(ADMIN, ZONES), ...ROLE }, live, server);
  expect(listRows(access)).toEqual(rows);
  expect(access).toMatchObject({ rbacFault, restrictedListener: "pssl:6648", manualSteps: [] });
});

test.each<[string, Tables]>([
  [
    "its listener pssl:6648 cannot be restricted",
    listen({ target: ZONES.target, external_ids: { "ovn-ic-rbac": "true" } }),
  ],
  ["it has no restricted listener", { IC_SB_Global: [{ options: { "ovn-ic-rbac": "true" } }] }],
])("a snapshot with only a marker of RBAC reports that %s", (rbacFault, saved) => {
  expect(plan(saved, {})).toMatchObject({ rbacFault, rows: new Set() });
});

test("only the restricted listener is tested if both listeners exist", () => {
  const tables = { ...listen(ADMIN, ZONES), ...ROLE };
  expect(plan(tables, tables).tlsListeners).toEqual(["pssl:6648"]);
});

test("a fault of RBAC in one database causes a manual step with the known listeners", () => {
  const icSb = { ...NO_ACCESS_CHANGES, rbacFault: "no role", restrictedListener: "pssl:6648" };
  expect(listRbacSteps({ icNb: NO_ACCESS_CHANGES, icSb: NO_ACCESS_CHANGES })).toEqual([]);
  const [step] = listRbacSteps({ icNb: NO_ACCESS_CHANGES, icSb });
  expect(step?.text).toMatch(/^cannot restore RBAC.* \(IC-SB: no role\)$/);
  expect(step?.hints?.[0]).toMatchObject({
    argv: expect.arrayContaining(["--ic-nb-listen=NB_LISTENER", "--ic-sb-listen=pssl:6648"]),
  });
});

test("a server whose listeners have no role column does not support RBAC", () => {
  const server = { ...RBAC_IC_SB, tables: { ...RBAC_IC_SB.tables, ...PLAIN_IC_SB.tables } };
  expect(plan({ ...listen(ZONES), ...ROLE }, {}, server)).toMatchObject({
    rbacFault: "its schema lacks the RBAC tables",
    rows: new Set(),
  });
});

test("a skipped TCP listener does not affect RBAC, and a restored listener is tested once", () => {
  expect(plan({ ...listen(TCP, ZONES), ...ROLE }, {})).toMatchObject({
    rbacFault: null,
    tlsListeners: ["pssl:6648"],
  });
});

test("a listener on one Unix socket does not replace a saved listener on another", () => {
  expect(plan(listen({ target: "punix:a" }), listen({ target: "punix:b" })).manualSteps).toHaveLength(1);
});
