// Changes after which units were once forgotten, found by random ones.
import { describe } from "vitest";
import { gatewayReconciler } from "#core/reconcilers/gateways/gateways";
import { portBindingReconciler } from "#core/reconcilers/ports/port-bindings";
import { transitRouterPortReconciler } from "#core/reconcilers/ports/transit-router-ports";
import { transitSwitchPortReconciler } from "#core/reconcilers/ports/transit-switch-ports";
import { advertisedRouteReconciler } from "#core/reconcilers/routes/advertised-routes";
import { learnedRouteReconciler } from "#core/reconcilers/routes/learned-routes";
import { serviceMonitorReconciler } from "#core/reconcilers/service-monitors/service-monitors";
import type { FixtureRows } from "#test/harness/memory/memory-zone";
import { fixtureUuid } from "#test/harness/memory/memory-zone";
import { itEnqueues, mergeRows, twoZones } from "./support/table-tests.ts";

/** Router lr1 with its port on transit switch ts1. */
const attachedRouter: FixtureRows = {
  nb: {
    Logical_Router: [{ name: "lr1", ports: ["lr1-ts1"] }],
    Logical_Router_Port: [{ name: "lr1-ts1", networks: ["169.254.1.1/24"] }],
    Logical_Switch: [{ name: "ts1", other_config: { "interconn-ts": "ts1" }, ports: ["ts1-lr1"] }],
    Logical_Switch_Port: [{ name: "ts1-lr1", type: "router", options: { "router-port": "lr1-ts1" } }],
  },
  icNb: { Transit_Switch: [{ name: "ts1" }] },
};
/** The same as the global database knows it, and what another zone advertises there. */
const icRows: FixtureRows = {
  icSb: {
    Port_Binding: [
      {
        logical_port: "ts1-lr1",
        transit_switch: "ts1",
        availability_zone: "az1",
        tunnel_key: 1,
        gateway: "gw1",
        external_ids: { "router-id": fixtureUuid("nb", "Logical_Router", "lr1") },
      },
    ],
    Route: [
      {
        _uuid: "r1",
        transit_switch: "ts1",
        availability_zone: "az1",
        ip_prefix: "10.1.0.1/24",
        origin: "connected",
      },
      {
        _uuid: "r2",
        transit_switch: "ts1",
        availability_zone: "az2",
        ip_prefix: "10.2.0.0/24",
        origin: "static",
      },
    ],
  },
};

