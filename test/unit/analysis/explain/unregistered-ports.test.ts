// Tests that the reason for an unregistered port is the reconciler's, and that only the port's zone is blamed.
import { expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { explainRoute } from "#analysis/explain/index";
import { computeStatus } from "#analysis/status/status";
import { listUnpublishedChanges } from "#deployment/gateways/port-copies";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { combine, forgetRoutes, setSwitchPort } from "#test/harness/analysis/fixture-mutations";
import { createDeploymentWithVms } from "../trace/fixtures.ts";

/** Leaves the rows as they are if az2 has never registered its port. */
const unregister: FixtureMutation = (fixture) =>
  forgetRoutes(fixture)
    .drop("ic.sb", "Port_Binding", "ts1-az2")
    .drop("ic.sb", "Route", "az2")
    .unlink("az1.nb", ["Logical_Switch", "ts1", "ports"], "ts1-az2")
    .drop("az1.nb", "Logical_Switch_Port", "ts1-az2")
    .drop("az1.sb", "Port_Binding", "ts1-az2")
    .set("az2.nb", "Logical_Router", "lr2", { static_routes: [] })
    .drop("az2.nb", "Logical_Router_Static_Route");

const addBinding =
  (columns: object): FixtureMutation =>
  (fixture) =>
    fixture.add("ic.sb", "Port_Binding", {
      logical_port: "ts1-az2",
      transit_switch: "ts9",
      availability_zone: "az1",
      tunnel_key: 9,
      ...columns,
    });

const moveToDuplicateSwitch: FixtureMutation = (fixture) =>
  fixture
    .add("az2.nb", "Logical_Switch_Port", { name: "a" }, { name: "b" })
    .set("az2.nb", "Logical_Switch", "ts1", { ports: ["ts1-az1", "a", "b"] })
    .add("az2.nb", "Logical_Switch", {
      name: "copy",
      ports: ["ts1-az2"],
      other_config: { "interconn-ts": "ts1" },
    });

const useAllKeys: FixtureMutation = (fixture) => {
  for (let key = 2; key <= 32767; key++)
    addBinding({ logical_port: `p${key}`, transit_switch: "ts1", tunnel_key: key })(fixture);
};

const build = (mutate: FixtureMutation) =>
  new DeploymentState(combine(unregister, mutate)(createDeploymentWithVms()).dumps);

const REFUSALS: [string, FixtureMutation][] = [
  ["port-name-taken", addBinding({})],
  ["port-name-taken", addBinding({ type: "transit-router-port" })],
  ["duplicate-transit-marker", moveToDuplicateSwitch],
  ["port-type-not-exchanged", setSwitchPort(2, "ts1-az2", { type: "" })],
  ["port-withdrawn", setSwitchPort(2, "ts1-az2", { external_ids: { "interconn-withdrawn": "true" } })],
];

test.each<[string, FixtureMutation]>([
  ...REFUSALS,
  ["no-free-tunnel-key", useAllKeys],
  ["port-not-in-southbound", (fixture) => fixture.drop("az2.sb", "Port_Binding", "ts1-az2")],
  ["port-not-registered", () => {}],
])("a route behind an unregistered port is rejected with %s (case %#)", (reason, mutate) => {
  const { paths } = explainRoute(build(mutate), { text: "10.0.2.0/24", from: null, to: null });
  expect(paths.flatMap(({ checks }) => checks.flatMap((check) => check.reason ?? []))).toEqual([reason]);
});

test.each(REFUSALS)("a port that is refused with %s fails no other zone (case %#)", (reason, mutate) => {
  const { zones } = computeStatus(build(mutate));
  // A withdrawn port counts against its router instead of its zone.
  const expected = reason === "port-withdrawn" ? [] : ["az2"];
  expect(zones.filter(({ state }) => state === "failed").map(({ zone }) => zone)).toEqual(expected);
});

test.each([
  ["before the controller removes it from IC-SB", () => {}],
  ["after the controller has removed it", unregister],
])("a port without a type is reported with the command that restores it, %s", (_, mutate) => {
  const clearType = setSwitchPort(2, "ts1-az2", { type: "" });
  const state = new DeploymentState(combine(mutate, clearType)(createDeploymentWithVms()).dumps);
  const { findings } = runChecks(state, DOCTOR_CHECKS);
  expect(findings.map(({ code }) => code)).not.toContain("IC0421");
  expect(findings.filter(({ code }) => code === "IC0414")).toMatchObject([
    {
      zone: "az2",
      text: expect.stringMatching(/ts1-az2.* type/),
      faults: expect.arrayContaining([expect.stringMatching(/^port-type-not-exchanged az2 /)]),
      fix: [{ argv: ["ovn-nbctl", "lsp-set-type", "ts1-az2", "router"] }],
    },
  ]);
  expect(computeStatus(state).zones.find(({ zone }) => zone === "az2")?.code).toBe("IC0414");
});

test("the fault of an unpublished port has the refusal as its first cause", () => {
  const zone = build(addBinding({})).loadedZones.get("az2");
  const [fault] = zone ? listUnpublishedChanges(zone, "ts1-az2") : [];
  expect(fault?.causedBy?.[0]).toMatch(/^port-name-taken az2 /);
});
