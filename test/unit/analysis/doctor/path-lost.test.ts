/** Tests which differences from a baseline are lost paths, and how they are reported. */
import { expect, test } from "vitest";
import { diagnoseDeployment } from "#analysis/doctor/diagnose-deployment";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { compareWithBaseline } from "#analysis/reachability/baseline";
import { computeStatus } from "#analysis/status/status";
import { DeploymentState } from "#deployment/state/deployment-state";
import { addAcl, addPolicy, addRoutedNetworks, setRoutes } from "../reachability/fixtures.ts";
import { createDeploymentWithVms } from "../trace/fixtures.ts";
import type { DeploymentFixture } from "./deployment-fixture.ts";
import { buildTenantFixture, getTenantNames } from "./tenant-fixture.ts";

const toState = ({ dumps }: DeploymentFixture) => new DeploymentState(dumps);

function findLosses(now: DeploymentFixture, before = createDeploymentWithVms()) {
  const checks = DOCTOR_CHECKS.filter(({ name }) => name === "path-lost");
  return runChecks(toState(now), checks, { baseline: toState(before) });
}

const NO_LOSS = { problems: [], skipped: [] };
const dropTraffic = () =>
  addPolicy(createDeploymentWithVms(), { match: "ip4.dst == 10.0.2.0/24", action: "drop" });
const withoutSwitchPort = () =>
  createDeploymentWithVms()
    .drop("az1.nb", "Logical_Switch_Port", "ts1-az1")
    .set("az1.nb", "Logical_Switch", "ts1", { ports: ["ts1-az2"] });

/** Replaces the exchange of routes in one direction with static routes. */
const withStaticRoutes = (...routes: Record<string, string>[]) =>
  setRoutes(createDeploymentWithVms(), "drop", ...routes).set("az1.nb", "NB_Global", "az1", {
    options: { "ic-route-learn": "false" },
  });

test.each([
  [
    "a drop policy",
    dropTraffic(),
    "az1",
    "2 paths lost since the baseline: Logical_Router_Policy 1 ip4.dst == 10.0.2.0/24 was added",
  ],
  [
    "an ACL for one port",
    addAcl(createDeploymentWithVms(), "tcp.dst == 22"),
    "az2",
    "1 path lost since the baseline: ACL ",
  ],
  ["a deleted switch port", withoutSwitchPort(), "az1", "Logical_Switch_Port ts1-az1 was removed"],
  [
    "a deleted transit switch",
    withoutSwitchPort().drop("ic.nb", "Transit_Switch"),
    null,
    "Transit_Switch ts1 was removed",
  ],
])("%s is one error that names the row", (_, now, zone, text) => {
  expect(findLosses(now).problems).toMatchObject([
    { severity: "error", zone, text: expect.stringContaining(text) },
  ]);
});

test("a deleted static route is named, although the obstacle is its router", () => {
  const before = withStaticRoutes({ ip_prefix: "10.0.2.0/24", nexthop: "169.254.100.2" });
  expect(findLosses(withStaticRoutes(), before).problems).toMatchObject([
    { id: "IC0655:az1/lr1/10.0.2.0/24/169.254.100.2", paths: { count: 2 } },
  ]);
});

test("a path that was already blocked in the baseline is not lost", () => {
  expect(findLosses(dropTraffic(), dropTraffic())).toMatchObject(NO_LOSS);
});

test("a removed network is not a loss", () => {
  expect(findLosses(createDeploymentWithVms(), withRoutedNetwork())).toMatchObject(NO_LOSS);
});

const withRoutedNetwork = () => addRoutedNetworks(createDeploymentWithVms(), ["172.16.1.0/24"]);
const setNexthop = (nexthop: string) =>
  withRoutedNetwork().set("az2.nb", "Logical_Router_Static_Route", "172.16.1.0/24", { nexthop });

test.each(["169.254.100.77", "192.0.2.1"])(
  "a route whose next hop becomes %s loses its network",
  (nexthop) => {
    expect(findLosses(setNexthop(nexthop), withRoutedNetwork()).problems).toMatchObject([
      { zone: "az2", text: expect.stringMatching(/Static_Route 172.16.1.0\/24.* was changed/) },
    ]);
  },
);

test("a route that follows its network to another zone is not a loss", () => {
  const moved = setRoutes(setNexthop("169.254.100.1"), "keep", {
    ip_prefix: "172.16.1.0/24",
    nexthop: "10.0.1.10",
  }).drop("az1.nb", "Logical_Router_Static_Route", "172.16.1.0/24");
  expect(findLosses(moved, withRoutedNetwork())).toMatchObject(NO_LOSS);
});

test("a DNAT rule that becomes an SNAT rule removes its address, and is not a loss", () => {
  const withNat = (type: string) =>
    withStaticRoutes({ ip_prefix: "10.0.0.0/16", nexthop: "169.254.100.2" })
      .add("az2.nb", "NAT", { _uuid: "nat", type, external_ip: "10.0.8.1", logical_ip: "10.0.2.10" })
      .set("az2.nb", "Logical_Router", "lr2", { nat: ["nat"] });
  const texts = findLosses(withNat("snat"), withNat("dnat")).problems.map(({ text }) => text);
  expect(texts).toEqual([]);
});

const readdress = () =>
  createDeploymentWithVms().set("az2.nb", "Logical_Router_Port", "lr2-ls1", { networks: ["10.0.77.1/24"] });
