import type { ComponentLiveness } from "#core/connection/component-liveness";
import {
  controllerNotResponding,
  controllerNotRunning,
  cronJobOverdue,
  gatewayNotResponding,
  northdBehind,
} from "./checks/registry.ts";
import { formatIdentity } from "./identity/identity.ts";

interface ProbedComponent {
  readonly zone: string;
  readonly chassis?: string;
  readonly kind: "controller" | "northd" | "gateway";
  readonly liveness: ComponentLiveness;
  readonly runsFromCron: boolean;
}

/** Returns the identity with which doctor reports a component that is not working. */
export function identifyComponentFault(component: ProbedComponent): string {
  const { zone, chassis } = component;
  return formatIdentity(getComponentCode(component), chassis ? [zone, chassis] : [zone]);
}

function getComponentCode({ kind, liveness, runsFromCron }: ProbedComponent): string {
  if (runsFromCron) return cronJobOverdue.code;
  const isStopped = liveness.state === "not-working" && liveness.cause === "stopped";
  return {
    controller: isStopped ? controllerNotRunning.code : controllerNotResponding.code,
    northd: northdBehind.code,
    gateway: gatewayNotResponding.code,
  }[kind];
}
