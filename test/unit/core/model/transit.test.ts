// The records on a transit switch, and the datapaths that IC-SB lacks.
import { expect, test } from "vitest";
import {
  listDeclaredSubnets,
  listIncusAllocations,
  listReservations,
} from "#core/model/transit/address-reservations";
import { summarizeMissingDatapaths } from "#core/model/transit/missing-datapaths";
import { resolveSwitchClaims } from "#core/model/transit/transit-claims";
import { findRoutersByName } from "#core/model/workloads/neutron";
import { formatPrefix } from "#core/net/prefix";
import type { FixtureRow } from "#test/harness/memory/memory-zone";
import { createZoneView, fixtureUuid } from "#test/harness/memory/memory-zone";
import { required } from "./rows.ts";

type SwitchRow = FixtureRow<"icNb", "Transit_Switch">;
const createSwitch = (row: SwitchRow) =>
  required(
    createZoneView({ icNb: { Transit_Switch: [{ name: "ts1", ...row }] } }).icNb.Transit_Switch.first(),
  );

test.each<[SwitchRow, string[]]>([
  [{}, []],
  [
    { other_config: { subnet: "10.0.0.1/24, fd00::/64 x" }, external_ids: { subnet: "10.1.0.0/24" } },
    ["10.0.0.0/24", "fd00::/64"],
  ],
  [{ external_ids: { subnet: "10.1.0.0/24", "incus-subnet-ipv4": "10.2.0.0/24" } }, ["10.1.0.0/24"]],
  [
    { external_ids: { "incus-subnet-ipv4": "10.2.0.0/24", "incus-subnet-ipv6": "fd02::/64" } },
    ["10.2.0.0/24", "fd02::/64"],
  ],
])("a switch with %j declares the subnets %j", (row, subnets) => {
  expect(listDeclaredSubnets(createSwitch(row)).map(formatPrefix)).toEqual(subnets);
});

test("reservations and Incus allocations are read from their own keys", () => {
  const ts = createSwitch({
    external_ids: { "ovn-ic-address:10.0.0.1/24": "az1/lr1", "incus-allocation-az2": "10.0.0.2,fd00::2" },
  });
  expect(listReservations(ts.external_ids)).toEqual([{ address: "10.0.0.1/24", owner: "az1/lr1" }]);
  expect(listIncusAllocations(ts)).toEqual([
    { address: "10.0.0.2", owner: "ts1-az2" },
    { address: "fd00::2", owner: "ts1-az2" },
  ]);
});

test("only named switches and supported routers without a datapath are missing", () => {
  const icNb = {
    Transit_Switch: [{ name: "ts1" }, { name: "ts2" }, { name: "" }],
    Transit_Router: [{ name: "tr1" }, { name: "tr2" }],
  };
  const icSb = {
    Datapath_Binding: [
      { transit_switch: "ts1", tunnel_key: 1 },
      { transit_switch: "tr1", tunnel_key: 2, nb_ic_uuid: fixtureUuid("icNb", "Transit_Router", "tr1") },
    ],
  };
  expect(summarizeMissingDatapaths(createZoneView({}))).toBeNull();
  expect(summarizeMissingDatapaths(createZoneView({ icNb, icSb }))).toBe(
    "transit switch ts2 and transit router tr2",
  );
  expect(
    summarizeMissingDatapaths(createZoneView({ icNb }, { without: ["icSb.Datapath_Binding.nb_ic_uuid"] })),
  ).toBe("transit switches ts1, ts2");
});

test.each([
  ["red", ["red"]],
  ["blue", ["neutron-2"]],
  [fixtureUuid("nb", "Logical_Router", "red"), ["red"]],
  ["green", []],
])("the name %s finds the routers %j", (name, expected) => {
  const { nb } = createZoneView({
    nb: {
      Logical_Router: [
        { name: "red" },
        { name: "neutron-1", external_ids: { "neutron:router_name": "red" } },
        { name: "neutron-2", external_ids: { "neutron:router_name": "blue" } },
      ],
    },
  });
  expect(findRoutersByName(nb.Logical_Router, name).map((router) => router.name)).toEqual(expected);
});

test.each([
  ["5", "5", "a"],
  ["6", "5", "b"],
  ["0", "5", "b"],
  ["1", "5", "a"],
])("of the duplicate switches a with key %s and b with key %s, %s is chosen", (first, second, expected) => {
  const createRow = (name: string, key: string) => ({
    _uuid: `00000000-0000-4000-8000-00000000000${name}`,
    name,
    other_config: { "interconn-ts": "ts1", "requested-tnl-key": key },
  });
  const view = createZoneView({ nb: { Logical_Switch: [createRow("b", second), createRow("a", first)] } });
  expect(resolveSwitchClaims(view, "ts1").chosen?.name).toBe(expected);
});
