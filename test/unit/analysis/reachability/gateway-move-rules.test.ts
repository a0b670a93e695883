/** Tests which results and dependencies a move of az1's transit port from gw1 to gw3 preserves. */
import { expect, test } from "vitest";
import { bindToStandbys, findFailoverLosses, listUsageKeys } from "#analysis/reachability/failover";
import { getProbedPairs } from "#analysis/reachability/probed-paths";
import { createFailure } from "#analysis/reachability/probes/probes";
import { findGatewayMove } from "#analysis/reachability/sharing/gateway-moves";
import { joinKey } from "#core/model/index";
import { runSteps } from "#core/util/steps";
import { listZoneTransitPorts } from "#deployment/ports/resolved-ports";
import { DeploymentState } from "#deployment/state/deployment-state";
import { STOPPED } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { addChassis } from "#test/unit/deployment/gateway-mutations";
import { createCause, parsePaths } from "../paths/fixtures.ts";
import { createDeploymentWithVms } from "../trace/fixtures.ts";

function prepareMove(mutate: FixtureMutation = () => {}) {
  const fixture = createDeploymentWithVms();
  addChassis("gw3", "registered")(fixture);
  mutate(fixture);
  const state = new DeploymentState(fixture.dumps);
  const failovers = [...state.zones.values()]
    .slice(0, 1)
    .flatMap((zone) => listZoneTransitPorts(state, zone))
    .map((port) => ({ port, active: "gw1", standby: "gw3" }));
  const [pair] = runSteps(getProbedPairs(state));
  const result = pair?.classes[0]?.result[0];
  if (!result) throw new Error("the fixture has no path");
  const move = findGatewayMove(state, bindToStandbys(state, failovers));
  return { state, failovers, move, result, dependencies: pair.dependencies };
}

const breakTunnel: FixtureMutation = (fixture) => fixture.set("az2.sb", "Encap", "gw3", { ip: "fd00::3" });

test("a working result gets the standby as the gateway of its crossings", () => {
  const { move, result, dependencies } = prepareMove();
  const crossings = [...(move.relocate(result, dependencies)?.crossings.values() ?? [])];
  expect(crossings.map(({ from, to }) => `${from.gateway} > ${to.gateway}`)).toEqual([
    "gw3 > gw2",
    "gw2 > gw3",
  ]);
});

test.each([
  ["blocked", true],
  ["broken", false],
] as const)("a %s result is reused: %s", (verdict, expected) => {
  const result = createFailure(createCause(verdict));
  expect(prepareMove().move.relocate(result, [])).toEqual(expected ? result : null);
});

test("a result is traced again if no dependency describes its crossings", () => {
  const { move, result } = prepareMove();
  expect(move.relocate(result, [])).toBeNull();
});

test.each<[string, FixtureMutation]>([
  ["has no tunnel from az2", breakTunnel],
  ["is stopped", (fixture) => fixture.setLiveness("az1", { gateways: [{ name: "gw3", liveness: STOPPED }] })],
  [
    "is not an interconnection gateway",
    (fixture) => fixture.set("az1.sb", "Chassis", "gw3", { other_config: { "is-interconn": "false" } }),
  ],
])("a result is traced again if the standby %s", (_, mutate) => {
  const { move, result, dependencies } = prepareMove(mutate);
  expect(move.relocate(result, dependencies)).toBeNull();
});

test.each<[string, string[], FixtureMutation]>([
  ["works", [], () => {}],
  ["has no tunnel from az2", ["2 broken"], breakTunnel],
])("a failover to a standby that %s loses %j paths", (_, expected, mutate) => {
  const { state, failovers } = prepareMove(mutate);
  const losses = [...runSteps(findFailoverLosses(state, failovers)).values()];
  expect(losses.map(({ pathCount, cause }) => `${pathCount} ${cause.verdict}`)).toEqual(expected);
});

test.each([
  ["unknown", [joinKey("az1", "a"), joinKey("az2", "b")]],
  ["broken", []],
] as const)("a %s path without crossings uses the ports of the routers %j", (verdict, expected) => {
  const results = [[createFailure(createCause(verdict))]];
  expect(listUsageKeys({ ...parsePaths("az1/a 1 > az2/b 2"), transits: [], results })).toEqual(expected);
});
