/** The results that depend on the zone's OVN release. The oracle's `recent-releases` test has the packets for them. */
import { expect, test } from "vitest";
import { planUpgrade } from "#analysis/compatibility/upgrade-plan";
import { DOCTOR_CHECKS, getCheck, runChecks } from "#analysis/doctor/index";
import { analyzeReachability } from "#analysis/reachability/index";
import { parsePortMapping } from "#core/net/port-mappings";
import type { Row } from "#test/harness/analysis/deployment-fixture";
import {
  addLoadBalancers,
  addNb,
  addPolicies,
  addRoutes,
  addSb,
  combine,
  route,
  setRelease,
  setRouter,
  setRouterPort,
} from "#test/harness/analysis/fixture-mutations";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import type { Setup } from "./scenarios.ts";
import {
  addGatewayPort,
  addHypervisor,
  addNeighborRouter,
  deploy,
  describePaths,
  moveVm,
  trace,
} from "./scenarios.ts";

const [OLD, NEW, MAIN] = ["25.03.0", "26.09.0", "26.09.90"];
const [VM1, VM2, LR2, VIP] = ["10.0.1.10", "10.0.2.10", "169.254.100.2", "192.0.2.1"];
const policy = (action: string, more: Row = {}) => ({ match: `ip4.dst == ${VM2}`, action, ...more });
const onLr1 = (...rows: Row[]) => addPolicies(1, ...rows);
const redirect = (port: string) => policy("redirect", { output_port: port });
const OLD_COLUMN = policy("reroute", { nexthop: "169.254.100.77" });
const PARTLY_USABLE = policy("reroute", { nexthops: [LR2, VIP] });
const [WEB, BALANCED] = [`vm1 ${VIP} tcp 80`, `lb=${VM2} ok`];

function checkHealth(mapping: string, monitor: Row, options: Row = {}): Setup {
  return [
    addNb(1, "Load_Balancer_Health_Check", { _uuid: "check", vip: `${VIP}:80`, options }),
    addLoadBalancers(1, "ls1", {
      vips: { [`${VIP}:80`]: `${VM2}:80` },
      health_check: ["check"],
      ip_port_mappings: { [VM2]: mapping },
    }),
    addSb(1, "Service_Monitor", { _uuid: "monitor", logical_port: "vm2", ip: VM2, port: 80, ...monitor }),
  ];
}

const OTHER_ROUTER = combine(
  addNb(1, "Logical_Router_Port", { name: "lr3-ls1", mac: "aa:aa:aa:aa:03:01", networks: ["10.0.1.3/24"] }),
  addNb(1, "Logical_Router", { name: "lr3", ports: ["lr3-ls1"] }),
);
const ROUTER_VIP = addLoadBalancers(1, "lr1", { vips: { [VIP]: VM2 } });
const FORCED_SNAT = setRouter(1, { options: { lb_force_snat_ip: "169.254.100.1" } });
/** Makes 10.0.2.1, an address of lr2, the upper address of a /31 on lr1. */
const UPPER_SOURCE = setRouterPort(1, "lr1-ls1", { networks: ["10.0.1.1/24", "10.0.2.0/31"] });