const withoutGateway = () =>
  createDeploymentWithVms()
    .drop("az2.nb", "Logical_Router_Port", "lr2-ls1")
    .set("az2.nb", "Logical_Router", "lr2", { ports: ["lr2-ts1"] });

test.each([
  ["changed", readdress()],
  ["removed", withoutGateway()],
])("a router port that was %s while its VMs remain is a loss", (change, now) => {
  expect(findLosses(now).problems).toMatchObject([
    { zone: "az2", text: `2 paths lost since the baseline: Logical_Router_Port lr2-ls1 was ${change}` },
  ]);
});

test("a network that was renumbered with its VMs, or that has lost both ports to its router, is not a loss", () => {
  const renumbered = readdress().set("az2.nb", "Logical_Switch_Port", "vm2", {
    addresses: ["aa:aa:aa:aa:02:10 10.0.77.10"],
  });
  const isolated = withoutGateway()
    .drop("az2.nb", "Logical_Switch_Port", "ls2-lr2")
    .set("az2.nb", "Logical_Switch", "ls2", { ports: ["vm2"] });
  for (const now of [renumbered, isolated]) expect(findLosses(now)).toMatchObject(NO_LOSS);
});

test("an attachment that has lost both of its ports is not a loss", () => {
  const detached = withoutSwitchPort()
    .drop("az1.nb", "Logical_Router_Port", "lr1-ts1")
    .drop("az1.nb", "Gateway_Chassis")
    .set("az1.nb", "Logical_Router", "lr1", { ports: ["lr1-ls1"] });
  expect(findLosses(detached)).toMatchObject(NO_LOSS);
});

test("a drain is not a loss in either direction", () => {
  const withdrawn = (options: object) =>
    setRoutes(createDeploymentWithVms(), "drop").set("az2.nb", "NB_Global", "az2", {
      options: { "ic-route-adv": "false", ...options },
    });
  expect(findLosses(withdrawn({})).problems).toHaveLength(1);
  expect(findLosses(withdrawn({ "ovn-ic-drained": "true" }))).toMatchObject(NO_LOSS);
});

test("a decommissioned zone is not a loss", () => {
  const fixture = setRoutes(createDeploymentWithVms(), "drop");
  for (const table of ["Availability_Zone", "Gateway", "Encap", "Port_Binding", "Route"])
    fixture.drop("ic.sb", table);
  const { dumps } = fixture.add("ic.sb", "Availability_Zone", { name: "az1" });
  const now = new DeploymentState({ ...dumps, zones: dumps.zones.slice(0, 1) });
  const { problems } = runChecks(now, DOCTOR_CHECKS, { baseline: toState(createDeploymentWithVms()) });
  expect(problems.map(({ name }) => name)).not.toContain("path-lost");
});

test("a path that can no longer be evaluated is unknown", () => {
  const now = addPolicy(createDeploymentWithVms(), { match: "ip4", action: "jump" });
  expect(findLosses(now)).toMatchObject({ problems: [], skipped: [{ zone: "az1" }, { zone: "az2" }] });
});

test("a path that was blocked for one port and can no longer be evaluated is unknown", () => {
  const blockSsh = () => addAcl(createDeploymentWithVms(), "tcp.dst == 22");
  const now = addPolicy(blockSsh(), { match: "ip4", action: "jump" });
  const { unknown } = compareWithBaseline(toState(blockSsh()), toState(now));
  expect(unknown.map(({ sources }) => sources[0]?.zone).sort()).toEqual(["az1", "az2"]);
});

test("a network that a peer has withdrawn makes the peer unknown", () => {
  const baseline = toState(addRoutedNetworks(createDeploymentWithVms(), ["172.16.1.0/24"]));
  const { dumps } = createDeploymentWithVms();
  const now = new DeploymentState({ ...dumps, zones: dumps.zones.slice(0, 1) });
  expect(computeStatus(now, { baseline }).zones).toMatchObject([{ state: "healthy" }, { state: "unknown" }]);
});

test("a warning that explains a loss becomes one error, and its paths count once", () => {
  const baseline = toState(createDeploymentWithVms());
  const now = toState(
    addPolicy(createDeploymentWithVms(), {
      match: "ip4.dst == 10.0.2.128/25",
      action: "reroute",
      nexthops: ["10.0.1.99"],
    }),
  );
  const listFaults = (options = {}) => diagnoseDeployment(now, options).problems.filter(({ paths }) => paths);
  const [warning] = listFaults();
  expect(warning).toMatchObject({ severity: "warning" });
  expect(listFaults({ baseline })).toMatchObject([
    { id: warning?.id, severity: "error", paths: { count: warning?.paths?.count } },
  ]);
});

test("a loss fails only its own tenant", () => {
  const { router, transit } = getTenantNames(1, 1);
  const now = buildTenantFixture(2)
    .add("az1.nb", "Logical_Router_Policy", { _uuid: "policy", priority: 1, match: "ip4", action: "drop" })
    .set("az1.nb", "Logical_Router", router, { policies: ["policy"] });
  const { zones, transits } = computeStatus(toState(now), { baseline: toState(buildTenantFixture(2)) });
  expect(zones.map(({ state }) => state)).toEqual(["healthy", "healthy"]);
  expect(transits.filter(({ state }) => state !== "healthy")).toMatchObject([
    { name: transit, state: "failed", code: "IC0655" },
  ]);
});
