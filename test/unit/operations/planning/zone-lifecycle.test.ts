/** Tests the plans of the zone operations. No controller is running. */

import { describe, expect, test } from "vitest";
import { formatReservationKey } from "#core/model/index";
import { CONTROLLER_MODE_KEY } from "#core/schema/keys/index";
import type { Problem } from "#core/util/problem";
import { createControllerCheck } from "#operations/zone/controller-check";
import { adoptZone, decommissionZone, drainZone, renameZone, undrainZone } from "#operations/zone/lifecycle";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { addRouter, cacheDeployments, useRuleDeployments } from "#test/harness/deployment/planned-deployment";

const createDeployment = cacheDeployments(useRuleDeployments());

const DRY_RUN = { dryRun: true, force: true };
const AZ2_DATABASES = ["az2.nb", "az2.sb"];

const setOptions =
  (options: Record<string, string | undefined>): FixtureMutation =>
  (fixture) =>
    fixture.set("az2.nb", "NB_Global", "az2", { options });
const DRAINED = setOptions({ "ic-route-adv": "false", "ovn-ic-drained": "true" });
const reserve: FixtureMutation = (fixture) =>
  fixture.set("ic.nb", "Transit_Switch", "ts1", {
    external_ids: { [formatReservationKey("169.254.100.2/24")]: "az2/lr2" },
  });
const nameNb =
  (name: string): FixtureMutation =>
  (fixture) =>
    fixture.set("az2.nb", "NB_Global", "az2", { _uuid: "az2", name });
const addStaticRoute: FixtureMutation = (fixture) =>
  fixture
    .add("az1.nb", "Logical_Router_Static_Route", {
      _uuid: "own",
      ip_prefix: "10.9.0.0/16",
      nexthop: "169.254.100.2",
    })
    .set("az1.nb", "Logical_Router", "lr1", { static_routes: ["10.0.2.1/24", "own"] });

describe("drain", () => {
  const UNMOVED =
    "a drain does not move all traffic: az1 has static route 10.9.0.0/16 with a next hop in az2";

  test.each<[string, FixtureMutation[], string[]]>([
    ["an ordinary zone", [], []],
    [
      "a zone of kube-ovn",
      [addRouter("az2", "ovn-cluster")],
      ["az2: kube-ovn rewrites ic-route-adv every second, which reverts a drain"],
    ],
    [
      "a zone whose drain was reverted",
      [setOptions({ "ovn-ic-drained": "true" })],
      ["az2: another client reverted an earlier drain by setting ic-route-adv=true"],
    ],
    ["the next hop of a static route", [addStaticRoute], [UNMOVED]],
  ])("a drain of %s has the listed warnings", async (_, mutations, expected) => {
    const deployment = await createDeployment(...mutations);
    const { targets, warnings } = await deployment.run((session) => drainZone(session, "az2", DRY_RUN));
    expect([targets, warnings.filter((text) => text.includes("drain"))]).toEqual([["az2.nb"], expected]);
  });

  test("the routes of an unreachable zone are deleted from IC-SB only with a waiver", async () => {
    const deployment = await createDeployment(addStaticRoute);
    deployment.unreachable = AZ2_DATABASES;
    const session = await deployment.openSession();
    await expect(drainZone(session, "az2", DRY_RUN)).rejects.toMatchObject({
      hints: expect.arrayContaining([
        { parts: ["if the site is lost, add ", { option: "allow", values: ["unreachable-zone=az2"] }] },
      ]),
    });
    const { plan } = await drainZone(session, "az2", { ...DRY_RUN, allow: ["unreachable-zone=az2"] });
    expect(plan.steps).toMatchObject([{ database: "icSb", rows: [{ table: "Route" }] }]);
    expect(plan.warnings.map(({ text }) => text)).toEqual(
      expect.arrayContaining([expect.stringContaining("a silent controller"), UNMOVED]),
    );
  });

  test("a waiver does not change the drain of a readable zone", async () => {
    const { targets } = await (await createDeployment()).run((session) =>
      drainZone(session, "az2", { ...DRY_RUN, allow: ["unreachable-zone=az2"] }),
    );
    expect(targets).toEqual(["az2.nb"]);
  });

  test("a drain needs the zone's controller, but not its ovn-northd", async () => {
    const { plan } = await (await createDeployment()).run((session) => drainZone(session, "az2", DRY_RUN));
    const listStopped = (problems: typeof plan.errors) =>
      problems.flatMap(({ zone, text }) =>
        zone === "az2" ? (/^(the controller|ovn-northd)/.exec(text)?.[0] ?? []) : [],
      );
    expect(listStopped(plan.errors)).toEqual(["the controller"]);
  });

  test.each<[string, FixtureMutation[], boolean]>([
    ["that advertises", [], false],
    ["that was drained", [DRAINED], false],
    ["that has never advertised", [setOptions({ "ic-route-adv": undefined })], true],
  ])("an undrain of a zone %s warns only if it will not advertise", async (_, mutations, warns) => {
    const deployment = await createDeployment(...mutations);
    const { warnings } = await deployment.run((session) => undrainZone(session, "az2", DRY_RUN));
    expect(warnings.some((text) => text.includes("will not advertise routes"))).toBe(warns);
  });

  test("an undrain is blocked by the zone's stopped controller, but by no other component", async () => {
    const deployment = await createDeployment(DRAINED);
    const { plan } = await deployment.run((session) => undrainZone(session, "az2", DRY_RUN));
    expect(plan.errors).toMatchObject([{ zone: "az2", text: expect.stringMatching(/^the controller/) }]);
  });
});

