/** Tests the result of each assertion. Real packets judge them in test/oracle/mutation. */
import { expect, test } from "vitest";
import { evaluateAssertions } from "#core/analysis/reachability/assertions";
import { selectDomains } from "#core/deployment/scope/select-domains";
import { DeploymentState } from "#core/deployment/state/deployment-state";
import { parseAssertions } from "#core/model/assertions";
import { predictAssertionEffects } from "#core/operations/pipeline/assertion-effects";
import { buildUnreachable } from "#test/unit/core/deployment/state/dump-fixtures";
import { addAssertion } from "../doctor/cases/ports.ts";
import type { DeploymentFixture } from "../doctor/deployment-fixture.ts";
import { createDeploymentWithVms } from "../trace/fixtures.ts";
import { addAcl, addPolicy, setRoutes } from "./fixtures.ts";

type Change = (fixture: DeploymentFixture) => DeploymentFixture;

const keep: Change = (fixture) => fixture;
const blockSsh: Change = (fixture) => addAcl(fixture, "tcp.dst == 22");
const blockHalf: Change = (fixture) =>
  addPolicy(fixture, { match: "ip4.dst == 10.0.2.128/25", action: "drop" });
const dropRoute: Change = (fixture) => setRoutes(fixture, "drop");
const addOtherTenant: Change = (fixture) => fixture.add("az2.nb", "Logical_Router", { name: "blue" });

function build(change: Change, assertion: object, zones = 2): DeploymentState {
  const { dumps } = addAssertion(change(createDeploymentWithVms()), assertion);
  return new DeploymentState({ ...dumps, zones: dumps.zones.slice(0, zones) });
}

/** Each result is the state of `reachable`, followed by that of `unreachable`. */
const CASES: readonly [string, Change, object, both: string, fromAz1: string][] = [
  ["a working path", keep, {}, "satisfied violated", "undecided undecided"],
  ["all traffic, of which one port is blocked", blockSsh, {}, "violated violated", "undecided undecided"],
  ["a blocked port", blockSsh, { protocol: "tcp", port: 22 }, "violated satisfied", "undecided undecided"],
  ["the next port", blockSsh, { protocol: "tcp", port: 23 }, "satisfied violated", "undecided undecided"],
  ["another protocol", blockSsh, { protocol: "udp" }, "satisfied violated", "undecided undecided"],
  ["a blocked prefix", blockHalf, { to_prefix: "10.0.2.128/25" }, "violated satisfied", "violated satisfied"],
  ["the other half", blockHalf, { to_prefix: "10.0.2.0/25" }, "satisfied violated", "undecided undecided"],
  ["a missing route", dropRoute, {}, "violated satisfied", "violated satisfied"],
  [
    "requests without a reply",
    dropRoute,
    { from: "az2/lr2", to: "az1/lr1" },
    "violated violated",
    "violated undecided",
  ],
  ["a prefix that no zone has", keep, { to_prefix: "10.9.0.0/24" }, "violated unknown", "violated undecided"],
  [
    "a policy that is not simulated",
    (fixture) => addPolicy(fixture, { match: "ip4", action: "jump" }),
    {},
    "unknown unknown",
    "undecided undecided",
  ],
  [
    "a router of another tenant",
    addOtherTenant,
    { to: "az2/blue" },
    "violated satisfied",
    "undecided undecided",
  ],
  ["a missing router", keep, { to: "az2/blue" }, "invalid invalid", "undecided undecided"],
];

test.for(CASES)(
  "assertions about %s are decided from both zones, in a scope and from one zone",
  ([, change, assertion, both, fromAz1]) => {
    const decide = (zones: number, select = (state: DeploymentState) => state) =>
      ["reachable", "unreachable"]
        .map(
          (kind) =>
            evaluateAssertions(select(build(change, { ...assertion, expect: kind }, zones)))[0]?.state,
        )
        .join(" ");
    expect([decide(2), decide(2, (state) => selectDomains(state, { switches: ["ts1"] })), decide(1)]).toEqual(
      [both, both, fromAz1],
    );
  },
);

test("an assertion about a zone that cannot be read is unknown", () => {
  const { dumps } = addAssertion(createDeploymentWithVms(), {});
  const zones = dumps.zones.map((zone, i) => (i === 0 ? zone : { ...zone, nb: buildUnreachable("nb") }));
  expect(evaluateAssertions(new DeploymentState({ ...dumps, zones }))).toMatchObject([{ state: "unknown" }]);
});

test("a change is refused only for a new violation", () => {
  const listWaivers = (before: Change, after: Change) =>
    predictAssertionEffects(build(before, {}), build(after, {})).errors.map(({ waiver }) => waiver);
  expect([
    listWaivers(keep, blockSsh),
    listWaivers(dropRoute, blockSsh),
    listWaivers(blockSsh, keep),
  ]).toEqual([["IC0651"], [], []]);
});

const VALID = { from: "az1/a", to: "az2/b", expect: "reachable" };

test.for([
  ["not valid JSON", "[", 0],
  ["not a list", "{}", 0],
  ["longer than", JSON.stringify(Array(2000).fill(VALID)), 0],
  ["in one zone", JSON.stringify([VALID, { ...VALID, to: "az1/b" }]), 1],
  ["needs protocol", JSON.stringify([{ ...VALID, port: 80 }]), 0],
  ["one address family", JSON.stringify([{ ...VALID, from_prefix: "10.0.0.0/8", to_prefix: "fd00::/8" }]), 0],
] as const)('a stored value with the error "%s" keeps only its valid entries', ([error, text, count]) => {
  expect(parseAssertions(text)).toEqual({
    assertions: Array(count).fill(VALID),
    error: expect.stringContaining(error),
  });
});
