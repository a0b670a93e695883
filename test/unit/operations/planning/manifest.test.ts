import { expect, test } from "vitest";
import { formatReservationKey } from "#core/model/index";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { ASSERTIONS_KEY_PREFIX, listStoredAssertions } from "#core/model/transit/assertions";
import type { ApplyManifestOptions } from "#operations/manifest/apply-manifest";
import type { KeyValues, Manifest, ZoneManifest } from "#operations/manifest/index";
import { applyManifest, exportManifest } from "#operations/manifest/index";
import type { AttachmentManifest, ChassisPriorities } from "#operations/manifest/manifest";
import { setZoneDrained } from "#operations/pipeline/simulate/zone-drain";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import type { PlannedDeployment } from "#test/harness/deployment/planned-deployment";
import {
  addRouter,
  addTransitSwitch,
  cacheDeployments,
  deleteRouter,
  useRuleDeployments,
} from "#test/harness/deployment/planned-deployment";
import { addChassis, assignGroup } from "#test/unit/deployment/gateway-mutations";

const createBareDeployment = useRuleDeployments();

/** Adds the unattached routers red and blue to az1, and red to az2. */
const createDeployment = cacheDeployments((...mutations: FixtureMutation[]) =>
  createBareDeployment(
    addRouter("az1", "red"),
    addRouter("az1", "blue"),
    addRouter("az2", "red"),
    ...mutations,
  ),
);

type Sections = Omit<Manifest, "version">;

/** Applies manifests, which are named "red" by default. */
function apply(
  deployment: PlannedDeployment,
  sections: Sections | Sections[],
  more: ApplyManifestOptions = {},
) {
  const manifests = [sections].flat().map((entry): Manifest => ({ version: 1, name: "red", ...entry }));
  return deployment.run((session, options) => applyManifest(session, manifests, { ...options, ...more }));
}

/** Builds the section of a zone that attaches one router. */
const attach = (router: string, transitSwitch: string, port: AttachmentManifest | null = null) =>
  ({ routers: { [router]: { transit_switches: { [transitSwitch]: port } } } }) satisfies ZoneManifest;

const TS2 = { transit_switches: { ts2: null } };
const IN_AZ1 = { ...TS2, zones: { az1: attach("red", "ts2") } };
const IN_BOTH_ZONES = { ...TS2, zones: { az1: attach("red", "ts2"), az2: attach("red", "ts2") } };
const PRUNE = { prune: true };

const addOwnedSwitch = (name: string, owner: string, external_ids = {}) =>
  addTransitSwitch(name, { external_ids: { "ovn-ic-apply": owner, ...external_ids } });

test("new ports get distinct reserved addresses, and are deleted only by a prune", async () => {
  const deployment = await createDeployment();
  expect(await apply(deployment, IN_BOTH_ZONES)).toMatchObject({
    targets: ["icNb", "az1.nb", "az2.nb"],
    errors: [],
  });
  expect(deployment.getAttachment("az2", "red", "ts2")).toEqual({
    router_port: "lrp-red-ts2",
    switch_port: "lsp-ts2-az2-red",
    networks: ["169.254.101.2/24"],
    mac: "0a:00:a9:fe:65:02",
    gateway_chassis: { gw2: 20 },
  });
  expect(deployment.getReservations("ts2")).toEqual({
    "169.254.101.1/24": "az1/red",
    "169.254.101.2/24": "az2/red",
  });
  expect(await apply(deployment, IN_BOTH_ZONES)).toMatchObject({ targets: [], warnings: [] });
  expect(await apply(deployment, IN_AZ1)).toMatchObject({
    targets: [],
    warnings: ["1 port is no longer in the manifest"],
  });

  await apply(deployment, IN_AZ1, PRUNE);
  expect(deployment.getAttachment("az2", "red", "ts2")).toBeUndefined();
  expect(deployment.getReservations("ts2")).toEqual({ "169.254.101.1/24": "az1/red" });
  expect((await apply(deployment, {})).warnings).toEqual([
    "transit switch ts2 and 1 port are no longer in the manifest",
  ]);
  expect(await apply(deployment, {}, PRUNE)).toMatchObject({ targets: ["az1.nb", "icNb"], warnings: [] });
  expect(deployment.listNames(null, "Transit_Switch")).toEqual(["ts1"]);
  expect((await apply(deployment, {}, PRUNE)).warnings).toEqual([
    'manifest "red" owns no transit switches or ports to prune',
  ]);
});

