import { expect, test } from "vitest";
import { formatReservationKey } from "#core/model/index";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import type { Assertion } from "#core/model/transit/assertions";
import { attachRouter } from "#operations/attach/attach-router";
import { detachRouter } from "#operations/attach/detach-router";
import type { ApplyManifestOptions } from "#operations/manifest/apply-manifest";
import type { Manifest } from "#operations/manifest/index";
import { applyManifest, exportManifest } from "#operations/manifest/index";
import type { AttachmentManifest, KeyValues, ZoneManifest } from "#operations/manifest/manifest";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import {
  addIc,
  addSwitchPorts,
  forgetRoutes,
  setRouterPort,
  setSwitchPort,
} from "#test/harness/analysis/fixture-mutations";
import {
  addRouter,
  addTransitSwitch,
  cacheDeployments,
  deleteRouter,
  useRuleDeployments,
} from "#test/harness/deployment/planned-deployment";
import { addChassis, addTransitRouterPort } from "#test/unit/deployment/gateway-mutations";
import {
  AWKWARD_NAME,
  addNetworks,
  asserting,
  attach,
  BLUE,
  BLUE_MANIFEST,
  DIRECTORY,
  editAz1,
  FILTER,
  listDrift,
  MISSING,
  NEW_TENANT,
  ONLY_AZ1,
  OWNED,
  ownedBy,
  ownSwitch,
  PRUNE,
  prune,
  REACH,
  removeGateways,
  SHARED,
  store,
  UNLISTED,
  VIOLATED,
  withPort,
} from "./drift-fixtures.ts";

const createDeployment = cacheDeployments(useRuleDeployments());
const BOTH = withPort(null);
const NEUTRON = { external_ids: { "neutron:router_name": "r" } };

test.each<[string, FixtureMutation[], Manifest | Manifest[], ApplyManifestOptions, string[]]>([
  ["no manifest lists", [], ONLY_AZ1, {}, UNLISTED],
  ["the manifest lists", [], BOTH, {}, []],
  ["another manifest of the change lists", [], [ONLY_AZ1, BLUE_MANIFEST], DIRECTORY, []],
  ["the manifest shares", [], { ...ONLY_AZ1, transit_switches: { ts1: { shared: true } } }, {}, []],
  ["is outside the selected zones", [], ONLY_AZ1, { zones: ["az1"] }, []],
  ["is obsolete", [setSwitchPort(2, "ts1-az2", ownedBy("red"))], ONLY_AZ1, DIRECTORY, []],
  ["a platform has marked", [setSwitchPort(2, "ts1-az2", NEUTRON)], ONLY_AZ1, {}, []],
  ["a platform has marked on the router", [setRouterPort(2, "lr2-ts1", NEUTRON)], ONLY_AZ1, {}, []],
  ["belongs to a manifest without a file", [BLUE], ONLY_AZ1, DIRECTORY, ["missing-manifest null blue"]],
  ["belongs to a manifest that was not passed", [BLUE], ONLY_AZ1, {}, []],
  ["belongs to an ignored manifest", [BLUE], { ...ONLY_AZ1, ignore_owners: ["bl*"] }, DIRECTORY, []],
  ["is on the switch of another manifest", [ownSwitch(ownedBy("blue"))], ONLY_AZ1, {}, []],
  ["has no router", [addSwitchPorts(1, "ts1", { name: "vm" })], BOTH, {}, ["unlisted-port az1 vm"]],
  [
    "is withdrawn",
    [addSwitchPorts(1, "ts1", { name: "old", enabled: false, external_ids: { "interconn-withdrawn": "x" } })],
    BOTH,
    {},
    [],
  ],
])("a port that %s has the listed drift", async (_, mutations, manifest, options, drift) => {
  expect(await listDrift(await createDeployment(OWNED, ...mutations), manifest, options)).toEqual(drift);
});

test("a switch without an owner has drift only once it is adopted", async () => {
  const deployment = await createDeployment();
  expect(await listDrift(deployment, ONLY_AZ1)).toEqual([]);
  expect(await listDrift(deployment, ONLY_AZ1, { adopt: true })).toEqual(UNLISTED);
});

