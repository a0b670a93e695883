// The gateways of a router port, and the prediction of a failover.
import { expect, test } from "vitest";
import {
  describeUnusableGateway,
  findRequestedChassis,
  listGatewayChassis,
} from "#core/model/gateways/chassis";
import { listDrainedGateways } from "#core/model/gateways/gateway-drain";
import { listNatPorts, listRouterPorts, parseRedirectPortName } from "#core/model/gateways/gateway-ports";
import {
  compareGateways,
  findPreferredGateway,
  findSavedPriority,
  listBypassedGateways,
  omitBypassed,
  outranksActive,
  predictFailover,
  rankDrainedGateway,
  resolvePortGateways,
  suggestGateways,
} from "#core/model/gateways/gateways";
import { findGatewayFault, isGatewayBindingPending } from "#core/model/routing/router-link-faults";
import type { FixtureRow } from "#test/harness/memory/memory-zone";
import { createZoneView } from "#test/harness/memory/memory-zone";
import { getRouter, getRouterPort, required } from "./rows.ts";

interface Setup {
  /** The chassis of port lrp1, in order of preference. */
  readonly assigned?: readonly string[];
  /** The chassis of cr-lrp1: null if the binding is unclaimed, and omitted if it does not exist. */
  readonly active?: string | null;
  readonly drained?: readonly string[];
  readonly unresponsive?: readonly string[];
  /** The `ref_chassis` of the port's group in SB. Omitted if the group does not exist. */
  readonly vmsOn?: readonly string[];
  readonly router?: FixtureRow<"nb", "Logical_Router">;
}

const GATEWAY = { "is-interconn": "true" };
const CHASSIS = { gw3: GATEWAY, gw1: GATEWAY, gw2: GATEWAY, hv1: {}, remote: { "is-remote": "true" } };

function createView({ assigned = [], active, drained = [], vmsOn, router }: Setup) {
  const registered = ["gw1", "gw2", "gw3"];
  return createZoneView({
    nb: {
      NB_Global: [
        {
          name: "az1",
          options: Object.fromEntries(drained.map((name) => [`ovn-ic-drained-gateway-${name}`, "true"])),
        },
      ],
      Logical_Router: [{ name: "lr1", ports: ["lrp1"], ...router }],
      Logical_Router_Port: [{ name: "lrp1", networks: ["169.254.1.1/24"], gateway_chassis: assigned }],
      Gateway_Chassis: assigned.map((name, i) => ({ name, chassis_name: name, priority: 20 - i })),
    },
    sb: {
      Chassis: Object.entries(CHASSIS).map(([name, other_config]) => ({
        name,
        other_config,
        encaps: [name],
      })),
      Encap: Object.keys(CHASSIS).map((name, i) => ({ _uuid: name, type: "geneve", ip: `192.0.2.${i}` })),
      Datapath_Binding: [{ _uuid: "dp", tunnel_key: 1 }],
      Port_Binding:
        active === undefined
          ? []
          : [{ logical_port: "cr-lrp1", datapath: "dp", tunnel_key: 1, chassis: active }],
      HA_Chassis_Group: vmsOn === undefined ? [] : [{ name: "lrp1", ref_chassis: vmsOn }],
    },
    icSb: {
      Availability_Zone: [{ name: "az1" }],
      Gateway: registered.map((name) => ({ name, availability_zone: "az1", encaps: [name] })),
      Encap: registered.map((name, i) => ({ _uuid: name, type: "geneve", ip: `192.0.2.${i}` })),
    },
  });
}

function resolve(setup: Setup) {
  const view = createView(setup);
  return resolvePortGateways(view, getRouterPort(view, "lrp1"), setup.unresponsive);
}

const listNames = (rows: readonly { chassis: string }[]) => rows.map(({ chassis }) => chassis);
const TWO = ["gw1", "gw2"];
const THREE = ["gw1", "gw2", "gw3"];