test.each<[string, Setup, string, Record<string, string>]>([
  [
    "a reroute with the column nexthop",
    [onLr1(OLD_COLUMN)],
    "vm1 vm2",
    { [OLD]: "no-neighbor", "26.03.0": "ok", [MAIN]: "ok" },
  ],
  [
    "a drop with the column nexthop",
    [onLr1(policy("drop", { nexthop: LR2 }))],
    "vm1 vm2",
    { [OLD]: "policy", [NEW]: "ok", [MAIN]: "policy" },
  ],
  ["a drop below a skipped reroute", [onLr1(OLD_COLUMN, policy("drop"))], "vm1 vm2", { [NEW]: "policy" }],
  [
    "a drop below a next hop on no network",
    [onLr1(policy("reroute", { nexthops: [VIP] }), policy("drop"))],
    "vm1 vm2",
    { [OLD]: "policy" },
  ],
  [
    "a drop below a reroute with one next hop on no network",
    [onLr1(PARTLY_USABLE, policy("drop"))],
    "vm1 vm2",
    { "23.03.1": "policy", "24.03.9": "policy", "24.09.0": "ok" },
  ],
  ["priority 0", [onLr1(policy("drop", { priority: 0 }))], "vm1 vm2", { [NEW]: "policy?", [MAIN]: "ok" }],
  [
    "a reroute for a discard route",
    [addRoutes(1, route(VM2, "discard")), onLr1(policy("reroute", { nexthops: [LR2] }))],
    "vm1 vm2",
    { [NEW]: "discard-route" },
  ],
  [
    "a redirect to the transit port",
    [addRoutes(1, route(VM2, LR2, { output_port: "lr1-ls1" })), onLr1(redirect("lr1-ts1"))],
    "vm1 vm2",
    { [MAIN]: "ok" },
  ],
  [
    "a redirect to a local port",
    [onLr1(redirect("lr1-ls1"))],
    "vm1 vm2",
    { [NEW]: "unsupported?", [MAIN]: "policy-diverts+no-neighbor" },
  ],
  ["a redirect to another router", [OTHER_ROUTER, onLr1(redirect("lr3-ls1"))], "vm1 vm2", { [MAIN]: "ok" }],
  [
    "a route through another router's port",
    [OTHER_ROUTER, addRoutes(1, route(VM2, VM1, { output_port: "lr3-ls1" }))],
    "vm1 vm2",
    { [NEW]: "ok", [MAIN]: "ok" },
  ],
  [
    "probes to another port",
    checkHealth("vm2:10.0.2.2:udp:81", { port: 81, protocol: "udp" }),
    WEB,
    { [NEW]: "no-backend", [MAIN]: BALANCED },
  ],
  [
    "fail_open",
    checkHealth("vm2:10.0.2.2", { status: "offline" }, { fail_open: "true" }),
    WEB,
    { [NEW]: "no-backend", [MAIN]: BALANCED },
  ],
  [
    "a forced source",
    [ROUTER_VIP, FORCED_SNAT],
    `vm1 ${VIP}`,
    { [NEW]: BALANCED, "26.09.1": `lb=${VM2} src=169.254.100.1 ok` },
  ],
  [
    "a VIP from a hypervisor",
    [ROUTER_VIP, moveVm(1)],
    `vm1 ${VIP}`,
    { [NEW]: "not-translated", [MAIN]: "unsupported?+not-translated?" },
  ],
  [
    "the upper address of a /31",
    [UPPER_SOURCE],
    "lr2-ls1 vm1",
    { "25.09.4": "broadcast-source", "25.09.5": "ok", "26.03.2": "broadcast-source", [NEW]: "ok" },
  ],
])("%s", (_, setup, query, expected) => {
  const describeOn = (version: string) =>
    describePaths(trace([...setup, setRelease(1, version)], query).forward.paths);
  expect(Object.fromEntries(Object.keys(expected).map((version) => [version, describeOn(version)]))).toEqual(
    expected,
  );
});

test.each([
  ["23.03.1", "gw1", true],
  ["23.03.1", "hv1", false],
  [OLD, "gw1", false],
])("on %s, a redirection from gw1 to hv1 and then to %s is doubted: %s", (version, chassis, expected) => {
  const port = {
    name: "lr3-out",
    mac: "aa:aa:aa:aa:03:02",
    networks: ["10.9.0.1/24"],
    gateway_chassis: ["lr3-out"],
  };
  const binding = {
    logical_port: "cr-lr3-out",
    type: "chassisredirect",
    datapath: "lr1",
    tunnel_key: 9,
    chassis,
  };
  const setup = [
    addHypervisor(1),
    addGatewayPort(1, "hv1"),
    addNb(1, "Gateway_Chassis", { name: port.name, chassis_name: chassis }),
    addNb(1, "Logical_Router_Port", port),
    addSb(1, "Port_Binding", binding),
    addNeighborRouter({ ports: ["lr3-ls1", port.name] }),
    addRoutes(1, route("10.9.0.0/24", "10.0.1.3")),
    addRoutes(2, route("10.9.0.0/24", "169.254.100.1")),
    setRelease(1, version),
  ];
  const obstacles = trace(setup, "vm2 10.9.0.5").forward.paths.flatMap((path) => path.obstacles);
  expect(obstacles.some(({ cause, row }) => cause === "unsupported" && row.name === port.name)).toBe(
    expected,
  );
});

