/**
 * Checks that real packets contradict no satisfied assertion, on random groups of tenants. OVSDB_TEST_ASSERTIONS is the
 * number of satisfied assertions to test.
 */

import { beforeAll, expect, test } from "vitest";
import { isProved } from "#analysis/reachability/assertions/assertion-outcome";
import { groupByKeys } from "#core/util/group-by";
import { PacketOracle } from "#test/harness/packets/packet-oracle";
import { INSTALL_TIMEOUT_MS } from "#test/harness/programs/ovn-releases";
import { SEED } from "#test/harness/random";
import { MAX_TEST_TIMEOUT_MS } from "#test/harness/wait";
import type { CheckedAssertion } from "./check-groups.ts";
import { checkGroups } from "./check-groups.ts";
import type { ProbeOutcome } from "./probes.ts";
import { describeOutcome } from "./probes.ts";
import { describeGroup, generateGroup } from "./tenant-group.ts";
import { ZONES } from "./tenants.ts";

const SATISFIED_COUNT = Number(process.env.OVSDB_TEST_ASSERTIONS ?? 80);
const GROUPS_PER_DEPLOYMENT = 6;
/** Ends the test if too few assertions are satisfied. A deployment usually has more than 40. */
const MAX_DEPLOYMENTS = Math.ceil(SATISFIED_COUNT / 20);

let oracle: PacketOracle;

beforeAll(async () => {
  oracle = await PacketOracle.start("sid", ZONES);
  return () => oracle.stop();
}, INSTALL_TIMEOUT_MS);

test(`real packets contradict none of ${SATISFIED_COUNT} satisfied assertions about random tenants`, {
  timeout: MAX_TEST_TIMEOUT_MS,
}, async () => {
  const assertions: CheckedAssertion[] = [];
  const outcomes: ProbeOutcome[] = [];
  let generatedCount = 0;
  for (let i = 0; i < MAX_DEPLOYMENTS && assertions.filter(isTested).length < SATISFIED_COUNT; i++) {
    const groups = Array.from({ length: GROUPS_PER_DEPLOYMENT }, (_, k) =>
      generateGroup(SEED, i * GROUPS_PER_DEPLOYMENT + k + 1),
    );
    const exchangesDefaultRoutes = i % 2 === 1;
    const results = await checkGroups(oracle, groups, exchangesDefaultRoutes);
    generatedCount += groups.flatMap((group) => group.assertions).length;
    assertions.push(...results.assertions);
    outcomes.push(...results.outcomes);
    const contradicted = results.assertions.filter(isContradicted);
    for (const [group, found] of groupByKeys(contradicted, (assertion) => [assertion.group])) {
      const setting = `OVSDB_TEST_SEED=${SEED}, default routes are ${exchangesDefaultRoutes ? "" : "not "}exchanged`;
      const lines = found.map(
        ({ key, counterexample }) => `${key}, but ${counterexample && describeOutcome(counterexample)}`,
      );
      expect.soft(found.length, [setting, ...lines, describeGroup(group)].join("\n")).toBe(0);
    }
  }
  const counts = countResults(assertions, outcomes);
  console.log(`OVSDB_TEST_SEED=${SEED}: ${JSON.stringify(counts)}`);
  const scopeErrors = assertions
    .filter(({ state, scopedState }) => state !== scopedState)
    .map(({ key, state, scopedState }) => `${key} is ${state}, but ${scopedState} with --switch`);
  expect.soft(scopeErrors).toEqual([]);
  // An analysis that decides nothing, or a network that delivers nothing, would contradict nothing either.
  expect.soft(counts.assertions, "evaluated assertions").toBe(generatedCount);
  expect
    .soft(counts.tested, "satisfied assertions that packets tested")
    .toBeGreaterThanOrEqual(SATISFIED_COUNT);
  expect.soft(counts.testedReachable / counts.tested, "reachable").toBeGreaterThan(0.1);
  expect.soft(counts.testedUnreachable / counts.tested, "unreachable").toBeGreaterThan(0.15);
  expect.soft(counts.testedInOneZone / counts.tested, "within one zone").toBeGreaterThan(0.15);
  expect.soft(counts.delivered / counts.requests, "delivered requests").toBeGreaterThan(0.15);
  expect.soft(counts.unknown / counts.assertions, "unknown assertions").toBeLessThan(0.25);
  expect.soft(counts.unconfirmedLeaks / counts.leaks, "leaks that no packet confirms").toBeLessThan(0.2);
});

function isTested({ state, probeCount }: CheckedAssertion): boolean {
  return isProved({ state }) && probeCount > 0;
}

function isContradicted({ state, counterexample }: CheckedAssertion): boolean {
  return isProved({ state }) && counterexample !== null;
}

function countResults(assertions: readonly CheckedAssertion[], outcomes: readonly ProbeOutcome[]) {
  const countState = (state: CheckedAssertion["state"]) =>
    assertions.filter((assertion) => assertion.state === state).length;
  const tested = assertions.filter(isTested).map(({ assertion }) => assertion);
  const leaks = assertions.filter(
    ({ state, assertion }) => state === "violated" && assertion.expect === "unreachable",
  );
  return {
    assertions: assertions.length,
    satisfied: countState("satisfied"),
    violated: countState("violated"),
    unknown: countState("unknown"),
    contradicted: assertions.filter(isContradicted).length,
    tested: tested.length,
    testedReachable: tested.filter((assertion) => assertion.expect === "reachable").length,
    testedUnreachable: tested.filter((assertion) => assertion.expect === "unreachable").length,
    testedInOneZone: tested.filter(({ from, to }) => from.split("/")[0] === to.split("/")[0]).length,
    leaks: leaks.length,
    unconfirmedLeaks: leaks.filter(({ counterexample }) => counterexample === null).length,
    requests: outcomes.length,
    delivered: outcomes.filter(({ arrivals }) => arrivals.length > 0).length,
  };
}