test.each<[Setup, string | undefined, string | undefined, boolean | null]>([
  [{ assigned: ["gw1"] }, undefined, undefined, false],
  [{ assigned: ["gw1", "hv1"] }, undefined, "hv1", false],
  [{ assigned: TWO, drained: ["gw2"] }, undefined, "gw2", false],
  [{ assigned: TWO }, "gw2", undefined, null],
  [{ assigned: TWO, vmsOn: ["hv1"] }, "gw2", undefined, false],
  [{ assigned: TWO, vmsOn: ["gw2", "remote"] }, "gw2", undefined, true],
  [{ assigned: TWO, vmsOn: ["gw3"], drained: ["gw3"] }, "gw2", undefined, true],
  [{ assigned: TWO, vmsOn: ["hv1"], unresponsive: ["hv1"] }, "gw2", undefined, true],
  [{ assigned: THREE, vmsOn: [] }, "gw2", undefined, false],
  [{ assigned: THREE, vmsOn: [], drained: ["gw2"] }, "gw3", undefined, true],
  [{ assigned: THREE, vmsOn: [], unresponsive: ["gw3"] }, "gw2", undefined, true],
  [{ assigned: ["gw1", "hv1", "gw2"], vmsOn: [] }, "gw2", "hv1", false],
  [{ assigned: ["gw1", "gw2", "hv1"], vmsOn: [] }, "gw2", undefined, false],
  [{ assigned: ["gw1", "remote", "gw2"], vmsOn: [] }, "gw2", undefined, true],
])("if gw1 fails with %j, the standby is %s, the obstacle %s, and isolation %s", (setup, ...expected) => {
  const { standby, obstacle, isIsolated } = predictFailover(resolve({ active: "gw1", ...setup }));
  expect([standby?.chassis, obstacle?.chassis, isIsolated]).toEqual(expected);
});

test.each<[Setup, string[]]>([
  [{ active: "gw1" }, []],
  [{ active: "gw2" }, ["gw1"]],
  [{ active: null }, []],
  [{ active: "gw2", drained: ["gw2"] }, []],
  [{ active: "gw3", drained: ["gw1"] }, ["gw2"]],
])("with %j, OVN has bypassed %j", (setup, bypassed) => {
  const gateways = resolve({ assigned: THREE, ...setup });
  expect(listNames(listBypassedGateways(gateways))).toEqual(bypassed);
  expect(listNames(omitBypassed(gateways).candidates)).toEqual(
    THREE.filter((name) => !bypassed.includes(name)),
  );
});

test.each<[Setup, boolean]>([
  [{ active: "gw1" }, false],
  [{ active: "gw2", drained: ["gw2"] }, false],
  [{ active: "gw3" }, true],
  [{ active: null }, true],
  [{ active: "gw1", drained: ["gw1"] }, true],
])("with %j, gw2 should take over: %s", (setup, expected) => {
  const gateways = resolve({ assigned: THREE, ...setup });
  expect(outranksActive(required(gateways.candidates[1]), gateways)).toBe(expected);
});

test.each([
  [["gw1", "gw2", "gw3"], "first"],
  [["gw2", "gw1", "gw3"], "middle"],
  [["gw2", "gw3", "gw1"], "last"],
  [["remote", "gw1", "gw2"], "first"],
  [["gw1", "remote"], "last"],
  [["gw2"], "last"],
])("among %j, the drained gw1 ranks %s", (assigned, rank) => {
  expect(rankDrainedGateway(resolve({ assigned, drained: ["gw1"] }), "gw1")).toBe(rank);
});

test.each([
  ["32767", 1, 32_767],
  ["32768", 1, undefined],
  ["-1", 1, undefined],
  ["20", 2, undefined],
])(
  "the priority %j, saved by a drain to priority 1, is read at priority %i as %s",
  (saved, priority, expected) => {
    const ids = new Map([
      ["ovn-ic-saved-priority", saved],
      ["ovn-ic-drain-priority", "1"],
    ]);
    expect(findSavedPriority({ priority, external_ids: ids })).toBe(expected);
  },
);

test("the preferred gateway is the first one that can claim the port", () => {
  expect(findPreferredGateway(resolve({ assigned: ["remote", "gw2"] }))?.chassis).toBe("gw2");
});

test("the port of a gateway router has no candidates", () => {
  expect(resolve({ assigned: TWO, router: { options: { chassis: "gw3" } } })).toMatchObject({
    pinnedTo: "gw3",
    candidates: [],
  });
});

test("a new port prefers idle gateways to busy ones, and those to drained ones", () => {
  expect(suggestGateways(createView({ assigned: ["gw2"], drained: ["gw1"] }))).toEqual([
    { chassis: "gw3", priority: 20 },
    { chassis: "gw2", priority: 19 },
    { chassis: "gw1", priority: 18 },
  ]);
  expect(suggestGateways(undefined)).toEqual([]);
});

