// Evaluates single entries of the compatibility table, and the limits of an upgrade plan.
import { describe, expect, test } from "vitest";
import {
  findIncompatibilities,
  subtractIncompatibilities,
} from "#analysis/compatibility/compatibility-table";
import type { CompatibilityContext, Incompatibility } from "#analysis/compatibility/incompatibility";
import { detectReleaseMix, upgradeZoneRelease } from "#analysis/compatibility/release-mix";
import { planUpgrade } from "#analysis/compatibility/upgrade-plan";
import { isDatabaseDump } from "#deployment/state/database-dump";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture, STOPPED, UNRESPONSIVE } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { buildFixture, forgetRoutes, runOvn, setZoneOptions } from "#test/harness/analysis/fixture-mutations";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import { buildUnreachable } from "#test/unit/deployment/state/dump-fixtures";

interface Assumptions extends Pick<CompatibilityContext, "listWrites"> {
  readonly icVersion?: string;
  /** The versions to which zones are upgraded. */
  readonly upgrades?: Readonly<Record<string, string>>;
}

/** Returns the conflict of az1 for one entry of the table. */
function findConflict(
  entry: string,
  dumps: DeploymentDumps,
  { icVersion, upgrades = {}, ...rest }: Assumptions = {},
) {
  const deployment = new DeploymentState(dumps);
  const zones = new Map(detectReleaseMix(deployment).zones);
  for (const [name, release] of zones)
    if (upgrades[name]) zones.set(name, upgradeZoneRelease(release, upgrades[name]));
  const mix = { zones, icVersion: icVersion ?? null };
  return findIncompatibilities({ deployment, mix, ...rest }).find(
    ({ name, zone }) => name === entry && zone === "az1",
  );
}

/** Removes a column from the schema of an IC database, and from its rows. */
function omitColumn(dumps: DeploymentDumps, database: "icNb" | "icSb", column: string): DeploymentDumps {
  const text = JSON.stringify(dumps[database], (key, value: unknown) =>
    key === column || (key === "indexes" && JSON.stringify(value).includes(column)) ? undefined : value,
  );
  return { ...dumps, [database]: JSON.parse(text) };
}

const withPeer = (dumps: DeploymentDumps) => ({ ...dumps, zones: dumps.zones.slice(0, 1) });

describe("an IC-SB without nb_ic_uuid", () => {
  const write = (action: "insert" | "update", table: string): Assumptions => ({
    listWrites: () => [{ table, action, name: "row", uuid: null, columns: {} }],
  });

  test.each<[string, string, string | undefined, Assumptions, (typeof STOPPED | typeof UNRESPONSIVE)?]>([
    ["25.09.0", "nothing to write", undefined, {}],
    ["26.03.1", "nothing to write", "expected", {}],
    ["26.03.1", "a conversion to 26.03", undefined, { icVersion: "26.03.0" }],
    ["26.03.1", "a conversion to 25.09", "expected", { icVersion: "25.09.0" }],
    ["26.03.1", "a changed route", "confirmed", write("update", "Route")],
    ["26.03.1", "a new datapath", "expected", write("insert", "Datapath_Binding")],
    ["26.03.1", "an unresponsive controller", "confirmed", {}, UNRESPONSIVE],
    ["26.03.1", "a stopped controller", "expected", {}, STOPPED],
    ["26.09.0", "a new port", "confirmed", write("insert", "Port_Binding")],
    ["26.09.0", "a changed port", "expected", write("update", "Port_Binding")],
    ["26.09.0", "a new route", "expected", write("insert", "Route")],
    ["26.09.0", "an unresponsive controller", "expected", {}, UNRESPONSIVE],
  ])("and a zone on %s with %s have the harm %s", (release, _, harm, assumptions, controller) => {
    const { dumps } = buildFixture(runOvn(release)).setLiveness("az1", controller ? { controller } : {});
    const conflict = findConflict("ic-sb-schema", omitColumn(dumps, "icSb", "nb_ic_uuid"), assumptions);
    expect(conflict?.harm).toBe(harm);
    if (conflict)
      expect(conflict.text).toContain(
        release === "26.09.0" ? "cannot add a transit port" : "cannot publish routes",
      );
  });
});

const addTransitRouter =
  (name: string, hasDatapath: boolean): FixtureMutation =>
  (fixture) => {
    fixture.add("ic.nb", "Transit_Router", { name });
    const owner = { type: "transit-router", nb_ic_uuid: labelToUuid("icNb", "Transit_Router", name) };
    if (hasDatapath)
      fixture.add("ic.sb", "Datapath_Binding", {
        _uuid: name,
        transit_switch: name,
        tunnel_key: 16711690,
        ...owner,
      });
  };

test.each<[string, string, string | undefined, FixtureMutation[]]>([
  ["25.03.0", "no transit router", undefined, []],
  ["25.03.0", "a transit router", "expected", [addTransitRouter("tr1", true)]],
  [
    "25.03.0",
    "a transit router that has lost its datapath",
    "confirmed",
    [addTransitRouter("tr1", true), addTransitRouter("tr2", false)],
  ],
  ["26.03.0", "a transit router", undefined, [addTransitRouter("tr1", false)]],
])("a zone on %s and %s have the harm %s", (release, _, harm, mutations) => {
  expect(findConflict("transit-routers", buildFixture(runOvn(release), ...mutations).dumps)?.harm).toBe(harm);
});

