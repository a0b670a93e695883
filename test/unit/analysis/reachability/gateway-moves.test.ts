// Compares the effect of a gateway move with a full trace of every pair in the moved state. OVSDB_TEST_RULE_SETS sets
// the number of random deployments of each kind.

import { describe, expect, test } from "vitest";
import { countPaths } from "#analysis/paths/paths";
import type { PortFailover } from "#analysis/reachability/failover";
import {
  bindToStandbys,
  findFailoverLosses,
  findNewCause,
  listUsageKeys,
} from "#analysis/reachability/failover";
import { getProbedPairs } from "#analysis/reachability/probed-paths";
import type { ProbedPair } from "#analysis/reachability/probes/pair-results";
import { getDomainLayout, predictChassisDependencies } from "#analysis/trace/possible-dependencies";
import type { ChassisDependency, ChassisLocation } from "#analysis/trace/state/dependency-kinds";
import { joinKey } from "#core/model/index";
import type { PortBinding } from "#core/schema/sb";
import { runSteps } from "#core/util/steps";
import { listRoutingDomains } from "#deployment/domains/routing-domains";
import { listZoneTransitPorts } from "#deployment/ports/resolved-ports";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { expectPredictionOfEveryPair } from "#test/harness/analysis/every-pair";
import { sampleCases } from "#test/harness/combinations";
import { createRandom, pickRandom } from "#test/harness/random";
import { addChassis } from "#test/unit/deployment/gateway-mutations";
import type { Layout, Picker } from "./gateway-layouts.ts";
import { GATEWAYS, LAYOUTS } from "./gateway-layouts.ts";
import { buildHubFixture, convergeFixture } from "./hub-fixture.ts";
import { generateHubStates, generateRouter } from "./random-hubs.ts";

const COUNT = Number(process.env.OVSDB_TEST_RULE_SETS ?? 1);

async function generateDeployment(
  random: () => number,
  { rules, mutate }: Layout,
  size: number,
): Promise<DeploymentState> {
  const tenants = Array.from({ length: size }, (_, i) => i + 1);
  const pick: Picker = (...values) => pickRandom(random, values);
  const fixture = buildHubFixture({
    1: tenants.map((i) => ({
      ...generateRouter(random, "mesh", 1, i),
      ...rules?.(i, pick),
      gateway: pick("gw1", "gw1", "gw3"),
    })),
    2: tenants.map((i) => generateRouter(random, "mesh", 2, i)),
  });
  for (const name of ["gw3", "gw4"]) addChassis(name, "registered")(fixture);
  addChassis("hv5", "hypervisor")(fixture);
  for (const i of tenants)
    fixture.set("az1.sb", "Port_Binding", `r1-${i}-s0-host`, { chassis: pick(...GATEWAYS, "hv5") });
  mutate?.(fixture, pick);
  return (await convergeFixture(fixture)).getState();
}

/** Returns the verdict and the number of the paths that each port loses. */
function describeLosses(pairs: readonly ProbedPair[], moves: readonly PortFailover[]) {
  return moves.map(({ port }) => {
    const keys = [port.name, joinKey("az1", port.router?.name ?? "")];
    const lost = pairs
      .filter(({ paths }) => paths.flatMap(listUsageKeys).some((key) => keys.includes(key)))
      .flatMap(({ paths }) => paths)
      .map((paths) => ({ paths, cause: findNewCause(paths.results[0] ?? [], paths.results[1] ?? []) }));
    const count = (verdict: string) =>
      lost.reduce((sum, { paths, cause }) => sum + (cause?.verdict === verdict ? countPaths(paths) : 0), 0);
    const verdict = ["broken", "unknown"].find((candidate) => count(candidate) > 0);
    return verdict && `${count(verdict)} ${verdict}`;
  });
}

function isMovable(binding: PortBinding | undefined): boolean {
  return binding?.type === "chassisredirect" || binding?.type === "remote";
}

/** Returns no key for a dependency that no move can affect. */
function getDependencyKeys(dependency: ChassisDependency): string[] {
  if (dependency.on === "settings") return [dependency.subject];
  const { from, to } = dependency;
  if (!isMovable(from.binding) && !isMovable(to.binding)) return [];
  const format = ({ chassis, binding }: ChassisLocation) =>
    `${chassis?.name}/${isMovable(binding) ? binding?.logical_port : ""}`;
  const kind =
    dependency.on === "tunnel"
      ? `${dependency.zone.name} to ${dependency.receiver.name}`
      : dependency.subject;
  return [`${kind}: ${format(from)}, ${format(to)}`];
}

function expectPredictedDependencies(deployment: DeploymentState): void {
  const predicted = listRoutingDomains(deployment)
    .flatMap((domain) => [...predictChassisDependencies(getDomainLayout(deployment, domain), isMovable)])
    .flatMap(getDependencyKeys);
  const recorded = runSteps(getProbedPairs(deployment)).flatMap(({ dependencies }) =>
    dependencies.flatMap(getDependencyKeys),
  );
  expect([...new Set(recorded)].filter((key) => !predicted.includes(key))).toEqual([]);
}

// A single router in each zone has few possible dependencies, so that many of its moves need no trace.
const HUBS = Object.entries(LAYOUTS).flatMap(([name, layout], position) =>
  [1, 3].map((size) => ({ name, layout, position, size })),
);

/** Each layout runs with one router. Three routers take much longer, so they run for a sample and for the regressions. */
const SAMPLED_LAYOUTS = sampleCases(Object.values(LAYOUTS));
const SELECTED_HUBS = HUBS.filter(
  ({ layout, size }) =>
    size === 1 || layout.regressionSeeds !== undefined || SAMPLED_LAYOUTS.includes(layout),
);

describe.each(SELECTED_HUBS)("a hub of size $size with $name", ({ layout, position, size }) => {
  const drawn = Array.from({ length: COUNT }, (_, i) => 100 * i + position);
  const seeds = [...new Set([...drawn, ...(layout.regressionSeeds ?? [])])];

  test.each(seeds)("and random rules %i has the losses of tracing every pair after a move", async (seed) => {
    const random = createRandom(seed);
    const before = await generateDeployment(random, layout, size);
    const ports = [...before.zones.values()]
      .slice(0, 1)
      .flatMap((zone) => listZoneTransitPorts(before, zone));
    expect(ports).toHaveLength(size);
    for (const active of GATEWAYS) {
      const standbys = GATEWAYS.filter((name) => name !== active);
      const moves = ports
        .filter((port) => port.active === active)
        .map((port) => ({ port, active, standby: pickRandom(random, standbys) }));
      if (moves.length === 0) continue;
      const after = bindToStandbys(before, moves);
      const losses = runSteps(findFailoverLosses(before, moves));
      const pairs = expectPredictionOfEveryPair(before, after, true);
      expect(
        moves
          .map((move) => losses.get(move))
          .map((loss) => loss && `${loss.pathCount} ${loss.cause.verdict}`),
      ).toEqual(describeLosses(pairs, moves));
    }
    expectPredictedDependencies(before);
  });
});

test.each(Array.from({ length: 2 * COUNT }, (_, seed) => seed))(
  "random hub %i records only predicted dependencies",
  async (seed) => {
    const [state] = await generateHubStates("mesh", seed);
    expectPredictedDependencies(state);
  },
);
