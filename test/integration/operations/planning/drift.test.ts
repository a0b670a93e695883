// These scenarios take several plans. The other cases are in test/unit/operations/planning.
import { expect, test } from "vitest";
import type { Assertion } from "#core/model/transit/assertions";
import { attachRouter } from "#operations/attach/attach-router";
import { detachRouter } from "#operations/attach/detach-router";
import type { Manifest } from "#operations/manifest/index";
import { applyManifest, exportManifest } from "#operations/manifest/index";
import type { AttachmentManifest, ZoneManifest } from "#operations/manifest/manifest";
import { forgetRoutes, setRouterPort, setSwitchPort } from "#test/harness/analysis/fixture-mutations";
import { addRouter, deleteRouter, usePlannedDeployments } from "#test/harness/deployment/planned-deployment";
import {
  addNetworks,
  asserting,
  attach,
  BLUE,
  BLUE_MANIFEST,
  createTenant,
  DIRECTORY,
  editAz1,
  FILTER,
  listDrift,
  MISSING,
  NEW_TENANT,
  ONLY_AZ1,
  OWNED,
  ownedBy,
  prune,
  REACH,
  SHARED,
  store,
  VIOLATED,
  withPort,
} from "#test/unit/operations/planning/drift-fixtures";

const createDeployment = usePlannedDeployments();

test.each(["red", "web"])("the suggested command detaches %s from a transit router", async (router) => {
  const deployment = await createDeployment(addRouter("az1", "red"), (fixture) =>
    fixture
      .add("ic.nb", "Transit_Router", { name: "tr1", ...ownedBy("red") })
      .add("az1.nb", "Logical_Switch", { name: "web" }),
  );
  const link = { zone: "az1", router, transit: "tr1" };
  const addresses = router === "web" ? ["10.9.0.1/24"] : undefined;
  await deployment.run((session, options) => attachRouter(session, { ...link, addresses }, options));
  const manifest: Manifest = { version: 1, name: "red", transit_routers: { tr1: null } };
  const { result } = await deployment.run((session, options) => applyManifest(session, manifest, options));
  const { argv } = (result.drift[0]?.hints?.[0] ?? {}) as { argv: string[] };
  expect(argv.slice(0, -1)).toEqual(["ovn-icctl", "detach", `az1/${router}`, "tr1", "--router-port"]);
  await deployment.run((session, options) =>
    detachRouter(session, { ...link, routerPort: argv.at(-1) }, options),
  );
  expect(await listDrift(deployment, manifest)).toEqual([]);
});
const LOST = ["lost-gateway az1 lrp-red-ts2"];

test("listing the gateways replaces the recorded choice", async () => {
  const deployment = await createTenant(createDeployment);
  expect(await listDrift(deployment, NEW_TENANT())).toEqual(LOST);
  expect(await listDrift(deployment, NEW_TENANT({ gateway_chassis: { gw1: 20 } }))).toEqual([]);
  expect(await listDrift(deployment, NEW_TENANT())).toEqual([]);
});

test("an HA chassis group without the lost gateway replaces the recorded choice too", async () => {
  const deployment = await createTenant(createDeployment);
  const { zones, ...rest } = NEW_TENANT({ ha_chassis_group: "group" });
  const az1 = { ...zones?.["az1"], ha_chassis_groups: { group: { gw1: 20 } } };
  expect(await listDrift(deployment, { ...rest, zones: { az1 } })).toEqual([]);
  expect(await listDrift(deployment, NEW_TENANT())).toEqual([]);
});

test("a port that is transferred to another manifest keeps its filter when the first one is pruned", async () => {
  const external_ids = { "ovn-ic-apply:options:ic-route-filter-learn": "old" };
  const deployment = await createDeployment(setRouterPort(1, "lr1-ts1", { options: FILTER, external_ids }));
  await listDrift(deployment, withPort({ options: FILTER }), { adopt: true });
  await listDrift(deployment, { version: 1, name: "old" }, { prune: true });
  expect(deployment.getAttachment("az1", "lr1", "ts1")).toMatchObject({ options: FILTER });
});

test("the link of a listed router to a transit router is drift until an export lists it", async () => {
  const deployment = await createDeployment(addRouter("az1", "red"), (fixture) =>
    fixture.add("ic.nb", "Transit_Router", { name: "tr1" }),
  );
  await deployment.run((session, options) =>
    attachRouter(session, { zone: "az1", router: "red", transit: "tr1" }, options),
  );
  const manifest: Manifest = { version: 1, zones: { az1: { routers: { red: null } } } };
  expect(await listDrift(deployment, manifest, DIRECTORY)).toEqual(["unlisted-port null trp-tr1-az1-red"]);
  const { transit_routers = {} } = exportManifest(deployment.state);
  expect(await listDrift(deployment, { ...manifest, transit_routers }, DIRECTORY)).toEqual([]);
});

