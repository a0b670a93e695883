import { expect, test } from "vitest";
import type { ZoneView } from "#core/model/index";
import { NORTHD_BEHAVIORS } from "#core/model/releases/release-table";
import type { Behavior, NorthdBehavior } from "#core/model/releases/releases";
import {
  detectNorthdRelease,
  findNextChange,
  hasBehavior,
  isNewerThanTable,
} from "#core/model/releases/releases";
import {
  detectController,
  hasControllerBehavior,
  supportsOption,
} from "#deployment/state/controller-release";
import { isDatabaseDump } from "#deployment/state/database-dump";
import type { DeploymentDumps, LoadedZone } from "#deployment/state/deployment-state";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";

function loadZone(dumps: DeploymentDumps): LoadedZone {
  const zone = new DeploymentState(dumps).loadedZones.get("az1");
  if (zone === undefined) throw new Error("az1 was not loaded");
  return zone;
}

const isNorthdBehavior = (behavior: Behavior): behavior is NorthdBehavior => behavior in NORTHD_BEHAVIORS;

/** Loads a zone that runs ovn-northd and OVN's controller of one version. */
const loadOvnZone = (version: string) =>
  loadZone(new DeploymentFixture().runOvnController("az1", version).dumps);

/** Loads a zone whose ovn-northd has not reported its version. */
function loadZoneWithSchema(version: string): ZoneView {
  const { zones, ...ic } = new DeploymentFixture().dumps;
  return loadZone({
    ...ic,
    zones: zones.map(({ nb, ...zone }) => ({
      ...zone,
      nb: isDatabaseDump(nb) ? { ...nb, schema: { ...nb.schema, version } } : nb,
    })),
  }).view;
}

test.each([
  ["23.03.1", "23.03"],
  ["24.03.89", "24.03"],
  ["22.09.90", "22.12"],
  ["22.12.90", "23.03"],
  ["23.06.90", "23.09"],
  ["23.09.90", "24.03"],
  ["25.09.90", "26.03"],
  ["26.03.90", "26.09"],
])("ovn-northd %s belongs to release %s", (version, release) => {
  expect(detectNorthdRelease(loadOvnZone(version).view)).toEqual({ release, certain: true });
});

test.each([
  ["7.0.0", "23.09", false],
  ["7.3.0", "24.03", false],
  ["7.11.0", "25.03", false],
  ["7.18.0", "26.03", false],
  ["7.19.0", "26.09", true],
])("without a reported version, NB schema %s suggests release %s", (schema, release, overrides) => {
  const view = loadZoneWithSchema(schema);
  expect(detectNorthdRelease(view)).toEqual({ release, certain: false });
  expect(hasBehavior(view, "override-connected")).toBe(overrides);
});

test.each<[Behavior, string, boolean]>([
  ["source-route-in-all-tables", "22.03.0", true],
  ["source-route-in-all-tables", "24.09.3", true],
  ["source-route-in-all-tables", "24.09.90", false],
  ["source-route-in-all-tables", "25.03.0", false],
  ["connected-dynamic-origin", "26.03.1", false],
  ["connected-dynamic-origin", "26.03.90", true],
  ["connected-dynamic-origin", "26.09.0", true],
  ["transit-routers", "25.09.2", false],
  ["transit-routers", "25.09.90", true],
  ["transit-routers", "27.03.0", true],
  ["disabled-router-learns-nothing", "23.09.9", false],
  ["disabled-router-learns-nothing", "24.03.6", false],
  ["disabled-router-learns-nothing", "24.03.7", true],
  ["disabled-router-learns-nothing", "24.03.10", true],
  ["disabled-router-learns-nothing", "24.03.90", false],
  ["disabled-router-learns-nothing", "24.09.9", false],
  ["disabled-router-learns-nothing", "25.03.90", false],
  ["disabled-router-learns-nothing", "25.09.0", false],
  ["disabled-router-learns-nothing", "25.09.1", true],
  ["advertises-every-router", "23.03.1", false],
  ["advertises-every-router", "23.06.3", false],
  ["advertises-every-router", "23.09.0", true],
  ["untracked-switch-ports", "25.03.3", false],
  ["untracked-switch-ports", "25.09.2", false],
  ["untracked-switch-ports", "25.09.3", true],
  ["untracked-switch-ports", "26.03.0", true],
  ["nat-tracks-inbound", "24.03.1", false],
  ["nat-tracks-inbound", "24.03.2", true],
  ["router-mac-without-address", "24.03.5", false],
  ["router-mac-without-address", "25.03.0", true],
  ["router-port-acl", "24.03.9", true],
  ["router-port-acl", "25.03.0", false],
  ["skips-routes-without-router-id", "23.06.3", false],
  ["skips-routes-without-router-id", "23.09.6", true],
  ["skips-routes-without-router-id", "24.03.6", true],
  ["skips-routes-without-router-id", "24.03.7", false],
  ["skips-routes-without-router-id", "24.09.3", true],
  ["skips-routes-without-router-id", "25.03.1", true],
  ["skips-routes-without-router-id", "25.09.0", true],
  ["skips-routes-without-router-id", "26.09.0", false],
  ["disabled-router-learns-nothing", "26.03.0", true],
  ["deletes-duplicate-learned-routes", "26.09.0", false],
])("%s in OVN %s is %s", (behavior, version, expected) => {
  const zone = loadOvnZone(version);
  const actual = isNorthdBehavior(behavior)
    ? hasBehavior(zone.view, behavior)
    : hasControllerBehavior(zone, behavior);
  expect(actual).toBe(expected);
});

