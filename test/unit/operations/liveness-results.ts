/** Builds the results of the liveness analysis for tests that run without processes. */
import type { ComponentLiveness } from "#core/connection/component-liveness";
import { assessDatabase } from "#core/connection/database-liveness";
import type { DeploymentLiveness, ZoneLiveness } from "#deployment/liveness/liveness";
import type { LivenessOptions } from "#deployment/probes/probe-liveness";
import { WORKING } from "#test/harness/analysis/deployment-fixture";

export const UNKNOWN = { state: "unknown", text: "was not tested", hint: "retry" } as const;
export const UNTESTABLE = { ...UNKNOWN, isUntestable: true } as const;
export const IMPAIRED = { state: "not-working", cause: "impaired", text: "cannot write" } as const;
export const FROM_CRON = {
  activeController: "cron",
  controller: { ...UNTESTABLE, text: "runs only from cron" },
} as const;

/** The components that do not work. A zone that is null is missing from the result. */
export interface LivenessScript {
  readonly az1?: Partial<ZoneLiveness> | null;
  readonly az2?: Partial<ZoneLiveness> | null;
  readonly icNb?: ComponentLiveness;
  readonly icSb?: ComponentLiveness;
}

/** Returns the part of a zone's liveness that describes one gateway. */
export const withGateway = (name: string, liveness: ComponentLiveness) => ({
  gateways: [{ name, liveness }],
});

/** Returns the result of a probe. `configured` lists the zones that are not peers. */
export function buildLiveness(
  script: LivenessScript,
  configured: readonly (string | null)[],
  { increment = false, zones, controllers, gateways }: Omit<LivenessOptions, "timeout">,
): DeploymentLiveness {
  return {
    incremented: increment,
    icNb: { ...assessDatabase([]), liveness: script.icNb ?? WORKING },
    icSb: { ...assessDatabase([]), liveness: script.icSb ?? WORKING },
    zones: (["az1", "az2"] as const).flatMap((zone) => {
      const given = script[zone];
      if (given === null || zones?.includes(zone) === false) return [];
      return {
        zone,
        configIndex: configured.includes(zone) ? configured.indexOf(zone) : null,
        activeController: "ovn-ic-tools",
        controller: WORKING,
        northd: WORKING,
        ...given,
        ...(controllers?.includes(zone) === false && { controller: UNKNOWN }),
        gateways: (given?.gateways ?? []).filter(({ name }) => gateways?.includes(name) !== false),
      };
    }),
  };
}