test("the first prune of a manifest that has more than a name does not doubt the name", async () => {
  expect(await apply(await createDeployment(), TS2, PRUNE)).toMatchObject({
    targets: ["icNb"],
    warnings: [],
  });
});

const COPY = { transit_switches: { ts3: null }, zones: { az1: attach("blue", "ts3") } };
const ON_TS1 = { zones: { az1: attach("red", "ts1"), az2: attach("red", "ts1") } };

/** Applies `before`, prunes with `after`, and returns the manifests that need a waiver for their replacement. */
async function listReplaced(
  before: Sections,
  after: Sections,
  options: ApplyManifestOptions = {},
  hasPeer = false,
) {
  const deployment = await createDeployment();
  await apply(deployment, before);
  if (hasPeer) deployment.configuredZones = ["az1"];
  const { plan } = await apply(deployment, after, { ...PRUNE, ...options });
  return plan.errors.flatMap(({ waiver }) => waiver?.match(/^replace-manifest=(.*)/)?.[1] ?? []);
}

test.each<[string, ...Parameters<typeof listReplaced>]>([
  ["another switch and router", IN_BOTH_ZONES, COPY],
  ["another router on a switch that it does not own", ON_TS1, { zones: { az1: attach("blue", "ts1") } }],
  ["a switch that it does not own", IN_BOTH_ZONES, { transit_switches: { ts1: null } }],
  ["another switch, in one of two zones", IN_BOTH_ZONES, COPY, { zones: ["az1"] }],
  ["a new port of a peer", ON_TS1, { zones: { az2: attach("blue", "ts1") } }, { zones: ["az1"] }, true],
])("a prune is refused if the manifest lists only %s", async (_, ...change) => {
  expect(await listReplaced(...change)).toEqual(["red"]);
});

test.each<[string, ...Parameters<typeof listReplaced>]>([
  ["has its own name", IN_BOTH_ZONES, { ...COPY, name: "blue" }],
  ["has the waiver", IN_BOTH_ZONES, COPY, { allow: ["replace-manifest=red"] }],
  ["is empty", IN_BOTH_ZONES, {}],
  ["keeps its switch", IN_BOTH_ZONES, { ...TS2, zones: { az1: attach("blue", "ts2") } }],
  [
    "replaces only an HA chassis group",
    { zones: { az1: { ha_chassis_groups: { edge: { gw1: 5 } } } } },
    COPY,
  ],
  ["keeps one port", ON_TS1, { zones: { az2: attach("red", "ts1") } }],
  ["keeps the port of a peer", ON_TS1, { zones: { az2: attach("red", "ts1") } }, { zones: ["az1"] }, true],
])("a prune does not count as a replacement if the manifest %s", async (_, ...change) => {
  expect(await listReplaced(...change)).toEqual([]);
});

test("a copy is also refused without a prune, so that two tenants do not get one owner", async () => {
  expect(await listReplaced(IN_AZ1, COPY, { prune: false })).toEqual(["red"]);
});

