import { expect, test } from "vitest";
import { listStoredAssertions } from "#core/model/transit/assertions";
import { getErrorHints } from "#core/util/problem";
import type { ApplyManifestOptions } from "#operations/manifest/apply-manifest";
import type { Manifest, ZoneManifest } from "#operations/manifest/index";
import { applyManifest, exportManifest } from "#operations/manifest/index";
import type { AttachmentManifest } from "#operations/manifest/manifest";
import { listAllOwners } from "#operations/manifest/tenant-rows";
import type { PlannedDeployment } from "#test/harness/deployment/planned-deployment";
import { addRouter, cacheDeployments, useRuleDeployments } from "#test/harness/deployment/planned-deployment";

const createBareDeployment = useRuleDeployments();

type Sections = Omit<Manifest, "version">;

const toManifests = (sections: Sections | Sections[]) =>
  [sections].flat().map((entry): Manifest => ({ version: 1, ...entry }));

/** Applies manifests like a directory, with a prune. */
function apply(
  deployment: PlannedDeployment,
  sections: Sections | Sections[],
  more: ApplyManifestOptions = {},
) {
  return deployment.run((session, options) =>
    applyManifest(session, toManifests(sections), {
      ...options,
      prune: true,
      reportOtherOwners: true,
      ...more,
    }),
  );
}

const createDeployment = cacheDeployments(async (...manifests: Sections[]) => {
  const deployment = await createBareDeployment(
    addRouter("az1", "red", { options: { "ic-route-tag": "a=b" } }),
    addRouter("az1", "blue"),
    addRouter("az2", "red"),
    addRouter("az2", "blue"),
  );
  await apply(deployment, manifests);
  return deployment;
});

/** Returns the message and the hints of a command that must fail. */
async function getFailure(...args: Parameters<typeof apply>): Promise<string> {
  const error = await apply(...args).then(
    () => expect.unreachable("the command has succeeded"),
    (thrown: Error) => thrown,
  );
  return [
    error.message,
    ...getErrorHints(error).map((hint) => (typeof hint === "string" ? hint : "...")),
  ].join("\n");
}

const attach = (router: string, transitSwitch: string, port: AttachmentManifest | null = null) =>
  ({ routers: { [router]: { transit_switches: { [transitSwitch]: port } } } }) satisfies ZoneManifest;
const listOwners = ({ state }: PlannedDeployment) => [...listAllOwners(state)].sort();
const listAssertionOwners = ({ state }: PlannedDeployment) =>
  [...state.ic.icNb.Transit_Switch]
    .flatMap(({ external_ids }) => listStoredAssertions(external_ids))
    .map(({ manifest, assertions }) => `${manifest}: ${assertions.length}`)
    .sort();

const ISOLATION = { from: "az1/red", to: "az2/lr2", expect: "unreachable" } as const;
const TENANT = {
  options: { ic_probe_interval: 9000 },
  transit_switches: { ts2: { other_config: { subnet: "169.254.7.0/24" }, assertions: [ISOLATION] } },
  zones: {
    az1: {
      options: { "ic-route-denylist": "10.9.0.0/16" },
      ha_chassis_groups: { unused: { gw1: 5 } },
      routers: { red: { options: { "ic-route-tag": "red" }, transit_switches: { ts2: null } } },
    },
    az2: attach("red", "ts2", { options: { "ic-route-tag": "red" } }),
  },
} satisfies Sections;
const OLD = { ...TENANT, name: "old" };
const NEW = { ...TENANT, name: "new", renamed_from: "old" };
const BLUE = { name: "blue", transit_switches: { ts3: null }, zones: { az1: attach("blue", "ts3") } };
const NOTICE = 'manifest "old" is renamed to "new", but only in the databases';

test("a rename moves all records, keeps the earlier values, and has no effect in a second run", async () => {
  const deployment = await createDeployment(OLD);
  const [exported, reservations] = [exportManifest(deployment.state), deployment.getReservations("ts2")];
  expect(await apply(deployment, NEW)).toMatchObject({
    targets: ["icNb", "az1.nb", "az2.nb"],
    errors: [],
    warnings: [NOTICE],
    plan: { impact: [], paths: [], domainJoins: [] },
    result: { otherOwners: [], drift: [] },
  });
  expect(listOwners(deployment)).toEqual(["new"]);
  expect(exportManifest(deployment.state)).toEqual(exported);
  expect(deployment.getReservations("ts2")).toEqual(reservations);
  expect(await apply(deployment, NEW)).toMatchObject({ targets: [], warnings: [] });

  await apply(deployment, NEW, { delete: true });
  expect(listOwners(deployment)).toEqual([]);
  const router = deployment.getView("az1").nb.Logical_Router.index("name").get("red");
  expect(router?.options.get("ic-route-tag")).toBe("a=b");
});