describe("a port on a transit switch is planned again", () => {
  itEnqueues(portBindingReconciler, [
    {
      name: "when a switch that has ports becomes a transit switch's",
      given: mergeRows(twoZones(), attachedRouter),
      change: (memoryZone) => {
        memoryZone.change("nb", { update: "Logical_Switch", uuid: "ts1", row: { other_config: {} } });
        return memoryZone.change("nb", {
          update: "Logical_Switch",
          uuid: "ts1",
          row: { other_config: { "interconn-ts": "ts1" } },
        });
      },
      enqueues: ["ts1-lr1"],
    },
    {
      name: "when the router's port behind it goes, which northd does not know",
      given: mergeRows(twoZones(), attachedRouter),
      change: (memoryZone) =>
        memoryZone.change("nb", { update: "Logical_Router", uuid: "lr1", row: { ports: [] } }),
      enqueues: ["ts1-lr1"],
    },
    {
      name: "when the router's port is bound to a chassis, before northd has said that it is behind",
      given: mergeRows(twoZones(), attachedRouter, {
        sb: { Datapath_Binding: [{ _uuid: "lr1", tunnel_key: 1 }] },
      }),
      change: (memoryZone) =>
        memoryZone.change("sb", {
          insert: "Port_Binding",
          row: { logical_port: "cr-lr1-ts1", datapath: "lr1", tunnel_key: 1 },
        }),
      enqueues: ["cr-lr1-ts1", "ts1-lr1"],
    },
    {
      name: "when the chassis of the router's port is a gateway no more, before the global database knows it",
      given: mergeRows(twoZones(), attachedRouter, {
        sb: {
          Encap: [{ _uuid: "e1", type: "geneve" }],
          Chassis: [{ name: "gw1", encaps: ["e1"], other_config: { "is-interconn": "true" } }],
          Datapath_Binding: [{ _uuid: "lr1", tunnel_key: 1 }],
          Port_Binding: [{ logical_port: "cr-lr1-ts1", datapath: "lr1", tunnel_key: 1, chassis: "gw1" }],
        },
      }),
      change: (memoryZone) =>
        memoryZone.change("sb", { update: "Chassis", uuid: "gw1", row: { other_config: {} } }),
      enqueues: ["cr-lr1-ts1", "ts1-lr1"],
    },
    {
      name: "when the router goes that the global database knows behind it",
      given: mergeRows(twoZones(), icRows, { nb: { Logical_Router: [{ name: "lr1" }] } }),
      change: (memoryZone) => memoryZone.change("nb", { delete: "Logical_Router", uuid: "lr1" }),
      enqueues: ["ts1-lr1"],
    },
    {
      name: "when its gateway has another tunnel address",
      given: mergeRows(twoZones(), attachedRouter, icRows, {
        icSb: {
          Encap: [
            { _uuid: "e1", type: "geneve", ip: "172.16.0.1" },
            { _uuid: "e2", type: "geneve", ip: "172.16.0.2" },
          ],
          Gateway: [
            { name: "gw1", availability_zone: "az1", encaps: ["e1", "e2"] },
            { name: "gw2", availability_zone: "az2", encaps: ["e1"] },
          ],
        },
      }),
      change: (memoryZone) =>
        memoryZone.change("icSb", { update: "Gateway", uuid: "gw1", row: { encaps: ["e2"] } }),
      enqueues: ["ts1-lr1"],
    },
    {
      name: "when the tunnel address changes by which its router's port is bound, whatever chassis that is said to be of",
      given: mergeRows(twoZones(), attachedRouter, {
        sb: {
          Encap: [{ _uuid: "e1", type: "geneve", ip: "172.16.0.1", chassis_name: "gw9" }],
          Chassis: [{ name: "gw1", encaps: ["e1"] }],
          Datapath_Binding: [{ _uuid: "lr1", tunnel_key: 1 }],
          Port_Binding: [{ logical_port: "cr-lr1-ts1", datapath: "lr1", tunnel_key: 1, encap: "e1" }],
        },
      }),
      change: (memoryZone) =>
        memoryZone.change("sb", { update: "Encap", uuid: "e1", row: { ip: "172.16.0.5" } }),
      enqueues: ["cr-lr1-ts1", "ts1-lr1"],
    },
    {
      name: "when what it is reached by changes, whatever gateway that is said to be of",
      given: mergeRows(twoZones(), {
        icSb: {
          Encap: [{ _uuid: "e2", type: "geneve", ip: "172.16.0.2", gateway_name: "gw9" }],
          Gateway: [{ name: "gw2", availability_zone: "az2", encaps: ["e2"] }],
          Port_Binding: [
            {
              logical_port: "p2",
              transit_switch: "ts1",
              availability_zone: "az2",
              tunnel_key: 2,
              encap: "e2",
            },
          ],
        },
      }),
      change: (memoryZone) =>
        memoryZone.change("icSb", { update: "Encap", uuid: "e2", row: { ip: "172.16.0.3" } }),
      enqueues: ["p2"],
    },
  ]);
});