describe("decommission", () => {
  const CONFIGURED = "az2: the zone is still configured";

  const namesWatcher = ({ hints = [] }: Problem) => JSON.stringify(hints).includes("ovn-ic-gateway-ping");

  async function decommission(mutations: FixtureMutation[], access: "peer" | string[] = [], zone = "az2") {
    const deployment = await createDeployment(...mutations);
    if (access === "peer") deployment.configuredZones = ["az1"];
    else deployment.unreachable = access;
    const { plan } = await decommissionZone(await deployment.openSession(), zone, DRY_RUN);
    const warnings = plan.warnings.flatMap((problem) =>
      problem.zone === zone && !namesWatcher(problem) ? `${zone}: ${problem.text}` : [],
    );
    return { plan, warnings, inUse: plan.errors.filter(({ text }) => text.startsWith("still in use")) };
  }

  test("a zone whose routes are learned is in use, and the hint suggests a drain", async () => {
    const { plan, inUse, warnings } = await decommission([reserve]);
    expect(plan.steps.map(({ database }) => database)).toEqual(["icSb", "icNb"]);
    expect(inUse).toMatchObject([{ zone: "az2", hints: [expect.stringContaining("az drain az2")] }]);
    expect(warnings).toEqual([CONFIGURED]);
  });

  test("a forced run assumes nothing about the controller of a peer", async () => {
    const deployment = await createDeployment();
    deployment.configuredZones = ["az1"];
    const check = createControllerCheck(await deployment.openSession(), "az2", { force: true });
    expect(await check()).toEqual({
      errors: [],
      warnings: [{ zone: "az2", text: expect.stringContaining("was not tested") }],
    });
  });

  test.each<[string, "peer" | string[]]>([
    ["a configured zone", []],
    ["a peer", "peer"],
  ])("the plan for %s names the step of stopping the watchers", async (_, access) => {
    const { plan } = await decommission([DRAINED], access);
    expect(plan.warnings.filter(namesWatcher)).toMatchObject([{ zone: "az2" }]);
  });

  test("a drained zone has no error", async () => {
    const { plan, warnings } = await decommission([DRAINED]);
    expect([plan.errors, warnings]).toEqual([[], [CONFIGURED]]);
  });

  const ASSUMED = "az2: its controller is assumed to be stopped: its NB and SB cannot be read";
  const UNTESTED = "az2: its controller was not tested, because its SB cannot be read";

  test.each<[string, FixtureMutation[], "peer" | string[], unknown[], number]>([
    [
      "is down and not drained",
      [],
      AZ2_DATABASES,
      [ASSUMED, expect.stringContaining("the zone was not drained"), CONFIGURED],
      0,
    ],
    ["is down and drained", [DRAINED], AZ2_DATABASES, [ASSUMED, CONFIGURED], 0],
    ["has lost only its SB", [], ["az2.sb"], [UNTESTED, CONFIGURED], 1],
    ["is a peer", [], "peer", [UNTESTED], 1],
    [
      "runs from cron",
      [
        DRAINED,
        (fixture) =>
          fixture.set("az2.nb", "NB_Global", "az2", { external_ids: { [CONTROLLER_MODE_KEY.name]: "cron" } }),
      ],
      [],
      ["az2: it runs ovn-icctl sync from cron; remove that job first", CONFIGURED],
      0,
    ],
  ])("a zone that %s has the listed warnings", async (_, mutations, access, expected, errorCount) => {
    const { warnings, inUse } = await decommission(mutations, access);
    expect(warnings).toEqual(expected);
    expect(inUse).toHaveLength(errorCount);
  });

  test.each([
    ["az22", 'did you mean "az2"?'],
    ["elsewhere", { argv: ["ovn-icctl", "status"] }],
  ])("the unknown zone %s is only a warning, with the hint %j", async (zone, hint) => {
    expect((await decommission([], [], zone)).plan).toMatchObject({
      steps: [],
      errors: [],
      warnings: [{ text: `unknown zone "${zone}"`, hints: [hint] }],
    });
  });
});

