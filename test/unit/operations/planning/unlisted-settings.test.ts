// Tests the values to which a port returns when its manifest no longer lists a setting.
import { expect, test } from "vitest";
import type { Manifest } from "#operations/manifest/index";
import { applyManifest } from "#operations/manifest/index";
import type { AttachmentManifest } from "#operations/manifest/manifest";
import { addIc } from "#test/harness/analysis/fixture-mutations";
import type { PlannedDeployment } from "#test/harness/deployment/planned-deployment";
import { addRouter, createMemoryDeployment } from "#test/harness/deployment/planned-deployment";
import { addChassis, assign, assignGroup } from "#test/unit/deployment/gateway-mutations";

const apply = (deployment: PlannedDeployment, content: Partial<Manifest>) =>
  deployment.run((session, options) =>
    applyManifest(session, { version: 1, name: "red", ...content }, options),
  );

/** Lists a gateway for the router's port on ts1, and then omits it. */
async function listAndOmitGateway(deployment: PlannedDeployment, router: string) {
  const ports: AttachmentManifest[] = [{ gateway_chassis: { gw1: 5 } }, {}];
  for (const ts1 of ports)
    await apply(deployment, { zones: { az1: { routers: { [router]: { transit_switches: { ts1 } } } } } });
  return deployment.getAttachment("az1", router, "ts1");
}

test("a port returns to its HA chassis group", async () => {
  const deployment = await createMemoryDeployment(addChassis("gw3", "registered"), assignGroup);
  expect(await listAndOmitGateway(deployment, "lr1")).toMatchObject({ ha_chassis_group: "group1" });
});

test.each([
  ["gw1", "gw3"],
  ["gw3", "gw1"],
])("a port without earlier gateways gets the order of its partner: %s, %s", async (first, second) => {
  const deployment = await createMemoryDeployment(
    addChassis("gw3", "registered"),
    assign(first, second),
    addRouter("az1", "red"),
  );
  expect(await listAndOmitGateway(deployment, "red")).toMatchObject({
    gateway_chassis: { [first]: 20, [second]: 19 },
  });
});

test("a port that IC-NB declares returns to its chassis, and keeps its addresses", async () => {
  const deployment = await createMemoryDeployment(
    addIc("ic.nb", "Transit_Switch_Port", { name: "vm", chassis: "gw1" }),
    (fixture) => fixture.set("ic.nb", "Transit_Switch", "ts1", { ports: ["vm"] }),
  );
  const addresses = ["0a:00:00:00:00:09 169.254.100.9"];
  for (const vm of [{ chassis: "gw2", addresses }, {}])
    await apply(deployment, { transit_switches: { ts1: { ports: { vm } } } });
  expect([...deployment.state.ic.icNb.Transit_Switch_Port]).toMatchObject([{ chassis: "gw1", addresses }]);
});
