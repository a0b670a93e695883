import { expect, test } from "vitest";
import { attachRouter } from "#operations/attach/attach-router";
import type { Manifest } from "#operations/manifest/index";
import { applyManifest } from "#operations/manifest/index";
import { addRouter, createMemoryDeployment } from "#test/harness/deployment/planned-deployment";
import { addChassis } from "#test/unit/deployment/gateway-mutations";

test("a router that no zone has is unknown", async () => {
  const session = await (await createMemoryDeployment()).openSession();
  await expect(
    attachRouter(session, { router: "red", transit: "ts1" }, { dryRun: true }),
  ).rejects.toMatchObject({
    code: "unknown-router",
  });
});

test.each([
  { gw1: 20, gw3: 19 },
  { gw1: 19, gw3: 20 },
])("a new port copies the order %j from a partner that it may only answer", async (gateway_chassis) => {
  const deployment = await createMemoryDeployment(
    addChassis("gw3", "registered"),
    addRouter("az1", "red"),
    addRouter("az1", "blue"),
  );
  const manifest: Manifest = {
    version: 1,
    name: "red",
    transit_switches: { ts2: { assertions: [{ from: "az1/red", to: "az1/blue", expect: "unreachable" }] } },
    zones: {
      az1: {
        routers: {
          blue: { transit_switches: { ts2: { gateway_chassis } } },
          red: { transit_switches: { ts2: null } },
        },
      },
    },
  };
  await deployment.run((session, options) => applyManifest(session, manifest, options));
  expect(deployment.getAttachment("az1", "red", "ts2")).toMatchObject({ gateway_chassis });
});

test("a router gets an address on a transit router, unless the caller gives one", async () => {
  const deployment = await createMemoryDeployment(
    addRouter("az1", "red"),
    addRouter("az1", "blue"),
    (fixture) => fixture.add("ic.nb", "Transit_Router", { name: "tr1" }),
  );
  const attach = async (router: string, addresses?: string[]) => {
    const spec = { zone: "az1", router, transit: "tr1", routerPort: router, addresses };
    await deployment.run((session, options) => attachRouter(session, spec, options));
    return deployment.getView("az1").nbIndexes.routerPortByName.get(router)?.networks;
  };
  expect(await attach("red")).toHaveLength(1);
  expect(await attach("blue", ["10.9.0.1/30"])).toEqual(["10.9.0.1/30"]);
});