test("the port of a peer is no drift, but that of an unreadable zone is", async () => {
  const deployment = await createDeployment(OWNED);
  deployment.unreachable = ["az2.nb"];
  expect(await listDrift(deployment.reset(OWNED), ONLY_AZ1)).toEqual(UNLISTED);
  deployment.configuredZones = ["az1"];
  expect(await listDrift(deployment.reset(OWNED), ONLY_AZ1)).toEqual([]);
});

test("a port that IC-NB declares is reported once, unless it is listed or belongs to a peer", async () => {
  const columns = { chassis: "gw2", addresses: ["0a:00:00:00:00:09 169.254.100.9"] };
  const deployment = await createDeployment(
    OWNED,
    addIc("ic.nb", "Transit_Switch_Port", { name: "vm", ...columns }),
    ownSwitch({ ports: ["vm"] }),
  );
  expect(await listDrift(deployment, BOTH)).toEqual(["unlisted-port null vm"]);
  const listed = { ...BOTH, transit_switches: { ts1: { ports: { vm: columns } } } };
  expect(await listDrift(deployment, listed)).toEqual([]);
  deployment.unreachable = ["az2.nb"];
  expect(await listDrift(deployment, ONLY_AZ1)).toEqual(["unlisted-port null vm", ...UNLISTED]);
  deployment.configuredZones = ["az1"];
  expect(await listDrift(deployment, ONLY_AZ1)).toEqual([]);
});

test("an unlisted port of a transit router is drift, unless the router is shared", async () => {
  const deployment = await createDeployment(addTransitRouterPort, (fixture) =>
    fixture.set("ic.nb", "Transit_Router", "tr1", ownedBy("red")),
  );
  const describeRouter = (shared: boolean): Manifest => ({
    version: 1,
    name: "red",
    transit_routers: { tr1: { shared } },
  });
  expect(await listDrift(deployment, describeRouter(false))).toEqual(["unlisted-port null tr1-a"]);
  expect(await listDrift(deployment, describeRouter(true))).toEqual([]);
});
const SET_FILTER = setRouterPort(1, "lr1-ts1", { options: { ...FILTER, gateway_mtu: "1400" } });

test.each<[string, FixtureMutation, AttachmentManifest | null, string[]]>([
  ["an unlisted filter", SET_FILTER, null, ["unlisted-option az1 lr1-ts1"]],
  ["a listed filter", SET_FILTER, { options: FILTER }, []],
  ["a filter that the manifest removes", SET_FILTER, { options: { "ic-route-filter-learn": null } }, []],
  [
    "a filter that the manifest no longer lists",
    setRouterPort(1, "lr1-ts1", {
      options: FILTER,
      external_ids: { "ovn-ic-apply:options:ic-route-filter-learn": "red" },
    }),
    null,
    [],
  ],
  ["a filter on a port without an owner", setRouterPort(2, "lr2-ts1", { options: FILTER }), null, []],
  [
    "a disabled router port",
    setRouterPort(1, "lr1-ts1", { enabled: false }),
    null,
    ["disabled-port az1 lr1-ts1"],
  ],
  [
    "a disabled switch port",
    setSwitchPort(1, "ts1-az1", { enabled: false }),
    null,
    ["disabled-port az1 ts1-az1"],
  ],
  ["an enabled port", setRouterPort(1, "lr1-ts1", { enabled: true }), null, []],
  ["a disabled port without an owner", setRouterPort(2, "lr2-ts1", { enabled: false }), null, []],
])("%s has the listed drift, which remains after the change", async (_, mutation, port, drift) => {
  const deployment = await createDeployment(OWNED, mutation);
  expect(await listDrift(deployment, withPort(port))).toEqual(drift);
  if (drift.length > 0) expect(await listDrift(deployment, withPort(port))).toEqual(drift);
});

