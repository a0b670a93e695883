/** Extends a wait for a route in NB until ovn-northd has added the route to the logical flows. */

import { setTimeout as delay } from "node:timers/promises";
import type { ComponentLiveness } from "#core/connection/component-liveness";
import { isPresumedWorking } from "#core/connection/component-liveness";
import type { Clock } from "#core/util/clock";
import { describeZoneComponent } from "#deployment/liveness/zone-components";
import type { FlowBarrier } from "../pipeline/verify/flow-barrier.ts";
import type { WaitCondition, WaitResult } from "./wait-conditions.ts";

/** How long ovn-northd may take before the wait reports it. */
const REPORT_DELAY_MS = 5000;
/** The pause before `nb_cfg` is incremented again after an error. */
const RETRY_INTERVAL_MS = 2000;

/**
 * Returns a condition that is met when a route is in NB, and ovn-northd has processed NB since then.
 *
 * @param inNb the condition that the route is in NB
 * @param barrier waits until the zone's ovn-northd has processed all earlier changes
 */
export function requireLogicalFlows(
  inNb: WaitCondition,
  zone: string,
  barrier: FlowBarrier,
  clock: Clock,
): WaitCondition {
  /** The confirmation of the route. It is discarded if the route disappears. */
  let current: { northd: ComponentLiveness | null; isSlow: boolean } | null = null;
  const confirm = async (listener: () => void, isSubscribed: () => boolean) => {
    const own: NonNullable<typeof current> = { northd: null, isSlow: false };
    const isCurrent = () => current === own && isSubscribed();
    current = own;
    const notice = {
      name: "flow notice",
      timeout: REPORT_DELAY_MS,
      isNotice: true,
      listPending: () => [zone],
    };
    const cancelNotice = clock.startTimer(notice, () => {
      own.isSlow = true;
      if (isCurrent()) listener();
    });
    while (isCurrent()) {
      const northd = await barrier().finally(cancelNotice);
      if (!isCurrent()) return;
      own.northd = northd;
      listener();
      if (isPresumedWorking(northd)) return;
      await delay(RETRY_INTERVAL_MS, undefined, { ref: false });
    }
  };
  return {
    name: inNb.name,
    subscribe(listener) {
      let isSubscribed = true;
      const update = () => {
        if (inNb.evaluate().state !== "reached") current = null;
        else if (current === null) void confirm(listener, () => isSubscribed);
      };
      const unsubscribe = inNb.subscribe(() => {
        update();
        listener();
      });
      update();
      return () => {
        isSubscribed = false;
        unsubscribe();
      };
    },
    evaluate(): WaitResult {
      const result = inNb.evaluate();
      const liveness = current?.northd;
      if (result.state !== "reached" || isPresumedWorking(liveness)) return result;
      if (liveness?.state === "unknown") {
        const reason = describeZoneComponent({ zone, kind: "northd", chassis: null, liveness });
        return { state: "unknown", text: `${result.text}, but ${reason}` };
      }
      const text = `${result.text}, but ovn-northd has not confirmed that it is in the logical flows`;
      return { state: "missing", text, isInProgress: liveness == null && current?.isSlow !== true };
    },
  };
}
