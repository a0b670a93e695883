/** Tests the paths whose route is filtered, while another route takes the packet. */
import { describe, expect, test } from "vitest";
import { analyzeReachability } from "#analysis/reachability/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import type { ChainedMutation } from "#test/harness/analysis/fixture-mutations";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import { createDeploymentWithVms, secureVmPorts } from "../trace/fixtures.ts";
import { addRoutedNetworks, setRoutes } from "./fixtures.ts";

const NETWORK = "10.0.2.0/24";

/** Returns the verdict and the causes of the path from lr1 to a network of lr2. */
function summarize({ dumps }: DeploymentFixture, network = NETWORK): string {
  const group = analyzeReachability(new DeploymentState(dumps)).groups.find(
    ({ sources, destinations }) =>
      sources[0]?.router === "lr1" &&
      destinations.some(({ router, prefix }) => router === "lr2" && prefix === network),
  );
  return [group?.verdict, ...(group?.causes.map(({ cause }) => cause) ?? [])].join(" ");
}

const setLearningOptions =
  (options: Record<string, string>): ChainedMutation =>
  (fixture) =>
    fixture
      .set("ic.sb", "Route", "az2", { external_ids: { "ic-route-tag": "blue" } })
      .set("az2.nb", "Logical_Router_Port", "lr2-ts1", { options: { "ic-route-tag": "blue" } })
      .set("az1.nb", "Logical_Router_Port", "lr1-ts1", { options });

const FILTERS: [string, ChainedMutation][] = [
  ["a tag rule", setLearningOptions({ "ic-route-learn-tag-rules": "allow:red" })],
  ["a filtered tag", setLearningOptions({ "ic-route-filter-tag": "blue" })],
  ["a prefix filter for learning", setLearningOptions({ "ic-route-filter-learn": "10.9.0.0/16" })],
  ["a deny list", (f) => f.set("az1.nb", "NB_Global", "az1", { options: { "ic-route-denylist": NETWORK } })],
  [
    "a prefix filter for advertising",
    (f) =>
      f.drop("ic.sb", "Route", "az2").set("az2.nb", "Logical_Router_Port", "lr2-ts1", {
        options: { "ic-route-filter-adv": "10.9.0.0/16" },
      }),
  ],
];

test("a filter that leaves an aggregate without contributors blocks the path", () => {
  const fixture = setRoutes(createDeploymentWithVms(), "drop")
    .drop("ic.sb", "Route", "az2")
    .set("az2.nb", "Logical_Router", "lr2", {
      options: { "ic-route-aggregate": "10.0.2.0/23", "ic-route-filter-adv": "10.9.0.0/16" },
    });
  expect(summarize(fixture)).toBe("blocked no-route");
});

/** Adds the router of another tenant to az2. It has the same network as lr2, and no VM. */
function addOtherTenant(fixture: DeploymentFixture): DeploymentFixture {
  const [mac, network] = ["aa:aa:aa:aa:aa:03", "169.254.100.3/24"];
  const link = (name: string, port: string) => ({
    name,
    type: "router",
    addresses: ["router"],
    options: { "router-port": port },
  });
  const binding = { logical_port: "ts1-lr3", datapath: "ts1", tunnel_key: 3 };
  for (const zone of ["az1", "az2"] as const)
    fixture.set(`${zone}.nb`, "Logical_Switch", "ts1", { ports: ["ts1-az1", "ts1-az2", "ts1-lr3"] });
  return fixture
    .add("az2.nb", "Logical_Router", { name: "lr3", ports: ["lr3-ts1", "lr3-ls3"] })
    .add(
      "az2.nb",
      "Logical_Router_Port",
      { name: "lr3-ts1", mac, networks: [network] },
      { name: "lr3-ls3", mac: "aa:aa:aa:aa:03:01", networks: ["10.0.2.1/24"] },
    )
    .add("az2.nb", "Logical_Switch", { name: "ls3", ports: ["ls3-lr3"] })
    .add("az2.nb", "Logical_Switch_Port", link("ts1-lr3", "lr3-ts1"), link("ls3-lr3", "lr3-ls3"))
    .add("az2.sb", "Port_Binding", { ...binding, type: "patch" })
    .add("az1.nb", "Logical_Switch_Port", {
      name: "ts1-lr3",
      type: "remote",
      addresses: [`${mac} ${network}`],
    })
    .add("az1.sb", "Port_Binding", { ...binding, type: "remote", chassis: "gw2" })
    .add("ic.sb", "Port_Binding", {
      logical_port: "ts1-lr3",
      transit_switch: "ts1",
      availability_zone: "az2",
      tunnel_key: 3,
      address: `${mac} ${network}`,
      gateway: "gw2",
    });
}

