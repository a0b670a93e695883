import { describe, expect, it } from "vitest";
import { transitSwitchReconciler } from "#core/sync/reconcilers/transit-switches/transit-switches";
import type { FixtureRow, FixtureRows } from "#test/harness/memory/memory-zone";
import { fixtureUuid, MemoryZone } from "#test/harness/memory/memory-zone";
import { formatPlan, planItem } from "../support/plan-summary.ts";
import { itPlans, mergeRows, twoZones } from "../support/table-tests.ts";

const icNbSwitch: FixtureRows = { icNb: { Transit_Switch: [{ name: "ts1" }] } };

function datapath(more: FixtureRow<"icSb", "Datapath_Binding"> = {}): FixtureRows {
  return {
    icSb: {
      Datapath_Binding: [
        {
          _uuid: "d1",
          transit_switch: "ts1",
          type: "transit-switch",
          nb_ic_uuid: fixtureUuid("icNb", "Transit_Switch", "ts1"),
          tunnel_key: 16711682,
          ...more,
        },
      ],
    },
  };
}

const nbSwitch: FixtureRows = {
  nb: {
    Logical_Switch: [
      {
        name: "ts1",
        other_config: { "interconn-ts": "ts1", "requested-tnl-key": "16711682", "ic-vxlan_mode": "false" },
      },
    ],
  },
};
/** A duplicate logical switch for the transit switch. */
const duplicateClaims: FixtureRows = {
  nb: {
    Logical_Switch: [
      { name: "ts1 again", other_config: { "interconn-ts": "ts1", "requested-tnl-key": "16711683" } },
    ],
  },
};
const vxlan: FixtureRows = {
  icNb: { IC_NB_Global: [{ options: { vxlan_mode: "true" } }] },
  icSb: {
    Encap: [{ _uuid: "e1", type: "vxlan", ip: "10.0.0.1" }],
    Gateway: [{ name: "gw2", availability_zone: "az2", encaps: ["e1"] }],
  },
};

const expectedInsert =
  "icSb + Datapath_Binding transit_switch=ts1, type=transit-switch, nb_ic_uuid=ts1, tunnel_key=16711682 (leader)";

describe("a transit switch", () => {
  itPlans(transitSwitchReconciler, [
    {
      name: "gets a datapath and a logical switch on the leader",
      given: mergeRows(twoZones(), icNbSwitch),
      operations: [
        "nb + Logical_Switch other_config={interconn-ts=ts1, ic-vxlan_mode=false}, name=ts1",
        "icSb ? Datapath_Binding tunnel_key=16711682 (leader)",
        "icSb ? Datapath_Binding transit_switch=ts1 (leader)",
        expectedInsert,
      ],
    },
    {
      name: "gets only a logical switch on a non-leader",
      given: mergeRows(twoZones(), icNbSwitch),
      leader: false,
      operations: ["nb + Logical_Switch other_config={interconn-ts=ts1, ic-vxlan_mode=false}, name=ts1"],
    },
    {
      name: "is ignored until the zone is registered",
      given: mergeRows({ nb: { NB_Global: [{ name: "az1" }] } }, icNbSwitch),
    },
    { name: "is unchanged if up to date", given: mergeRows(twoZones(), icNbSwitch, datapath(), nbSwitch) },
    {
      name: "has its datapath's key copied to the logical switch",
      given: mergeRows(twoZones(), icNbSwitch, datapath({ tunnel_key: 16711690 }), nbSwitch),
      operations: ["nb ~ Logical_Switch ts1: other_config:requested-tnl-key=16711690"],
    },
    {
      name: "gets a key from the VXLAN range in VXLAN mode",
      given: mergeRows(twoZones(), icNbSwitch, datapath(), nbSwitch, vxlan),
      operations: [
        "nb ~ Logical_Switch ts1: other_config:ic-vxlan_mode=true",
        "icSb ? Datapath_Binding tunnel_key=1025 (leader)",
        "icSb ~ Datapath_Binding d1: tunnel_key=1025 (leader)",
      ],
    },
    {
      name: "gets a new key if a datapath with a lower UUID has the same key",
      given: mergeRows(
        twoZones(),
        icNbSwitch,
        datapath({ _uuid: "ffffffff-0000-0000-0000-000000000000" }),
        nbSwitch,
        {
          icNb: { Transit_Switch: [{ name: "ts2" }] },
          nb: {
            Logical_Switch: [
              {
                name: "ts2",
                other_config: {
                  "interconn-ts": "ts2",
                  "requested-tnl-key": "16711682",
                  "ic-vxlan_mode": "false",
                },
              },
            ],
          },
          icSb: {
            Datapath_Binding: [
              {
                _uuid: "00000000-0000-0000-0000-000000000001",
                transit_switch: "ts2",
                type: "transit-switch",
                nb_ic_uuid: fixtureUuid("icNb", "Transit_Switch", "ts2"),
                tunnel_key: 16711682,
              },
            ],
          },
        },
      ),
      operations: [
        "icSb ? Datapath_Binding tunnel_key=16711683 (leader)",
        "icSb ~ Datapath_Binding ffffffff-0000-0000-0000-000000000000: tunnel_key=16711683 (leader)",
      ],
    },
    {
      name: "keeps its key if an orphaned datapath has the same key",
      given: mergeRows(twoZones(), icNbSwitch, datapath({ _uuid: "d2" }), nbSwitch, {
        icSb: { Datapath_Binding: [{ _uuid: "d1", transit_switch: "gone", tunnel_key: 16711682 }] },
      }),
      operations: ["icSb - Datapath_Binding d1 (leader)"],
    },
    {
      name: "keeps the duplicate datapath whose key is in use",
      given: mergeRows(
        twoZones(),
        icNbSwitch,
        datapath({ _uuid: "d2" }),
        nbSwitch,
        datapath({ tunnel_key: 16711681 }),
      ),
      operations: ["icSb - Datapath_Binding d1 (leader)"],
    },
    {
      name: "has its datapath and logical switch deleted with it",
      given: mergeRows(twoZones(), datapath(), nbSwitch),
      operations: ["nb - Logical_Switch ts1", "icSb - Datapath_Binding d1 (leader)"],
    },
    {
      name: "has duplicate datapaths and logical switches deleted",
      given: mergeRows(
        twoZones(),
        icNbSwitch,
        datapath(),
        datapath({ _uuid: "d2", tunnel_key: 16711683 }),
        nbSwitch,
        duplicateClaims,
      ),
      operations: ["nb - Logical_Switch ts1 again if ports", "icSb - Datapath_Binding d2 (leader)"],
    },
    {
      name: "keeps a duplicate logical switch that has unmanaged ports",
      given: mergeRows(twoZones(), icNbSwitch, datapath(), {
        nb: {
          Logical_Switch: [
            {
              name: "ts1",
              other_config: {
                "interconn-ts": "ts1",
                "requested-tnl-key": "16711682",
                "ic-vxlan_mode": "false",
              },
              ports: ["a"],
            },
            {
              name: "ts1 again",
              other_config: { "interconn-ts": "ts1", "requested-tnl-key": "16711683" },
              ports: ["b"],
            },
          ],
          Logical_Switch_Port: [{ name: "a" }, { name: "b" }],
        },
      }),
      messages: ["warn: duplicate-transit-marker of Logical_Switch ts1 again, by Logical_Switch ts1"],
    },
  ]);
});