describe("a port of INB is planned again", () => {
  itEnqueues(transitSwitchPortReconciler, [
    {
      name: "when somebody moves its switch port to another switch",
      given: mergeRows(twoZones(), attachedRouter, {
        nb: {
          Logical_Switch: [
            { name: "ts2", other_config: { "interconn-ts": "ts2" }, ports: ["tsp1"] },
            { name: "other" },
          ],
          Logical_Switch_Port: [{ name: "tsp1", options: { "interconn-tsp": "tsp1" } }],
        },
      }),
      change: (memoryZone) =>
        memoryZone.change(
          "nb",
          { update: "Logical_Switch", uuid: "ts2", row: { ports: [] } },
          { update: "Logical_Switch", uuid: "other", row: { ports: ["tsp1"] } },
        ),
      enqueues: ["tsp1"],
    },
  ]);
  itEnqueues(transitRouterPortReconciler, [
    {
      name: "when somebody moves its router port to another router",
      given: mergeRows(twoZones(), {
        nb: {
          Logical_Router: [
            { name: "tr1", options: { "interconn-tr": "tr1" }, ports: ["trp1"] },
            { name: "other" },
          ],
          Logical_Router_Port: [{ name: "trp1", options: { "interconn-tr": "trp1" } }],
        },
      }),
      change: (memoryZone) =>
        memoryZone.change(
          "nb",
          { update: "Logical_Router", uuid: "tr1", row: { ports: [] } },
          { update: "Logical_Router", uuid: "other", row: { ports: ["trp1"] } },
        ),
      enqueues: ["trp1"],
    },
  ]);
});

/** A datapath for which northd has learned a route. */
const dynamic: FixtureRows = {
  sb: {
    Datapath_Binding: [{ _uuid: "d1", tunnel_key: 1 }],
    Port_Binding: [{ logical_port: "x", datapath: "d1", tunnel_key: 1 }],
    Learned_Route: [{ _uuid: "l1", datapath: "d1", logical_port: "x", ip_prefix: "10.9.0.0/24" }],
  },
};

/** Another router has taken the port, of which the global database has not heard yet. */
const taken: FixtureRows = mergeRows(twoZones(), attachedRouter, icRows, {
  nb: { Logical_Router: [{ name: "lr2" }] },
});
const learnedItemName = (network: string) => `${network} of router lr1`;