test.each([
  ["25.03.0", "loadbalancer", "false", {}, "possible"],
  ["25.03.0", "loadbalancer", "false", { az1: "25.09.0" }, "expected"],
  ["25.03.0", "loadbalancer", "true", {}, undefined],
  ["25.03.0", "static", "false", {}, undefined],
  ["25.09.0", "loadbalancer", "false", {}, undefined],
])(
  "a zone on %s with a learned %s route, ic-route-learn-lb=%s and the upgrades %j has the harm %s",
  (release, origin, option, upgrades, harm) => {
    const fixture = buildFixture(runOvn(release), setZoneOptions(1, { "ic-route-learn-lb": option }));
    const { dumps } = fixture.set("ic.sb", "Route", "az2", { origin });
    expect(findConflict("load-balancer-routes", dumps, { upgrades })?.harm).toBe(harm);
  },
);

test.each<[Assumptions, string | undefined]>([
  [{}, undefined],
  [{ icVersion: "23.09.0" }, undefined],
  [{ icVersion: "24.03.0" }, "none"],
])("a zone on 23.03 and an IC-NB without nb_ic_cfg, with %j, have the harm %s", (assumptions, harm) => {
  const dumps = omitColumn(buildFixture(runOvn("23.03.1")).dumps, "icNb", "nb_ic_cfg");
  expect(findConflict("sequence-numbers", dumps, assumptions)?.harm).toBe(harm);
});

describe("a zone on 25.03.0", () => {
  const build = () => forgetRoutes(buildFixture(runOvn("25.03.0")));

  test("ignores the routes of a peer without lr-id, and is advised of the fixed release", () => {
    expect(
      findConflict("router-id", withPeer(build().runOvnController("az2", "23.03.1").dumps)),
    ).toMatchObject({
      harm: "confirmed",
      text: expect.stringContaining("ignores the routes of zone az2 (OVN's ovn-ic before 23.09)"),
      hint: "run the controller of ovn-ic-tools in az2, or use OVN 25.03.2 in az1",
    });
  });

  test("is expected to ignore the routes of a zone that will run 23.03", () => {
    const { dumps } = build().runOvnController("az2", "25.03.0");
    expect(findConflict("router-id", dumps, { upgrades: { az2: "23.03.1" } })?.harm).toBe("expected");
  });
});

test.each<[Partial<Incompatibility>, Partial<Incompatibility>, boolean]>([
  [{}, {}, false],
  [{}, { zone: "az2" }, true],
  [{}, { name: "other" }, true],
  [{}, { harm: "expected" }, true],
  [{ harm: "none" }, {}, false],
  [{ harm: "expected" }, { harm: "confirmed" }, false],
  [{}, { uses: ["a", "b"] }, true],
])("a possible conflict with %j before and %j afterwards is new: %s", (before, after, isNew) => {
  const conflict: Incompatibility = {
    name: "entry",
    zone: "az1",
    harm: "possible",
    text: "",
    hint: "",
    fix: [],
    uses: ["a"],
  };
  expect(subtractIncompatibilities([{ ...conflict, ...after }], [{ ...conflict, ...before }])).toHaveLength(
    Number(isNew),
  );
});

describe("an upgrade plan", () => {
  const { dumps } = buildFixture(runOvn("23.03.1")).runOvnController("az2", "23.03.1");
  const plan = (changed: Partial<DeploymentDumps>, target = "25.03.2") =>
    planUpgrade(new DeploymentState({ ...dumps, ...changed }), target);
  const unknownModel = { icSb: isDatabaseDump(dumps.icSb) ? { ...dumps.icSb, server: null } : dumps.icSb };

  test.each([
    ["standalone servers", "25.03.2", 0, {}],
    ["a server that may be clustered", "23.09.0", 1, unknownModel],
    ["a server that may be clustered", "23.06.0", 0, unknownModel],
    [
      "an unreachable database",
      "25.03.2",
      1,
      { zones: dumps.zones.map((zone) => ({ ...zone, sb: buildUnreachable("sb") })) },
    ],
  ])("with %s to %s has %i precautions", (_, target, count, changed) => {
    expect(plan(changed, target).precautions).toHaveLength(count);
  });

  test("has no step and no precaution without the IC databases", () => {
    expect(plan({ icNb: buildUnreachable("icNb") })).toMatchObject({
      verdict: "unknown",
      steps: [],
      precautions: [],
      unknown: ["the IC databases were not read"],
    });
  });

  test("is unknown with a peer, or with a zone whose release is unknown", () => {
    expect(plan(withPeer(dumps)).unknown).toEqual(["the databases of zone az2 were not read"]);
    const undetected = new DeploymentFixture().set("az1.nb", "NB_Global", "az1", {
      external_ids: { "interconn-nb": undefined },
    });
    const rows = {
      Route: "az1",
      Port_Binding: "ts1-az1",
      Gateway: "gw1",
      Encap: "gw1",
      Availability_Zone: "az1",
    };
    for (const [table, name] of Object.entries(rows)) undetected.drop("ic.sb", table, name);
    expect(plan(undetected.dumps).unknown).toEqual(["the controller of zone az1 or its release is unknown"]);
  });
});
