// Tests that the search and `route explain` do not rank the networks of tenants that share only a hub.
import { expect, test } from "vitest";
import { explainRouteInTenants } from "#analysis/explain/index";
import { diagnoseDeployment } from "#analysis/status/diagnose-deployment";
import { buildTopology } from "#analysis/topology/index";
import { buildHubFixture, convergeFixture } from "#test/unit/analysis/reachability/hub-fixture";
import { TopologySearch } from "#web/model/search";
import { TopologyIndex } from "#web/model/topology-index";

const transitOptions = { "ic-route-filter-learn": "10.99.0.0/24" };
const fixture = buildHubFixture({
  1: [{ networks: ["10.11.0.1/24"], transitOptions }],
  2: [{ networks: ["10.11.0.1/16"], transitOptions }, { networks: ["10.99.0.1/24"] }],
}).set("ic.nb", "Transit_Switch", "ts1", { external_ids: { "ovn-ic-shared": "true" } });
const deployment = (await convergeFixture(fixture)).getState();

test.each([
  ["10.11.0.10", ["10.11.0.0/16", "10.11.0.0/24"]],
  ["az2/10.11.0.10", ["10.11.0.0/16"]],
])("the search for %s finds %j", (query, expected) => {
  const index = new TopologyIndex(buildTopology(deployment, diagnoseDeployment(deployment)));
  expect(
    new TopologySearch(index)
      .find(query)
      .map(({ name }) => name)
      .sort(),
  ).toEqual(expected);
});

test.each([
  [null, ["10.11.0.0/16", "10.11.0.0/24"]],
  [{ zone: "az2", router: "r2-1" }, ["10.11.0.0/16"]],
])("the explanation of an address from %j covers %j", (from, expected) => {
  const matches = explainRouteInTenants(deployment, { text: "10.11.0.10", from, to: null });
  expect(matches.map(({ prefix }) => prefix).sort()).toEqual(expected);
});