test("a plan does not count as the repair of an assertion that waits for a controller", async () => {
  const deployment = (await createDeployment()).reset(OWNED, addNetworks, store(REACH), forgetRoutes);
  const other: Manifest = { version: 1, transit_switches: { ts2: null } };
  expect(await listDrift(deployment, [asserting([REACH]), other], DIRECTORY)).toEqual(VIOLATED);
});
const LINK: Assertion = { from: "az1/red", to: "az1/lr1", expect: "unreachable" };
const addRed = editAz1((txn) => void txn.insert("Logical_Router", { name: "red" }));

test.each<[string, AttachmentManifest | null]>([
  ["default names", null],
  ["listed names", { router_port: "a", switch_port: "b" }],
])("a deleted router with %s keeps its rows until it returns or leaves the manifest", async (_, port) => {
  const deployment = await createDeployment(addRouter("az1", "red"));
  const manifest = { ...NEW_TENANT(port), transit_switches: { ts2: { assertions: [LINK] } } };
  const describe = () => [deployment.getAttachment("az1", "red", "ts2"), deployment.getReservations("ts2")];
  await prune(deployment, manifest);
  const attached = describe();
  await deployment.edit(deleteRouter("red"));
  expect(await prune(deployment, manifest)).toMatchObject({ targets: [], result: { drift: MISSING } });
  expect(await prune(deployment, [manifest, withPort({ options: { "ic-route-tag": "x" } })])).toMatchObject({
    targets: expect.arrayContaining(["az1.nb"]),
    errors: [],
    result: { drift: MISSING },
  });
  const all = [manifest, withPort({ options: { "ic-route-tag": "x" } })];
  await expect(listDrift(deployment, manifest)).rejects.toMatchObject({ code: "unknown-router" });

  await deployment.edit(addRed);
  expect(await prune(deployment, all)).toMatchObject({ targets: ["az1.nb"], errors: [] });
  expect(describe()).toEqual(attached);

  await deployment.edit(deleteRouter("red"));
  const removed: Manifest = { version: 1, name: "new", transit_switches: { ts2: null } };
  expect(await prune(deployment, [removed, ...all.slice(1)])).toMatchObject({
    errors: [],
    result: { drift: [] },
  });
  expect(deployment.getReservations("ts2")).toEqual({});
  expect(deployment.listNames("az1", "Logical_Switch_Port")).not.toContain(
    port?.switch_port ?? "lsp-ts2-az1-red",
  );
});

test("an emptied manifest offboards a tenant of a hub, and its revert onboards it again", async () => {
  const deployment = await createDeployment(OWNED, BLUE, addNetworks);
  const hub: Manifest = { ...ONLY_AZ1, ...SHARED };
  const port = { networks: ["169.254.100.2/24"], options: { "ic-route-tag": "blue" } };
  const tenant: Manifest = {
    ...BLUE_MANIFEST,
    transit_switches: { ts1: { assertions: [REACH] } },
    zones: { az2: attach("lr2", port) },
  };
  const clean = { errors: [], plan: { domainJoins: [] }, result: { drift: [] } };
  expect(await prune(deployment, [hub, tenant])).toMatchObject(clean);
  expect(await prune(deployment, [hub, { version: 1, name: "blue" }])).toMatchObject(clean);
  expect(deployment.getAttachment("az2", "lr2", "ts1")).toBeUndefined();
  expect(await prune(deployment, hub)).toMatchObject({ ...clean, targets: [] });
  expect(await prune(deployment, [hub, tenant])).toMatchObject(clean);
  expect(deployment.getAttachment("az2", "lr2", "ts1")).toMatchObject(port);
});

test.each<[string, ZoneManifest, string | undefined]>([
  ["lists", { ha_chassis_groups: { group: { gw1: 20 } } }, "other"],
  ["uses", attach("lr1", { ha_chassis_group: "group" }), "other"],
  ["does not need", {}, undefined],
])("an emptied manifest leaves a group to another manifest that %s it", async (_, az1, heir) => {
  const deployment = await createDeployment(setSwitchPort(1, "ts1-az1", ownedBy("other")));
  const owner: Manifest = {
    version: 1,
    name: "old",
    zones: { az1: { ha_chassis_groups: { group: { gw1: 20 } } } },
  };
  const other: Manifest = { version: 1, name: "other", zones: { az1: { ...attach("lr1"), ...az1 } } };
  await prune(deployment, [owner, other]);
  await prune(deployment, [{ version: 1, name: "old" }, other]);
  const [group] = deployment.getView("az1").nb.HA_Chassis_Group;
  expect(group?.external_ids.get("ovn-ic-apply")).toBe(heir);
  expect(await prune(deployment, other)).toMatchObject({ targets: [], result: { drift: [] } });
});