test("other edits of the manifest are planned on the renamed rows", async () => {
  const [renamed, edited] = [await createDeployment(OLD), await createDeployment(OLD)];
  const edits = {
    transit_switches: { ts2: { other_config: { subnet: "169.254.8.0/24" } } },
    zones: {
      ...TENANT.zones,
      az2: { routers: { ...attach("red", "ts2").routers, ...attach("blue", "ts2").routers } },
    },
  };
  expect(await apply(renamed, { ...NEW, ...edits })).toMatchObject({ errors: [] });
  await apply(edited, { ...OLD, ...edits });
  expect(exportManifest(renamed.state)).toEqual(exportManifest(edited.state));
  expect(renamed.getReservations("ts2")).toEqual(edited.getReservations("ts2"));
  expect(listOwners(renamed)).toEqual(["new"]);
});

test("the gateways that a manifest has changed return after its rename", async () => {
  const withPriority = (gw1: number) => ({
    ...BLUE,
    zones: { az1: attach("blue", "ts3", { gateway_chassis: { gw1 } }) },
  });
  const deployment = await createDeployment(BLUE);
  const chosen = deployment.getAttachment("az1", "blue", "ts3");
  await apply(deployment, withPriority(7));
  await apply(deployment, { ...BLUE, name: "new", renamed_from: "blue" });
  expect(deployment.getAttachment("az1", "blue", "ts3")).toEqual(chosen);
  expect(listOwners(deployment)).toEqual(["new"]);
});

test.each([1, 2])("a second run completes a rename that was interrupted after %i steps", async (count) => {
  const deployment = await createDeployment(OLD);
  const { plan } = await applyManifest(await deployment.openSession(), toManifests(NEW), {
    dryRun: true,
    force: true,
  });
  await deployment.edit(...plan.steps.slice(0, count).map(({ edit }) => edit));
  expect(listOwners(deployment)).toEqual(["new", "old"]);
  expect(await apply(deployment, NEW)).toMatchObject({
    targets: ["az1.nb", "az2.nb"].slice(count - 1),
    errors: [],
  });
  expect(listOwners(deployment)).toEqual(["new"]);
});

test("a manifest can get its first name, and lose it again", async () => {
  const deployment = await createDeployment(TENANT);
  expect(listAssertionOwners(deployment)).toEqual(["default@az1: 1"]);
  expect(await apply(deployment, { ...NEW, renamed_from: "default" })).toMatchObject({ errors: [] });
  expect([listOwners(deployment), listAssertionOwners(deployment)]).toEqual([["new"], ["new: 1"]]);
  await apply(deployment, { ...TENANT, renamed_from: "new" });
  expect([listOwners(deployment), listAssertionOwners(deployment)]).toEqual([
    ["default"],
    ["default@az1: 1"],
  ]);
  expect(await apply(deployment, TENANT)).toMatchObject({ targets: [] });
});

test("the assertions of another zone's unnamed manifest move only with that zone", async () => {
  const deployment = await createDeployment(TENANT);
  const manifest = { ...NEW, renamed_from: "default" };
  await apply(deployment, manifest, { zones: ["az2"] });
  expect(listAssertionOwners(deployment)).toEqual(["default@az1: 1", "new: 1"]);
  await apply(deployment, manifest, { zones: ["az1"] });
  expect([listOwners(deployment), listAssertionOwners(deployment)]).toEqual([["new"], ["new: 1"]]);
});

test.each<[string, Sections[]]>([
  ['"old" is also a manifest of this command', [NEW, { name: "old" }]],
  ['manifest "other" has the same renamed_from', [NEW, { name: "other", renamed_from: "old" }]],
  ["the names are equal", [{ ...NEW, name: "old" }]],
  ["the names are equal", [{ renamed_from: "default" }]],
  [
    '"old" owns objects that the manifest does not list: HA chassis group unused in zone az1, port lsp-ts2-az2-red of az2/red on ts2, transit switch ts2',
    [{ name: "new", renamed_from: "old", zones: { az1: attach("red", "ts2") } }],
  ],
  ['"blue" owns objects that the manifest does not list: port lsp-ts3-az1-blue', [{ ...NEW, name: "blue" }]],
])("a rename fails even if it is forced: %s", async (text, manifests) => {
  expect(await getFailure(await createDeployment(OLD, BLUE), manifests)).toContain(text);
});

test("a deletion neither removes nor abandons the objects of the previous name", async () => {
  expect(await getFailure(await createDeployment(OLD), NEW, { delete: true })).toContain(
    'cannot delete manifest "new": its previous name "old" still owns objects or settings',
  );
});

test.each([
  ["keeps", ["az1", "az2"]],
  ["may keep", ["az1"]],
])("a rename of one zone warns that the old name %s the other zone", async (verb, configuredZones) => {
  const deployment = await createDeployment(OLD);
  deployment.configuredZones = configuredZones;
  const { warnings, errors, result } = await apply(deployment, NEW, { zones: ["az1"] });
  expect(warnings).toContain(
    `az2: the rename omits this zone, so manifest "old" ${verb} objects or settings there`,
  );
  expect([errors, result.otherOwners]).toEqual([[], []]);
  deployment.configuredZones = ["az2"];
  expect(await apply(deployment, NEW, { zones: ["az2"] })).toMatchObject({ targets: ["az2.nb"] });
  expect(listOwners(deployment)).toEqual(["new"]);
});

