import { expect, test } from "vitest";
import { formatReservationKey } from "#core/model/index";
import { selectDomains } from "#deployment/scope/select-domains";
import { DeploymentState } from "#deployment/state/deployment-state";
import { exportManifest } from "#operations/manifest/index";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { addTransitRouterPort, assignGroup } from "#test/unit/deployment/gateway-mutations";
import { buildState } from "../pipeline/fixture-states.ts";
import { mark, ownGroup, ownPort, ownSwitch, shareGroup } from "./requests.ts";

const exportTenant = (mutations: FixtureMutation[], name = "ts1") =>
  exportManifest(buildState(mutations), { switches: [name] });
const addSwitch =
  (name: string, owner?: string): FixtureMutation =>
  (fixture) =>
    fixture.add("ic.nb", "Transit_Switch", { name, external_ids: owner ? { "ovn-ic-apply": owner } : {} });

test("an export needs IC-NB and all routing domains", () => {
  const icNb = {
    database: "icNb",
    remote: "unix:none",
    kind: "unreachable",
    reason: "connection refused",
  } as const;
  const state = buildState([addSwitch("ts2")]);
  expect(() => exportManifest(new DeploymentState({ ...state.dumps, icNb }))).toThrow("cannot read IC-NB");
  expect(() => exportManifest(selectDomains(state, { switches: ["ts1"] }))).toThrow(
    "only some routing domains",
  );
});

test("an export omits bookkeeping keys, empty entries, other options and the effect of a drain", () => {
  const { transit_switches, zones } = exportManifest(
    buildState([
      mark("ic.nb", "Transit_Switch", "ts1", {
        [formatReservationKey("169.254.100.1/24")]: "az1/lr1",
        "incus-allocation-az1": "169.254.100.9",
        "ovn-ic-apply:other_config:subnet": "red",
        note: "a,,b",
      }),
      (fixture) =>
        fixture.add("az1.nb", "Logical_Router", { name: "unattached" }).set("az1.nb", "NB_Global", "az1", {
          options: {
            "ic-route-adv": "false",
            "ovn-ic-drained": "true",
            "ic-route-learn": ",",
            "ic-list": "a,,b",
          },
        }),
    ]),
  );
  // Without the null, apply would restore the recorded value.
  expect(transit_switches).toEqual({
    ts1: { other_config: { subnet: null }, external_ids: { note: "a,,b" } },
  });
  expect(zones?.["az1"]?.options).toEqual({ "ic-route-adv": "true", "ic-list": "a,b" });
  expect(Object.keys(zones?.["az1"]?.routers ?? {})).toEqual(["lr1"]);
});

test("a tenant's export omits the global options and the other transits", () => {
  const setOption: FixtureMutation = (fixture) =>
    fixture.set("ic.nb", "IC_NB_Global", "", { options: { vxlan_mode: "true" } });
  expect(exportTenant([setOption, addSwitch("ts2"), addTransitRouterPort], "ts2")).toEqual({
    version: 1,
    name: "ts2",
    transit_switches: { ts2: {} },
  });
});

test.each<[string, FixtureMutation[], boolean]>([
  ["only its port uses", [], true],
  ["another port uses", [shareGroup], false],
  ["its manifest owns and another port uses", [shareGroup, ownGroup("red"), ownPort("red")], true],
  ["another manifest owns", [ownGroup("blue"), ownPort("red")], false],
])(
  "a tenant's export has the members of a group that %s only if the group is its own",
  (_, mutations, isListed) => {
    expect(exportTenant([assignGroup, ...mutations]).zones?.["az1"]?.ha_chassis_groups).toEqual(
      isListed ? { group1: { gw1: 0, gw3: 0 } } : undefined,
    );
  },
);

const HUB = [ownSwitch("hub"), addSwitch("ts2", "hub")];

test.each<[string, FixtureMutation[], RegExp]>([
  ["one manifest", [ownPort("red")], /^red$/],
  ["the manifest without a name", [ownPort("default")], /^ts1$/],
  ["two manifests", [ownPort("red"), ownSwitch("blue")], /^ts1$/],
  ["two manifests, one named after the switch", [ownPort("red"), ownSwitch("ts1")], /^ts1-\w{8}$/],
  ["its own manifest, and one for all switches", [ownPort("red"), ...HUB], /^red$/],
  [
    "its own manifest, and one with ports of several tenants",
    [ownSwitch("red"), ownPort("hub"), addSwitch("ts2", "hub")],
    /^ts1$/,
  ],
  [
    "a manifest that has only assertions",
    [mark("ic.nb", "Transit_Switch", "ts1", { "ovn-ic-assertions-red": "[]" })],
    /^red$/,
  ],
])("the export of a tenant with %s has the listed name", (_, mutations, name) => {
  expect(exportTenant(mutations).name).toMatch(name);
});

test("the name of an export has only valid characters, and a suffix if any was replaced", () => {
  expect(exportTenant([addSwitch("a b")], "a b").name).toMatch(/^a_b-\w{8}$/);
});

test("tenants that route tags divide do not export their common switch", () => {
  const tagPorts: FixtureMutation = (fixture) => {
    for (const [n, tag] of [
      [1, "red"],
      [2, "blue"],
    ] as const)
      fixture.set(`az${n}.nb`, "Logical_Router_Port", `lr${n}-ts1`, {
        options: { "ic-route-tag": tag, "ic-route-learn-tag-rules": `allow:${tag}` },
      });
    fixture
      .set("ic.sb", "Route", "az1", { external_ids: { "ic-route-tag": "red" } })
      .set("ic.sb", "Route", "az2", { external_ids: { "ic-route-tag": "blue" } });
  };
  const {
    name,
    transit_switches,
    zones = {},
  } = exportManifest(buildState([tagPorts]), { routers: ["az1/lr1"] });
  expect([name, transit_switches, Object.keys(zones)]).toEqual(["red", undefined, ["az1"]]);
});
