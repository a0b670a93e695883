// Tests the evidence that an error about a tenant's own rows needs.
import { expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { computeStatus } from "#analysis/status/status";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { ChainedMutation } from "#test/harness/analysis/fixture-mutations";
import { listZoneViews } from "#test/harness/analysis/zone-view";
import { addAcl, addPolicy, addRoutedNetworks, setRoutes } from "../reachability/fixtures.ts";
import { createDeploymentWithVms } from "../trace/fixtures.ts";

const buildDeployment = (mutate: ChainedMutation) =>
  new DeploymentState(mutate(createDeploymentWithVms()).dumps);

/** Lists the findings that break paths. */
function listCauses(deployment: DeploymentState): string[] {
  return runChecks(deployment, DOCTOR_CHECKS)
    .findings.filter(({ paths }) => paths !== undefined)
    .map(({ severity, subject, name }) => `${severity} ${subject} ${name}`);
}

/** Reroutes the matching packets of lr1 to a host that does not exist. */
const divert =
  (match: string): ChainedMutation =>
  (fixture) =>
    addPolicy(fixture, { match, action: "reroute", nexthops: ["10.0.1.99"] });

const addSnat: ChainedMutation = (fixture) =>
  fixture
    .add("az1.nb", "NAT", {
      _uuid: "snat",
      type: "snat",
      external_ip: "198.51.100.1",
      logical_ip: "10.0.1.0/24",
    })
    .set("az1.nb", "Logical_Router", "lr1", { nat: ["snat"] });

const addSecondNetwork: ChainedMutation = (fixture) => addRoutedNetworks(fixture, ["10.7.0.0/24"]);

const divertOneNetwork: ChainedMutation = (fixture) =>
  divert("ip4.dst == 10.7.0.0/24")(addSecondNetwork(fixture));

test.each<[string, string[], ChainedMutation]>([
  [
    "a policy that diverts all traffic to a router",
    ["error tenant route-overridden"],
    divert("ip4.dst == 10.0.2.0/24"),
  ],
  ["a policy that diverts one of two networks", ["warning tenant route-overridden"], divertOneNetwork],
  [
    "a policy that diverts one port",
    ["warning tenant route-overridden"],
    divert("ip4.dst == 10.0.2.0/24 && tcp.dst == 22"),
  ],
  [
    "a diverted network next to a network that is partly blocked",
    ["warning tenant route-overridden"],
    (fixture) => addAcl(divertOneNetwork(fixture), "tcp.dst == 22"),
  ],
  [
    "a policy that stops all requests of one router and only some of the other",
    ["error tenant route-overridden"],
    (fixture) => divert("ip4.dst == 10.0.2.0/24")(addSecondNetwork(fixture)),
  ],
  [
    "SNAT of the only network to an address without a route",
    ["error tenant snat-address-unroutable"],
    addSnat,
  ],
  [
    "the same SNAT rule in a release that also translates replies",
    ["error tenant snat-address-unroutable"],
    (fixture) =>
      addSnat(fixture).set("az1.nb", "NB_Global", "az1", {
        options: { "ic-route-adv": "true", "ic-route-learn": "true", northd_internal_version: "23.03.1" },
      }),
  ],
  [
    "a disabled port of the only subnet",
    ["error tenant port-disabled"],
    (fixture) => fixture.set("az2.nb", "Logical_Switch_Port", "ls2-lr2", { enabled: false }),
  ],
  [
    "a disabled transit port",
    ["error interconnection port-disabled"],
    (fixture) => fixture.set("az2.nb", "Logical_Switch_Port", "ts1-az2", { enabled: false }),
  ],
  [
    "a missing next hop on the transit switch for half of a network",
    ["error interconnection nexthop-unreachable"],
    (fixture) => setRoutes(fixture, "keep", { ip_prefix: "10.0.2.128/25", nexthop: "169.254.100.9" }),
  ],
])("%s is reported as %j", (_, expected, mutate) => {
  expect(listCauses(buildDeployment(mutate))).toEqual(expected);
});

test("SNAT to an address without a route is a warning if the other router has no route to the source either", () => {
  const deployment = buildDeployment((fixture) =>
    addSnat(fixture)
      .set("az2.nb", "NB_Global", "az2", { options: { "ic-route-learn": "false" } })
      .drop("az2.nb", "Logical_Router_Static_Route", "10.0.1.1/24")
      .set("az2.nb", "Logical_Router", "lr2", { static_routes: [] }),
  );
  expect(listCauses(deployment)).toEqual(["warning tenant snat-address-unroutable"]);
});

test("a diverted network of a peer is a warning while another path ends at that peer", () => {
  const [view] = listZoneViews(buildDeployment(divertOneNetwork));
  expect(view && listCauses(view)).toEqual(["warning tenant route-overridden"]);
});

test("a warning that breaks paths degrades its zone, and its paths are counted", () => {
  const { zones, paths } = computeStatus(buildDeployment(divert("ip4.dst == 10.0.2.128/25")));
  expect(zones[0]).toMatchObject({ zone: "az1", state: "degraded", reason: "paths-broken" });
  expect(paths).toMatchObject({ "partly-broken": 2, reachable: 0 });
});

test("of the checks about tenants, only those of assertions declare an error", () => {
  const declared = DOCTOR_CHECKS.filter(
    ({ subject, severity }) => subject === "tenant" && severity === "error",
  );
  expect(declared.map(({ name }) => name)).toEqual(["required-path-missing", "forbidden-path-open"]);
});
