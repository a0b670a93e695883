// Regression tests for changes that the watches used to miss. Random walks found these bugs.
import { describe } from "vitest";
import { gatewayReconciler } from "#core/sync/reconcilers/gateways/gateways";
import { portBindingReconciler } from "#core/sync/reconcilers/ports/port-bindings";
import { transitRouterPortReconciler } from "#core/sync/reconcilers/ports/transit-router-ports";
import { transitSwitchPortReconciler } from "#core/sync/reconcilers/ports/transit-switch-ports";
import { advertisedRouteReconciler } from "#core/sync/reconcilers/routes/advertised-routes";
import { learnedRouteReconciler } from "#core/sync/reconcilers/routes/learned-routes";
import { serviceMonitorReconciler } from "#core/sync/reconcilers/service-monitors/service-monitors";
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
/** The IC-SB rows for lr1's port on ts1, and a route that another zone advertises on ts1. */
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

describe("a port on a transit switch is enqueued", () => {
  itEnqueues(portBindingReconciler, [
    {
      name: "when its switch becomes a transit switch",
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
      name: "when its peer router port is deleted without an SB binding",
      given: mergeRows(twoZones(), attachedRouter),
      change: (memoryZone) =>
        memoryZone.change("nb", { update: "Logical_Router", uuid: "lr1", row: { ports: [] } }),
      enqueues: ["ts1-lr1"],
    },
    {
      name: "when its peer is bound to a chassis before SB records the peering",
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
      name: "when its peer's chassis loses is-interconn before IC-SB is updated",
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
      name: "when the router that IC-SB records for it is deleted",
      given: mergeRows(twoZones(), icRows, { nb: { Logical_Router: [{ name: "lr1" }] } }),
      change: (memoryZone) => memoryZone.change("nb", { delete: "Logical_Router", uuid: "lr1" }),
      enqueues: ["ts1-lr1"],
    },
    {
      name: "when its gateway's tunnel address changes",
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
      name: "when its peer's SB encap changes, regardless of chassis_name",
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
      name: "when its IC-SB encap changes, regardless of gateway_name",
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

describe("an IC-NB port is enqueued", () => {
  itEnqueues(transitSwitchPortReconciler, [
    {
      name: "when its switch port moves to another switch",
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
      name: "when its router port moves to another router",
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

/** The port has moved to another router, and IC-SB is not updated yet. */
const LEARNING = { "ic-route-learn": "true" };

const taken: FixtureRows = mergeRows(twoZones(LEARNING), attachedRouter, icRows, {
  nb: { Logical_Router: [{ name: "lr2" }] },
});
const learnedItemName = (network: string) => `${network} of router lr1`;

describe("a route is enqueued", () => {
  itEnqueues(advertisedRouteReconciler, [
    {
      name: "advertised: when a port that moved to another router is deleted",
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
      name: "advertised: when a port that was reassigned to another zone changes",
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
      name: "advertised: when a dynamic route moves off a datapath that lost its router",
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
      name: "advertised: when a datapath with dynamic routes gets a router",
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
      name: "learned: when a port that moved to another router is deleted",
      given: taken,
      change: (memoryZone) => {
        memoryZone.change(
          "nb",
          { update: "Logical_Router", uuid: "lr1", row: { ports: [] } },
          { update: "Logical_Router", uuid: "lr2", row: { ports: ["lr1-ts1"] } },
        );
        return memoryZone.change("nb", { update: "Logical_Router", uuid: "lr2", row: { ports: [] } });
      },
      enqueues: [learnedItemName("10.2.0.0/24")],
    },
    {
      name: "learned: when a dynamic route moves off a datapath that lost its router",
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
      name: "learned: when a datapath with dynamic routes gets a router",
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
      name: "learned: when a local port's address changes with the next hop guard enabled",
      given: mergeRows(
        twoZones({ ...LEARNING, "ic-route-learn-check-nexthop": "true" }),
        attachedRouter,
        icRows,
        {
          icSb: {
            Port_Binding: [
              { logical_port: "q1", transit_switch: "ts1", availability_zone: "az1", tunnel_key: 5 },
            ],
          },
        },
      ),
      change: (memoryZone) =>
        memoryZone.change("icSb", {
          update: "Port_Binding",
          uuid: "q1",
          row: { address: "02:00:00:00:00:01 169.254.1.9" },
        }),
      enqueues: [learnedItemName("10.2.0.0/24")],
    },
  ]);
});

describe("a service monitor is enqueued", () => {
  itEnqueues(serviceMonitorReconciler, [
    {
      name: "when another zone takes this zone's name after a foreign rename",
      given: twoZones(),
      change: (memoryZone) => {
        memoryZone.change("icSb", { update: "Availability_Zone", uuid: "az1", row: { name: "rome" } });
        return memoryZone.change("icSb", { update: "Availability_Zone", uuid: "az2", row: { name: "az1" } });
      },
      enqueues: ["(all)"],
    },
  ]);
});

describe("rows under a quota are enqueued when their admission changes", () => {
  const limited = twoZones({
    ...LEARNING,
    "ic-max-gateways": "1",
    "ic-max-ports": "1",
    "ic-max-routes": "1",
  });
  itEnqueues(gatewayReconciler, [
    {
      name: "a gateway, when an imported gateway moves to its zone",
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
      name: "a gateway, when another gateway's chassis is deleted",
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
      name: "a port, when the admitted port is declared in IC-NB",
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
      name: "a port, when the admitted port is renamed",
      given: mergeRows(limited, attachedRouter, twoPorts),
      change: (memoryZone) =>
        memoryZone.change("icSb", { update: "Port_Binding", uuid: "p2", row: { logical_port: "p4" } }),
      enqueues: ["p2", "p3", "p4"],
    },
    {
      name: "a port, when another writer deletes the admitted port",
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
      name: "a route, when another writer deletes the admitted route",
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

describe("a controller that replicates the routes of all transit switches", () => {
  itEnqueues(learnedRouteReconciler, [
    {
      name: "enqueues all routes under a quota when its zone leaves a transit switch",
      given: mergeRows(twoZones({ ...LEARNING, "ic-max-routes": "1" }), attachedRouter, icRows, {
        icSb: {
          Port_Binding: [
            { logical_port: "ts2-lr2", transit_switch: "ts2", availability_zone: "az1", tunnel_key: 1 },
          ],
        },
      }),
      change: (memoryZone) => {
        memoryZone.view.monitorsOwnedRows = true;
        return memoryZone.change("icSb", { delete: "Port_Binding", uuid: "ts2-lr2" });
      },
      enqueues: ["(all)"],
    },
  ]);
});

describe("rows that are already imported are enqueued when they cross a limit", () => {
  const limited = twoZones({ ...LEARNING, "ic-max-ports": "1", "ic-max-routes": "1" });
  const learnedFrom = (route: string) => ({ "ic-learned-route": fixtureUuid("icSb", "Route", route) });
  /**
   * az2 advertises routes r2 and r3, in that order. Router lr2 has learned r3. Router lr2 also has static
   * route s2, which has the same prefix as r2.
   */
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

describe("a denied route is enqueued", () => {
  const former = { "ic-route-learn": "true", "ic-route-blacklist": "10.2.0.0/16" };
  const options = { ...former, "ic-route-denylist": "10.2.0.0/16" };
  itEnqueues(learnedRouteReconciler, [
    {
      name: "when the deny list moves to the newer option name",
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

describe("a route of the same zone is enqueued for the other routers", () => {
  /** A route names router lr2, which has no registered port. Its next hop is the address of lr1. */
  const given = mergeRows(twoZones(LEARNING), attachedRouter, icRows, {
    icSb: {
      Route: [
        {
          transit_switch: "ts1",
          availability_zone: "az1",
          ip_prefix: "10.3.0.0/24",
          nexthop: "169.254.1.1",
          origin: "static",
          external_ids: { "lr-id": fixtureUuid("nb", "Logical_Router", "lr2") },
        },
      ],
    },
  });
  itEnqueues(learnedRouteReconciler, [
    {
      name: "when the router that it names is deleted",
      given: mergeRows(given, { nb: { Logical_Router: [{ name: "lr2" }] } }),
      change: (memoryZone) => memoryZone.change("nb", { delete: "Logical_Router", uuid: "lr2" }),
      enqueues: ["10.3.0.0/24 of router lr1"],
    },
    {
      name: "when the router that it names is restored",
      given,
      change: (memoryZone) => memoryZone.change("nb", { insert: "Logical_Router", row: { name: "lr2" } }),
      enqueues: ["10.3.0.0/24 of router lr1"],
    },
  ]);
});