test("the lists of gateways are sorted, and omit other chassis and options", () => {
  const view = createView({ drained: ["gw2", "gw1"] });
  expect(listGatewayChassis(view).map(({ name }) => name)).toEqual(THREE);
  expect(listDrainedGateways(new Map([...view.options, ["ic-route-adv", "true"]]))).toEqual(TWO);
});

test.each([
  ["gw1", null],
  ["hv1", "is not an interconnection gateway"],
  ["remote", "belongs to another zone"],
  ["gw9", "does not exist in the zone's SB"],
])("chassis %s has the problem %j", (name, problem) => {
  expect(describeUnusableGateway(createView({}), name)).toBe(problem);
});

test.each<[Setup, string | undefined, boolean]>([
  [{ assigned: TWO, active: "gw1" }, undefined, false],
  [{ assigned: ["hv1"], active: "hv1" }, "gateway-not-interconn", false],
  [{ assigned: TWO, active: null }, "gateway-not-bound", false],
  [{ assigned: TWO }, "no-gateway-chassis", true],
  [{}, "no-gateway-chassis", false],
  [{ assigned: TWO, router: { enabled: false } }, undefined, false],
  [{ assigned: TWO, router: { options: { chassis: "gw1" } } }, "gateway-router", false],
])("a port with %j has the fault %s, and waits for ovn-northd: %s", (setup, cause, isPending) => {
  const view = createView(setup);
  const port = getRouterPort(view, "lrp1");
  const fault = findGatewayFault({ name: "az1", view }, port);
  expect([fault?.cause, fault?.causedBy]).toEqual([cause, isPending ? ["behind az1 northd"] : undefined]);
  expect(isGatewayBindingPending(view, port)).toBe(isPending);
  expect(findGatewayFault({ name: "az1", view }, port, false)?.text).toBe(
    "port lrp1 of router lr1: no SB Port_Binding",
  );
});

test.each([
  ["", "hv1,hv2", "hv1"],
  ["", "", null],
  ["router", "hv1", null],
])("a port of type %j with requested-chassis=%j is pinned to %s", (type, requested, expected) => {
  const view = createZoneView({
    nb: {
      Logical_Switch: [{ name: "ls1", ports: ["p1"] }],
      Logical_Switch_Port: [{ name: "p1", type, options: { "requested-chassis": requested } }],
    },
  });
  expect(findRequestedChassis(view, "p1")).toBe(expected);
});

test("only a name with the prefix cr- is that of a chassisredirect port", () => {
  expect(["cr-lrp1", "lrp1"].map(parseRedirectPortName)).toEqual(["lrp1", null]);
});

test.each<[FixtureRow<"nb", "NAT">, string[], Record<string, string>, string[]]>([
  [{ external_ip: "10.0.2.9" }, [], { chassis: "gw1" }, ["p1", "p2", "p3"]],
  [{ external_ip: "10.0.2.9" }, ["p1"], {}, ["p1"]],
  [{ external_ip: "10.0.2.9" }, ["p1", "p2"], {}, ["p2"]],
  [{ external_ip: "10.0.3.9" }, ["p1", "p2"], {}, []],
  [{ external_ip: "invalid" }, ["p1", "p2"], {}, []],
  [{ external_ip: "10.0.2.9", gateway_port: "p1" }, ["p1", "p2"], {}, ["p1"]],
  [{ external_ip: "10.0.2.9", gateway_port: "p3" }, ["p1"], {}, []],
])(
  "NAT %j with gateway ports %j and router options %j applies at %j",
  (rule, gatewayPorts, options, expected) => {
    const ports = ["p1", "p2", "p3"];
    const view = createZoneView({
      nb: {
        Logical_Router: [{ name: "lr1", options, ports, nat: ["nat"] }],
        Logical_Router_Port: ports.map((name, i) => ({
          name,
          networks: [`10.0.${i + 1}.1/24`],
          ha_chassis_group: gatewayPorts.includes(name) ? "group" : null,
        })),
        HA_Chassis_Group: [{ name: "group" }],
        NAT: [{ _uuid: "nat", type: "snat", ...rule }],
      },
    });
    const router = getRouter(view, "lr1");
    const found = listNatPorts(router, listRouterPorts(view, router), required(view.nb.NAT.first()));
    expect(found.map(({ name }) => name).sort()).toEqual(expected);
  },
);

test("of gateways with equal priorities, the name that sorts last is preferred", () => {
  const gateways = ["gw2", "gw1", "gw3"].map((chassis) => ({ chassis, priority: 1 }));
  expect(listNames(gateways.sort(compareGateways))).toEqual(["gw3", "gw2", "gw1"]);
});
