// The deletions that may wait for the end of the grace period of IC-SB, and their near misses.
import { expect, test } from "vitest";
import { Plan, TunnelKeyAllocator } from "#core/sync/plan/index";
import { listAllKeys } from "#core/sync/plan/reconciler";
import { RECONCILERS } from "#core/sync/reconcilers/index";
import type { FixtureRow, FixtureRows } from "#test/harness/memory/memory-zone";
import { createZoneView } from "#test/harness/memory/memory-zone";
import { attachedRouter, mergeRows, STRICT } from "./support/table-tests.ts";

type Options = Record<string, string>;

/** Returns, for each planned deletion from a table of NB or SB, whether it may be held. */
function listHolds(table: string, options: Options, ...rows: FixtureRows[]): boolean[] {
  const view = createZoneView(
    mergeRows(
      {
        nb: {
          NB_Global: [{ name: "az1", options, external_ids: { "interconn-chassis-reserved": "192.0.2.99" } }],
        },
        icSb: { Availability_Zone: [{ name: "az1" }, { name: "az2" }] },
      },
      ...rows,
    ),
  );
  const plan = new Plan({
    warn: () => {},
    explain: null,
    finding: null,
    tunnelKeys: new TunnelKeyAllocator(view),
    columnOf: view.schemas.columnOf,
    owner: null,
    isIcSbReset: true,
  });
  for (const reconciler of RECONCILERS)
    for (const key of listAllKeys(reconciler, view)) reconciler.plan(key, view, plan);
  return [...plan.operations.nb, ...plan.operations.sb].flatMap((operation) =>
    operation.kind === "delete" && operation.table === table ? [operation.mayBeHeld] : [],
  );
}

function icPort(columns: FixtureRow<"icSb", "Port_Binding">): FixtureRows {
  return {
    icSb: {
      Port_Binding: [
        { logical_port: "other", transit_switch: "ts1", availability_zone: "az2", tunnel_key: 9, ...columns },
      ],
    },
  };
}

const ADDRESS = "02:00:00:00:00:02 169.254.1.2/24";
const CHECKED = { "ic-port-address-check": "true" };

test.each<[string, boolean, Options, FixtureRow<"icSb", "Port_Binding">]>([
  ["an unrelated port", true, {}, {}],
  ["its name on another switch", false, {}, { logical_port: "p2", transit_switch: "ts2" }],
  ["a port with its tunnel key", false, {}, { tunnel_key: 2 }],
  ["a port with its address", false, {}, { address: ADDRESS }],
  ["a rejected port with its address", true, CHECKED, { address: ADDRESS }],
  ["a local port with its address", false, CHECKED, { address: ADDRESS, availability_zone: "az1" }],
])("a remote port is held if IC-SB has %s: %s", (_name, expected, options, columns) => {
  const rows: FixtureRows = {
    nb: {
      Logical_Switch: [{ name: "ts1", other_config: { "interconn-ts": "ts1" }, ports: ["p2"] }],
      Logical_Switch_Port: [
        { name: "p2", type: "remote", addresses: [ADDRESS], options: { "requested-tnl-key": "2" } },
      ],
    },
    icNb: { Transit_Switch: [{ name: "ts1" }] },
  };
  expect(listHolds("Logical_Switch_Port", options, rows, icPort(columns))).toEqual([expected]);
});

test.each([
  [true, false, true],
  [false, false, false],
  [true, true, false],
])(
  "ports that are declared: %s, and registered elsewhere: %s, are held: %s",
  (isDeclared, isRegistered, expected) => {
    const declare = (name: string) => (isDeclared ? [name] : []);
    const rows = mergeRows(
      {
        nb: {
          Logical_Switch: [{ name: "ts1", other_config: { "interconn-ts": "ts1" }, ports: ["tsp1"] }],
          Logical_Switch_Port: [{ name: "tsp1", options: { "interconn-tsp": "tsp1" } }],
          Logical_Router: [{ name: "tr1", options: { "interconn-tr": "tr1" }, ports: ["trp1"] }],
          Logical_Router_Port: [
            { name: "trp1", networks: ["10.0.0.1/24"], options: { "interconn-tr": "trp1" } },
          ],
        },
        icNb: {
          Transit_Switch: [{ name: "ts1", ports: declare("tsp1") }],
          Transit_Switch_Port: declare("tsp1").map((name) => ({ name })),
          Transit_Router: [{ name: "tr1", ports: declare("trp1") }],
          Transit_Router_Port: declare("trp1").map((name) => ({ name })),
        },
      },
      ...(isRegistered ? ["tsp1", "trp1"] : []).map((name) =>
        icPort({ logical_port: name, transit_switch: `old-${name}` }),
      ),
    );
    expect(["Logical_Switch_Port", "Logical_Router_Port"].map((table) => listHolds(table, {}, rows))).toEqual(
      [[expected], [expected]],
    );
  },
);