test("a zone applies only its own part, and the last zone that leaves prunes the switch", async () => {
  const deployment = await createDeployment();
  const manifest = {
    transit_switches: { ts2: { other_config: { subnet: "10.9.0.0/24" } } },
    zones: { az1: attach("red", "ts2"), az2: attach("red", "ts2", { networks: ["10.9.0.1/24"] }) },
  };
  expect((await apply(deployment, manifest, { zones: ["az1"] })).targets).toEqual(["icNb", "az1.nb"]);
  expect(deployment.getReservations("ts2")).toEqual({ "10.9.0.2/24": "az1/red" });
  await apply(deployment, manifest, { zones: ["az2"] });
  await apply(deployment, {}, { ...PRUNE, zones: ["az1"] });
  expect(deployment.getReservations("ts2")).toEqual({ "10.9.0.1/24": "az2/red" });
  await apply(deployment, {}, { ...PRUNE, zones: ["az2"] });
  expect(deployment.listNames(null, "Transit_Switch")).toEqual(["ts1"]);
});

test("a prune in one zone keeps the rows that another zone has reserved, declared or asserted", async () => {
  const assertions = JSON.stringify([{ from: "az2/red", to: "az2/lr2", expect: "unreachable" }]);
  const deployment = await createDeployment(
    addOwnedSwitch("reserved", "red", { [formatReservationKey("10.9.0.1/24")]: "az2/red" }),
    addOwnedSwitch("own", "red", { [formatReservationKey("10.9.0.1/24")]: "az1/red" }),
    addOwnedSwitch("asserted", "red", { [`${ASSERTIONS_KEY_PREFIX}red`]: assertions }),
    addOwnedSwitch("foreign", "blue"),
    addOwnedSwitch("taken-over", "red", { vendor: "kube-ovn" }),
  );
  const ports = {
    near: { chassis: "gw1", mac: "0a:00:00:00:00:01", networks: ["10.7.0.1/24"] },
    far: { chassis: "gw2", mac: "0a:00:00:00:00:02", networks: ["10.8.0.1/24"] },
  };
  await apply(deployment, { name: "green", transit_routers: { tr1: { ports } } });
  expect(exportManifest(deployment.state).transit_routers).toEqual({ tr1: { ports } });
  await apply(deployment, [{}, { name: "green" }], { ...PRUNE, zones: ["az1"] });
  expect(deployment.listNames(null, "Transit_Switch")).toEqual([
    "asserted",
    "foreign",
    "reserved",
    "taken-over",
    "ts1",
  ]);
  expect(deployment.listNames(null, "Transit_Router_Port")).toEqual(["far"]);
});

test("a changed address moves its reservation, but never that of another owner", async () => {
  const taken = { "10.9.0.3/24": "vpc7" };
  const deployment = await createDeployment(
    addTransitSwitch("ts2", { external_ids: { [formatReservationKey("10.9.0.3/24")]: "vpc7" } }),
  );
  const moveTo = async (address: string) => {
    await apply(deployment, { zones: { az1: attach("red", "ts2", { networks: [address] }) } });
    expect(deployment.getAttachment("az1", "red", "ts2")).toMatchObject({ networks: [address] });
    return deployment.getReservations("ts2");
  };
  expect(await moveTo("10.9.0.1/24")).toEqual({ ...taken, "10.9.0.1/24": "az1/red" });
  expect(await moveTo("10.9.0.3/24")).toEqual(taken);
  expect(await moveTo("10.9.0.2/24")).toEqual({ ...taken, "10.9.0.2/24": "az1/red" });
});

test("a router's ports get different networks and alternating gateways, after the filters of other zones", async () => {
  const deployment = await createDeployment(addChassis("gw3", "registered"));
  const { targets } = await apply(deployment, {
    transit_switches: { ts2: null, ts3: null },
    zones: {
      az1: { routers: { red: { transit_switches: { ts2: null, ts3: null } } } },
      az2: attach("lr2", "ts1", {
        options: { "ic-route-filter-learn": ["10.0.0.0/8"] },
        gateway_chassis: {},
      }),
    },
  });
  expect(targets).toEqual(["icNb", "az2.nb", "az1.nb"]);
  expect(["ts2", "ts3"].map((name) => deployment.getAttachment("az1", "red", name))).toMatchObject([
    { networks: ["169.254.101.1/24"], gateway_chassis: { gw1: 20, gw3: 19 } },
    { networks: ["169.254.102.1/24"], gateway_chassis: { gw1: 19, gw3: 20 } },
  ]);
});

