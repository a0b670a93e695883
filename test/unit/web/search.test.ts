import { expect, test } from "vitest";
import { diagnoseDeployment } from "#analysis/status/diagnose-deployment";
import { buildTopology } from "#analysis/topology/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import { TopologySearch } from "#web/model/search";
import { TopologyIndex } from "#web/model/topology-index";
import { listTraceCommands } from "#web/model/trace-commands";
import { buildHubFixture, convergeFixture } from "../analysis/reachability/hub-fixture.ts";
import { createDeploymentWithVms } from "../analysis/trace/fixtures.ts";

test("the Neutron name of a router finds the router, and is shown beside its name in NB", () => {
  const deployment = new DeploymentState(createDeploymentWithVms().dumps);
  const topology = buildTopology(deployment, diagnoseDeployment(deployment));
  const transits = topology.transits.map((transit) => ({
    ...transit,
    ports: transit.ports.map((port) => ({ ...port, neutronName: `web-${port.zone}` })),
  }));
  expect(new TopologySearch(new TopologyIndex({ ...topology, transits })).find("web-az1")).toMatchObject([
    { name: "lr1 (web-az1)", target: { view: "router", zone: "az1", router: "lr1" } },
  ]);
});

/** Both routers are on one physical network. The router of az1 advertises only 10.1.0.0/16. */
async function createSearch(): Promise<TopologySearch> {
  const fixture = buildHubFixture({
    1: [
      {
        networks: ["10.1.0.1/24", "10.1.1.1/24"],
        hasUplink: true,
        transitOptions: { "ic-route-filter-adv": "10.1.0.0/16" },
        static_routes: [{ ip_prefix: "172.16.0.0/20", nexthop: "10.1.0.10" }],
        nat: [{ type: "dnat_and_snat", external_ip: "192.0.2.77", logical_ip: "10.1.0.10" }],
        load_balancer: [
          { name: "web", protocol: "tcp", vips: { "10.1.9.9:443": "10.1.0.10:8443" } },
          { name: "dns", protocol: "udp", vips: { "10.1.9.9:53": "10.1.0.10:53" } },
        ],
      },
    ],
    2: [{ networks: ["10.2.0.1/24"], hasUplink: true }],
  });
  const deployment = (await convergeFixture(fixture)).getState();
  return new TopologySearch(new TopologyIndex(buildTopology(deployment, diagnoseDeployment(deployment))));
}

test.each([
  ["an address in a filtered route", "172.16.3.4", ["172.16.0.0/20"]],
  ["a floating IP", "192.0.2.77", ["192.0.2.77/32"]],
  ["a prefix", "10.1.0.0/16", ["10.1.0.0/24", "10.1.1.0/24", "10.1.9.9/32"]],
  ["a prefix in a zone", "az2/10.0.0.0/8", ["10.2.0.0/24"]],
])("the search for %s finds its networks", async (_, query, expected) => {
  const names = (await createSearch()).find(query).flatMap(({ network }) => network?.prefix ?? []);
  expect(names.sort()).toEqual(expected);
});

test("a VIP has a trace command for each protocol and port", async () => {
  const commands = (await createSearch())
    .find("10.1.9.9")
    .flatMap(({ network }) => (network ? listTraceCommands(["SOURCE", "TARGET"], network, undefined) : []));
  expect(commands.map(({ argv }) => argv.join(" ")).sort()).toEqual([
    "SOURCE 10.1.9.9 --tcp=443",
    "SOURCE 10.1.9.9 --udp=53",
  ]);
});
