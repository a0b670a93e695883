// Tests that a finding's severity reflects the effect on traffic.

import { expect, test } from "vitest";
import { checkRows, subtractFindings } from "#analysis/doctor/diagnose-change";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { planChange } from "#operations/pipeline/index";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { buildDeployment, forgetRoutes, setZoneOptions } from "#test/harness/analysis/fixture-mutations";
import { listEditsBetween } from "#test/unit/operations/pipeline/state-edits";
import { setPortOptions } from "./cases/mutations.ts";
import { addBgpRoute, addKubeOvnPolicies } from "./cases/route-conflicts.ts";
import { addTransitSnat, failOver, setGateways } from "./cases/traffic-loss.ts";

const diagnose = (...mutations: readonly FixtureMutation[]) =>
  runChecks(buildDeployment(...mutations), DOCTOR_CHECKS).findings;

const unbind: FixtureMutation = (fixture) =>
  fixture.set("az1.sb", "Port_Binding", "cr-lr1-ts1", { chassis: null });

const claimUplink: FixtureMutation = (fixture) =>
  fixture.add("az1.sb", "Port_Binding", {
    logical_port: "cr-lr1-ls1",
    datapath: "lr1",
    tunnel_key: 9,
    chassis: "gw1",
  });

const clearAddress: FixtureMutation = (fixture) =>
  fixture.set("az1.nb", "Logical_Switch_Port", "ts1-az1", { addresses: [] });

const addRouterPort: FixtureMutation = (fixture) =>
  fixture.add("az1.nb", "Logical_Switch_Port", { name: "other", type: "router" });

const addDuplicateSwitch: FixtureMutation = (fixture) =>
  fixture.add("az1.nb", "Logical_Switch", {
    name: "copy",
    other_config: { "interconn-ts": "ts1" },
    ports: ["other"],
  });

const addDisconnectedPort =
  (network: string): FixtureMutation =>
  (fixture) =>
    setGateways(
      "spare",
      "gw1",
    )(
      fixture
        .add("az1.nb", "Logical_Router_Port", {
          name: "spare",
          mac: "aa:aa:aa:aa:aa:0c",
          networks: [network],
        })
        .set("az1.nb", "Logical_Router", "lr1", { ports: ["lr1-ts1", "lr1-ls1", "spare"] }),
    );

/** Produces the rows that remain after `ts-del ts1`, once the controllers have reacted. */
const deleteTransitSwitch: FixtureMutation = (fixture) => {
  fixture.drop("ic.nb", "Transit_Switch");
  for (const table of ["Route", "Port_Binding", "Datapath_Binding"]) fixture.drop("ic.sb", table);
  for (const n of [1, 2] as const)
    fixture
      .drop(`az${n}.nb`, "Logical_Switch")
      .drop(`az${n}.nb`, "Logical_Switch_Port")
      .drop(`az${n}.nb`, "Logical_Router_Static_Route")
      .set(`az${n}.nb`, "Logical_Router", `lr${n}`, { static_routes: [] })
      .add(`az${n}.nb`, "Gateway_Chassis", { name: "gateway", chassis_name: `gw${n}` })
      .set(`az${n}.nb`, "Logical_Router_Port", `lr${n}-ts1`, { gateway_chassis: ["gateway"] })
      .drop(`az${n}.sb`, "Port_Binding", "ts1-az1", "ts1-az2")
      .drop(`az${n}.sb`, "Datapath_Binding", "ts1");
};

const filterGateway = setZoneOptions(1, { "ic-encap-filter": "10.1.0.0/16" });

const removeFilteredGateway: FixtureMutation = (fixture) =>
  fixture
    .set("az1.sb", "Port_Binding", "ts1-az2", { chassis: null })
    .drop("az1.sb", "Chassis", "gw2")
    .drop("az1.sb", "Encap", "gw2");

