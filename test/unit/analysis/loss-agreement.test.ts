// The mutation tests make the same comparison for their deployments.

import { expect, test } from "vitest";
import { analyzeReachability } from "#analysis/reachability/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { listClosureDisagreements, listLossDisagreements } from "#test/harness/analysis/loss-agreement";
import { sampleCases } from "#test/harness/combinations";
import { CASES } from "./doctor/cases/all.ts";
import { addVms } from "./trace/fixtures.ts";

/** No case uses this tunnel key. */
const SWITCH_KEY = 4000;

/** Only networks with a switch have working paths. */
const buildFixture = () => addVms(new DeploymentFixture(), SWITCH_KEY);
const healthy = new DeploymentState(buildFixture().dumps);

test("the baseline of the cases has working paths", () => {
  expect(analyzeReachability(healthy).groups.map(({ verdict }) => verdict)).toEqual([
    "reachable",
    "reachable",
  ]);
});

test.each(sampleCases(CASES, 8))(
  "snapshot diff, --baseline, the monitor and trace agree about $code (case %$)",
  ({ code, mutate }) => {
    const applyTo = (fixture: DeploymentFixture) => {
      mutate(fixture);
      return fixture;
    };
    const plain = applyTo(new DeploymentFixture());
    // Some cases add the VMs themselves. In IC0210, SB must have no datapath of the zone's own switches.
    const isComplete = plain.has("az1.nb", "Logical_Switch_Port", "vm1") || code === "IC0210";
    const { dumps } = isComplete ? plain : applyTo(buildFixture());
    const changed = new DeploymentState(dumps);
    expect(listLossDisagreements(healthy, changed)).toEqual([]);
    expect(listClosureDisagreements(healthy, changed)).toEqual([]);
  },
);