test("this project's controller has every controller behavior, even with an old ovn-northd", () => {
  const options = { northd_internal_version: "23.03.1-20.27.0-70.6" };
  const zone = loadZone(new DeploymentFixture().set("az1.nb", "NB_Global", "az1", { options }).dumps);
  expect(hasControllerBehavior(zone, "transit-routers")).toBe(true);
  expect(hasControllerBehavior(zone, "deletes-duplicate-learned-routes")).toBe(true);
  expect(hasControllerBehavior(zone, "deletes-transit-router-datapaths")).toBe(false);
  expect(hasBehavior(zone.view, "load-balancer-on-all-gateway-ports")).toBe(false);
});

test("OVN's controller of an unknown release is assumed to lack a behavior", () => {
  const fixture = new DeploymentFixture().runOvnController("az1", "26.03.1");
  fixture.set("az1.nb", "NB_Global", "az1", { options: { northd_internal_version: undefined } });
  const zone = loadZone(fixture.dumps);
  expect(detectController(zone)).toEqual({ kind: "ovn", release: null });
  expect(hasControllerBehavior(zone, "sequence-numbers")).toBe(false);
});

test.each<[string, Behavior, string | undefined]>([
  ["23.03.1", "disabled-router-learns-nothing", "24.03.7"],
  ["24.09.3", "disabled-router-learns-nothing", "25.03.2"],
  ["25.09.0", "skips-routes-without-router-id", "25.09.1"],
  ["26.09.0", "deletes-duplicate-learned-routes", undefined],
])("the first version after %s that changes %s is %s", (version, behavior, expected) => {
  expect(findNextChange(version, behavior)).toBe(expected);
});

test("a zone is newer than the table if its ovn-northd or its NB schema is", () => {
  expect(
    ["26.09.7", "26.09.90", "27.03.0"].map((version) => isNewerThanTable(loadOvnZone(version).view)),
  ).toEqual([false, true, true]);
  expect(["7.20.1", "7.21.0", "8.0.0"].map(loadZoneWithSchema).map(isNewerThanTable)).toEqual([
    false,
    true,
    true,
  ]);
});

test.each([
  ["ovn", "26.03.1", "ic-as-adv", "NB_Global", false],
  ["ovn", "26.03.90", "ic-as-adv", "NB_Global", true],
  ["ovn", "26.03.1", "ic-route-deny-learn", "Logical_Router", true],
  ["ovn", "26.03.1", "ic-route-deny-learn", "NB_Global", false],
  ["ovn", "22.03.0", "ic-route-adv", "NB_Global", true],
  ["ovn", null, "ic-route-tag", "Logical_Router_Port", null],
  ["ovn", null, "ic-strict", "NB_Global", false],
  ["unknown", null, "ic-strict", "NB_Global", null],
  ["ovn-ic-tools", null, "ic-strict", "NB_Global", true],
] as const)("support by controller %s %s for %s in %s is %s", (kind, release, option, table, expected) => {
  expect(supportsOption({ kind, release }, option, table)).toBe(expected);
});
