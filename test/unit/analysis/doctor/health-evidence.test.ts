// Tests that the state of a zone follows from its paths and its ports, and not from a guess about the intent.
import { expect, test } from "vitest";
import { DOCTOR_CHECKS, FindingConfirmer, getCheck, runChecks } from "#analysis/doctor/index";
import { computeStatus } from "#analysis/status/status";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { combine, forgetRoutes, setZoneOptions } from "#test/harness/analysis/fixture-mutations";
import { followChange } from "#test/harness/analysis/loss-agreement";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import { addChassis, assign } from "#test/unit/deployment/gateway-mutations";
import { buildUnreachable } from "#test/unit/deployment/state/dump-fixtures";
import { setPortOptions } from "./cases/mutations.ts";
import { ZONE_CASES } from "./cases/zones.ts";
import { buildTenantFixture } from "./tenant-fixture.ts";

function build(mutations: readonly FixtureMutation[], fixture = buildTenantFixture(1)): DeploymentState {
  return new DeploymentState(combine(...mutations)(fixture).dumps);
}

const listSeverities = (deployment: DeploymentState, code: string) =>
  runChecks(deployment, [getCheck(code)]).findings.flatMap(({ zone, severity }) =>
    zone === "az1" ? severity : [],
  );

const addIpv6Network =
  (n: 1 | 2): FixtureMutation =>
  (fixture) =>
    fixture.set(`az${n}.nb`, "Logical_Router_Port", `lr${n}-ls1`, {
      networks: [`10.0.${n}.1/24`, `fd0${n}::1/64`],
    });

const advertiseIpv6: FixtureMutation = (fixture) =>
  fixture
    .set("az2.nb", "Logical_Router_Port", "lr2-ts1", { networks: ["169.254.100.2/24", "fd00::2/64"] })
    .set("ic.sb", "Port_Binding", "ts1-az2", { address: "aa:aa:aa:aa:aa:02 169.254.100.2/24 fd00::2/64" })
    .add("ic.sb", "Route", {
      _uuid: "ipv6",
      transit_switch: "ts1",
      availability_zone: "az2",
      ip_prefix: "fd02::1/64",
      nexthop: "fd00::2",
      origin: "connected",
      external_ids: { "lr-id": labelToUuid("nb", "Logical_Router", "lr2") },
    });

const moveSubnet: FixtureMutation = (fixture) =>
  fixture.set("az1.nb", "Logical_Router_Port", "lr1-ts1", { networks: ["169.254.101.1/24"] });
const unsetGateway: FixtureMutation = (fixture) =>
  fixture
    .drop("ic.sb", "Gateway", "gw1")
    .drop("ic.sb", "Encap", "gw1")
    .set("az1.sb", "Chassis", "gw1", { other_config: { "is-interconn": "false" } });
const unregisterGateway: FixtureMutation = (fixture) =>
  fixture
    .drop("ic.sb", "Gateway", "gw1")
    .drop("ic.sb", "Encap", "gw1")
    .set("az2.sb", "Port_Binding", "ts1-az1", { chassis: null })
    .drop("az2.sb", "Chassis", "gw1")
    .drop("az2.sb", "Encap", "gw1");
const learnOnlyIpv4 = setPortOptions({ "ic-route-filter-learn": "10.0.0.0/8" });
const stopLearning = [setZoneOptions(1, { "ic-route-learn": undefined }), forgetRoutes];
const addFilteredNetwork: FixtureMutation = (fixture) =>
  fixture
    .set("az2.nb", "Logical_Router_Port", "lr2-ls1", { networks: ["10.0.2.1/24", "10.7.0.1/24"] })
    .set("az2.nb", "Logical_Router_Port", "lr2-ts1", { options: { "ic-route-filter-adv": "10.0.2.0/24" } });
const addSnat: FixtureMutation = (fixture) =>
  fixture
    .add("az1.nb", "NAT", {
      _uuid: "snat",
      type: "snat",
      external_ip: "169.254.100.1",
      logical_ip: "10.0.1.0/24",
    })
    .set("az1.nb", "Logical_Router", "lr1", { nat: ["snat"] });

test.each<[string, string, string[], FixtureMutation[]]>([
  ["IPv6 in one zone", "IC0605", ["note"], [addIpv6Network(1)]],
  [
    "IPv6 in both zones, but not on the transit switch",
    "IC0605",
    ["warning"],
    [addIpv6Network(1), addIpv6Network(2)],
  ],
  ["an IPv6 route to an IPv4-only zone", "IC0410", ["note"], [addIpv6Network(2), advertiseIpv6]],
  ["a port in the wrong subnet", "IC0410", ["error"], [moveSubnet, forgetRoutes]],
  [
    "an IPv4 allow list in an IPv4-only zone",
    "IC0503",
    ["note"],
    [addIpv6Network(2), advertiseIpv6, learnOnlyIpv4],
  ],
  ["an attached zone without a gateway", "IC0101", ["error"], [unsetGateway]],
  ["an active gateway that the other zone lacks", "IC0107", ["error"], [unregisterGateway]],
  [
    "a zone without routes, and with one blocked path",
    "IC0656",
    ["error"],
    [...stopLearning, addFilteredNetwork],
  ],
  ["a zone without routes that uses NAT on its transit port", "IC0656", [], [...stopLearning, addSnat]],
  [
    "a drained zone without routes",
    "IC0656",
    [],
    [...stopLearning, setZoneOptions(1, { "ovn-ic-drained": "true", "ic-route-adv": "false" })],
  ],
])("%s: %s reports %j", (_, code, severities, mutations) => {
  expect(listSeverities(build(mutations), code)).toEqual(severities);
});