const LEARNS_SETS = { "ic-as-learn": "true" };

test.each<[string, Options, boolean]>([
  ["web", LEARNS_SETS, true],
  ["web", {}, false],
  ["svc_monitor_mac", LEARNS_SETS, false],
])("the learned address set %s with the options %j is held: %s", (name, options, expected) => {
  expect(
    listHolds("Address_Set", options, {
      nb: { Address_Set: [{ name, external_ids: { "ic-learnt": "true" } }] },
    }),
  ).toEqual([expected]);
});

const OWN_GATEWAY: FixtureRows = {
  icSb: {
    Gateway: [{ name: "gw2", availability_zone: "az1", encaps: ["encap"] }],
    Encap: [{ _uuid: "encap", type: "geneve", ip: "192.0.2.1" }],
  },
};

test.each<[string, boolean, string, Options, FixtureRows]>([
  ["without a gateway", true, "gw2", STRICT, {}],
  ["with a reserved name", false, "reserved", STRICT, {}],
  ["with a filtered address", false, "gw2", { "ic-encap-filter": "10.0.0.0/8" }, {}],
  ["whose name this zone has registered", false, "gw2", {}, OWN_GATEWAY],
])("a remote chassis %s is held: %s", (_name, expected, name, options, more) => {
  const rows: FixtureRows = {
    sb: {
      Chassis: [{ name, encaps: ["encap"], other_config: { "is-remote": "true" } }],
      Encap: [{ _uuid: "encap", type: "geneve", ip: "192.0.2.2" }],
    },
  };
  expect(listHolds("Chassis", options, rows, more)).toEqual([expected]);
});

test.each([
  ["hv1", null, false, true],
  ["", true, false, true],
  ["", null, false, false],
  ["hv1", true, true, false],
])(
  "a monitor with the chassis %j, up=%s and a denied request: %s is held: %s",
  (chassis_name, up, isRequested, expected) => {
    const key = { type: "load-balancer", logical_port: "vm1" } as const;
    const rows: FixtureRows = {
      sb: {
        SB_Global: [{ options: { svc_monitor_mac: "02:00:00:00:00:99" } }],
        Service_Monitor: [{ ...key, ic_learned: true, chassis_name }],
        Datapath_Binding: [{ _uuid: "dp", tunnel_key: 1 }],
        Port_Binding: [{ logical_port: "vm1", datapath: "dp", tunnel_key: 1, up }],
      },
      icSb: {
        Service_Monitor: isRequested
          ? [{ ...key, source_availability_zone: "az2", target_availability_zone: "az1" }]
          : [],
      },
    };
    expect(listHolds("Service_Monitor", { "ic-svc-monitor-deny": "az2" }, rows)).toEqual([expected]);
  },
);

test.each([
  ["true", "10.2.0.0/24", "169.254.1.2", true],
  ["false", "10.2.0.0/24", "169.254.1.2", false],
  ["true", "x", "169.254.1.2", false],
  ["true", "10.2.0.0/24", "x", false],
])(
  "with ic-route-learn=%s, a learned route to %s via %s is held: %s",
  (learns, ip_prefix, nexthop, expected) => {
    const route = {
      _uuid: "route",
      ip_prefix,
      nexthop,
      external_ids: { "ic-learned-route": "00000000-0000-4000-8000-000000000001" },
    };
    const table = "Logical_Router_Static_Route";
    expect(
      listHolds(table, { "ic-route-learn": learns }, attachedRouter(["route"]), { nb: { [table]: [route] } }),
    ).toEqual([expected]);
  },
);