test("an HA chassis group is created, changed, and pruned once no port uses it", async () => {
  const deployment = await createDeployment(addChassis("gw3", "registered"));
  const port = attach("red", "ts2", { ha_chassis_group: "edge" });
  const versions: ChassisPriorities[] = [{ gw1: 2, gw3: 1 }, { gw3: 5 }];
  for (const edge of versions) {
    await apply(deployment, { ...TS2, zones: { az1: { ...port, ha_chassis_groups: { edge } } } }, PRUNE);
    expect(exportManifest(deployment.state).zones?.["az1"]?.ha_chassis_groups).toEqual({ edge });
  }
  expect(deployment.listNames("az1", "Gateway_Chassis")).toEqual([]);
  expect((await apply(deployment, { ...TS2, zones: { az1: port } }, PRUNE)).targets).toEqual([]);
  await apply(deployment, { zones: { az1: { ha_chassis_groups: { edge: { gw3: 5 } } } } }, PRUNE);
  expect((await apply(deployment, {})).warnings).toEqual([
    "HA chassis group edge is no longer in the manifest",
  ]);
  await apply(deployment, {}, PRUNE);
  expect(deployment.listNames("az1", "HA_Chassis_Group")).toEqual([]);
});

test("a prune removes the switch port of a deleted router", async () => {
  const deployment = await createDeployment();
  await apply(deployment, IN_AZ1);
  await deployment.edit(deleteRouter("red"), deleteRouter("lr1"));
  expect((await apply(deployment, TS2)).targets).toEqual([]);
  await apply(deployment, TS2, PRUNE);
  expect(deployment.listNames("az1", "Logical_Switch_Port")).toEqual(["ts1-az1", "ts1-az2"]);
});

const FILTER = { "ic-route-filter-adv": "10.0.0.0/8" };
const EXISTING = {
  transit_switches: { ts1: null },
  zones: { az1: attach("lr1", "ts1", { gateway_chassis: {} }) },
};

test("adoption makes a manifest the owner of existing rows and keys", async () => {
  const deployment = await createDeployment(assignGroup, (fixture) =>
    fixture
      .set("az1.nb", "Logical_Router", "lr1", { options: FILTER })
      .set("az1.nb", "Logical_Router_Port", "lr1-ts1", { options: FILTER }),
  );
  const groups = { ha_chassis_groups: { group1: { gw1: 0, gw3: 0 } } };
  const lr1 = { options: FILTER, transit_switches: { ts1: { options: FILTER } } };
  const manifest = { ...EXISTING, zones: { az1: { ...groups, routers: { lr1 } } } };
  expect((await apply(deployment, manifest)).warnings).toEqual([
    "transit switch ts1 and HA chassis group group1 and 1 port are not owned by any manifest, so pruning will never delete them",
  ]);
  // The only warning is the drift: the manifest does not list the port of az2.
  const drift = { result: { drift: [{ port: "ts1-az2" }] }, warnings: [expect.any(String)] };
  expect(await apply(deployment, manifest, { adopt: true })).toMatchObject({
    targets: ["icNb", "az1.nb"],
    ...drift,
  });
  expect(await apply(deployment, manifest)).toMatchObject({ targets: [], ...drift });
  await apply(deployment, { ...EXISTING, zones: { az1: attach("lr1", "ts1") } });
  const { nb } = deployment.getView("az1");
  expect([...nb.Logical_Router, ...nb.Logical_Router_Port].flatMap(({ options }) => [...options])).toEqual(
    [],
  );
});

