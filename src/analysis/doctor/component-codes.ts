import type { ComponentLiveness } from "#core/connection/component-liveness";
import {
  controllerNotResponding,
  controllerNotRunning,
  cronJobOverdue,
  gatewayNotResponding,
  northdBehind,
} from "./registry.ts";

interface ProbedComponent {
  readonly kind: "controller" | "northd" | "gateway";
  readonly liveness: ComponentLiveness;
  readonly runsFromCron: boolean;
}

/** Returns the code with which doctor reports a component that is not working. */
export function getComponentCode({ kind, liveness, runsFromCron }: ProbedComponent): string {
  if (runsFromCron) return cronJobOverdue.code;
  const isStopped = liveness.state === "not-working" && liveness.cause === "stopped";
  return {
    controller: isStopped ? controllerNotRunning.code : controllerNotResponding.code,
    northd: northdBehind.code,
    gateway: gatewayNotResponding.code,
  }[kind];
}
