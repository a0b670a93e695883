import { describe } from "vitest";
import { getInitialPortKey } from "#core/sync/plan/index";
import { transitRouterPortReconciler } from "#core/sync/reconcilers/ports/transit-router-ports";
import { transitSwitchPortReconciler } from "#core/sync/reconcilers/ports/transit-switch-ports";
import type { FixtureRow, FixtureRows } from "#test/harness/memory/memory-zone";
import { fixtureUuid } from "#test/harness/memory/memory-zone";
import { itEnqueues, itPlans, mergeRows, twoZones } from "../support/table-tests.ts";

const TSP1_KEY = getInitialPortKey("ts1", "tsp1");
const chassis: FixtureRows = {
  sb: {
    Encap: [{ _uuid: "e1", type: "geneve", ip: "172.16.0.1" }],
    Chassis: [{ name: "gw1", encaps: ["e1"] }],
  },
};
const rejectionLines = (reason: string, of: string) => [
  `warn: ${reason} of ${of}`,
  `explain: ${reason} of ${of}`,
];

function transitSwitchPort(more: FixtureRow<"icNb", "Transit_Switch_Port"> = {}): FixtureRows {
  return {
    nb: { Logical_Switch: [{ name: "ts1", other_config: { "interconn-ts": "ts1" } }] },
    icNb: {
      Transit_Switch: [{ name: "ts1", ports: ["tsp1"] }],
      Transit_Switch_Port: [{ name: "tsp1", addresses: ["02:00:00:00:00:01"], ...more }],
    },
  };
}

function switchBinding(more: FixtureRow<"icSb", "Port_Binding"> = {}): FixtureRows {
  return {
    icSb: {
      Port_Binding: [
        {
          logical_port: "tsp1",
          transit_switch: "ts1",
          availability_zone: "az1",
          tunnel_key: 5,
          address: "02:00:00:00:00:01",
          type: "transit-switch-port",
          nb_ic_uuid: fixtureUuid("icNb", "Transit_Switch", "ts1"),
          ...more,
        },
      ],
    },
  };
}

const expectedSwitchBinding = (gateway: string) =>
  `icSb + Port_Binding logical_port=tsp1, transit_switch=ts1, address=02:00:00:00:00:01, gateway=${gateway}, type=transit-switch-port, nb_ic_uuid=ts1`;
const expectedSwitchPort = (type: string, options: string) =>
  `nb + Logical_Switch_Port type=${type}, addresses=[02:00:00:00:00:01], peer=-, options={interconn-tsp=tsp1, ${options}requested-tnl-key=5}, name=tsp1 in Logical_Switch ts1`;