test("a redirect of a whole network breaks its paths", () => {
  const setup = [onLr1({ ...redirect("lr1-ts1"), match: "ip4.dst == 10.0.1.0/24" }), setRelease(1, MAIN)];
  const verdicts = analyzeReachability(deploy(setup)).groups.map(({ verdict }) => verdict);
  expect(new Set(verdicts)).toEqual(new Set(["broken"]));
});

test.each([
  ["fe80::1/64", ["IC0663"]],
  ["fd00::1/64", []],
  ["169.254.7.1/24", []],
])("a redirect to a port with only the address %s is reported by %j", (network, codes) => {
  const deployment = deploy([
    setRouterPort(1, "lr1-ls1", { networks: [network] }),
    onLr1(redirect("lr1-ls1")),
    setRelease(1, MAIN),
  ]);
  const { findings } = runChecks(deployment, [getCheck("IC0663")], { withoutPaths: true });
  expect(findings.map(({ code }) => code)).toEqual(codes);
});

test.each<[string, Row, string, string[], string]>([
  [OLD, OLD_COLUMN, "26.03.1", [], "unsafe"],
  [OLD, OLD_COLUMN, "25.09.2", [], "safe"],
  [OLD, policy("reroute", { nexthops: [LR2] }), "26.03.1", [], "safe"],
  ["24.03.9", PARTLY_USABLE, "24.09.3", ["IC0663"], "safe"],
  [OLD, PARTLY_USABLE, "26.03.1", [], "safe"],
  ["26.03.1", OLD_COLUMN, NEW, ["IC0663"], "safe"],
])("on %s, with the policy %j, an upgrade to %s", (version, row, target, codes, verdict) => {
  const deployment = deploy([onLr1(row), (fixture) => fixture.runOvnController("az1", version)]);
  const { findings } = runChecks(deployment, DOCTOR_CHECKS);
  expect(findings.map(({ code }) => code).filter((code) => code === "IC0663")).toEqual(codes);
  const blocked = planUpgrade(deployment, target).blocked.map(({ zone }) => zone);
  expect(blocked).toEqual(verdict === "unsafe" ? ["az1"] : []);
});

test.each([
  ["vm:10.0.0.1:az2", true, ["vm:10.0.0.1", null, null]],
  ["vm:10.0.0.1:tcp", true, ["vm:10.0.0.1", null, null]],
  ["vm:[fd00::1]:udp::az2", true, ["vm:[fd00::1]:udp:", "udp", null]],
  ["vm:10.0.0.1::8081", true, ["vm:10.0.0.1::8081", null, 8081]],
  ["vm:10.0.0.1::8081", false, ["vm:10.0.0.1", null, null]],
  ["vm", true, null],
])("the port mapping %s, with probe fields: %s", (text, hasProbeFields, expected) => {
  const mapping = parsePortMapping(text, hasProbeFields);
  expect(mapping && [mapping.withoutZone, mapping.probeProtocol, mapping.probePort]).toEqual(expected);
});

test.each([
  [[], "note"],
  [["spare-port"], "warning"],
])("a missing tunnel key of a transit switch with the ports %j is a %s", (ports, severity) => {
  const addSwitch = combine(
    (fixture) =>
      fixture.add("ic.nb", "Transit_Switch", { name: "ts9" }).add("ic.sb", "Datapath_Binding", {
        transit_switch: "ts9",
        type: "transit-switch",
        nb_ic_uuid: labelToUuid("icNb", "Transit_Switch", "ts9"),
        tunnel_key: 16711999,
      }),
    addNb(1, "Logical_Switch_Port", ...ports.map((name) => ({ name }))),
    addNb(1, "Logical_Switch", {
      name: "ts9",
      ports,
      other_config: { "interconn-ts": "ts9", "ic-vxlan_mode": "false" },
    }),
  );
  const { findings } = runChecks(
    deploy([addSwitch, (fixture) => fixture.runOvnController("az1", MAIN)]),
    DOCTOR_CHECKS,
  );
  const own = findings.filter(({ code, zone }) => code === "IC0206" && zone === "az1");
  expect(
    own.map((finding) => finding.severity),
    JSON.stringify(own),
  ).toEqual([severity]);
});