/** Applies `NEW_TENANT`, and then removes one of the two gateways of its port. */
const createTenant = cacheDeployments(async (port: AttachmentManifest | null = null) => {
  const deployment = await createDeployment(addRouter("az1", "red"), addChassis(AWKWARD_NAME, "registered"));
  expect(await listDrift(deployment, NEW_TENANT(port))).toEqual([]);
  await deployment.edit(removeGateways(AWKWARD_NAME));
  return deployment;
});

test("a lost gateway is drift until the port has it again, and its repair keeps the active gateway first", async () => {
  const deployment = await createTenant();
  const { result } = await deployment.run((session, options) =>
    applyManifest(session, NEW_TENANT(), options),
  );
  expect(result).toMatchObject({ status: "unchanged", drift: [{ kind: "lost-gateway", manifest: "new" }] });
  const repair = "attach az1/red ts2 --router-port lrp-red-ts2 --gateway gw1:20 --gateway".split(" ");
  expect(result.drift[0]?.hints?.[0]).toMatchObject({ argv: ["ovn-icctl", ...repair, `${AWKWARD_NAME}:19`] });
  const gateways = ["gw1", AWKWARD_NAME].map((chassis, i) => ({ chassis, priority: 20 - i }));
  await deployment.run((session, options) =>
    attachRouter(session, { zone: "az1", router: "red", transit: "ts2", gateways }, options),
  );
  expect(await listDrift(deployment, NEW_TENANT())).toEqual([]);
});

test("gateways that the manifest has listed are not recorded as a choice", async () => {
  const deployment = await createTenant({
    gateway_chassis: { gw1: 20, [AWKWARD_NAME]: 10 },
  });
  expect(await listDrift(deployment, NEW_TENANT())).toEqual([]);
});

test("a chassis that is no longer a gateway is not missed", async () => {
  const deployment = await createTenant();
  const demote: DatabaseEdit<"sb"> = {
    database: "sb",
    zone: "az1",
    fill: (txn) => {
      for (const { _uuid } of txn.find("Chassis", "name", AWKWARD_NAME))
        txn.removeKey("Chassis", _uuid, "other_config", "is-interconn");
    },
  };
  await deployment.edit(demote);
  expect(await listDrift(deployment, NEW_TENANT())).toEqual([]);
});

test("a port without any gateway gets a new choice instead of drift", async () => {
  const deployment = await createTenant();
  await deployment.edit(removeGateways("gw1"));
  expect(await listDrift(deployment, NEW_TENANT())).toEqual([]);
  expect(deployment.getAttachment("az1", "red", "ts2")).toMatchObject({
    gateway_chassis: { gw1: expect.any(Number), [AWKWARD_NAME]: expect.any(Number) },
  });
});

test.each([
  [
    "ic-route-filter-learn",
    ["ovn-icctl", "attach", "az1/lr1", "ts1", "--router-port", "lr1-ts1", "--learn=all"],
  ],
  [
    "ic-route-deny-adv",
    ["ovn-nbctl", "remove", "Logical_Router_Port", "lr1-ts1", "options", "ic-route-deny-adv"],
  ],
])("the removal of %s is the second suggestion", async (key, argv) => {
  const deployment = await createDeployment(
    OWNED,
    setRouterPort(1, "lr1-ts1", { options: { [key]: "10.9.0.0/16" } }),
  );
  const { result } = await deployment.run((session, options) => applyManifest(session, BOTH, options));
  expect(result.drift).toMatchObject([{ hints: [expect.any(String), { argv }] }]);
});
/** Lists the router of az2 without its port. */
const listRouter = (options: KeyValues = {}): Manifest => ({
  ...ONLY_AZ1,
  ...SHARED,
  zones: { az1: attach("lr1"), az2: { routers: { lr2: { options } } } },
});

