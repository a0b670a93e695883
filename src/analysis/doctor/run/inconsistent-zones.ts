import { DeploymentState } from "#deployment/state/deployment-state";
import { controllerMiswired, foreignIcDatabase, nbSbMismatch } from "../checks/registry.ts";
import { detectForeignIcDatabases } from "../facts/zones/foreign-ic-databases.ts";
import { detectDatabaseMismatches } from "../facts/zones/mismatched-databases.ts";
import { detectMiswiredControllers } from "../facts/zones/miswired-controllers.ts";

/**
 * Returns the zones that are configured with mismatched databases, and the reason for each mismatch. These
 * zones are not checked, because the checks would report valid rows as stale and suggest deleting them.
 */
export function findInconsistentZones(deployment: DeploymentState): ReadonlyMap<string, string> {
  return new Map([
    ...detectMiswiredControllers(deployment).flatMap(({ zone, other }) =>
      [zone, other].map(
        ({ name }) =>
          [
            name,
            `a controller uses the databases of two different zones (${controllerMiswired.code})`,
          ] as const,
      ),
    ),
    ...detectForeignIcDatabases(deployment).map(
      ({ zone }) =>
        [zone.name, `the IC databases do not match the zone (${foreignIcDatabase.code})`] as const,
    ),
    ...detectDatabaseMismatches(deployment).map(
      ({ zone }) => [zone.name, `the NB and SB belong to different zones (${nbSbMismatch.code})`] as const,
    ),
  ]);
}

/** Returns a state in which the zones of `findInconsistentZones` count as not read. */
export function omitInconsistentZones(
  deployment: DeploymentState,
  inconsistent = findInconsistentZones(deployment),
): DeploymentState {
  const { dumps, rows } = deployment;
  return inconsistent.size === 0
    ? deployment
    : new DeploymentState(dumps, rows, new Set(inconsistent.keys())).withOptionalIc();
}