test("an unreadable zone refuses a rename, even if the manifest does not list the zone", async () => {
  const deployment = await createDeployment(BLUE);
  deployment.unreachable = ["az2.nb"];
  const manifest = { ...BLUE, name: "new", renamed_from: "blue" };
  const { plan } = await apply(deployment, manifest);
  expect(plan.errors).toContainEqual(
    expect.objectContaining({
      waiver: "unreachable-zone=az2",
      text: expect.stringContaining('"blue" may keep'),
    }),
  );
  expect(await apply(deployment, manifest)).toMatchObject({ targets: [], errors: [] });
});

test("the revert of two renames proposes renamed_from for each in turn", async () => {
  const deployment = await createDeployment({ ...TENANT, name: "new" }, { ...BLUE, name: "green" });
  expect(await getFailure(deployment, [OLD, BLUE])).toContain('set "renamed_from: new"');
  const reverted = { ...OLD, renamed_from: "new" };
  expect(await getFailure(deployment, [reverted, BLUE])).toContain('set "renamed_from: green"');
  await apply(deployment, [reverted, { ...BLUE, renamed_from: "green" }]);
  expect(listOwners(deployment)).toEqual(["blue", "old"]);
});

test.each<[string, Sections[]]>([
  ["it lists only some objects", [{ name: "new", zones: { az1: attach("red", "ts2") } }]],
  ["the owner has a file", [{ ...TENANT, name: "new" }, { name: "old" }]],
  ["the owner is ignored", [{ ...TENANT, name: "new", ignore_owners: ["o*"] }]],
  ["its name owns another tenant", [{ ...TENANT, name: "blue" }]],
])("the claim of another owner's port proposes no rename if %s", async (_, manifests) => {
  const failure = await getFailure(await createDeployment(OLD, BLUE), manifests);
  expect(failure).toContain('which belongs to manifest "old"');
  expect(failure).not.toContain("renamed_from");
});

const HUB = { name: "hub", transit_switches: { shared: { shared: true } } };
const onHub = (router: string) => {
  const zone = attach(router, "shared", { options: { "ic-route-filter-learn": "10.99.0.0/24" } });
  return { name: router, zones: { az1: zone, az2: zone } };
};

test("the new name of a hub without ports of its own needs renamed_from", async () => {
  const deployment = await createDeployment(HUB, onHub("red"));
  const renamed = { ...HUB, name: "core" };
  expect(await getFailure(deployment, [renamed, onHub("red")])).toContain('set "renamed_from: hub"');
  expect(await apply(deployment, [{ ...renamed, renamed_from: "hub" }, onHub("red")])).toMatchObject({
    targets: ["icNb"],
    errors: [],
  });
});

test("the plan reports the new name of a hub's tenant", async () => {
  const deployment = await createDeployment(HUB, onHub("red"), onHub("blue"));
  const { plan, errors } = await apply(deployment, [
    HUB,
    { ...onHub("red"), name: "new", renamed_from: "red" },
    onHub("blue"),
  ]);
  expect([errors, plan.domainJoins]).toEqual([[], []]);
  expect(plan.warnings.flatMap(({ hints }) => hints)).toContain(
    "tenant shared/red becomes shared/new; update its mutes, alert routes and dashboards",
  );
});

test("a rename that gives two tenants one owner does not authorize their join", async () => {
  const deployment = await createDeployment(HUB, onHub("red"), onHub("blue"));
  const zone = { routers: { ...attach("red", "shared").routers, ...attach("blue", "shared").routers } };
  const merged = { name: "blue", renamed_from: "red", zones: { az1: zone, az2: zone } };
  expect(await getFailure(deployment, [HUB, merged])).toContain("(owners blue and red)");
});

test("the warning about an owner without a file proposes a rename that only the zones have", async () => {
  const deployment = await createDeployment({ name: "old", transit_switches: { ts3: { shared: true } } });
  const renamed = { ...BLUE, transit_switches: { ts3: { shared: true } } };
  await apply(deployment, [
    { name: "old", transit_switches: renamed.transit_switches },
    { name: "blue", zones: BLUE.zones },
  ]);
  const { result } = await apply(deployment, renamed);
  expect(result.drift.flatMap(({ hints }) => hints)[0]).toContain('"renamed_from: old"');
  await apply(deployment, { ...renamed, renamed_from: "old" });
  expect(listOwners(deployment)).toEqual(["blue"]);
});

test("the warning about an owner without a file does not suggest deleting a switch that has ports", async () => {
  const deployment = await createDeployment(BLUE, { name: "idle", transit_switches: { ts4: null } });
  const { plan } = await apply(deployment, { name: "main", options: {} });
  const getHints = (owner: string) =>
    plan.warnings.find(({ text }) => text.includes(`"${owner}"`))?.hints?.join();
  expect(getHints("blue")).toContain("restore its file, because ts3 still has ports");
  expect(getHints("blue")).not.toMatch(/to remove|renamed_from/);
  expect(getHints("idle")).toContain("to remove");
});