test.each<[string, FixtureMutation[], Manifest | Manifest[], ApplyManifestOptions, string[]]>([
  ["is on a hub", [], listRouter(), DIRECTORY, UNLISTED],
  [
    "is also on a private switch",
    [],
    { ...listRouter(), transit_switches: { ts1: null } },
    DIRECTORY,
    UNLISTED,
  ],
  ["a manifest that was not passed can list", [], listRouter(), {}, []],
  ["another manifest lists", [], [listRouter(), BLUE_MANIFEST], DIRECTORY, []],
  ["is outside the selected zones", [], listRouter(), { ...DIRECTORY, zones: ["az1"] }, []],
  ["a platform has marked", [setRouterPort(2, "lr2-ts1", NEUTRON)], listRouter(), DIRECTORY, []],
  ["is on the switch of a platform", [ownSwitch(NEUTRON)], listRouter(), DIRECTORY, []],
  ["belongs to an ignored manifest", [BLUE], { ...listRouter(), ignore_owners: ["blue"] }, DIRECTORY, []],
  ["belongs to a manifest without a file", [BLUE], listRouter(), DIRECTORY, ["missing-manifest null blue"]],
])(
  "a listed router with a port that %s has the listed drift",
  async (_, mutations, manifest, options, drift) => {
    expect(await listDrift(await createDeployment(OWNED, ...mutations), manifest, options)).toEqual(drift);
  },
);

const setRouter =
  (options: Record<string, string>, external_ids = {}): FixtureMutation =>
  (fixture) =>
    fixture.set("az2.nb", "Logical_Router", "lr2", { options, external_ids });
const OPTION_OWNER = { "ovn-ic-apply:options:ic-route-filter-learn": "other" };
const IGNORING = { ...BOTH, ignore_owners: ["other"] };
const LISTING: Manifest = {
  version: 1,
  name: "blue",
  zones: { az2: { routers: { lr2: { options: FILTER } } } },
};

test.each<[string, FixtureMutation, Manifest | Manifest[], ApplyManifestOptions, string[]]>([
  ["is unlisted", setRouter(FILTER), BOTH, DIRECTORY, ["unlisted-router-option az2 lr2"]],
  ["a manifest that was not passed can list", setRouter(FILTER), BOTH, {}, []],
  ["another manifest lists", setRouter(FILTER), [BOTH, LISTING], DIRECTORY, []],
  ["another manifest owns", setRouter(FILTER, OPTION_OWNER), IGNORING, DIRECTORY, []],
  ["is on the router of a platform", setRouter(FILTER, NEUTRON.external_ids), BOTH, DIRECTORY, []],
  ["an export omits", setRouter({ "ic-route-deny-adv": ",", "ic-password": "x" }), BOTH, DIRECTORY, []],
])(
  "a router option that %s has the listed drift, and remains",
  async (_, mutation, manifest, options, drift) => {
    const deployment = await createDeployment(OWNED, mutation);
    const { warnings } = await deployment.run((session, run) =>
      applyManifest(session, manifest, { ...run, ...options }),
    );
    expect(warnings.filter((text) => text.includes("ic-route-filter-learn")).length).toBeLessThan(2);
    expect(await listDrift(deployment, manifest, options)).toEqual(drift);
  },
);

test("a directory is never clean while a zone that it omits cannot be read", async () => {
  const deployment = await createDeployment();
  const manifest = { ...ONLY_AZ1, ...SHARED };
  deployment.unreachable = ["az2.nb"];
  expect(await listDrift(deployment.reset(OWNED), manifest, DIRECTORY)).toEqual(["unreadable-zone az2 "]);
  expect(await listDrift(deployment.reset(OWNED), manifest, { ...DIRECTORY, zones: ["az1"] })).toEqual([]);
});
const FORBID: Assertion = { ...REACH, expect: "unreachable" };
const UNPLACED = { ...REACH, to_prefix: "10.99.0.0/24" };
const ISOLATING = { options: { "ic-route-filter-learn": "10.9.0.0/16" } };