describe("a datapath without a transit switch", () => {
  itPlans(transitSwitchReconciler, [
    {
      name: "goes",
      given: mergeRows(twoZones(), datapath({ transit_switch: "", type: null })),
      operations: ["icSb - Datapath_Binding d1 (leader)"],
    },
    {
      name: "is not deleted by a non-leader",
      given: mergeRows(twoZones(), datapath({ transit_switch: "" })),
      leader: false,
    },
    {
      name: "is kept if it belongs to a transit router",
      given: mergeRows(twoZones(), datapath({ transit_switch: "", type: "transit-router" })),
    },
  ]);
});

describe("ic-vxlan_mode of transit switch ts1", () => {
  const transitSwitch = (name: string, value?: string): FixtureRows => {
    const key: Record<string, string> = value === undefined ? {} : { "ic-vxlan_mode": value };
    return { nb: { Logical_Switch: [{ name, other_config: { "interconn-ts": name, ...key } }] } };
  };
  const router = (row: FixtureRow<"nb", "Logical_Router"> = {}): FixtureRows => ({
    nb: { Logical_Router: [{ name: "lr1", ...row }] },
  });
  const belowThreshold: FixtureRows = {
    nb: { Logical_Switch: Array.from({ length: 767 }, (_, i) => ({ name: `ls${i}` })) },
  };

  it.each([
    ["false", "the zone needs 767 keys", [belowThreshold, transitSwitch("ts2", "false")]],
    [null, "the zone needs 768 keys", [belowThreshold, router(), transitSwitch("ts2", "false")]],
    ["false", "the 768th datapath is a disabled router", [belowThreshold, router({ enabled: false })]],
    [
      "false",
      "the 768th datapath is a transit router",
      [belowThreshold, router({ options: { "interconn-tr": "tr1" } })],
    ],
    [null, "no other transit switch has the key", [transitSwitch("ts2"), transitSwitch("ts3")]],
    ["false", "one other transit switch has the key", [transitSwitch("ts2"), transitSwitch("ts3", "false")]],
    ["true", "VXLAN mode is on", [belowThreshold, router(), transitSwitch("ts2"), vxlan]],
    [null, "the zone grows to 768 keys", [transitSwitch("ts1", "false"), belowThreshold, router()]],
    ["false", "VXLAN mode ends", [transitSwitch("ts1", "true")]],
    [
      null,
      "VXLAN mode ends in a zone that needs 768 keys",
      [transitSwitch("ts1", "true"), belowThreshold, router()],
    ],
  ])("is %s if %s", (expected, _, rows) => {
    const { view } = new MemoryZone(mergeRows(twoZones(), icNbSwitch, ...rows));
    const { plan } = planItem(transitSwitchReconciler, "ts1", view, false);
    const operations = formatPlan(plan).filter((line) => line.startsWith("nb "));
    expect(operations).toHaveLength(1);
    expect(/ic-vxlan_mode=(true|false)/.exec(operations.join())?.[1] ?? null).toBe(expected);
  });
});
