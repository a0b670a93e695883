// Row ownership under RBAC, and the detection of a lost role.
import type { JsonValue } from "ovsdb-client-ts";
import { expect, test } from "vitest";
import { isZoneRoleInstalled } from "#core/model/rbac/role-query";
import { describeLostRbac } from "#core/model/zone/rbac-problems";
import { changesMisownedRows, describeMisownership, listMisownedRows } from "#core/model/zone/row-owners";
import { describeNameMismatch } from "#core/sync/plan/name-mismatch";
import type { FixtureEdit, FixtureRows } from "#test/harness/memory/memory-zone";
import { createZoneView, MemoryZone } from "#test/harness/memory/memory-zone";

function gatewayRows(owner: string, encapOwner: string, encapGateway = "gw1"): FixtureRows {
  return {
    nb: { NB_Global: [{ name: "az1" }] },
    icSb: {
      Availability_Zone: [{ name: "az1" }, { name: "az2" }],
      Gateway: [{ name: "gw1", availability_zone: "az1", encaps: ["encap"], rbac_owner: owner }],
      Encap: [
        {
          _uuid: "encap",
          type: "geneve",
          ip: "192.0.2.1",
          gateway_name: encapGateway,
          rbac_owner: encapOwner,
        },
      ],
    },
  };
}

test.each([
  ["az1", "az1", "gw1", false, 1],
  ["", "az2", "gw1", false, 1],
  ["az1", "", "gw1", false, 1],
  ["az1", "", "gw2", true, 1],
  ["az1", "az2", "gw1", true, 0],
  ["az2", "az2", "gw1", true, 0],
])(
  "gw1 of az1 with owner %j and an Encap of %j for %s is misowned: %s",
  (owner, encapOwner, name, isMisowned, encaps) => {
    const view = createZoneView(gatewayRows(owner, encapOwner, name), { rbac: true });
    const { gatewayByName, gatewayByZone } = view.icSbIndexes;
    const visible = isMisowned ? [] : ["gw1"];
    expect(listMisownedRows(view)).toMatchObject(
      isMisowned ? [{ table: "Gateway", owner, zone: "az1" }] : [],
    );
    expect([...gatewayByName.keys()]).toEqual(visible);
    expect([...gatewayByName.iterate("gw1")].map((row) => row.name)).toEqual(visible);
    expect(gatewayByZone.find(view.zone).map((row) => row.name)).toEqual(visible);
    expect(
      [...view.unfilteredIcSb.Gateway].flatMap(({ _uuid }) => view.icSb.Gateway.get(_uuid)?.name ?? []),
    ).toEqual(visible);
    expect([...view.icSb.Encap]).toHaveLength(encaps);
  },
);

test.each<[string, FixtureEdit<"icSb">, boolean]>([
  ["az1", { update: "Availability_Zone", uuid: "az2", row: { name: "az3" } }, true],
  ["az1", { update: "Availability_Zone", uuid: "az2", row: { nb_ic_cfg: 1 } }, false],
  ["az1", { insert: "Availability_Zone", row: { name: "az3" } }, false],
  ["az1", { delete: "Availability_Zone", uuid: "az2" }, false],
  ["az1", { update: "Gateway", uuid: "gw1", row: { hostname: "h1" } }, false],
  ["az2", { update: "Gateway", uuid: "gw1", row: { rbac_owner: "az1" } }, true],
  ["", { update: "Gateway", uuid: "gw1", row: { rbac_owner: "az1" } }, false],
  ["", { update: "Gateway", uuid: "gw1", row: { rbac_owner: "az2" } }, true],
  ["", { update: "Encap", uuid: "encap", row: { rbac_owner: "az2" } }, false],
])("with the owner %j, %j can hide or reveal rows: %s", (owner, edit, expected) => {
  const zone = new MemoryZone(gatewayRows(owner, ""), { rbac: true });
  expect(changesMisownedRows(zone.view, zone.change("icSb", edit).changes)).toBe(expected);
});

test("a rename hides no rows without RBAC", () => {
  const zone = new MemoryZone({ icSb: { Availability_Zone: [{ name: "az1" }] } });
  const { changes } = zone.change("icSb", { update: "Availability_Zone", uuid: "az1", row: { name: "az3" } });
  expect(changesMisownedRows(zone.view, changes)).toBe(false);
});

test("a misowned row of the owner's own zone is attributed to its Encap", () => {
  expect(describeMisownership("az1", "az1")).toBe("with another zone's Encap row");
  expect(describeMisownership("az2", "az1")).toBe("in the name of zone az1");
});

test.each<[JsonValue, boolean]>([
  [[{ rows: [{}] }, { rows: [] }], true],
  [[{}, { rows: [{}] }, { rows: [] }], true],
  [[{ rows: [] }, { rows: [] }], false],
  [[{ rows: [{}] }, { rows: [{}] }], false],
  [[{ rows: [{}] }, { error: "unknown column" }], false],
  [[{ error: "unknown table" }, null], false],
  [null, false],
])("the reply %j shows an installed role: %s", (reply, expected) => {
  expect(isZoneRoleInstalled(reply)).toBe(expected);
});

test("missing RBAC tables are a problem only in the database where RBAC was enabled", () => {
  const view = createZoneView({ icSb: { IC_SB_Global: [{ options: { "ovn-ic-rbac": "true" } }] } });
  expect(describeLostRbac(view, "icNb", false)).toBeNull();
  expect(describeLostRbac(view, "icSb", undefined)).toBe(
    "OVN_IC_Southbound: RBAC was enabled, but the RBAC tables are missing: zones are not isolated",
  );
});

test.each([
  [true, true, "az1", "az1", null],
  [true, true, null, "az1", null],
  [true, true, "az9", "az1", "the common name (CN) in its certificate is az9"],
  [true, true, "az9", "az9", "is registered as az1"],
  [true, true, "az9", "", null],
  [true, false, "az9", "az1", null],
  [false, true, "az9", "az1", null],
])(
  "RBAC %s, restricted %s, certificate %j, az1 renamed to %j: mismatch %j",
  (rbac, restricted, clientName, name, cause) => {
    const zone = new MemoryZone(
      { nb: { NB_Global: [{ name: "az1" }] }, icSb: { Availability_Zone: [{ name: "az1" }] } },
      { rbac, access: { restricted, clientName } },
    );
    zone.change("nb", { update: "NB_Global", uuid: "NB_Global", row: { name } });
    expect(describeNameMismatch(zone.view)?.summary ?? null).toEqual(cause && expect.stringContaining(cause));
  },
);