test.each<[string, string, string[], FixtureMutation[]]>([
  ["a filtered gateway that hosts a port", "IC0106", ["warning"], [filterGateway, removeFilteredGateway]],
  ["a filtered gateway that hosts a port", "IC0416", [], [filterGateway, removeFilteredGateway]],
  ["a router on a duplicate transit switch", "IC0302", ["error"], [addRouterPort, addDuplicateSwitch]],
  ["a wrong address on the zone's only port", "IC0409", ["warning"], [clearAddress]],
  [
    "a wrong address next to another local router",
    "IC0409",
    ["error"],
    [
      clearAddress,
      addRouterPort,
      (fixture) => fixture.set("az1.nb", "Logical_Switch", "ts1", { ports: ["ts1-az1", "ts1-az2", "other"] }),
    ],
  ],
  ["a deleted transit switch", "IC0414", ["error", "error"], [deleteTransitSwitch]],
  ["a disconnected second transit port", "IC0414", ["warning"], [addDisconnectedPort("169.254.100.9/24")]],
  ["a disconnected port in an unrelated subnet", "IC0414", [], [addDisconnectedPort("203.0.113.1/24")]],
  ["a missing standby gateway", "IC0415", ["warning"], [setGateways("lr1-ts1", "gw1", "gw9")]],
  [
    "a remote standby for the external port",
    "IC0417",
    ["warning"],
    [setGateways("lr1-ls1", "gw1", "gw2"), claimUplink],
  ],
  ["an external port on a remote chassis", "IC0417", ["error"], [setGateways("lr1-ls1", "gw2")]],
  [
    "an allow list without a valid entry",
    "IC0501",
    ["warning"],
    [setPortOptions({ "ic-route-filter-learn": "10.0.0.0/88" })],
  ],
  [
    "an allow list with a valid and an invalid entry",
    "IC0501",
    ["warning"],
    [setPortOptions({ "ic-route-filter-learn": "10.0.0.0/8,11.0.0.0/88" })],
  ],
  [
    "two mistakes in one row",
    "IC0506",
    ["warning", "warning"],
    [setZoneOptions(1, { "ic-strict": "yes", "ic-max-routes": "many" })],
  ],
  [
    "two disabled options",
    "IC0601",
    ["warning", "warning"],
    [setZoneOptions(1, { "ic-route-adv": "false", "ic-route-learn": "false" }), forgetRoutes],
  ],
  ["a learned route next to a BGP route", "IC0614", ["warning"], [addBgpRoute("10.0.2.0/24")]],
  ["a backup for a BGP route", "IC0614", [], [addBgpRoute("10.0.2.1/24")]],
  ["SNAT of an advertised network without VMs", "IC0627", ["warning"], [addTransitSnat({})]],
  ["SNAT of all addresses without VMs", "IC0627", ["warning"], [addTransitSnat({ logical_ip: "0.0.0.0/0" })]],
  [
    "SNAT of a network that is not advertised",
    "IC0627",
    ["warning"],
    [addTransitSnat({ logical_ip: "10.9.0.0/24" })],
  ],
  [
    "SNAT in a drained zone",
    "IC0627",
    [],
    [addTransitSnat({}), setZoneOptions(1, { "ovn-ic-drained": "true", "ic-route-adv": "false" })],
  ],
  [
    "a key for every datapath but none to spare",
    "IC0802",
    ["warning"],
    [setZoneOptions(1, { max_tunid: "2" })],
  ],
])("%s: %s reports %j", (_, code, severities, mutations) => {
  const findings = diagnose(...mutations).filter((finding) => finding.code === code);
  expect(findings.map(({ severity }) => severity)).toEqual(severities);
});

test("a failover that IC-SB does not show is an error that names both gateways", () => {
  expect(diagnose(failOver)[0]).toMatchObject({
    severity: "error",
    text: expect.stringContaining("is on gateway gw1b, but its copy in IC-SB has gw1"),
  });
});

test.each([
  ["10.0.0.0/88", "no-routes"],
  ["10.0.0.0/8,11.0.0.0/88", undefined],
])("the allow list %s degrades its zone with the reason %s", (list, degrades) => {
  const findings = diagnose(setPortOptions({ "ic-route-filter-learn": list }), forgetRoutes);
  expect(findings.filter(({ code }) => code === "IC0501").map((finding) => finding.degrades)).toEqual([
    degrades,
  ]);
});

test("a nonexistent gateway comes before the unclaimed port", () => {
  const errors = diagnose(setGateways("lr1-ts1", "gw9"), unbind).filter(
    ({ severity }) => severity === "error",
  );
  expect(errors.map(({ code }) => code)).toEqual(["IC0415", "IC0404"]);
});

test("a recreated transit switch is suggested for reattaching, not for deletion", () => {
  const findings = diagnose(deleteTransitSwitch, (fixture) =>
    fixture.add("ic.nb", "Transit_Switch", { name: "ts1" }),
  );
  const commands = findings.flatMap(({ fix }) => fix.map(({ argv }) => argv.join(" ")));
  expect(commands[0]).toBe("ovn-icctl attach --yes --router-port lr1-ts1 az1/lr1 ts1");
  expect(commands.join("\n")).not.toContain("ts-del");
});

test("a change that turns a warning into an error causes a new finding, but the reverse change does not", () => {
  const warned = checkRows(buildDeployment(setGateways("lr1-ts1", "gw1", "gw9")));
  const failed = checkRows(buildDeployment(setGateways("lr1-ts1", "gw9")));
  expect(subtractFindings(failed, warned).map(({ code }) => code)).toEqual(["IC0415"]);
  expect(subtractFindings(warned, failed)).toEqual([]);
});

test("a policy that kube-ovn has yet to add is reported, but does not block a change", async () => {
  const mutate = addKubeOvnPolicies("10.0.7.0/24");
  expect(diagnose(mutate).map(({ code }) => code)).toContain("IC0616");
  const before = buildDeployment(() => {});
  const plan = await planChange(before, { edits: listEditsBetween(before, buildDeployment(mutate)) });
  expect([plan.steps.length, plan.errors, plan.warnings]).toEqual([2, [], []]);
});