describe("an IC-NB transit switch port", () => {
  itPlans(transitSwitchPortReconciler, [
    {
      name: "without a chassis is registered by the leader",
      given: mergeRows(twoZones(), transitSwitchPort()),
      operations: [`${expectedSwitchBinding('""')}, availability_zone=az1, tunnel_key=${TSP1_KEY} (leader)`],
    },
    {
      name: "without a chassis is not registered by a non-leader",
      given: mergeRows(twoZones(), transitSwitchPort()),
      leader: false,
    },
    {
      name: "is registered by the zone that has its chassis",
      given: mergeRows(twoZones(), transitSwitchPort({ chassis: "gw1" }), chassis),
      leader: false,
      operations: [`${expectedSwitchBinding("gw1")}, availability_zone=az1, tunnel_key=${TSP1_KEY}`],
    },
    {
      name: "becomes a switch port once it is registered",
      given: mergeRows(twoZones(), transitSwitchPort(), switchBinding()),
      operations: [expectedSwitchPort('""', "")],
    },
    {
      name: "becomes a remote port if another zone has its chassis",
      given: mergeRows(
        twoZones(),
        transitSwitchPort({ chassis: "gw2" }),
        switchBinding({ availability_zone: "az2", gateway: "gw2" }),
      ),
      operations: [expectedSwitchPort("remote", "requested-chassis=gw2, ")],
    },
    {
      name: "takes over a remote port that an older controller created",
      given: mergeRows(twoZones(), transitSwitchPort(), switchBinding()),
      after: (memoryZone) =>
        memoryZone.change(
          "nb",
          {
            insert: "Logical_Switch_Port",
            row: { name: "tsp1", type: "remote", addresses: ["02:00:00:00:00:01"] },
          },
          { update: "Logical_Switch", uuid: "ts1", row: { ports: ["tsp1"] } },
        ),
      operations: [
        'nb ~ Logical_Switch_Port tsp1: type="", options:interconn-tsp=tsp1, options:requested-tnl-key=5',
      ],
    },
    ...["5", "6"].map((key) => ({
      name: `takes over an unmarked local port only if it has the registered key: ${key}`,
      given: mergeRows(twoZones(), switchBinding(), {
        ...transitSwitchPort(),
        nb: {
          Logical_Switch: [{ name: "ts1", other_config: { "interconn-ts": "ts1" }, ports: ["tsp1"] }],
          Logical_Switch_Port: [
            { name: "tsp1", addresses: ["02:00:00:00:00:01"], options: { "requested-tnl-key": key } },
          ],
        },
      }),
      ...(key === "5"
        ? { operations: ["nb ~ Logical_Switch_Port tsp1: options:interconn-tsp=tsp1"] }
        : { messages: rejectionLines("port-name-taken", "Logical_Switch_Port tsp1") }),
    })),
    {
      name: "is not created if a switch port has its name",
      given: mergeRows(twoZones(), transitSwitchPort(), switchBinding(), {
        nb: { Logical_Switch: [{ name: "other", ports: ["tsp1"] }], Logical_Switch_Port: [{ name: "tsp1" }] },
      }),
      messages: rejectionLines("port-name-taken", "Logical_Switch_Port tsp1"),
    },
    {
      name: "is not registered if a transit router port has its name",
      given: mergeRows(
        twoZones(),
        transitSwitchPort(),
        switchBinding({ transit_switch: "tr1", type: "transit-router-port" }),
      ),
      messages: ["warn: port-name-taken of Transit_Switch_Port tsp1, by Port_Binding tsp1"],
    },
    {
      name: "is deleted when it is removed from IC-NB",
      given: mergeRows(twoZones(), {
        nb: {
          Logical_Switch: [{ name: "ts1", other_config: { "interconn-ts": "ts1" }, ports: ["tsp1"] }],
          Logical_Switch_Port: [{ name: "tsp1", options: { "interconn-tsp": "tsp1" } }],
        },
      }),
      operations: ["nb - Logical_Switch_Port tsp1 in Logical_Switch ts1"],
    },
    {
      name: "keeps its NB row if its chassis is cleared while it is not registered",
      given: mergeRows(twoZones(), {
        ...transitSwitchPort(),
        nb: {
          Logical_Switch: [{ name: "ts1", other_config: { "interconn-ts": "ts1" }, ports: ["tsp1"] }],
          Logical_Switch_Port: [
            {
              name: "tsp1",
              addresses: ["02:00:00:00:00:01"],
              options: { "interconn-tsp": "tsp1", "requested-tnl-key": "5" },
            },
          ],
        },
      }),
      leader: false,
      operations: [],
    },
    {
      name: "is ignored with an older schema",
      given: mergeRows(twoZones(), transitSwitchPort()),
      without: ["icNb.Transit_Switch_Port"],
    },
  ]);
});

function transitRouterPort(more: FixtureRow<"icNb", "Transit_Router_Port"> = {}): FixtureRows {
  return {
    nb: { Logical_Router: [{ name: "tr1", options: { "interconn-tr": "tr1" } }] },
    icNb: {
      Transit_Router: [{ name: "tr1", ports: ["trp1"] }],
      Transit_Router_Port: [
        { name: "trp1", mac: "02:00:00:00:00:01", networks: ["10.5.0.1/24"], chassis: "gw1", ...more },
      ],
    },
  };
}

function routerBinding(more: FixtureRow<"icSb", "Port_Binding"> = {}): FixtureRows {
  return {
    icSb: {
      Port_Binding: [
        {
          logical_port: "trp1",
          transit_switch: "tr1",
          availability_zone: "az1",
          tunnel_key: 5,
          address: "02:00:00:00:00:01",
          type: "transit-router-port",
          nb_ic_uuid: fixtureUuid("icNb", "Transit_Router", "tr1"),
          ...more,
        },
      ],
    },
  };
}

const expectedRouterPort =
  "nb + Logical_Router_Port mac=02:00:00:00:00:01, networks=[10.5.0.1/24], options={interconn-tr=trp1, requested-chassis=gw1, requested-tnl-key=5}, name=trp1 in Logical_Router tr1";

