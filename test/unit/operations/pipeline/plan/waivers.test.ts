import { expect, test } from "vitest";
import { getOrCreate } from "#core/util/maps";
import type { Problem } from "#core/util/problem";
import { DeploymentState } from "#deployment/state/deployment-state";
import { planChange } from "#operations/pipeline/index";
import type { ChangePlan, PlanStep } from "#operations/pipeline/plan/change";
import { PlanWaivers } from "#operations/pipeline/plan/plan-waivers";
import {
  isWaived,
  listWaivedZones,
  requireKnownWaivers,
  selectOverride,
} from "#operations/pipeline/plan/waivers";
import { createDeploymentWithVms } from "#test/unit/analysis/trace/fixtures";
import { listEditsBetween } from "../state-edits.ts";

/** The rows and options that a fault adds to az1/lr1. */
interface Fault {
  readonly name: string;
  readonly nat?: object;
  readonly policy?: object;
  readonly options?: Readonly<Record<string, string>>;
}

const snat = (logical_ip: string) => ({ type: "snat", external_ip: "198.51.100.7", logical_ip });
const reroute = (match: string) => ({ priority: 100, match, action: "reroute", nexthops: ["10.0.1.99"] });

const FAULTS: readonly Fault[] = [
  { name: "SNAT of the lower half", nat: snat("10.0.1.0/25") },
  { name: "SNAT of the upper half", nat: snat("10.0.1.128/25") },
  { name: "a policy for the lower half", policy: reroute("ip4.dst == 10.0.2.0/25") },
  { name: "a policy for the upper half", policy: reroute("ip4.dst == 10.0.2.128/25") },
  { name: "a misspelled option", options: { "ic-route-denny-adv": "10.9.0.0/16" } },
  { name: "an option of another table", options: { "ic-route-tag": "red" } },
  { name: "an invalid filter", options: { "ic-route-deny-adv": "10.9.0.0/33" } },
];

function buildState(...faults: readonly Fault[]): DeploymentState {
  const fixture = createDeploymentWithVms();
  for (const { name, nat, policy, options = {} } of faults) {
    if (nat) fixture.add("az1.nb", "NAT", { _uuid: name, ...nat });
    if (policy) fixture.add("az1.nb", "Logical_Router_Policy", { _uuid: name, ...policy });
    fixture.set("az1.nb", "Logical_Router", "lr1", { options });
  }
  const listRows = (kind: "nat" | "policy") => faults.filter((fault) => fault[kind]).map(({ name }) => name);
  fixture.set("az1.nb", "Logical_Router", "lr1", { nat: listRows("nat"), policies: listRows("policy") });
  return new DeploymentState(fixture.dumps);
}

const HEALTHY = buildState();

const plansByFaults = new Map<string, Promise<ChangePlan>>();

/** Plans each set of faults once. The order of the faults does not affect the rows. */
async function listErrors(...faults: readonly Fault[]): Promise<readonly Problem[]> {
  const sorted = FAULTS.filter((fault) => faults.includes(fault));
  const { errors } = await getOrCreate(plansByFaults, sorted.map(({ name }) => name).join(), () =>
    planChange(HEALTHY, { edits: listEditsBetween(HEALTHY, buildState(...sorted)) }),
  );
  return errors;
}

async function expectRefusalOfOther(waived: Fault, other: Fault): Promise<void> {
  const allow = (await listErrors(waived)).flatMap(({ waiver }) => waiver ?? []);
  expect(allow).not.toEqual([]);
  expect((await listErrors(waived, other)).filter((error) => !isWaived(error, allow))).not.toEqual([]);
}

for (const waived of FAULTS)
  for (const other of FAULTS.filter((fault) => fault !== waived))
    test(`the waivers of ${waived.name} do not accept ${other.name}`, () =>
      expectRefusalOfOther(waived, other));

const createError = (waiver: string): Problem => ({ zone: "az1", text: "failed", waiver });

test.each([
  ["IC0627:az1/lr1/a", "IC0627:az1/lr1/a", true],
  ["IC0627", "IC0627:az1/lr1/a", true],
  ["IC0627:az1/lr1", "IC0627:az1/lr1/a", false],
  ["IC0650:az1/lr1/loop", "IC0650:az1/lr1/loop", true],
  ["IC0650", "IC0650:az1/lr1/loop", false],
])("the reason %s waives %s: %s", (reason, waiver, expected) => {
  expect(isWaived(createError(waiver), [reason])).toBe(expected);
});

test.each([
  ["IC0650", "the check reports many kinds of faults"],
  ["IC9999:az1/lr1", "unknown reason"],
  ["az1/lr1", "unknown reason"],
  ["unreachable-zone=az9", "unknown reason"],
  ["cron-zone=az9", "unknown reason"],
])("the reason %s is rejected", (reason, message) => {
  expect(() => requireKnownWaivers(HEALTHY, [reason])).toThrow(message);
});

function listUnusedWaivers(errors: readonly Problem[], allow: readonly string[]): Problem[] {
  // Only the number of steps matters.
  const waivers = new PlanWaivers(HEALTHY, [{} as PlanStep], allow);
  for (const error of errors) waivers.waive(error);
  return waivers.describeUnused();
}

test("a mistyped identity gets a warning with the similar identity", () => {
  expect(listUnusedWaivers([createError("IC0627:az1/lr1/a")], ["IC0627:az1/lr2/a"])).toEqual([
    {
      zone: null,
      text: "waiver IC0627:az1/lr2/a is unused: no error of this plan has that identity",
      hints: ["a similar error has the identity IC0627:az1/lr1/a"],
    },
  ]);
});

test.each([
  ["IC0408", "IC0408:az1"],
  ["join-domains", "join-domains:a/b"],
  ...[
    "join-domains:a/b",
    "replace-manifest=red",
    "router-traffic=az1/lr1",
    "cron-zone=az1",
    "unreachable-zone=az1",
  ].map((identity) => [identity, identity]),
])("%s gets a warning unless it waives %s", (reason, identity) => {
  expect(listUnusedWaivers([], [reason])).toHaveLength(1);
  expect(listUnusedWaivers([createError(identity)], [reason])).toEqual([]);
});

test("the hint for many errors lists neither their identities nor their code", () => {
  const errors = Array.from({ length: 20 }, (_, i) => createError(`IC0403:az1/lr${i}`));
  expect(selectOverride(errors)).toEqual({ option: "allow" });
});

test("each form of a reason is accepted, and only one of them waives a zone", () => {
  const allow = [
    "join-domains",
    "join-domains:a/b",
    "cron-zone=az1",
    "unreachable-zone=az2",
    "IC0627",
    "IC0650:az1/lr1",
  ];
  expect(() => requireKnownWaivers(HEALTHY, allow)).not.toThrow();
  expect(listWaivedZones(allow)).toEqual(["az2"]);
});

test("an unused identity has no hint if every error is already waived", () => {
  const allow = ["IC0627:az1/lr1/a", "IC0627:az1/lr2/a"];
  expect(listUnusedWaivers([createError("IC0627:az1/lr1/a")], allow)).toMatchObject([{ hints: [] }]);
});

test.each(["IC0403:az1/lr", "join-domains:a/b"])(
  "the hint for six errors lists their waivers %sN",
  (prefix) => {
    const values = Array.from({ length: 6 }, (_, i) => prefix + i);
    expect(selectOverride(values.map(createError))).toEqual({ option: "allow", values });
  },
);
