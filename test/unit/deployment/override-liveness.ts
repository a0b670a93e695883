import type { ZoneLiveness } from "#deployment/liveness/liveness";
import type { DeploymentDumps } from "#deployment/state/deployment-state";

/** Returns `dumps` with other states for some components of a zone. */
export function overrideLiveness(
  dumps: DeploymentDumps,
  zone: string,
  states: Partial<ZoneLiveness>,
): DeploymentDumps {
  const { liveness } = dumps;
  if (liveness === undefined) throw new Error("the dumps have no liveness result");
  const zones = liveness.zones.map((zoneLiveness) =>
    zoneLiveness.zone === zone ? { ...zoneLiveness, ...states } : zoneLiveness,
  );
  return { ...dumps, liveness: { ...liveness, zones } };
}
