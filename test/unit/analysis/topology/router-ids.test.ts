// Tests the paths of routers that have the same name in one zone.
import { expect, test } from "vitest";
import { diagnoseDeployment } from "#analysis/status/diagnose-deployment";
import { buildTopology } from "#analysis/topology/index";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import { buildHubFixture, convergeFixture } from "../reachability/hub-fixture.ts";

test("the networks of two routers with one name on one transit switch identify the routers", async () => {
  const fixture = buildHubFixture({
    1: [{ networks: ["10.1.0.1/24"] }],
    2: [{ networks: ["10.2.1.1/24"] }, { networks: ["10.2.2.1/24"] }],
  });
  for (const router of ["r2-1", "r2-2"])
    fixture.set("az2.nb", "Logical_Router", router, { _uuid: router, name: "twin" });
  const deployment = (await convergeFixture(fixture)).getState();
  const { destinations } = buildTopology(deployment, diagnoseDeployment(deployment));
  expect(destinations.filter(({ zone }) => zone === "az2")).toMatchObject(
    [1, 2].map((i) => ({
      prefixes: [`10.2.${i}.0/24`],
      routerId: labelToUuid("nb", "Logical_Router", `r2-${i}`),
    })),
  );
});