describe("a route is planned again", () => {
  itEnqueues(advertisedRouteReconciler, [
    {
      name: "advertised: when a port goes which another router has taken",
      given: taken,
      change: (memoryZone) => {
        memoryZone.change(
          "nb",
          { update: "Logical_Router", uuid: "lr1", row: { ports: [] } },
          { update: "Logical_Router", uuid: "lr2", row: { ports: ["lr1-ts1"] } },
        );
        return memoryZone.change("nb", { update: "Logical_Router", uuid: "lr2", row: { ports: [] } });
      },
      enqueues: ["10.1.0.1/24 on ts1"],
    },
    {
      name: "advertised: when a port changes that somebody has given to another zone",
      given: mergeRows(twoZones(), attachedRouter, icRows),
      change: (memoryZone) => {
        memoryZone.change("icSb", {
          update: "Port_Binding",
          uuid: "ts1-lr1",
          row: { availability_zone: "az2" },
        });
        return memoryZone.change("icSb", {
          update: "Port_Binding",
          uuid: "ts1-lr1",
          row: { external_ids: {} },
        });
      },
      enqueues: ["10.1.0.1/24 on ts1"],
    },
    {
      name: "advertised: when northd moves what it has learned from a datapath that is no router's any more",
      given: mergeRows(twoZones(), attachedRouter, icRows, dynamic, {
        sb: { Datapath_Binding: [{ _uuid: "d2", tunnel_key: 2 }] },
      }),
      change: (memoryZone) => {
        const router = fixtureUuid("nb", "Logical_Router", "lr1");
        memoryZone.change("sb", { update: "Datapath_Binding", uuid: "d1", row: { nb_uuid: router } });
        return memoryZone.change(
          "sb",
          { update: "Datapath_Binding", uuid: "d1", row: { nb_uuid: null } },
          { update: "Learned_Route", uuid: "l1", row: { datapath: "d2" } },
        );
      },
      enqueues: ["10.9.0.0/24 on ts1"],
    },
    {
      name: "advertised: when a datapath for which northd has learned routes becomes a router's",
      given: mergeRows(twoZones(), attachedRouter, icRows, dynamic),
      change: (memoryZone) =>
        memoryZone.change("sb", {
          update: "Datapath_Binding",
          uuid: "d1",
          row: { nb_uuid: fixtureUuid("nb", "Logical_Router", "lr1") },
        }),
      enqueues: ["10.9.0.0/24 on ts1"],
    },
  ]);
  itEnqueues(learnedRouteReconciler, [
    {
      name: "learned: when a port goes which another router has taken",
      given: taken,
      change: (memoryZone) => {
        memoryZone.change(
          "nb",
          { update: "Logical_Router", uuid: "lr1", row: { ports: [] } },
          { update: "Logical_Router", uuid: "lr2", row: { ports: ["lr1-ts1"] } },
        );
        return memoryZone.change("nb", { update: "Logical_Router", uuid: "lr2", row: { ports: [] } });
      },
      enqueues: [learnedItemName("10.1.0.0/24"), learnedItemName("10.2.0.0/24")],
    },
    {
      name: "learned: when northd moves what it has learned from a datapath that is no router's any more",
      given: mergeRows(twoZones(), attachedRouter, icRows, dynamic, {
        sb: { Datapath_Binding: [{ _uuid: "d2", tunnel_key: 2 }] },
      }),
      change: (memoryZone) => {
        const router = fixtureUuid("nb", "Logical_Router", "lr1");
        memoryZone.change("sb", { update: "Datapath_Binding", uuid: "d1", row: { nb_uuid: router } });
        return memoryZone.change(
          "sb",
          { update: "Datapath_Binding", uuid: "d1", row: { nb_uuid: null } },
          { update: "Learned_Route", uuid: "l1", row: { datapath: "d2" } },
        );
      },
      enqueues: [learnedItemName("10.9.0.0/24")],
    },
    {
      name: "learned: when a datapath for which northd has learned routes becomes a router's",
      given: mergeRows(twoZones(), attachedRouter, icRows, dynamic),
      change: (memoryZone) =>
        memoryZone.change("sb", {
          update: "Datapath_Binding",
          uuid: "d1",
          row: { nb_uuid: fixtureUuid("nb", "Logical_Router", "lr1") },
        }),
      enqueues: [learnedItemName("10.9.0.0/24")],
    },
    {
      name: "learned: when a port of this zone, too, has another address, and next hops are checked",
      given: mergeRows(twoZones({ "ic-route-learn-check-nexthop": "true" }), attachedRouter, icRows, {
        icSb: {
          Port_Binding: [
            { logical_port: "q1", transit_switch: "ts1", availability_zone: "az1", tunnel_key: 5 },
          ],
        },
      }),
      change: (memoryZone) =>
        memoryZone.change("icSb", {
          update: "Port_Binding",
          uuid: "q1",
          row: { address: "02:00:00:00:00:01 169.254.1.9" },
        }),
      enqueues: [learnedItemName("10.1.0.0/24"), learnedItemName("10.2.0.0/24")],
    },
  ]);
});

describe("a service monitor is planned again", () => {
  itEnqueues(serviceMonitorReconciler, [
    {
      name: "when another zone gets the name that somebody has taken from this one",
      given: twoZones(),
      change: (memoryZone) => {
        memoryZone.change("icSb", { update: "Availability_Zone", uuid: "az1", row: { name: "rome" } });
        return memoryZone.change("icSb", { update: "Availability_Zone", uuid: "az2", row: { name: "az1" } });
      },
      enqueues: ["(all)"],
    },
  ]);
});

