import { describeZoneComponent, listFailedComponents } from "#deployment/liveness/zone-components";
import { listConnectedZones } from "#deployment/ports/resolved-ports";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { planChange } from "../pipeline/index.ts";
import {
  describeDependents,
  describeLayer2Dependents,
  describeNexthopDependents,
  findZoneDependents,
} from "./dependents.ts";
import { buildZoneRemoval } from "./lifecycle.ts";
import { findZonePaths } from "./zone-paths.ts";

/** Whether other zones depend on a zone. */
export interface ZoneRemovalCheck {
  /** True if no zone is `unknown`, and no zone depends on the zone. */
  readonly safe: boolean;
  /** The dependencies, one sentence each. */
  readonly reasons: readonly string[];
  /** The other zones whose databases were not read, or whose traffic is unknown because of `faults`. */
  readonly unknown: readonly string[];
  /**
   * The controllers and ovn-northd instances that are not working in zones on the same transit switches, and
   * the causes of unknown paths.
   */
  readonly faults: readonly string[];
  readonly isRegistered: boolean;
  /** Whether the zone advertises routes, which a drain would withdraw. */
  readonly advertisesRoutes: boolean;
}

/**
 * Checks whether paths, routes, policies, load balancers or layer 2 networks in other zones depend on a zone.
 * The zone is safe to remove only if the plan of `decommissionZone` has no errors either, apart from a running controller.
 *
 * @example const { safe, reasons } = await checkZoneRemoval(deployment, "az2");
 */
export async function checkZoneRemoval(state: DeploymentState, name: string): Promise<ZoneRemovalCheck> {
  // A path is still needed while its tunnel is down.
  const deployment = state.withObservedFaults([]);
  const dependents = findZoneDependents(deployment, name);
  const paths = findZonePaths(deployment, name);
  const reasons = [
    ...describeDependents(dependents, paths, name),
    ...describeNexthopDependents(deployment, name),
    ...describeLayer2Dependents(deployment, name),
  ];
  const connected = listConnectedZones(deployment, name);
  // If no zone is connected to this one, check all registered zones. Once the ports are deleted, IC-SB does
  // not show which zones used to share a transit switch.
  const peers =
    connected.length === 0
      ? [...deployment.zones.values()].filter((zone) => zone.row !== undefined)
      : connected;
  const failed = peers
    .flatMap(listFailedComponents)
    .filter(({ zone, kind }) => zone !== name && kind !== "gateway");
  const unchecked = new Set([...dependents.unknown, ...failed.map(({ zone }) => zone)]);
  const doubtful = [...paths.unknown].filter(([zone]) => !unchecked.has(zone));
  const unknown = [...unchecked, ...doubtful.map(([zone]) => zone)].sort();
  // Simulate the removal only if nothing has been found so far. Otherwise, the errors of the plan would
  // repeat the reasons above.
  if (reasons.length === 0 && unknown.length === 0)
    for (const { zone, text } of (await planChange(deployment, buildZoneRemoval(name))).errors)
      reasons.push(`decommission would be refused: ${zone === null ? "" : `${zone}: `}${text}`);
  return {
    safe: reasons.length === 0 && unknown.length === 0,
    reasons,
    unknown,
    faults: [
      ...failed.map(describeZoneComponent),
      ...doubtful.map(
        ([zone, cause]) => `a path between ${zone} and ${name} has an unknown result: ${cause}`,
      ),
    ],
    isRegistered: deployment.ic.icSbIndexes.zoneByName.has(name),
    advertisesRoutes: dependents.advertised > 0,
  };
}
