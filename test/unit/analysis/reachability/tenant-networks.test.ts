// The networks of each tenant, and the longest match for an address among them.
import { expect, test } from "vitest";
import { explainRouteInTenants } from "#analysis/explain/index";
import { listTenantNetworks } from "#analysis/reachability/index";
import { diagnoseDeployment } from "#analysis/status/diagnose-deployment";
import { buildTopology } from "#analysis/topology/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import { TopologySearch } from "#web/model/search";
import { TopologyIndex } from "#web/model/topology-index";
import { buildTenantFixture } from "../doctor/tenant-fixture.ts";
import type { HubRouter } from "./hub-fixture.ts";
import { buildHubFixture, convergeFixture } from "./hub-fixture.ts";

const createRouter = (
  tag: string,
  networks: readonly string[],
  more: Partial<HubRouter> = {},
): HubRouter => ({
  networks,
  transitOptions: { "ic-route-tag": tag, "ic-route-learn-tag-rules": `allow:${tag}` },
  ...more,
});

/** The tenants red and blue share ts1, and have nested networks in az2. Green has no router in az1. */
async function buildDeployment(): Promise<DeploymentState> {
  const routes = [
    { ip_prefix: "0.0.0.0/0", nexthop: "192.0.2.254" },
    { ip_prefix: "10.0.0.0/8", nexthop: "10.22.5.1" },
  ];
  const fixture = buildHubFixture({
    1: [createRouter("red", ["10.1.0.1/24"]), createRouter("blue", ["10.1.0.1/24"])],
    2: [
      createRouter("red", ["10.22.5.1/24", "10.22.4.1/23"], { hasUplink: true, static_routes: routes }),
      createRouter("blue", ["10.22.0.1/16"]),
      createRouter("green", ["10.33.0.1/24"]),
    ],
  });
  return (await convergeFixture(fixture)).getState();
}

test.each([
  ["10.22.5.7", ["10.22.0.0/16 ts1/blue reachable", "10.22.5.0/24 ts1/red reachable"]],
  ["10.22.4.7", ["10.22.0.0/16 ts1/blue reachable", "10.22.4.0/23 ts1/red reachable"]],
  ["10.33.0.7", ["10.33.0.0/24 ts1/green "]],
  ["10.9.9.9", []],
  ["198.51.100.1", []],
])(
  "the search for %s among tenants by tag finds %j, and no summary or default route",
  async (text, expected) => {
    const deployment = await buildDeployment();
    const search = new TopologySearch(
      new TopologyIndex(buildTopology(deployment, diagnoseDeployment(deployment))),
    );
    const found = search
      .find(text)
      .map(({ name, network, health }) => `${name} ${network?.tenants} ${[...(health?.paths.keys() ?? [])]}`);
    expect(found).toEqual(expected);
  },
);

test.each([
  ["10.22.5.7", null, ["10.22.0.0/16", "10.22.5.0/24"]],
  ["10.22.5.7", { zone: "az1", router: "r1-2" }, ["10.22.0.0/16"]],
  ["10.1.0.7", null, ["10.1.0.0/24"]],
  ["198.51.100.1", null, ["0.0.0.0/0"]],
])("the explanation of %s, to %j, covers %j", async (text, to, expected) => {
  const matches = explainRouteInTenants(await buildDeployment(), { text, from: null, to });
  expect(matches.map(({ prefix }) => prefix)).toEqual(expected);
});

test("the networks of a zone that was not read belong to the tenants that advertise them", () => {
  const { dumps } = buildTenantFixture(2);
  const networks = listTenantNetworks(new DeploymentState({ ...dumps, zones: dumps.zones.slice(0, 1) }));
  expect(networks.filter(({ zone }) => zone === "az2")).toMatchObject(
    ["ts1", "ts2"].map((name) => ({ router: null, prefix: "10.0.2.0/24", tenants: [name] })),
  );
});