test("a missing address family remains a warning if the other zone cannot be read", () => {
  const fixture = buildTenantFixture(1);
  addIpv6Network(1)(fixture);
  const { dumps } = fixture;
  const zones = dumps.zones.map((zone) =>
    zone.name === "az2" ? { ...zone, nb: buildUnreachable("nb") } : zone,
  );
  expect(listSeverities(new DeploymentState({ ...dumps, zones }), "IC0605")).toEqual(["warning"]);
});

test("a zone that learns no routes has failed, and the other zone is affected", () => {
  expect(computeStatus(build(stopLearning)).zones).toMatchObject([
    { state: "failed", code: "IC0656" },
    { state: "healthy", isAffected: true },
  ]);
});

test.each([
  ["the same router", "warning", "lr2"],
  ["another router", "error", "t2-lr2"],
])(
  "a disconnected port while another one reaches %s: IC0414 reports the severity %s",
  (_, severity, peer) => {
    const fixture = buildTenantFixture(2)
      .set("az1.nb", "Logical_Router", "lr1", { ports: ["lr1-ts1", "lr1-ls1", "t2-lr1-ts2"] })
      .set("az1.nb", "Logical_Router", "t2-lr1", { ports: ["t2-lr1-ls1"] })
      .set("az1.nb", "Logical_Switch", "ts1", { ports: ["ts1-az2"] })
      .drop("az1.nb", "Logical_Switch_Port", "ts1-az1");
    forgetRoutes(fixture).set("az1.nb", "Logical_Router", "t2-lr1", { static_routes: [] });
    if (peer === "lr2")
      fixture
        .set("az2.nb", "Logical_Router", "lr2", { ports: ["lr2-ts1", "lr2-ls1", "t2-lr2-ts2"] })
        .set("az2.nb", "Logical_Router", "t2-lr2", { ports: ["t2-lr2-ls1"] });
    expect(listSeverities(build([], fixture), "IC0414")).toEqual([severity]);
  },
);

test("a port on a gateway with a lower priority degrades the zone only after the timeout", () => {
  const deployment = build([addChassis("gw3", "registered"), assign("gw3", "gw1")], new DeploymentFixture());
  const tracker = new FindingConfirmer(1000);
  expect(tracker.observe(deployment, DOCTOR_CHECKS, 0).report.findings).toEqual([]);
  expect(tracker.observe(deployment, DOCTOR_CHECKS, 1000).report.findings).toMatchObject([
    { code: "IC0420", severity: "warning", degrades: "redundancy-lost" },
  ]);
});

const preferGw3: FixtureMutation = (fixture) =>
  fixture
    .add("az1.nb", "Gateway_Chassis", { name: "preferred", chassis_name: "gw3", priority: 9 })
    .set("az1.nb", "Logical_Router_Port", "lr1-ts1", { gateway_chassis: ["lr1-ts1", "preferred"] });

test.each(["icNb", "icSb"] as const)(
  "the paths of a port that stays on a bypassed gateway are unknown without %s",
  (database) => {
    const fixture = buildTenantFixture(5, [5]);
    preferGw3(fixture);
    const deployment = new DeploymentState({ ...fixture.dumps, [database]: buildUnreachable(database) });
    expect(runChecks(deployment, DOCTOR_CHECKS).paths).toMatchObject({ reachable: 8, unknown: 2 });
  },
);

test("the paths of a port that stays on a bypassed gateway are unknown, also in another shard of the monitor", () => {
  const before = build([], buildTenantFixture(5, [5]));
  const after = build([preferGw3], buildTenantFixture(5, [5]));
  expect(runChecks(after, DOCTOR_CHECKS).paths).toMatchObject({ reachable: 8, unknown: 2 });
  expect(followChange(before, after).health.paths.filter(({ counts }) => counts.unknown > 0)).toMatchObject([
    { transit: "ts5", counts: { reachable: 0 } },
  ]);
});

test("a hypervisor that does not respond is the reason for the degraded state", () => {
  const mutations = ZONE_CASES.filter(({ code }) => code === "IC0110").map(({ mutate }) => mutate);
  expect(runChecks(build(mutations, new DeploymentFixture()), DOCTOR_CHECKS).findings).toMatchObject([
    { code: "IC0110", degrades: "hypervisor-not-responding" },
  ]);
});

test("no single check gives a complete report if a database cannot be read", () => {
  const { dumps } = new DeploymentFixture();
  const zones = dumps.zones.map((zone) => ({ ...zone, sb: buildUnreachable("sb") }));
  for (const unread of [{ icNb: buildUnreachable("icNb") }, { icSb: buildUnreachable("icSb") }, { zones }]) {
    const deployment = new DeploymentState({ ...dumps, ...unread });
    const complete = DOCTOR_CHECKS.filter(
      (check) => !runChecks(deployment, [check]).skipped.some(({ failed }) => failed),
    );
    expect(complete.map(({ code }) => code)).toEqual([]);
  }
});
