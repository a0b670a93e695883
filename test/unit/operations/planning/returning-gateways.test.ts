/** Tests the gateways of a port after its manifest has stopped listing them. */
import { expect, test } from "vitest";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { setGatewayDrained } from "#operations/gateway/gateway-drain";
import type { ApplyManifestOptions } from "#operations/manifest/apply-manifest";
import type { Manifest } from "#operations/manifest/index";
import { applyManifest } from "#operations/manifest/index";
import type { AttachmentManifest } from "#operations/manifest/manifest";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { setRouterPort } from "#test/harness/analysis/fixture-mutations";
import { addRouter, cacheDeployments, useRuleDeployments } from "#test/harness/deployment/planned-deployment";
import { addChassis, assign, assignGroup } from "#test/unit/deployment/gateway-mutations";

const createBareDeployment = useRuleDeployments();

const RECORD = "ovn-ic-apply:gateway_chassis";
const EARLIER = { gw1: 9, gw3: 8 };
const MOVED = { gateway_chassis: { gw4: 5 } };
const DEFAULT = { gw1: 20, gw3: 19, gw4: 18 };
const EMPTY: Manifest = { version: 1, name: "red" };

const onTs1 = (port: AttachmentManifest, router = "lr1", name = "red"): Manifest => ({
  version: 1,
  name,
  zones: { az1: { routers: { [router]: { transit_switches: { ts1: port } } } } },
});

const drain = (chassis: string, isDrained = true): DatabaseEdit<"nb"> => ({
  database: "nb",
  zone: "az1",
  fill: (txn) => setGatewayDrained(txn, chassis, isDrained),
});

const demote = (name: string): DatabaseEdit<"sb"> => ({
  database: "sb",
  zone: "az1",
  fill: (txn) => {
    for (const { _uuid } of txn.find("Chassis", "name", name))
      txn.removeKey("Chassis", _uuid, "other_config", "is-interconn");
  },
});

const createWithGateways = cacheDeployments((...mutations: FixtureMutation[]) =>
  createBareDeployment(
    ...["gw3", "gw4"].map((name) => addChassis(name, "registered")),
    assign("gw1", "gw3"),
    addRouter("az1", "red"),
    ...mutations,
  ),
);

/** Creates a deployment in which lr1's port has the gateways `EARLIER`, and no owner. */
async function createDeployment(...mutations: FixtureMutation[]) {
  const deployment = await createWithGateways(...mutations);
  const getPort = (name = "lr1-ts1") => deployment.getView("az1").nbIndexes.routerPortByName.get(name);
  return {
    deployment,
    apply: (manifest: Manifest | Manifest[], more: ApplyManifestOptions = {}) =>
      deployment.run((session, options) => applyManifest(session, manifest, { ...options, ...more })),
    getRecord: (name?: string) => getPort(name)?.external_ids.get(RECORD),
    getGroup: () => deployment.getView("az1").nb.HA_Chassis_Group.follow(getPort()?.ha_chassis_group)?.name,
    /** Returns the priorities in the database, which a drain changes. */
    getGateways: (name?: string) => {
      const rows = deployment.getView("az1").nb.Gateway_Chassis.follow(getPort(name)?.gateway_chassis ?? []);
      return Object.fromEntries(rows.map((row) => [row.chassis_name, row.priority]));
    },
  };
}

test("the gateways return to those before the first change, as an ordinary move", async () => {
  const { apply, getGateways, getRecord } = await createDeployment();
  await apply(onTs1({ gateway_chassis: { gw3: 1 } }));
  await apply(onTs1(MOVED));
  expect(getRecord()).toBe("red=gw1:9,gw3:8");
  const { plan } = await apply(onTs1({}));
  expect(plan.impact).toContainEqual(expect.objectContaining({ kind: "gateway" }));
  expect([getGateways(), getRecord()]).toEqual([EARLIER, undefined]);
});

test("gateways that were listed without a change stay, even after an adoption", async () => {
  const { apply, getRecord } = await createDeployment();
  await apply(onTs1({ gateway_chassis: EARLIER }), { adopt: true });
  expect(getRecord()).toBeUndefined();
  expect((await apply(onTs1({}))).targets).toEqual([]);
});

test("a port that was created with listed gateways gets the default choice, which follows its partner", async () => {
  const { apply, getGateways, getRecord } = await createDeployment(assignAgain);
  await apply(onTs1(MOVED, "red"));
  expect(getRecord("lrp-red-ts1")).toBe("red");
  await apply(onTs1({}, "red"));
  expect(getGateways("lrp-red-ts1")).toEqual({ gw3: 20, gw1: 19, gw4: 18 });
  expect(await apply(onTs1({}, "red"))).toMatchObject({ targets: [], result: { drift: [] } });
});

/** Makes gw3 the preferred gateway of lr1's port. */
const assignAgain: FixtureMutation = (fixture) =>
  fixture.set("az1.nb", "Gateway_Chassis", "gw3", { priority: 30 });

test("the return to a default choice is no drift, and a later loss is", async () => {
  const { deployment, apply } = await createDeployment();
  for (const port of [{}, MOVED, {}]) expect((await apply(onTs1(port, "red"))).result.drift).toEqual([]);
  const loss: DatabaseEdit<"nb"> = {
    database: "nb",
    zone: "az1",
    fill: (txn) => {
      for (const { _uuid, gateway_chassis } of txn.find("Logical_Router_Port", "name", "lrp-red-ts1"))
        txn.mutate("Logical_Router_Port", _uuid, "gateway_chassis", "delete", gateway_chassis.slice(0, 1));
    },
  };
  await deployment.edit(loss);
  expect((await apply(onTs1({}, "red"))).result.drift).toMatchObject([{ kind: "lost-gateway" }]);
});

