/** Tests the gateways that `attach` and `apply` choose for several ports of one zone on one transit switch. */
import { expect, test } from "vitest";
import { attachRouter } from "#operations/attach/attach-router";
import { setGatewayDrained } from "#operations/gateway/gateway-drain";
import type { Manifest } from "#operations/manifest/index";
import { applyManifest } from "#operations/manifest/index";
import type { AttachmentManifest } from "#operations/manifest/manifest";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { addRouter, useRuleDeployments } from "#test/harness/deployment/planned-deployment";

const createBareDeployment = useRuleDeployments();

const addGateway: FixtureMutation = (fixture) => {
  fixture.add("az1.sb", "Encap", { _uuid: "gw1b", type: "geneve", ip: "192.0.2.11", chassis_name: "gw1b" });
  fixture.add("az1.sb", "Chassis", {
    name: "gw1b",
    encaps: ["gw1b"],
    other_config: { "is-interconn": "true" },
  });
};

const FILTERED = { options: { "ic-route-filter-learn": "10.99.0.0/24" } };
const FIRST = { gw1: 20, gw1b: 19 };
const SECOND = { gw1: 19, gw1b: 20 };

const tenant = (router: string, spec: AttachmentManifest = {}): Manifest => ({
  version: 1,
  name: router,
  zones: { az1: { routers: { [router]: { transit_switches: { hub: spec } } } } },
});
const HUB: Manifest = { version: 1, name: "service", transit_switches: { hub: { shared: true } } };
const service = (spec: AttachmentManifest = {}): Manifest => ({ ...HUB, ...tenant("service", spec) });

async function createDeployment(...mutations: FixtureMutation[]) {
  const routers = ["service", "blue", "green", "red"].map((name) => addRouter("az1", name));
  const deployment = await createBareDeployment(addGateway, ...routers, ...mutations);
  return {
    deployment,
    apply: (...manifests: Manifest[]) =>
      deployment.run((session, options) => applyManifest(session, manifests, options)),
    attach: (router: string) =>
      deployment.run((session, options) =>
        attachRouter(session, { zone: "az1", router, transit: "hub" }, options),
      ),
    getGateways: (router: string) =>
      [deployment.getAttachment("az1", router, "hub")].flat()[0]?.gateway_chassis,
  };
}

test.each([
  ["first", [service(), tenant("red", FILTERED), tenant("blue", FILTERED)]],
  ["last", [tenant("red", FILTERED), tenant("blue", FILTERED), service()]],
])("new tenants get the order of a new service that is listed %s", async (_, manifests) => {
  const { apply, getGateways } = await createDeployment();
  await apply(...manifests);
  expect([FIRST, SECOND]).toContainEqual(getGateways("service"));
  for (const router of ["red", "blue"]) expect(getGateways(router)).toEqual(getGateways("service"));
});

test.each([FIRST, SECOND])("a single new tenant follows a new service that lists %j", async (order) => {
  const { apply, getGateways } = await createDeployment();
  await apply(service({ gateway_chassis: order }), tenant("red", FILTERED));
  expect(getGateways("red")).toEqual(order);
});

test("tenants that filters keep apart rotate, and a later service follows the first by name", async () => {
  const { apply, getGateways } = await createDeployment();
  await apply(HUB, tenant("red", FILTERED), tenant("blue", FILTERED));
  expect(getGateways("red")).not.toEqual(getGateways("blue"));
  await apply(tenant("green", FILTERED), service());
  for (const router of ["service", "green"]) expect(getGateways(router)).toEqual(getGateways("blue"));
});

test("a new port prefers the less used gateway, whichever existing ports the request lists", async () => {
  const { apply, getGateways } = await createDeployment();
  const existing = [HUB, tenant("red", FILTERED)];
  await apply(...existing);
  await apply(...existing, tenant("blue", FILTERED));
  expect(["red", "blue"].map(getGateways)).toEqual([FIRST, SECOND]);
});

test("a port that returns to its earlier gateways does not shift the order of a new port", async () => {
  const { apply, getGateways } = await createDeployment();
  await apply(HUB, tenant("red", FILTERED));
  await apply(HUB, tenant("red", { ...FILTERED, gateway_chassis: { gw1: 7, gw1b: 5 } }));
  await apply(HUB, tenant("red", FILTERED), tenant("blue", FILTERED));
  expect(["red", "blue"].map(getGateways)).toEqual([FIRST, SECOND]);
});

test("attach prefers the configured order of the service during a drain", async () => {
  const { deployment, apply, attach, getGateways } = await createDeployment();
  await apply(service({ gateway_chassis: { gw1: 7, gw1b: 5 } }), tenant("blue", { gateway_chassis: SECOND }));
  await deployment.edit({ database: "nb", zone: "az1", fill: (txn) => setGatewayDrained(txn, "gw1", true) });
  await attach("red");
  expect(getGateways("red")).toEqual(FIRST);
  const rows = deployment.getView("az1").nb.Gateway_Chassis;
  const [drained = 0, standby = 0] = ["gw1", "gw1b"].map(
    (chassis) => [...rows].find(({ name }) => name === `lrp-red-hub-${chassis}`)?.priority,
  );
  expect(drained).toBeLessThan(standby);
});

test("a port on a private switch keeps the standby that its partner lacks", async () => {
  const { apply, attach, getGateways } = await createDeployment();
  await apply({ ...tenant("blue", { gateway_chassis: { gw1: 1 } }), transit_switches: { hub: null } });
  await attach("red");
  expect(getGateways("red")).toEqual(FIRST);
});

test.each([
  ["gw1", FIRST],
  ["gw1b", SECOND],
])("a new port prefers %s if its partner is a gateway router there", async (chassis, expected) => {
  const { attach, getGateways, apply } = await createDeployment(
    addRouter("az1", "edge", { options: { chassis } }),
  );
  await apply({ ...tenant("edge"), transit_switches: { hub: null } });
  await attach("red");
  expect(getGateways("red")).toEqual(expected);
});