const GROUP1 = { zones: { az1: { ha_chassis_groups: { group1: { gw1: 0, gw3: 0 } } } } };
const markTs1 =
  (external_ids: Record<string, string>): FixtureMutation =>
  (fixture) =>
    fixture.set("ic.nb", "Transit_Switch", "ts1", { external_ids });

test.each<[string, Sections | Sections[], ...FixtureMutation[]]>([
  [
    "transit switch ts1 and 1 port are not adopted: managed by kube-ovn",
    EXISTING,
    markTs1({ vendor: "kube-ovn" }),
  ],
  [
    'transit switch ts1 is not adopted: managed by manifest "blue"',
    { transit_switches: { ts1: null } },
    markTs1({ "ovn-ic-apply": "blue" }),
  ],
  [
    "transit switch ts1 is not adopted: listed in several manifests",
    ["red", "blue"].map((name) => ({ name, transit_switches: { ts1: null } })),
  ],
  ["HA chassis group group1 is not adopted: used by other ports", GROUP1, assignGroup],
])("adoption writes nothing and warns: %s", async (warning, manifests, ...mutations) => {
  expect(await apply(await createDeployment(...mutations), manifests, { adopt: true })).toMatchObject({
    targets: [],
    warnings: [warning],
  });
});

const ownLr1Port: FixtureMutation = (fixture) =>
  fixture.set("az1.nb", "Logical_Switch_Port", "ts1-az1", { external_ids: { "ovn-ic-apply": "blue" } });
const ownGroup1: FixtureMutation = (fixture) =>
  fixture.set("az1.nb", "HA_Chassis_Group", "group1", { external_ids: { "ovn-ic-apply": "blue" } });
const CHANGED_GROUP1 = { zones: { az1: { ha_chassis_groups: { group1: { gw1: 5 } } } } };
const addDeclaredPort =
  (transitSwitch: string, owner?: string): FixtureMutation =>
  (fixture) =>
    fixture
      .add("ic.nb", "Transit_Switch_Port", {
        name: "p1",
        external_ids: owner ? { "ovn-ic-apply": owner } : {},
      })
      .set("ic.nb", "Transit_Switch", transitSwitch, { ports: ["p1"] });
const withPort = (transitSwitch: string) => ({
  transit_switches: { [transitSwitch]: { ports: { p1: null } } },
});
const attachBoth = (port: AttachmentManifest) => [
  { ...TS2, zones: { az1: attach("red", "ts2", port) } },
  { name: "blue", zones: { az1: attach("blue", "ts2", port) } },
];
const ASSERTION = { from: "az1/lr1", to: "az2/lr2", expect: "reachable" } as const;