describe("what waits for a place is planned again when one is free", () => {
  const limited = twoZones({ "ic-max-gateways": "1", "ic-max-ports": "1", "ic-max-routes": "1" });
  itEnqueues(gatewayReconciler, [
    {
      name: "a gateway, when one that is here already comes to its zone",
      given: mergeRows(limited, {
        sb: {
          Encap: [{ _uuid: "f3", type: "geneve", ip: "172.16.0.3" }],
          Chassis: [{ name: "gw3", encaps: ["f3"], other_config: { "is-remote": "true" } }],
        },
        icSb: {
          Encap: [
            { _uuid: "e2", type: "geneve", ip: "172.16.0.2" },
            { _uuid: "e3", type: "geneve", ip: "172.16.0.3" },
          ],
          Gateway: [
            { name: "gw2", availability_zone: "az2", encaps: ["e2"] },
            { name: "gw3", availability_zone: "az1", encaps: ["e3"] },
          ],
        },
      }),
      change: (memoryZone) =>
        memoryZone.change("icSb", { update: "Gateway", uuid: "gw3", row: { availability_zone: "az2" } }),
      enqueues: ["gw2", "gw3"],
    },
    {
      name: "a gateway, when the chassis of another one is gone",
      given: mergeRows(limited, {
        sb: {
          Encap: [{ _uuid: "f3", type: "geneve", ip: "172.16.0.3" }],
          Chassis: [{ name: "gw3", encaps: ["f3"], other_config: { "is-remote": "true" } }],
        },
        icSb: {
          Encap: [
            { _uuid: "e2", type: "geneve", ip: "172.16.0.2" },
            { _uuid: "e3", type: "geneve", ip: "172.16.0.3" },
          ],
          Gateway: [
            { name: "gw2", availability_zone: "az2", encaps: ["e2"] },
            { name: "gw3", availability_zone: "az2", encaps: ["e3"] },
          ],
        },
      }),
      change: (memoryZone) => memoryZone.change("sb", { delete: "Chassis", uuid: "gw3" }),
      enqueues: ["gw2", "gw3"],
    },
  ]);
  const twoPorts: FixtureRows = {
    icSb: {
      Port_Binding: [
        { logical_port: "p2", transit_switch: "ts1", availability_zone: "az2", tunnel_key: 2 },
        { logical_port: "p3", transit_switch: "ts1", availability_zone: "az2", tunnel_key: 3 },
      ],
    },
  };
  itEnqueues(portBindingReconciler, [
    {
      name: "a port, when INB asks for the one that had it",
      given: mergeRows(limited, attachedRouter, twoPorts),
      change: (memoryZone) =>
        memoryZone.change(
          "icNb",
          { insert: "Transit_Switch_Port", row: { name: "p2" } },
          { update: "Transit_Switch", uuid: "ts1", row: { ports: ["p2"] } },
        ),
      enqueues: ["p2", "p3"],
    },
    {
      name: "a port, when the one that had it gets another name",
      given: mergeRows(limited, attachedRouter, twoPorts),
      change: (memoryZone) =>
        memoryZone.change("icSb", { update: "Port_Binding", uuid: "p2", row: { logical_port: "p4" } }),
      enqueues: ["p2", "p3", "p4"],
    },
    {
      name: "a port, when somebody has removed the one that had it",
      given: mergeRows(
        limited,
        attachedRouter,
        {
          nb: {
            Logical_Switch: [{ name: "ts2", other_config: { "interconn-ts": "ts2" }, ports: ["p3"] }],
            Logical_Switch_Port: [{ name: "p3", type: "remote" }],
          },
        },
        twoPorts,
      ),
      change: (memoryZone) =>
        memoryZone.change("nb", { update: "Logical_Switch", uuid: "ts2", row: { ports: [] } }),
      enqueues: ["p2", "p3"],
    },
  ]);
  itEnqueues(learnedRouteReconciler, [
    {
      name: "a route, when somebody has removed the one that had it",
      given: mergeRows(limited, attachedRouter, icRows, {
        nb: {
          Logical_Router: [{ name: "lr2", static_routes: ["s3"] }],
          Logical_Router_Static_Route: [
            {
              _uuid: "s3",
              ip_prefix: "10.3.0.0/24",
              external_ids: { "ic-learned-route": fixtureUuid("icSb", "Route", "r3") },
            },
          ],
        },
        icSb: {
          Route: [
            {
              _uuid: "r3",
              transit_switch: "ts1",
              availability_zone: "az2",
              ip_prefix: "10.3.0.0/24",
              origin: "static",
            },
          ],
        },
      }),
      change: (memoryZone) =>
        memoryZone.change("nb", { update: "Logical_Router", uuid: "lr2", row: { static_routes: [] } }),
      enqueues: ["10.2.0.0/24 of router lr1", "10.3.0.0/24 of router lr2"],
    },
  ]);
});