describe("an IC-NB transit router port", () => {
  itPlans(transitRouterPortReconciler, [
    {
      name: "is registered by the zone that has its chassis",
      given: mergeRows(twoZones(), transitRouterPort(), chassis),
      operations: [
        "icSb + Port_Binding logical_port=trp1, transit_switch=tr1, address=02:00:00:00:00:01, type=transit-router-port, nb_ic_uuid=tr1, availability_zone=az1, tunnel_key=1749",
      ],
    },
    {
      name: "without a chassis is registered by the leader",
      given: mergeRows(twoZones(), transitRouterPort({ chassis: "" })),
      operations: [
        "icSb + Port_Binding logical_port=trp1, transit_switch=tr1, address=02:00:00:00:00:01, type=transit-router-port, nb_ic_uuid=tr1, availability_zone=az1, tunnel_key=1749 (leader)",
      ],
    },
    {
      name: "without a chassis is not registered by a non-leader",
      given: mergeRows(twoZones(), transitRouterPort({ chassis: "" })),
      leader: false,
    },
    {
      name: "without a chassis gets its address from the leader, and stays in the zone that registered it",
      given: mergeRows(
        twoZones(),
        transitRouterPort({ chassis: "" }),
        routerBinding({ availability_zone: "az2", address: "02:00:00:00:00:09" }),
      ),
      operations: [
        expectedRouterPort.replace("requested-chassis=gw1, ", ""),
        "icSb ~ Port_Binding trp1: address=02:00:00:00:00:01 (leader)",
      ],
    },
    {
      name: "is not registered by other zones",
      given: mergeRows(twoZones(), transitRouterPort({ chassis: "gw2" }), chassis),
    },
    {
      name: "becomes a router port once it is registered",
      given: mergeRows(twoZones(), transitRouterPort(), chassis, routerBinding()),
      operations: [expectedRouterPort],
    },
    {
      name: "keeps its router port and local options while its chassis is missing",
      given: mergeRows(twoZones(), routerBinding(), {
        ...transitRouterPort(),
        nb: {
          Logical_Router: [{ name: "tr1", options: { "interconn-tr": "tr1" }, ports: ["trp1"] }],
          Logical_Router_Port: [
            {
              name: "trp1",
              mac: "02:00:00:00:00:01",
              networks: ["10.5.0.1/24"],
              options: {
                "interconn-tr": "trp1",
                "requested-chassis": "gw1",
                "requested-tnl-key": "5",
                gateway_mtu: "1442",
              },
            },
          ],
        },
      }),
    },
    {
      name: "becomes a router port in other zones too",
      given: mergeRows(twoZones(), transitRouterPort(), routerBinding({ availability_zone: "az2" })),
      operations: [expectedRouterPort],
    },
    {
      name: "is not created if a switch port has its name",
      given: mergeRows(twoZones(), transitRouterPort(), routerBinding({ availability_zone: "az2" }), {
        nb: { Logical_Switch: [{ name: "ls1", ports: ["trp1"] }], Logical_Switch_Port: [{ name: "trp1" }] },
      }),
      messages: rejectionLines("port-name-taken", "Logical_Switch_Port trp1"),
    },
    {
      name: "is not created if a router port has its name",
      given: mergeRows(twoZones(), transitRouterPort(), routerBinding({ availability_zone: "az2" }), {
        nb: { Logical_Router: [{ name: "lr1", ports: ["trp1"] }], Logical_Router_Port: [{ name: "trp1" }] },
      }),
      messages: rejectionLines("port-name-taken", "Logical_Router_Port trp1"),
    },
    {
      name: "is deleted when it is removed from IC-NB",
      given: mergeRows(twoZones(), routerBinding(), {
        nb: {
          Logical_Router: [{ name: "tr1", options: { "interconn-tr": "tr1" }, ports: ["trp1"] }],
          Logical_Router_Port: [{ name: "trp1", options: { "interconn-tr": "trp1" } }],
        },
      }),
      operations: ["nb - Logical_Router_Port trp1 in Logical_Router tr1", "icSb - Port_Binding trp1"],
    },
    {
      name: "is ignored with an older schema",
      given: mergeRows(twoZones(), transitRouterPort(), chassis),
      without: ["icSb.Datapath_Binding.nb_ic_uuid"],
    },
  ]);
});

const remoteChassis: FixtureRows = {
  sb: {
    Encap: [{ _uuid: "e2", type: "geneve", ip: "172.16.0.2" }],
    Chassis: [{ name: "gw2", encaps: ["e2"], other_config: { "is-remote": "true" } }],
  },
};