test.each<[string, Sections | Sections[], ...FixtureMutation[]]>([
  ['2 manifests are named "red"', [{}, {}]],
  ['unknown zone "az3"', { zones: { az3: {} } }],
  ['unknown router "green" in zone az1', { zones: { az1: attach("green", "ts1") } }],
  ['unknown transit switch "ts3"', { zones: { az1: attach("red", "ts3") } }],
  ['unknown transit switch "ts3"', { transit_switches: { ts3: { assertions: [ASSERTION] } } }],
  ["more than one router in zone az1 is named red", IN_AZ1, addRouter("az1", "red", { _uuid: "duplicate" })],
  ["ha_chassis_group edge not found", { zones: { az1: attach("lr1", "ts1", { ha_chassis_group: "edge" }) } }],
  ['"red" and "blue" both claim the port of az1/red on ts2', [IN_AZ1, { ...IN_AZ1, name: "blue" }]],
  ['"red" and "blue" both claim port p1', [withPort("ts2"), { ...withPort("ts3"), name: "blue" }]],
  ['"red" and "blue" both claim port same', attachBoth({ switch_port: "same" })],
  ['"red" and "blue" both claim router port same in zone az1', attachBoth({ router_port: "same" })],
  ['claims port ts1-az1 in zone az1, which belongs to manifest "blue"', EXISTING, ownLr1Port],
  [
    'claims port ts1-az1 in zone az1, which belongs to manifest "blue"',
    { zones: { az2: attach("red", "ts1", { switch_port: "ts1-az1" }) } },
    ownLr1Port,
  ],
  ['claims port p1, which belongs to manifest "blue"', withPort("ts1"), addDeclaredPort("ts1", "blue")],
  ["port p1 already exists but is not on ts2", withPort("ts2"), addDeclaredPort("ts1")],
  [
    "give HA chassis group group1 in zone az1 different members",
    [GROUP1, { ...CHANGED_GROUP1, name: "blue" }],
  ],
  [
    'cannot change HA chassis group group1 in zone az1: it belongs to manifest "blue"',
    CHANGED_GROUP1,
    assignGroup,
    ownGroup1,
  ],
  ['"red" cannot attach to ts2: it is private to manifest "blue"', IN_AZ1, addOwnedSwitch("ts2", "blue")],
  [
    '"red" cannot attach to ts2: it is private to manifest "blue"',
    withPort("ts2"),
    addOwnedSwitch("ts2", "blue"),
  ],
  ['"red" cannot share ts2', { transit_switches: { ts2: { shared: true } } }, addOwnedSwitch("ts2", "blue")],
  [
    "of ts2: the key is reserved",
    { transit_switches: { ts2: { external_ids: { [`${ASSERTIONS_KEY_PREFIX}red`]: "[]" } } } },
  ],
])("apply fails: %s (case %$)", async (message, manifests, ...mutations) => {
  await expect(apply(await createDeployment(...mutations), manifests)).rejects.toThrow(message);
});

test("a switch with a port of another owner cannot be pruned", async () => {
  const deployment = await createDeployment(addOwnedSwitch("ts2", "red"), addDeclaredPort("ts2"));
  await expect(apply(deployment, {}, PRUNE)).rejects.toThrow(
    "cannot prune ts2: its port p1 does not belong to this manifest",
  );
});

test("the manifest that shares a new switch owns it, and others can attach to it", async () => {
  const deployment = await createDeployment();
  await apply(deployment, [IN_AZ1, { name: "hub", transit_switches: { ts2: { shared: true } } }]);
  expect(exportManifest(deployment.state).transit_switches?.["ts2"]).toEqual({ shared: true });
  const { result, warnings } = await apply(deployment, IN_AZ1, { reportOtherOwners: true });
  expect(result.otherOwners).toEqual(["hub"]);
  expect(warnings).toEqual([
    expect.stringContaining('manifest "hub" owns objects or settings, but has no file'),
  ]);
});

test("ignore_owners matches a whole name, or a prefix with a final asterisk", async () => {
  const owners = ["hub", "hub2", "team-a", "blue"];
  const deployment = await createDeployment(...owners.map((owner) => addOwnedSwitch(`ts-${owner}`, owner)));
  const { result } = await apply(
    deployment,
    { ignore_owners: ["hub", "team-*"] },
    { reportOtherOwners: true },
  );
  expect(result.otherOwners).toEqual(["blue", "hub2"]);
});

test("the plan has an error for each mistake in a manifest, with its source", async () => {
  const deployment = await createDeployment(assignGroup);
  const port = { networks: ["10.9.0/24"], options: { route_tabel: "red", gateway_mtu: 1400 } };
  const { errors, plan } = await apply(
    deployment,
    {
      options: { vxlan_mod: true, "ic-route-adv": true, "ic-route-learn": null },
      transit_switches: { "": null, ts2: { other_config: { subnett: "10.9.0.0/24" } } },
      zones: { az1: { ...CHANGED_GROUP1.zones.az1, ...attach("red", "ts2", port) } },
    },
    { locate: (...path) => path.join("/") },
  );
  expect(errors.slice(0, 7)).toEqual([
    "the name of a transit switch must not be empty",
    "unknown key vxlan_mod on IC_NB_Global",
    "option ic-route-adv has no effect on IC_NB_Global",
    "unknown key subnett on Transit_Switch ts2",
    "az1: unknown key route_tabel on the port of red on ts2",
    "az1: 10.9.0/24 on the port of red on ts2 is not a valid address",
    'az1: manifest "red" would change HA chassis group group1, which other ports also use',
  ]);
  expect(plan.errors[1]?.hints).toEqual(['did you mean "vxlan_mode"?', "see red/options/vxlan_mod"]);
});

