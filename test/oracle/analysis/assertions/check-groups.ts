/** Deploys groups of tenants, and compares the results of their assertions with real packets. */
import { isProved } from "#analysis/reachability/assertions/assertion-outcome";
import type { AssertionResult, AssertionState } from "#analysis/reachability/index";
import { evaluateAssertions } from "#analysis/reachability/index";
import { describeAssertion } from "#core/model/transit/assertions";
import { selectDomains } from "#deployment/scope/select-domains";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { readLabState } from "#test/harness/deployment/lab-state";
import type { PacketOracle } from "#test/harness/packets/packet-oracle";
import { AssertionJudge, listProbes } from "./judge.ts";
import type { Probe, ProbeOutcome } from "./probes.ts";
import { sendProbes } from "./probes.ts";
import type { TenantGroup } from "./tenant-group.ts";
import { buildDeployment } from "./tenant-group.ts";

export interface CheckedAssertion extends AssertionResult {
  readonly group: TenantGroup;
  /** The state if only the routing domain of the transit switch is read, as with `status --switch`. */
  readonly scopedState: AssertionState | undefined;
  /** The number of packets that tested the assertion. */
  readonly probeCount: number;
  /** A packet which shows that the assertion is false, or null. */
  readonly counterexample: ProbeOutcome | null;
}

export interface GroupResults {
  readonly assertions: readonly CheckedAssertion[];
  readonly outcomes: readonly ProbeOutcome[];
}

/** Sends packets for the satisfied assertions, and for the violated `unreachable` assertions. */
export async function checkGroups(
  oracle: PacketOracle,
  groups: readonly TenantGroup[],
  exchangesDefaultRoutes: boolean,
): Promise<GroupResults> {
  await oracle.deploy(buildDeployment(groups, exchangesDefaultRoutes));
  const state = await readLabState(oracle.lab);
  const results = new Map(
    evaluateAssertions(state).map((result) => [describeAssertion(result.assertion), result]),
  );
  const cases = groups.flatMap((group) => {
    const probes = listProbes(group);
    return group.assertions.flatMap((subject) => {
      const result = results.get(describeAssertion(subject.assertion));
      if (result === undefined) return [];
      const judge = new AssertionJudge(state, group, subject);
      const isLeak = result.state === "violated" && result.assertion.expect === "unreachable";
      const isTested = isProved(result) || isLeak;
      return [
        { group, result, judge, probes: isTested ? probes.filter((probe) => judge.isRelevant(probe)) : [] },
      ];
    });
  });
  const answered = new Set(
    cases.flatMap(({ result, probes }) => (result.assertion.expect === "reachable" ? probes : [])),
  );
  const send = (probes: readonly Probe[]) => sendProbes(oracle, probes, (probe) => answered.has(probe));
  const outcomes = await send([...new Set(cases.flatMap(({ probes }) => probes))]);
  const outcomesByHeader = new Map(outcomes.map((outcome) => [outcome.header, outcome]));
  const scopedStates = new Map(
    groups
      .flatMap(({ transitSwitches }) => transitSwitches)
      .flatMap((name) => evaluateOneSwitch(state, name))
      .map((result) => [result.key, result.state]),
  );
  const assertions: CheckedAssertion[] = [];
  for (const { group, result, judge, probes } of cases) {
    let counterexample: ProbeOutcome | null = null;
    for (const probe of probes) {
      const first = outcomesByHeader.get(probe.header);
      if (first === undefined || !judge.isContradictedBy(first)) continue;
      // The packets of a batch can affect each other, so a contradiction counts only if the packet alone repeats it.
      const [outcome] = isProved(result) ? await send([probe]) : [first];
      if (outcome === undefined || !judge.isContradictedBy(outcome)) continue;
      counterexample = outcome;
      break;
    }
    const scopedState = scopedStates.get(result.key);
    assertions.push({ ...result, group, scopedState, probeCount: probes.length, counterexample });
  }
  return { assertions, outcomes };
}

function evaluateOneSwitch(state: DeploymentState, name: string): AssertionResult[] {
  const results = evaluateAssertions(selectDomains(state, { switches: [name] }));
  return results.filter(({ transitSwitch }) => transitSwitch.name === name);
}
