import { describe } from "vitest";
import { transitRouterReconciler } from "#core/sync/reconcilers/transit-routers/transit-routers";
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
      name: "gets a datapath and a logical router on the leader",
      given: mergeRows(twoZones(), icNbRouter),
      operations: [
        "nb + Logical_Router options={interconn-tr=tr1}, name=tr1",
        "icSb ? Datapath_Binding tunnel_key=16711682 (leader)",
        "icSb ? Datapath_Binding nb_ic_uuid=tr1 (leader)",
        'icSb + Datapath_Binding transit_switch="", type=transit-router, nb_ic_uuid=tr1, tunnel_key=16711682 (leader)',
      ],
    },
    {
      name: "gets only a logical router on a non-leader",
      given: mergeRows(twoZones(), icNbRouter),
      leader: false,
      operations: ["nb + Logical_Router options={interconn-tr=tr1}, name=tr1"],
    },
    {
      name: "is ignored with an older schema",
      given: mergeRows(twoZones(), icNbRouter),
      without: ["icSb.Datapath_Binding.nb_ic_uuid"],
    },
    {
      name: "is unchanged if up to date",
      given: mergeRows(twoZones(), icNbRouter, datapath(), router("tr1")),
    },
    {
      name: "has its datapath's key copied to the logical router",
      given: mergeRows(twoZones(), icNbRouter, datapath({ tunnel_key: 16711690 }), router("tr1")),
      operations: ["nb ~ Logical_Router tr1: options:requested-tnl-key=16711690"],
    },
    {
      name: "has its datapath and logical router deleted with it",
      given: mergeRows(twoZones(), datapath(), router("tr1")),
      operations: ["nb - Logical_Router tr1", "icSb - Datapath_Binding d1 (leader)"],
    },
    {
      name: "has duplicate datapaths and logical routers deleted",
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
      name: "keeps a duplicate logical router that has unmanaged ports",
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
