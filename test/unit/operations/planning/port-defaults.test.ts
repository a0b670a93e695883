/** Tests the network and the `gateway_mtu` that `attach` and `apply` give to a new port. */
import { expect, test } from "vitest";
import { attachRouter } from "#operations/attach/attach-router";
import type { KeyValues, Manifest } from "#operations/manifest/index";
import { applyManifest } from "#operations/manifest/index";
import type { AttachmentManifest } from "#operations/manifest/manifest";
import type { ChangeOptions, ChangeResult, ChangeSession } from "#operations/pipeline/index";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { setRouterPort } from "#test/harness/analysis/fixture-mutations";
import type { PlannedDeployment } from "#test/harness/deployment/planned-deployment";
import {
  addRouter,
  addTransitSwitch,
  cacheDeployments,
  useRuleDeployments,
} from "#test/harness/deployment/planned-deployment";
import { addDetachedRouter } from "./attach-fixtures.ts";

const createBareDeployment = useRuleDeployments();

const createDeployment = cacheDeployments((...mutations: FixtureMutation[]) =>
  createBareDeployment(
    addRouter("az1", "red"),
    addRouter("az1", "blue"),
    addTransitSwitch("ts2"),
    ...mutations,
  ),
);

type Operation = (session: ChangeSession, options: ChangeOptions) => Promise<ChangeResult>;

const tenant = (router: string, transit: string, port: AttachmentManifest = {}): Manifest => ({
  version: 1,
  name: router,
  zones: { az1: { routers: { [router]: { transit_switches: { [transit]: port } } } } },
});
const apply =
  (...manifests: Manifest[]): Operation =>
  (session, options) =>
    applyManifest(session, manifests, options);
const attach =
  (transit: string): Operation =>
  (session, options) =>
    attachRouter(session, { zone: "az1", router: "red", transit }, options);
const getPort = (deployment: PlannedDeployment, name: string) =>
  deployment.getView("az1").nbIndexes.routerPortByName.get(name);

test("the switches of one plan get distinct networks, and leave out those that it lists later", async () => {
  const deployment = await createDeployment(
    addRouter("az1", "green"),
    ...["ts3", "ts4"].map((name) => addTransitSwitch(name)),
  );
  const listed = tenant("green", "ts4", { networks: ["169.254.101.1/24"] });
  await deployment.run(apply(tenant("red", "ts2"), tenant("blue", "ts3"), listed));
  expect(["lrp-red-ts2", "lrp-blue-ts3"].flatMap((name) => getPort(deployment, name)?.networks)).toEqual([
    "169.254.102.1/24",
    "169.254.103.1/24",
  ]);
});

test("if all networks are in use, a switch shares the least used one", async () => {
  const deployment = await createDeployment(addDetachedRouter("169.254.0.1/16"));
  await deployment.run(attach("ts2"));
  expect(getPort(deployment, "lrp-red-ts2")?.networks).toEqual(["169.254.101.1/24"]);
});

const setMtus = (...values: (string | null)[]) =>
  ([1, 2] as const).map((n) =>
    setRouterPort(n, `lr${n}-ts1`, { options: values[n - 1] ? { gateway_mtu: values[n - 1] } : {} }),
  );
const getMtu = (deployment: PlannedDeployment) =>
  getPort(deployment, "lrp-red-ts1")?.options.get("gateway_mtu");

test.each([
  [["1442", "1442"], "1442"],
  [["1442", "1400"], undefined],
  [["1442", null], undefined],
])("next to ports with the MTUs %j, a new port gets %s", async (values, expected) => {
  for (const operation of [attach("ts1"), apply(tenant("red", "ts1"))]) {
    const deployment = await createDeployment(...setMtus(...values));
    await deployment.run(operation);
    expect(getMtu(deployment)).toBe(expected);
    expect((await deployment.run(operation)).targets).toEqual([]);
  }
});

test.each<[KeyValues, string | undefined]>([
  [{ gateway_mtu: null }, undefined],
  [{ gateway_mtu: 1300 }, "1300"],
])("the options %j take precedence, and their removal copies nothing", async (options, expected) => {
  const deployment = await createDeployment(...setMtus("1442", "1442"));
  await deployment.run(apply(tenant("red", "ts1", { options })));
  expect(getMtu(deployment)).toBe(expected);
  await deployment.run(apply(tenant("red", "ts1")));
  expect(getMtu(deployment)).toBeUndefined();
});

test("a new port copies the value that the same change gives to the others", async () => {
  const deployment = await createDeployment(...setMtus("1442", "1400"));
  await deployment.run(apply(tenant("red", "ts1"), tenant("lr1", "ts1", { options: { gateway_mtu: 1400 } })));
  expect(getMtu(deployment)).toBe("1400");
});