test.each([
  [["gw1"], { gw3: 8 }],
  [["gw1", "gw3"], { gw4: 20 }],
])("without the former gateways %j, the port gets %j", async (names, expected) => {
  const { deployment, apply, getGateways } = await createDeployment();
  await apply(onTs1(MOVED));
  await deployment.edit(...names.map(demote));
  await apply(onTs1({}));
  expect(getGateways()).toEqual(expected);
});

test.each([0, 1, 2])("a drain that starts after %i changes lasts until the undrain", async (start) => {
  const { deployment, apply, getGateways } = await createDeployment();
  for (const [i, port] of [MOVED, {}, {}].entries()) {
    if (i === start) await deployment.edit(drain("gw1"));
    await apply(onTs1(port));
  }
  expect(getGateways()).toEqual({ gw1: 0, gw3: 8 });
  await deployment.edit(drain("gw1", false));
  expect(getGateways()).toEqual(EARLIER);
});

test("a drain that ends before the return leaves no trace", async () => {
  const { deployment, apply, getGateways } = await createDeployment();
  await deployment.edit(drain("gw1"));
  await apply(onTs1(MOVED));
  await deployment.edit(drain("gw1", false));
  await apply(onTs1({}));
  expect(getGateways()).toEqual(EARLIER);
});

test.each([false, true])(
  "a port returns to its HA chassis group, unless that is deleted (%s)",
  async (isDeleted) => {
    const { deployment, apply, getGateways, getGroup } = await createDeployment(assignGroup);
    await apply(onTs1(MOVED));
    expect(getGroup()).toBeUndefined();
    const fill: DatabaseEdit<"nb">["fill"] = (txn) => {
      for (const { _uuid } of [...txn.rows("HA_Chassis_Group")]) txn.delete("HA_Chassis_Group", _uuid);
    };
    if (isDeleted) await deployment.edit({ database: "nb", zone: "az1", fill });
    await apply(onTs1({}));
    expect([getGateways(), getGroup()]).toEqual([EARLIER, isDeleted ? undefined : "group1"]);
  },
);

test("a port does not return to a group that has lost all its gateways", async () => {
  const { deployment, apply, getGateways, getGroup } = await createDeployment(assignGroup);
  await apply(onTs1(MOVED));
  await deployment.edit(...Object.keys(EARLIER).map(demote));
  await apply(onTs1({}));
  expect([getGateways(), getGroup()]).toEqual([{ gw4: 20 }, undefined]);
});

test("only the manifest that has changed the members of a group restores them", async () => {
  const { apply } = await createDeployment(assignGroup);
  await apply({ ...EMPTY, zones: { az1: { ha_chassis_groups: { group1: { gw4: 5 } } } } });
  expect((await apply({ version: 1, name: "blue" })).targets).toEqual([]);
  expect((await apply(EMPTY)).targets).toEqual(["az1.nb"]);
});

test.each<[string, Manifest, ApplyManifestOptions]>([
  ["omits it", EMPTY, {}],
  ["is deleted", EMPTY, { delete: true }],
  ["is pruned in its zone", EMPTY, { prune: true, zones: ["az1"] }],
])("a port without an owner gets its gateways back if the manifest %s", async (_, manifest, options) => {
  const { deployment, apply, getGateways } = await createDeployment();
  await apply(onTs1(MOVED));
  await deployment.edit(drain("gw1"));
  await apply(manifest, options);
  expect(getGateways()).toEqual({ gw1: 0, gw3: 8 });
});

test("an owned port that the manifest omits keeps its gateways until it is pruned", async () => {
  const { apply } = await createDeployment();
  await apply(onTs1(MOVED), { adopt: true });
  expect((await apply(EMPTY)).targets).toEqual([]);
});

test("the return waits for a run that selects the zone and can read it", async () => {
  const { deployment, apply, getGateways } = await createDeployment();
  await apply(onTs1(MOVED));
  expect((await apply(EMPTY, { zones: ["az2"] })).targets).toEqual([]);
  deployment.unreachable = ["az1.sb"];
  expect((await apply(EMPTY)).targets).toEqual([]);
  deployment.unreachable = [];
  await apply(EMPTY);
  expect(getGateways()).toEqual(EARLIER);
});

test("another manifest neither changes nor returns the gateways, until it adopts the port", async () => {
  const { apply, getRecord } = await createDeployment();
  await apply(onTs1(MOVED));
  const blue = (port: AttachmentManifest) => onTs1(port, "lr1", "blue");
  await expect(apply(blue({ gateway_chassis: EARLIER }))).rejects.toMatchObject({
    code: "failed-precondition",
  });
  for (const port of [{}, MOVED]) expect((await apply(blue(port))).targets).toEqual([]);
  await apply(blue(MOVED), { adopt: true });
  expect(getRecord()).toBe("blue=gw1:9,gw3:8");
  expect((await apply(EMPTY, { prune: true })).targets).toEqual([]);
});

test("an invalid record gives the default choice, in which the port's own load does not count", async () => {
  const external_ids = { [RECORD]: "red=%zz:1,gw3:99999,gw4,@%" };
  const { apply, getGateways } = await createDeployment(setRouterPort(1, "lr1-ts1", { external_ids }));
  await apply(onTs1({}));
  expect(getGateways()).toEqual(DEFAULT);
});
