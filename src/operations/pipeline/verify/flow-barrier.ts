import { setImmediate as nextTurn } from "node:timers/promises";
import type { ComponentLiveness } from "#core/connection/component-liveness";
import type { DatabaseEndpoint } from "#core/connection/endpoints";
import { waitForLogicalFlows } from "#deployment/probes/sequence-numbers";

/** Resolves when ovn-northd has processed all changes that were committed before the call, or on an error. */
export type FlowBarrier = () => Promise<ComponentLiveness>;

/** Creates a zone's barrier. Calls that arrive while an increment is pending share the next increment. */
export function createFlowBarrier(
  nb: DatabaseEndpoint,
  limits: Parameters<typeof waitForLogicalFlows>[1],
): FlowBarrier {
  let running: Promise<unknown> = Promise.resolve();
  let queued: Promise<ComponentLiveness> | null = null;
  const start = async () => {
    await Promise.all([running, nextTurn()]);
    queued = null;
    const result = waitForLogicalFlows(nb, limits);
    running = result;
    return result;
  };
  return () => {
    queued ??= start();
    return queued;
  };
}
