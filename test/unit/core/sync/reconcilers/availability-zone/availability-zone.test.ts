import { describe } from "vitest";
import { availabilityZoneReconciler } from "#core/sync/reconcilers/availability-zone/availability-zone";
import type { FixtureRows } from "#test/harness/memory/memory-zone";
import { itPlans, mergeRows, twoZones } from "../support/table-tests.ts";

const namedZone: FixtureRows = { nb: { NB_Global: [{ name: "az1" }] } };
/** Rows for every table in which a zone can own rows. */
const ownedRows: FixtureRows = {
  icSb: {
    Encap: [{ _uuid: "e1", type: "geneve", ip: "10.0.0.1" }],
    Gateway: [{ name: "gw1", availability_zone: "az1", encaps: ["e1"] }],
    Port_Binding: [{ logical_port: "p1", transit_switch: "ts1", availability_zone: "az1", tunnel_key: 1 }],
    Route: [{ _uuid: "r1", availability_zone: "az1", transit_switch: "ts1", origin: "static" }],
    Address_Set: [
      { name: "s1", availability_zone: "az1" },
      { name: "s2", availability_zone: "az2" },
    ],
    Service_Monitor: [
      { _uuid: "m1", logical_port: "x", source_availability_zone: "az1" },
      { _uuid: "m2", logical_port: "x", source_availability_zone: "az2" },
    ],
  },
};
/** The local gateways, registered under a different zone name. */
const formerZoneRows: FixtureRows = {
  sb: {
    Encap: [{ _uuid: "e1", type: "geneve", ip: "10.0.0.1" }],
    Chassis: [{ name: "gw1", encaps: ["e1"], other_config: { "is-interconn": "true" } }],
  },
  icSb: {
    Availability_Zone: [{ name: "north" }],
    Encap: [{ _uuid: "e1", type: "geneve", ip: "10.0.0.1" }],
    Gateway: [{ name: "gw1", availability_zone: "north", encaps: ["e1"] }],
  },
};

describe("the zone's Availability_Zone row", () => {
  itPlans(availabilityZoneReconciler, [
    {
      name: "is created if missing",
      given: namedZone,
      operations: ["icSb + Availability_Zone name=az1"],
    },
    { name: "is unchanged if up to date", given: twoZones() },
    {
      name: "is not created while the zone has no name",
      given: { nb: { NB_Global: [{}] } },
      messages: ["finding: no-zone-name of NB_Global NB_Global"],
    },
    {
      name: "is renamed with NB_Global.name, together with its service monitors",
      given: mergeRows(twoZones(), ownedRows),
      after: (memoryZone) =>
        memoryZone.change("nb", { update: "NB_Global", uuid: "NB_Global", row: { name: "paris" } }),
      operations: [
        "icSb ~ Availability_Zone az1: name=paris",
        "icSb ~ Service_Monitor m1: source_availability_zone=paris",
      ],
    },
    {
      name: "is not renamed while another zone has the new name",
      given: twoZones(),
      after: (memoryZone) =>
        memoryZone.change("nb", { update: "NB_Global", uuid: "NB_Global", row: { name: "az2" } }),
      messages: ["warn: zone-name-taken of Availability_Zone az1, by Availability_Zone az2"],
    },
    {
      name: "has its name restored after another client renames it",
      given: mergeRows(twoZones(), ownedRows),
      after: (memoryZone) =>
        memoryZone.change("icSb", { update: "Availability_Zone", uuid: "az1", row: { name: "rome" } }),
      operations: ["icSb ~ Availability_Zone az1: name=az1"],
      messages: [
        "warn: zone-renamed of Availability_Zone az1",
        "explain: zone-renamed of Availability_Zone az1",
      ],
    },
    {
      name: "does not have its name restored while another zone uses it",
      given: twoZones(),
      after: (memoryZone) =>
        memoryZone.change(
          "icSb",
          { update: "Availability_Zone", uuid: "az1", row: { name: "rome" } },
          { update: "Availability_Zone", uuid: "az2", row: { name: "az1" } },
        ),
      messages: ["warn: zone-name-taken of Availability_Zone az1, by Availability_Zone az2"],
    },
    {
      name: "is deleted with all owned rows when the name is cleared",
      given: mergeRows(twoZones(), ownedRows),
      after: (memoryZone) =>
        memoryZone.change("nb", { update: "NB_Global", uuid: "NB_Global", row: { name: "" } }),
      operations: [
        "icSb - Gateway gw1",
        "icSb - Port_Binding p1",
        "icSb - Route r1",
        "icSb - Service_Monitor m1",
        "icSb - Address_Set s1",
        "icSb - Availability_Zone az1",
      ],
    },
    {
      name: "is created even if a former name's row owns the gateways",
      given: mergeRows(namedZone, formerZoneRows),
      operations: ["icSb + Availability_Zone name=az1"],
      messages: ["warn: former-zone-owns-rows of Availability_Zone north"],
    },
    {
      name: "is not adopted from another zone if a former name's row owns the gateways",
      given: mergeRows(namedZone, formerZoneRows, {
        icSb: {
          Availability_Zone: [{ name: "az1" }],
          Port_Binding: [
            { logical_port: "q1", transit_switch: "ts1", availability_zone: "az1", tunnel_key: 1 },
          ],
        },
      }),
      messages: ["warn: former-zone-owns-rows of Availability_Zone north"],
    },
  ]);
});