const route =
  (ip_prefix: string, nexthop: string, columns = {}): ChainedMutation =>
  (fixture) =>
    setRoutes(fixture, "drop", { ip_prefix, nexthop, ...columns });

const learned = (origin: string) => ({
  options: { origin },
  external_ids: { "ic-learned-route": labelToUuid("icSb", "Route", "other") },
});

const disableNetwork: ChainedMutation = (f) =>
  f.set("az2.nb", "Logical_Switch_Port", "ls2-lr2", { enabled: false });

describe.each(FILTERS)("%s rejects the route", (_, filter) => {
  test.each<[string, ChainedMutation]>([
    ["a default route to a VM", route("0.0.0.0/0", "10.0.1.10")],
    ["a local route to a missing next hop", (f) => route(NETWORK, "10.0.1.77")(secureVmPorts(f))],
    [
      "another tenant's learned route",
      (f) => route(NETWORK, "169.254.100.3", learned("connected"))(addOtherTenant(f)),
    ],
    ["a static route to another tenant", (f) => route(NETWORK, "169.254.100.3")(addOtherTenant(f))],
  ])("%s leaves the path blocked", (_name, change) => {
    expect(summarize(change(filter(createDeploymentWithVms())))).toBe("blocked no-route");
  });

  test.each<[string, string, ChainedMutation]>([
    ["a static route", "reachable", route(NETWORK, "169.254.100.2")],
    [
      "a local route to a next hop that a VM may have",
      "unknown neighbor-unknown",
      route(NETWORK, "10.0.1.77"),
    ],
    ["a static route to a missing next hop", "broken no-neighbor", route(NETWORK, "169.254.100.77")],
    [
      "a static route to a disabled network",
      "broken port-disabled",
      (f) => route(NETWORK, "169.254.100.2")(disableNetwork(f)),
    ],
    [
      "a learned summary of a disabled network",
      "broken port-disabled",
      (f) => route("10.0.0.0/16", "169.254.100.2", learned("static"))(disableNetwork(f)),
    ],
  ])("%s over the transit switch makes the path %s", (_name, expected, change) => {
    expect(summarize(change(filter(createDeploymentWithVms())))).toBe(expected);
  });
});

test("without a filter, a static route to another tenant breaks the path", () => {
  const fixture = route(NETWORK, "169.254.100.3")(addOtherTenant(createDeploymentWithVms()));
  expect(summarize(fixture)).toMatch(/^broken/);
});

test("with an ACL on the source's switch, a filtered network does not hide the broken path to another one", () => {
  const networks = ["10.8.0.0/24", "10.9.0.0/24"] as const;
  const fixture = addOtherTenant(addRoutedNetworks(createDeploymentWithVms(), networks));
  const copies = networks.map((ip_prefix, i) => ({ _uuid: `copy${i}`, ip_prefix, nexthop: "10.0.2.10" }));
  for (const network of networks) fixture.drop("az1.nb", "Logical_Router_Static_Route", network);
  setRoutes(fixture, "keep", { ip_prefix: "10.8.0.0/14", nexthop: "169.254.100.3" })
    .add("az2.nb", "Logical_Router_Static_Route", ...copies)
    .set("az2.nb", "Logical_Router", "lr3", { static_routes: copies.map(({ _uuid }) => _uuid) })
    .set("az1.nb", "NB_Global", "az1", { options: { "ic-route-denylist": networks[0] } })
    .add("az1.nb", "ACL", {
      _uuid: "acl",
      direction: "from-lport",
      priority: 1,
      action: "allow",
      match: "ip4",
    })
    .set("az1.nb", "Logical_Switch", "ls1", { acls: ["acl"] });
  expect(summarize(fixture, networks[0])).toBe("blocked no-route");
  expect(summarize(fixture, networks[1])).toMatch(/^broken/);
});