/** The rows of a port with the key 5 that IC-NB places on gw2. Its NB row is on `parent`, and already names gw2. */
const MOVED_PORTS = [
  {
    reconciler: transitSwitchPortReconciler,
    name: "tsp1",
    on: "ts1",
    binding: switchBinding,
    deletion: "nb - Logical_Switch_Port tsp1 in Logical_Switch",
    rows: (parent = "ts1"): FixtureRows => ({
      ...transitSwitchPort({ chassis: "gw2" }),
      nb: {
        Logical_Switch: [{ name: parent, other_config: { "interconn-ts": parent }, ports: ["tsp1"] }],
        Logical_Switch_Port: [
          {
            name: "tsp1",
            type: "remote",
            addresses: ["02:00:00:00:00:01"],
            options: { "interconn-tsp": "tsp1", "requested-chassis": "gw2", "requested-tnl-key": "5" },
          },
        ],
      },
    }),
  },
  {
    reconciler: transitRouterPortReconciler,
    name: "trp1",
    on: "tr1",
    binding: routerBinding,
    deletion: "nb - Logical_Router_Port trp1 in Logical_Router",
    rows: (parent = "tr1"): FixtureRows => ({
      ...transitRouterPort({ chassis: "gw2" }),
      nb: {
        Logical_Router: [{ name: parent, options: { "interconn-tr": parent }, ports: ["trp1"] }],
        Logical_Router_Port: [
          {
            name: "trp1",
            mac: "02:00:00:00:00:01",
            networks: ["10.5.0.1/24"],
            options: { "interconn-tr": "trp1", "requested-chassis": "gw2", "requested-tnl-key": "5" },
          },
        ],
      },
    }),
  },
];

describe.each(MOVED_PORTS)("$name, which has moved to another zone,", (port) => {
  const { reconciler, name, on, binding, deletion, rows } = port;
  const isSwitchPort = reconciler === transitSwitchPortReconciler;
  const released = mergeRows(twoZones(), rows(), remoteChassis);
  const other = { logical_port: "other", transit_switch: on, availability_zone: "az2", tunnel_key: 5 };
  const elsewhere = mergeRows(released, { icSb: { Port_Binding: [{ ...other, transit_switch: "ts9" }] } });
  itPlans(reconciler, [
    {
      name: "is released without RBAC",
      given: mergeRows(released, binding()),
      operations: [`icSb - Port_Binding ${name} if availability_zone`],
    },
    {
      name: "is not released while its chassis restarts",
      given: mergeRows(twoZones(), rows(), binding(isSwitchPort ? { gateway: "gw2" } : {})),
    },
    ...(isSwitchPort ? ["gw1", ""] : [""]).map((gateway) => ({
      name: `is released for an absent chassis only if it is a switch port: gateway "${gateway}"`,
      given: mergeRows(twoZones(), rows(), binding({ gateway })),
      operations: isSwitchPort ? [`icSb - Port_Binding ${name} if availability_zone`] : [],
    })),
    { name: "keeps its NB row until it is registered again", given: released },
    {
      name: "loses its NB row if another port takes its key",
      given: mergeRows(released, { icSb: { Port_Binding: [other] } }),
      operations: [`${deletion} ${on}`],
    },
    {
      name: "keeps its NB row for an absent chassis only if it is a switch port",
      given: mergeRows(twoZones(), rows()),
      operations: isSwitchPort ? [] : [`${deletion} ${on}`],
    },
    {
      name: "loses its NB row on a former switch or router",
      given: mergeRows(twoZones(), rows("former"), remoteChassis),
      operations: [`${deletion} former`],
    },
  ]);
  itEnqueues(reconciler, [
    {
      name: "is planned when another port takes its key",
      given: released,
      change: (zone) => zone.change("icSb", { insert: "Port_Binding", row: other }),
      enqueues: [name],
    },
    {
      name: "is planned when a port with its key moves to its switch or router",
      given: elsewhere,
      change: (zone) =>
        zone.change("icSb", { update: "Port_Binding", uuid: "other", row: { transit_switch: on } }),
      enqueues: [name],
    },
    {
      name: "is not planned when another port fails over",
      given: elsewhere,
      change: (zone) =>
        zone.change("icSb", { update: "Port_Binding", uuid: "other", row: { gateway: "gw2" } }),
      enqueues: [],
    },
  ]);
});