describe("rename", () => {
  const OLD_LABEL = "az2: write commands will refuse zone rome while it is configured under its old name";
  const MANIFESTS = "az2: manifests that use the old name will no longer apply";

  test("a rename moves the reservations, and warns about the configuration and the manifests", async () => {
    const deployment = await createDeployment(reserve);
    const { targets, errors, warnings } = await deployment.run((session) =>
      renameZone(session, "az2", "rome", DRY_RUN),
    );
    expect([targets, errors, warnings]).toEqual([["az2.nb", "icNb"], [], [OLD_LABEL, MANIFESTS]]);
    expect(deployment.getReservations("ts1")).toEqual({ "169.254.100.2/24": "rome/lr2" });
  });

  test("a rename to the current name changes nothing and has no warning", async () => {
    const deployment = await createDeployment(reserve);
    expect(await deployment.run((session) => renameZone(session, "az2", "az2", DRY_RUN))).toMatchObject({
      targets: [],
      warnings: [],
    });
  });

  test("a rename of an unknown zone to an existing one changes nothing, and warns about the name", async () => {
    const session = await (await createDeployment()).openSession();
    expect((await renameZone(session, "rome", "az2", DRY_RUN)).plan).toMatchObject({
      steps: [],
      warnings: [{ zone: null, text: expect.stringContaining('unknown zone "rome"') }],
    });
  });

  test.each([
    ["az2", "", "must not be empty"],
    ["az2", "az1", "zone name az1 is already in use"],
    ["az9", "rome", "az9"],
  ])("renaming %j to %j fails", async (name, next, message) => {
    const session = await (await createDeployment()).openSession();
    await expect(renameZone(session, name, next, DRY_RUN)).rejects.toThrow(message);
  });
});

describe("adopt", () => {
  const STILL_NAMED = "az2: a configured zone still has this name in its NB";

  test.each<[string, string[]]>([
    ["rome", [STILL_NAMED, "rome: unknown zone: it is neither configured nor registered"]],
    [
      "az1",
      [STILL_NAMED, "az1: already registered with gateway gw1 and port ts1-az1, which would be deleted"],
    ],
  ])("adopting a configured zone as %s has the listed errors", async (name, expected) => {
    const { plan } = await adoptZone(await (await createDeployment()).openSession(), "az2", name, DRY_RUN);
    expect(plan.errors.slice(0, 2).map(({ zone, text }) => `${zone}: ${text}`)).toEqual(expected);
  });

  test("a zone whose NB has the new name is adopted with its reservations", async () => {
    const deployment = (await createDeployment()).reset(reserve, nameNb("rome"));
    const { plan } = await adoptZone(await deployment.openSession(), "az2", "rome", DRY_RUN);
    expect(plan).toMatchObject({ errors: [], steps: [{ database: "icSb" }, { database: "icNb" }] });
  });

  test("an unknown former name needs force, and the two names must differ", async () => {
    const session = await (await createDeployment()).openSession();
    await expect(adoptZone(session, "old", "az2", { dryRun: true })).rejects.toThrow('unknown zone "old"');
    expect((await adoptZone(session, "old", "az2", DRY_RUN)).plan.steps).toEqual([]);
    await expect(adoptZone(session, "az2", "az2", DRY_RUN)).rejects.toThrow("names are the same");
  });
});
