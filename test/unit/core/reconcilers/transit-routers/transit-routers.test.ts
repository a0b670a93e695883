import { describe } from "vitest";
import { transitRouterReconciler } from "#core/reconcilers/transit-routers/transit-routers";
import type { FixtureRow, FixtureRows } from "#test/harness/memory/memory-zone";
import { fixtureUuid } from "#test/harness/memory/memory-zone";
import { itPlans, mergeRows, twoZones } from "../support/table-tests.ts";

const icNbRouter: FixtureRows = { icNb: { Transit_Router: [{ name: "tr1" }] } };

function datapath(more: FixtureRow<"icSb", "Datapath_Binding"> = {}): FixtureRows {
  return {
    icSb: {
      Datapath_Binding: [
        {
          _uuid: "d1",
          type: "transit-router",
          nb_ic_uuid: fixtureUuid("icNb", "Transit_Router", "tr1"),
          tunnel_key: 16711682,
          ...more,
        },
      ],
    },
  };
}

function router(name: string, more: FixtureRow<"nb", "Logical_Router"> = {}): FixtureRows {
  return {
    nb: {
      Logical_Router: [
        { name, options: { "interconn-tr": "tr1", "requested-tnl-key": "16711682" }, ...more },
      ],
      Logical_Router_Port: [...(more.ports ?? [])].map((port) => ({ name: port })),
    },
  };
}

describe("a transit router", () => {
  itPlans(transitRouterReconciler, [
    {
      name: "gets a datapath, which the leader makes, and a router here",
      given: mergeRows(twoZones(), icNbRouter),
      operations: [
        "nb + Logical_Router options={interconn-tr=tr1}, name=tr1",
        "icSb ? Datapath_Binding tunnel_key=16711682 (leader)",
        "icSb ? Datapath_Binding nb_ic_uuid=tr1 (leader)",
        'icSb + Datapath_Binding transit_switch="", type=transit-router, nb_ic_uuid=tr1, tunnel_key=16711682 (leader)',
      ],
    },
    {
      name: "gets only a router from who is not the leader",
      given: mergeRows(twoZones(), icNbRouter),
      leader: false,
      operations: ["nb + Logical_Router options={interconn-tr=tr1}, name=tr1"],
    },
    {
      name: "is nothing that older servers know",
      given: mergeRows(twoZones(), icNbRouter),
      without: ["icSb.Datapath_Binding.nb_ic_uuid"],
    },
    { name: "is left as it is", given: mergeRows(twoZones(), icNbRouter, datapath(), router("tr1")) },
    {
      name: "has its router told the key of its datapath",
      given: mergeRows(twoZones(), icNbRouter, datapath({ tunnel_key: 16711690 }), router("tr1")),
      operations: ["nb ~ Logical_Router tr1: options:requested-tnl-key=16711690"],
    },
    {
      name: "goes with its datapath and its router",
      given: mergeRows(twoZones(), datapath(), router("tr1")),
      operations: ["nb - Logical_Router tr1", "icSb - Datapath_Binding d1 (leader)"],
    },
    {
      name: "keeps one datapath and one router of several",
      given: mergeRows(
        twoZones(),
        icNbRouter,
        datapath(),
        datapath({ _uuid: "d2", tunnel_key: 16711683 }),
        router("tr1"),
        router("again", { options: { "interconn-tr": "tr1", "requested-tnl-key": "16711683" } }),
      ),
      operations: ["nb - Logical_Router again if ports", "icSb - Datapath_Binding d2 (leader)"],
    },
    {
      name: "leaves a router alone that claims to be it and has ports of somebody else",
      given: mergeRows(
        twoZones(),
        icNbRouter,
        datapath(),
        router("tr1", { ports: ["a"] }),
        router("again", {
          ports: ["b"],
          options: { "interconn-tr": "tr1", "requested-tnl-key": "16711683" },
        }),
      ),
      messages: ["warn: duplicate-transit-marker of Logical_Router again, by Logical_Router tr1"],
    },
  ]);
});