test.each<[string, ZoneManifest, string[]]>([
  ["only options", { options: { "ic-route-adv": true } }, ["ic-route-learn=true on NB_Global"]],
  ["options and an unattached router", { options: {}, routers: { red: null } }, []],
  [
    "options and every attached router",
    { options: { "ic-route-learn": true }, routers: { lr1: null } },
    ["ic-route-adv=true on NB_Global", "ic-route-filter-adv=10.0.0.0/8 on router lr1"],
  ],
  ["the router's option", { routers: { lr1: { options: FILTER } } }, []],
])("a dry run of a zone with %s reports the route options that it omits", async (_, az1, subjects) => {
  const deployment = await createDeployment((fixture) =>
    fixture.set("az1.nb", "Logical_Router", "lr1", { options: FILTER }),
  );
  const { warnings } = await apply(deployment, { zones: { az1 } });
  expect(warnings).toEqual(subjects.map((subject) => `az1: ${subject} is not in the manifest`));
});

test("a drained zone gets a warning only if the manifest lists ic-route-adv", async () => {
  const deployment = await createDeployment();
  await deployment.edit({ database: "nb", zone: "az1", fill: setZoneDrained } satisfies DatabaseEdit<"nb">);
  const applyOptions = async (options = {}) =>
    (await apply(deployment, { zones: { az1: { options: { "ic-route-learn": true, ...options } } } }))
      .warnings;
  expect(await applyOptions()).toEqual([]);
  expect(await applyOptions({ "ic-route-adv": true })).toEqual([
    expect.stringContaining("the zone stays drained"),
  ]);
});

test("each manifest replaces only its own assertions", async () => {
  const deployment = await createDeployment();
  const reverse = { ...ASSERTION, from: ASSERTION.to, to: ASSERTION.from };
  const store = async (name: string, ...assertions: (typeof ASSERTION | typeof reverse)[]) => {
    await apply(deployment, { name, transit_switches: { ts1: { assertions } } });
    const [ts1] = deployment.state.ic.icNb.Transit_Switch;
    const stored = listStoredAssertions(ts1?.external_ids ?? new Map());
    return Object.fromEntries(stored.map((entry) => [entry.manifest, entry.assertions]));
  };
  expect(await store("red", ASSERTION)).toEqual({ red: [ASSERTION] });
  expect(await store("default", ASSERTION, reverse)).toEqual({ red: [ASSERTION], "default@az2": [reverse] });
  expect(await store("red", ASSERTION, reverse)).toEqual({
    red: [ASSERTION, reverse],
    "default@az2": [reverse],
  });
  expect(await store("red")).toEqual({ "default@az2": [reverse] });
});

test("the export of a tenant has its rows only, and reuses a name that owns nothing else", async () => {
  const deployment = await createDeployment();
  const exportTenant = (name: string) => exportManifest(deployment.state, { switches: [name] });
  const az1 = {
    ...attach("red", "ts2", { ha_chassis_group: "edge" }),
    ha_chassis_groups: { edge: { gw1: 1 } },
  };
  await apply(deployment, { ...TS2, zones: { az1 } });
  expect(exportTenant("ts2")).toEqual({
    version: 1,
    name: "red",
    transit_switches: { ts2: {} },
    zones: {
      az1: { ...az1, ...attach("red", "ts2", expect.objectContaining({ ha_chassis_group: "edge" })) },
    },
  });
  expect(exportTenant("ts1").name).toBe("ts1");

  await apply(deployment, [{ transit_switches: { ts2: null, ts3: null }, zones: { az1 } }]);
  expect(exportTenant("ts2").name).toBe("ts2");
  await apply(deployment, { name: "ts2", transit_switches: { ts4: null } });
  expect(exportTenant("ts2").name).toMatch(/^ts2-[0-9a-f]{8}$/);
});