describe("rows that are already imported are enqueued when they cross a limit", () => {
  const limited = twoZones({ "ic-max-ports": "1", "ic-max-routes": "1" });
  const learnedFrom = (route: string) => ({ "ic-learned-route": fixtureUuid("icSb", "Route", route) });
  /** az2 advertises r2 and then r3. Router lr2 has learned r3, and has the static route s2 to r2's prefix. */
  const routes = (s2: Record<string, string>): FixtureRows =>
    mergeRows(limited, attachedRouter, icRows, {
      nb: {
        Logical_Router: [{ name: "lr2", static_routes: ["s2", "s3"] }],
        Logical_Router_Static_Route: [
          { _uuid: "s2", ip_prefix: "10.2.0.0/24", external_ids: s2 },
          { _uuid: "s3", ip_prefix: "10.3.0.0/24", external_ids: learnedFrom("r3") },
        ],
      },
      icSb: {
        Route: [
          {
            _uuid: "r3",
            transit_switch: "ts1",
            availability_zone: "az2",
            ip_prefix: "10.3.0.0/24",
            origin: "static",
          },
        ],
      },
    });
  itEnqueues(learnedRouteReconciler, [
    {
      name: "a route, when another writer marks a static route as learned from an earlier route",
      given: routes({}),
      change: (memoryZone) =>
        memoryZone.change("nb", {
          update: "Logical_Router_Static_Route",
          uuid: "s2",
          row: { external_ids: learnedFrom("r2") },
        }),
      enqueues: ["10.2.0.0/24 of router lr1", "10.2.0.0/24 of router lr2", "10.3.0.0/24 of router lr1"],
    },
    {
      name: "a route, when the learned copy of an earlier route gets another prefix",
      given: routes(learnedFrom("r2")),
      change: (memoryZone) =>
        memoryZone.change("nb", {
          update: "Logical_Router_Static_Route",
          uuid: "s2",
          row: { ip_prefix: "10.9.0.0/24" },
        }),
      enqueues: [
        "10.2.0.0/24 of router lr1",
        "10.2.0.0/24 of router lr2",
        "10.3.0.0/24 of router lr1",
        "10.9.0.0/24 of router lr2",
      ],
    },
  ]);
  itEnqueues(portBindingReconciler, [
    {
      name: "a port, when another writer creates the remote port of an earlier binding",
      given: mergeRows(limited, {
        nb: {
          Logical_Switch: [{ name: "ts1", other_config: { "interconn-ts": "ts1" }, ports: ["p2", "p3"] }],
          Logical_Switch_Port: [{ name: "p2" }, { name: "p3", type: "remote" }],
        },
        icSb: {
          Port_Binding: [
            { logical_port: "p2", transit_switch: "ts1", availability_zone: "az2", tunnel_key: 2 },
            { logical_port: "p3", transit_switch: "ts1", availability_zone: "az2", tunnel_key: 3 },
          ],
        },
      }),
      change: (memoryZone) =>
        memoryZone.change("nb", { update: "Logical_Switch_Port", uuid: "p2", row: { type: "remote" } }),
      enqueues: ["p2", "p3"],
    },
  ]);
});

describe("a route that is denied is planned again", () => {
  const former = { "ic-route-learn": "true", "ic-route-blacklist": "10.2.0.0/16" };
  const options = { ...former, "ic-route-denylist": "10.2.0.0/16" };
  itEnqueues(learnedRouteReconciler, [
    {
      name: "when the same list gets its newer name",
      given: mergeRows(twoZones(former), attachedRouter, icRows),
      change: (memoryZone) =>
        memoryZone.change("nb", {
          update: "NB_Global",
          uuid: memoryZone.view.nb.NB_Global.first()?._uuid ?? "",
          row: { options },
        }),
      enqueues: ["10.2.0.0/24 of router lr1"],
    },
  ]);
});
