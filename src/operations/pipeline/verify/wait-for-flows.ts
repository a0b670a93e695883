// Waits until ovn-northd has translated a change into logical flows.

import { isPresumedWorking } from "#core/connection/component-liveness";
import type { Problem } from "#core/util/problem";
import type { InvolvedComponent } from "../plan/change.ts";
import type { Probed } from "../plan/probe-components.ts";
import { describeComponent } from "../plan/probe-components.ts";
import type { ChangeSession } from "../session/session.ts";
import { createFlowBarrier } from "./flow-barrier.ts";

/** The wait for an ovn-northd that has already failed its probe, and the shortest wait for any other. */
const MIN_FLOW_WAIT_MS = 2000;

/** The zones whose logical flows were not confirmed. */
export interface FlowProblems {
  /** The zones that still forward traffic as before the change. */
  readonly pending: readonly Problem[];
  /** The zones in which the flows are unknown, or in which the change does not depend on them. */
  readonly unverified: readonly Problem[];
}

/**
 * Waits for `sb_cfg` in the zone of each ovn-northd among `components`.
 *
 * @param faults the components that failed their probe
 * @param unreadZones the affected zones whose databases were not read
 */
export async function waitForFlows(
  session: ChangeSession,
  components: readonly InvolvedComponent[],
  faults: readonly Probed[],
  unreadZones: readonly string[],
  { timeout, signal }: { readonly timeout: number; readonly signal: AbortSignal },
): Promise<FlowProblems> {
  const waits = components.map(async (component) => {
    const { kind, configIndex, isRequired, changesFlows } = component;
    const nb = session.endpoints.zones[configIndex]?.nb;
    if (kind !== "northd" || nb == null) return [];
    const fault = faults.find((other) => other.kind === kind && other.configIndex === configIndex);
    const hasFailed = fault?.liveness.state === "not-working";
    const waitMs = Math.max(hasFailed ? 0 : timeout, session.pool.allowForDistance(MIN_FLOW_WAIT_MS));
    const liveness = await createFlowBarrier(nb, { pool: session.pool, timeout: waitMs, signal })();
    if (isPresumedWorking(liveness)) return [];
    const problem = describeComponent(component, hasFailed ? fault.liveness : liveness);
    if (liveness.state === "unknown") return { isPending: false, problem };
    const text = `the logical flows have not been updated: ${problem.text}`;
    return { isPending: isRequired || changesFlows, problem: { ...problem, text } };
  });
  const results = (await Promise.all(waits)).flat();
  const unread = unreadZones.map((zone) => ({ zone, text: "the zone's databases were not read" }));
  return {
    pending: results.flatMap(({ isPending, problem }) => (isPending ? problem : [])),
    unverified: [...results.flatMap(({ isPending, problem }) => (isPending ? [] : problem)), ...unread],
  };
}