test.each<[string, Assertion, Manifest | Manifest[], ApplyManifestOptions, string[]]>([
  ["holds", REACH, asserting([REACH]), DIRECTORY, []],
  ["is violated", FORBID, asserting([FORBID]), DIRECTORY, VIOLATED],
  [
    "is violated while the plan changes another tenant",
    FORBID,
    [asserting([FORBID]), { version: 1, transit_switches: { ts2: null } }],
    DIRECTORY,
    VIOLATED,
  ],
  ["the plan repairs", FORBID, asserting([FORBID], ISOLATING), DIRECTORY, []],
  ["the plan removes", FORBID, asserting([]), DIRECTORY, []],
  ["is not in a directory", FORBID, asserting([FORBID]), {}, []],
  [
    "names no router",
    { ...REACH, to: "az2/x" },
    asserting([{ ...REACH, to: "az2/x" }]),
    DIRECTORY,
    ["unknown-assertion az1 red"],
  ],
  [
    "is unknown",
    { ...UNPLACED, expect: "unreachable" },
    asserting([{ ...UNPLACED, expect: "unreachable" }]),
    DIRECTORY,
    ["unknown-assertion az1 red"],
  ],
])("an assertion that %s has the listed drift", async (_, stored, manifest, options, drift) => {
  expect(
    await listDrift(await createDeployment(OWNED, addNetworks, store(stored)), manifest, options),
  ).toEqual(drift);
});

const renameRed = editAz1((txn) => {
  for (const { _uuid } of [...txn.find("Logical_Router", "name", "red")])
    txn.update("Logical_Router", _uuid, { name: "renamed" });
});
const emptySwitch = editAz1((txn) => {
  for (const { _uuid } of [...txn.find("Logical_Switch", "name", "ts2")])
    txn.update("Logical_Switch", _uuid, { ports: [] });
});

test.each([
  ["was renamed", [renameRed]],
  ["was deleted with its switch port", [deleteRouter("red"), emptySwitch]],
])("a router that %s is missing, and nothing is pruned", async (_, edits) => {
  const deployment = await createDeployment(addRouter("az1", "red"));
  const manifest = NEW_TENANT({ options: FILTER });
  await prune(deployment, manifest);
  await deployment.edit(...edits);
  expect(await prune(deployment, manifest)).toMatchObject({ targets: [], result: { drift: MISSING } });
});

test("an adopted port shows that a deleted router was attached, but not that a further one was", async () => {
  const deployment = await createDeployment(OWNED);
  await deployment.edit(deleteRouter("lr1"));
  expect(await listDrift(deployment, BOTH, PRUNE)).toEqual(["missing-router az1 lr1"]);
  const routers = { ...attach("lr1").routers, ...attach("lr9").routers };
  await expect(prune(deployment, { ...BOTH, zones: { az1: { routers } } })).rejects.toMatchObject({
    code: "unknown-router",
  });
});

test.each<[string, Manifest, FixtureMutation[]]>([
  ["is misspelled", { ...BOTH, zones: { az1: attach("lr11", { switch_port: "ts1-az1" }) } }, [OWNED]],
  [
    "has only a reservation",
    NEW_TENANT(),
    [addTransitSwitch("ts2", { external_ids: { [formatReservationKey("169.254.9.1/24")]: "az1/red" } })],
  ],
])("a router that %s is an error", async (_, manifest, mutations) => {
  await expect(prune(await createDeployment(...mutations), manifest)).rejects.toMatchObject({
    code: "unknown-router",
  });
});

test("an emptied manifest warns about its switch that another manifest keeps", async () => {
  const deployment = await createDeployment(addTransitSwitch("ts2", ownedBy("old")));
  const other: Manifest = { version: 1, name: "other", transit_switches: { ts2: null } };
  const { warnings } = await prune(deployment, [{ version: 1, name: "old" }, other]);
  expect(warnings).toEqual([expect.stringContaining('"old" still owns ts2')]);
});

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
  const deployment = await createTenant();
  expect(await listDrift(deployment, NEW_TENANT())).toEqual(LOST);
  expect(await listDrift(deployment, NEW_TENANT({ gateway_chassis: { gw1: 20 } }))).toEqual([]);
  expect(await listDrift(deployment, NEW_TENANT())).toEqual([]);
});

test("an HA chassis group without the lost gateway replaces the recorded choice too", async () => {
  const deployment = await createTenant();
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
