/** Runs every scenario with this controller and with ovn-ic from one OVN release. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { SandboxOptions } from "#sandbox/index";
import { expectNotBehind } from "#test/harness/analysis/cross-checks/idle-controllers";
import { startLab } from "#test/harness/lab/releases";
import type { OvnRelease } from "#test/harness/programs/ovn-releases";
import { INSTALL_TIMEOUT_MS, isAtLeast } from "#test/harness/programs/ovn-releases";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import type { LabPair } from "./compare.ts";
import {
  applyToBothLabs,
  diffWithUpstream,
  expectDropIn,
  expectNothingToWrite,
  resetLabs,
} from "./compare.ts";
import { hasDifference, KNOWN_DIFFERENCES, ROUTING_BUGS } from "./differences.ts";
import type { Scenario } from "./scenario.ts";
import { OVN_26_09_SCENARIOS } from "./scenarios-26.09.ts";
import { ADVERTISED_ROUTE_SCENARIOS } from "./scenarios-advertised.ts";
import { DELETION_SCENARIOS } from "./scenarios-deletions.ts";
import { LEARNED_ROUTE_SCENARIOS } from "./scenarios-learned.ts";
import { PORT_SCENARIOS } from "./scenarios-ports.ts";
import { SERVICE_MONITOR_SCENARIOS } from "./scenarios-services.ts";
import { TRANSIT_ROUTER_SCENARIOS, TRANSIT_SWITCH_SCENARIOS } from "./scenarios-switches.ts";
import {
  UNUSUAL_ADVERTISED_ROUTE_SCENARIOS,
  UNUSUAL_LEARNED_ROUTE_SCENARIOS,
} from "./scenarios-unusual-routes.ts";
import { GATEWAY_SCENARIOS, ZONE_SCENARIOS } from "./scenarios-zones.ts";

const SCENARIOS: readonly Scenario[] = [
  ...ZONE_SCENARIOS,
  ...GATEWAY_SCENARIOS,
  ...TRANSIT_SWITCH_SCENARIOS,
  ...TRANSIT_ROUTER_SCENARIOS,
  ...PORT_SCENARIOS,
  ...ADVERTISED_ROUTE_SCENARIOS,
  ...UNUSUAL_ADVERTISED_ROUTE_SCENARIOS,
  ...LEARNED_ROUTE_SCENARIOS,
  ...UNUSUAL_LEARNED_ROUTE_SCENARIOS,
  ...DELETION_SCENARIOS,
  ...SERVICE_MONITOR_SCENARIOS,
  ...OVN_26_09_SCENARIOS,
];

/**
 * Defines a test for each scenario that the release supports and `isSelected` accepts.
 *
 * @param options the sandbox options of the lab that runs this project's controller
 */
export function defineScenarioTests(
  release: OvnRelease,
  options: SandboxOptions = {},
  isSelected: (scenario: Scenario, index: number) => boolean = () => true,
): void {
  let labs: LabPair;

  beforeAll(async () => {
    const [toolkit, upstream] = await Promise.all([startLab(release, undefined, options), startLab(release)]);
    labs = { toolkit, upstream };
  }, INSTALL_TIMEOUT_MS);

  afterAll(() => Promise.all([labs?.toolkit.stop(), labs?.upstream.stop()]));

  const selectedScenarios = SCENARIOS.filter(
    ({ since }) => since === undefined || isAtLeast(release, since),
  ).filter(isSelected);
  const rules = [...new Set(selectedScenarios.map(({ rule }) => rule))];
  describe.each(rules)("%s", { timeout: 2 * WAIT_TIMEOUT_MS }, (rule) => {
    it.each(selectedScenarios.filter((scenario) => scenario.rule === rule))(
      "$name",
      async ({ steps, differs }) => {
        const expected = differs?.find((name) => hasDifference(release, name));
        const hasBug = ROUTING_BUGS.some((name) => differs?.includes(name) && hasDifference(release, name));
        let differences = 0;
        await resetLabs(labs);
        for (const commands of steps) {
          const { toolkit, upstream, forgiven } = await applyToBothLabs(labs, commands);
          if (expected === undefined)
            expect(diffWithUpstream(toolkit, forgiven), commands.join("\n")).toEqual([]);
          // Check that this controller can replace OVN's ovn-ic. Skip the check if a known difference was
          // masked, because OVN has then left stale rows that this controller would delete.
          if (
            isAtLeast(release, "25.03") &&
            expected === undefined &&
            diffWithUpstream(upstream, forgiven).length === 0
          )
            await expectDropIn(labs.upstream, commands);
          const { length } = diffWithUpstream(toolkit, upstream);
          if (length > 0 && !hasBug) await expectNotBehind(labs.upstream, commands);
          differences += length;
        }
        if (expected !== undefined)
          expect(differences, KNOWN_DIFFERENCES[expected].description).toBeGreaterThan(0);
        await expectNothingToWrite(labs.toolkit);
      },
    );
  });
}