test("new ports on a switch with a subnet get consecutive addresses", async () => {
  const deployment = await createDeployment();
  await apply(deployment, { zones: { az1: attach("red", "ts1"), az2: attach("red", "ts1") } });
  expect(deployment.getReservations("ts1")).toEqual({
    "169.254.100.3/24": "az1/red",
    "169.254.100.4/24": "az2/red",
  });
});

test("a router port that has lost its switch port keeps its address", async () => {
  const deployment = await createDeployment(addTransitSwitch("ts2"));
  await apply(deployment, { zones: { az1: attach("lr1", "ts2", { router_port: "lr1-ls1" }) } });
  expect(deployment.getAttachment("az1", "lr1", "ts2")).toMatchObject({ networks: ["10.0.1.1/24"] });
});

test("an unreachable zone is a warning if the manifest omits it, and otherwise an error with its source", async () => {
  const deployment = await createDeployment();
  deployment.unreachable = ["az2.nb", "az2.sb"];
  expect((await apply(deployment, {})).warnings).toEqual([
    expect.stringMatching(/^az2: cannot read the zone;/),
  ]);
  await expect(
    apply(deployment, { zones: { az2: {} } }, { locate: (...path) => path.join("/") }),
  ).rejects.toMatchObject({
    message: expect.stringMatching(/^red\/zones\/az2: /),
    hints: expect.arrayContaining([{ parts: [expect.any(String), { option: "zones", values: ["az1"] }] }]),
  });
});

/** Sets the options of a new port, and returns the codes of the refusals that concern their values. */
async function listValueErrors(options: KeyValues) {
  const sections = { ...TS2, zones: { az1: attach("red", "ts2", { options }) } };
  const { plan } = await apply(await createDeployment(), sections);
  return plan.errors.flatMap(({ waiver }) => waiver?.match(/^IC(0501|0506|0633)/)?.[0] ?? []);
}

test.each<[string, KeyValues[string], string[]]>([
  ["ic-route-learn-tag-rules", "block:red, blue", ["IC0506"]],
  ["ic-route-learn-tag-rules", "block:red blue", ["IC0506"]],
  ["ic-route-learn-tag-rules", "allow: red", ["IC0506"]],
  ["ic-route-learn-tag-rules", ["block:red ", "blue"], ["IC0506"]],
  ["ic-route-learn-tag-rules", ["block:red", "block:blue"], ["IC0506"]],
  ["ic-route-learn-tag-rules", ["block:red", "blue"], []],
  ["ic-route-learn-tag-rules", "block:red,team:blue", []],
  ["ic-route-filter-tag", ["red", "blue"], ["IC0506"]],
  ["ic-route-filter-tag", ["red"], []],
  ["ic-route-tag", "blue ", ["IC0506"]],
  ["ic-route-tag", "blue", []],
  ["ic-route-deny-learn", "10.8.0.0/16 10.9.0.0/16", ["IC0501"]],
  ["ic-route-deny-learn", "10.8.0.0/16, 10.9.0.0/16", []],
  ["ic-route-aggregate", "10.8.0.0/16 10.9.0.0/16", ["IC0633"]],
  ["ic-route-aggregate", "10.8.0.0/16 , 10.9.0.0/16", []],
])("%s: %j is refused with %j", async (option, value, codes) => {
  expect(await listValueErrors({ [option]: value })).toEqual(codes);
});
