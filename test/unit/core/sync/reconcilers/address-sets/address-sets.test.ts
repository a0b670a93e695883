import { describe } from "vitest";
import { addressSetReconciler } from "#core/sync/reconcilers/address-sets/address-sets";
import type { FixtureRow, FixtureRows } from "#test/harness/memory/memory-zone";
import { itPlans, mergeRows, STRICT, twoZones } from "../support/table-tests.ts";

const advertiseAndLearn = { "ic-as-adv": "true", "ic-as-learn": "true" };

function sbAddressSet(more: FixtureRow<"sb", "Address_Set"> = {}): FixtureRows {
  return {
    sb: { Address_Set: [{ name: "as1", addresses: ["10.1.0.1"], options: { "ic-adv": "true" }, ...more }] },
  };
}

function icAddressSet(zone: string, addresses: readonly string[], name = "as1"): FixtureRows {
  return {
    icSb: { Address_Set: [{ _uuid: `${name} of ${zone}`, name, addresses, availability_zone: zone }] },
  };
}

function nbAddressSet(more: FixtureRow<"nb", "Address_Set"> = {}): FixtureRows {
  return {
    nb: {
      Address_Set: [{ name: "as1", addresses: ["10.2.0.1"], external_ids: { "ic-learnt": "true" }, ...more }],
    },
  };
}

const expectedInsert = "nb + Address_Set name=as1, addresses=[10.2.0.1], external_ids={ic-learnt=true}";

describe("a local address set", () => {
  itPlans(addressSetReconciler, [
    {
      name: "is advertised",
      given: mergeRows(twoZones(advertiseAndLearn), sbAddressSet()),
      operations: ["icSb + Address_Set name=as1, availability_zone=az1, addresses=[10.1.0.1]"],
    },
    {
      name: "is unchanged if up to date",
      given: mergeRows(twoZones(advertiseAndLearn), sbAddressSet(), icAddressSet("az1", ["10.1.0.1"])),
    },
    {
      name: "has its addresses updated",
      given: mergeRows(twoZones(advertiseAndLearn), sbAddressSet(), icAddressSet("az1", ["10.1.0.9"])),
      operations: ["icSb ~ Address_Set as1 of az1: addresses=[10.1.0.1]"],
    },
    {
      name: "is withdrawn if advertising is disabled",
      given: mergeRows(
        twoZones({ ...advertiseAndLearn, "ic-as-adv": "false" }),
        sbAddressSet(),
        icAddressSet("az1", ["10.1.0.1"]),
      ),
      operations: ["icSb - Address_Set as1 of az1"],
      messages: ["explain: address-set-advertising-off of Address_Set as1"],
    },
    {
      name: "is withdrawn without the ic-adv option",
      given: mergeRows(
        twoZones(advertiseAndLearn),
        sbAddressSet({ options: {} }),
        icAddressSet("az1", ["10.1.0.1"]),
      ),
      operations: ["icSb - Address_Set as1 of az1"],
    },
    {
      name: "is ignored with an older schema",
      given: mergeRows(twoZones(advertiseAndLearn), sbAddressSet()),
      without: ["sb.Address_Set.options"],
    },
  ]);
});

describe("a remote address set", () => {
  itPlans(addressSetReconciler, [
    {
      name: "is learned",
      given: mergeRows(twoZones(advertiseAndLearn), icAddressSet("az2", ["10.2.0.1"])),
      operations: [expectedInsert],
    },
    {
      name: "is merged with other zones' sets of the same name",
      given: mergeRows(
        twoZones(advertiseAndLearn),
        icAddressSet("az2", ["10.2.0.1"]),
        icAddressSet("az3", ["10.3.0.1"]),
        {
          icSb: { Availability_Zone: [{ name: "az3" }] },
        },
      ),
      operations: [expectedInsert.replace("[10.2.0.1]", "[10.2.0.1 10.3.0.1]")],
    },
    {
      name: "is unchanged if up to date",
      given: mergeRows(twoZones(advertiseAndLearn), icAddressSet("az2", ["10.2.0.1"]), nbAddressSet()),
    },
    {
      name: "is deleted when no zone advertises it",
      given: mergeRows(twoZones(advertiseAndLearn), nbAddressSet()),
      operations: ["nb - Address_Set as1"],
    },
    {
      name: "is deleted if learning is disabled",
      given: mergeRows(twoZones(), icAddressSet("az2", ["10.2.0.1"]), nbAddressSet()),
      operations: ["nb - Address_Set as1"],
    },
    {
      name: "is not learned if a local set has the same name",
      given: mergeRows(
        twoZones(advertiseAndLearn),
        icAddressSet("az2", ["10.2.0.1"]),
        nbAddressSet({ external_ids: {} }),
      ),
      messages: ["explain: own-address-set-wins of Address_Set as1 of az2, by Address_Set as1"],
    },
    {
      name: "is not learned if northd reserves the name",
      given: mergeRows(twoZones(advertiseAndLearn), icAddressSet("az2", ["10.2.0.1"], "svc_monitor_mac")),
      messages: [
        "warn: address-set-name-taken of Address_Set svc_monitor_mac of az2",
        "explain: address-set-name-taken of Address_Set svc_monitor_mac of az2",
      ],
    },
    {
      name: "is not learned if a port group generates the name",
      given: mergeRows(twoZones(advertiseAndLearn), icAddressSet("az2", ["10.2.0.1"], "pg1_ip4"), {
        nb: { Port_Group: [{ name: "pg1" }] },
      }),
      messages: [
        "warn: address-set-name-taken of Address_Set pg1_ip4 of az2",
        "explain: address-set-name-taken of Address_Set pg1_ip4 of az2",
      ],
    },
    {
      name: "is not learned if SB has a generated set with the name",
      given: mergeRows(
        twoZones(advertiseAndLearn),
        icAddressSet("az2", ["10.2.0.1"]),
        sbAddressSet({ options: {} }),
      ),
      messages: [
        "explain: address-set-name-taken of Address_Set as1 of az2, by Address_Set as1",
        "finding: address-set-name-taken of Address_Set as1 of az2, by Address_Set as1",
      ],
    },
    {
      name: "is learned with invalid elements",
      given: mergeRows(twoZones(advertiseAndLearn), icAddressSet("az2", ["nonsense"])),
      operations: [expectedInsert.replace("10.2.0.1", "nonsense")],
    },
    {
      name: "is learned without invalid elements in strict mode",
      given: mergeRows(
        twoZones({ ...advertiseAndLearn, ...STRICT }),
        icAddressSet("az2", ["10.2.0.1", "nonsense"]),
      ),
      operations: [expectedInsert],
      messages: [
        "warn: invalid-address-set-element of Address_Set as1 of az2",
        "explain: invalid-address-set-element of Address_Set as1 of az2",
      ],
    },
  ]);
});
