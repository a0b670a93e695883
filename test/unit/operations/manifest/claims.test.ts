import { expect, test } from "vitest";
import { findSharedGroupErrors, findUnownedObjects, planAdoption } from "#operations/manifest/adoption";
import { listClaims } from "#operations/manifest/claims";
import type { Manifest, ZoneManifest } from "#operations/manifest/index";
import { SimulatedDeployment } from "#operations/pipeline/index";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { addTransitRouterPort, assignGroup, declarePort } from "#test/unit/deployment/gateway-mutations";
import { buildState, listTexts, requireZone } from "../pipeline/fixture-states.ts";
import { attach, buildRequest, mark, ownGroup, ownPort, ownSwitch, shareGroup } from "./requests.ts";

const LR1 = attach("lr1", "ts1");
const GROUP = { ha_chassis_groups: { group1: { gw3: 0, gw1: 0 } } };
const CHANGED_GROUP = { ha_chassis_groups: { group1: { gw1: 5 } } };
const markIncus = mark("ic.nb", "Transit_Switch", "ts1", { "incus-managed": "true" });
const markNeutron = mark("az1.nb", "Logical_Router_Port", "lr1-ts1", { "neutron:revision_number": "1" });

const claimZone = (sections: Record<string, ZoneManifest>, mutations: FixtureMutation[]) =>
  listClaims(buildState([assignGroup, ...mutations]), [], [buildRequest(sections)]);

test.each<[string, FixtureMutation[], string | undefined]>([
  ["no mark", [], undefined],
  ["a switch of Incus", [markIncus], "managed by Incus"],
  ["a router port of Neutron", [markNeutron], "managed by Neutron"],
  ["a switch of Incus, after the manifest has created it", [markIncus, ownPort("red")], undefined],
])("an attachment with %s has the listed obstacle to its adoption", (_, mutations, obstacle) => {
  expect(claimZone({ red: LR1 }, mutations)).toMatchObject([{ kind: "ports", name: "ts1-az1", obstacle }]);
});

test("a port of another manifest does not keep a router from another switch", () => {
  expect(claimZone({ red: attach("lr1", "ts2") }, [ownPort("blue")])).toEqual([]);
});

test.each<[string, Record<string, ZoneManifest>, FixtureMutation[], string | undefined, boolean]>([
  ["only its own port uses", { red: { ...LR1, ...CHANGED_GROUP } }, [], undefined, false],
  ["another port uses, unchanged", { red: { ...LR1, ...GROUP } }, [shareGroup], "used by other ports", false],
  [
    "another port uses, changed",
    { red: { ...LR1, ...CHANGED_GROUP } },
    [shareGroup],
    "used by other ports",
    true,
  ],
  [
    "a listed port of another manifest uses",
    { red: CHANGED_GROUP, blue: LR1 },
    [],
    "used by other ports",
    false,
  ],
  ["its port of Neutron uses", { red: { ...LR1, ...GROUP } }, [markNeutron], "used by other ports", false],
  ["it owns and another port uses", { red: CHANGED_GROUP }, [ownGroup("red")], undefined, false],
  [
    "an absent manifest owns, unchanged",
    { red: GROUP },
    [ownGroup("blue")],
    'managed by manifest "blue"',
    false,
  ],
  [
    "an applied manifest owns",
    { red: CHANGED_GROUP, blue: {} },
    [ownGroup("blue")],
    'managed by manifest "blue"',
    false,
  ],
])(
  "a manifest's group that %s has the listed obstacle and error",
  (_, sections, mutations, obstacle, isError) => {
    const claims = claimZone(sections, mutations);
    expect(claims.filter(({ kind }) => kind === "groups")).toMatchObject([{ obstacle }]);
    expect(findSharedGroupErrors(claims)).toHaveLength(isError ? 1 : 0);
  },
);

const named = (name: string, sections: Omit<Manifest, "version">): Manifest => ({
  version: 1,
  name,
  ...sections,
});
const TS1 = { transit_switches: { ts1: null } };

test.each<[string, Manifest[], FixtureMutation[], string | null]>([
  ["a switch", [named("red", TS1)], [], "transit switch ts1 is"],
  [
    "only the assertions of a switch",
    [named("red", { transit_switches: { ts1: { assertions: [] } } })],
    [],
    null,
  ],
  [
    "a transit router and its port",
    [named("red", { transit_routers: { tr1: { ports: { "tr1-a": null, new: null } } } })],
    [addTransitRouterPort],
    "transit router tr1 and 1 port are",
  ],
  [
    "a declared port on a switch of Incus",
    [named("red", { transit_switches: { ts1: { ports: { "ts1-az1": null } } } })],
    [declarePort("gw1"), markIncus],
    null,
  ],
])("a manifest that lists %s has the listed unowned objects", (_, manifests, mutations, subject) => {
  const texts = listTexts(findUnownedObjects(listClaims(buildState(mutations), manifests, [])));
  expect(texts.map((text) => text.split(" not owned")[0])).toEqual(subject === null ? [] : [subject]);
});

test("a switch that its owner and another manifest list causes no warning about adoption", () => {
  const state = buildState([ownSwitch("blue")]);
  const claims = listClaims(state, [named("red", TS1), named("blue", TS1)], []);
  expect(planAdoption(state, claims, []).warnings).toEqual([]);
});

test.each<[string, boolean, Record<string, string>]>([
  ["lists", true, { "ovn-ic-apply:options:ic-route-tag": "red", "ovn-ic-apply:options:taken": "blue" }],
  ["omits", false, { "ovn-ic-apply:options:taken": "blue" }],
])(
  "a manifest that %s a router's port adopts the router's free options: %s",
  async (_, listsPort, records) => {
    const state = buildState([
      mark("az1.nb", "Logical_Router", "lr1", { "ovn-ic-apply:options:taken": "blue" }),
    ]);
    const options = { "ic-route-tag": "red", taken: "x", unset: null };
    const requests = [
      buildRequest({
        red: { routers: { lr1: { options, transit_switches: listsPort ? { ts1: null } : {} } } },
      }),
    ];
    const simulation = new SimulatedDeployment(state);
    for (const edit of planAdoption(state, listClaims(state, [], requests), requests).edits)
      await simulation.apply(edit);
    const [router] = requireZone(simulation.getState()).view.nb.Logical_Router;
    expect(Object.fromEntries(router?.external_ids ?? [])).toEqual(records);
  },
);

test("an adoption conflicts with a concurrent adoption by another manifest", async () => {
  const state = buildState();
  const [edit = expect.unreachable()] = planAdoption(
    state,
    listClaims(state, [named("red", TS1)], []),
    [],
  ).edits;
  await expect(new SimulatedDeployment(buildState([ownSwitch("blue")])).apply(edit)).rejects.toThrow(
    'manifest "blue" has just adopted Transit_Switch ts1 in IC-NB',
  );
});
