/** Detects that a zone or router cannot learn a route, because it is on none of the route's transit switches. */

import { listRouterPorts } from "#core/model/index";
import { WITHDRAWN_KEY } from "#core/schema/keys/index";
import { listNearestTransits } from "#deployment/domains/local-parts";
import type { RouterSelector } from "#deployment/names/router-selector";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { AdvertiseResult } from "./rules/advertise-results.ts";

/** A zone or router that shares no transit switch with the advertisers of a route. */
export interface UnattachedLearner extends RouterSelector {
  /** The transit switches and transit routers of the router. Empty if `router` is null. */
  readonly transits: readonly string[];
  /** The switch port of the router that the controller has withdrawn. Absent if there is none. */
  readonly withdrawnPort?: string;
}

/**
 * Returns the selected zone or router if it is on none of the transit switches of `paths`. Returns null if it
 * is on one of them, or if the zone was not read.
 *
 * @param paths empty if the route was not found. A named router is then returned only if it cannot learn any
 * route, because it shares no transit switch with another port.
 */
export function findUnattachedLearner(
  deployment: DeploymentState,
  { zone, router }: RouterSelector,
  paths: readonly AdvertiseResult[],
): UnattachedLearner | null {
  const view = deployment.loadedZones.get(zone)?.view;
  if (view === undefined) return null;
  const table = view.nb.Logical_Router;
  const rows = router === null ? [...table] : table.index("name").find(router);
  const learners = rows.map((row): UnattachedLearner => {
    const transits = listNearestTransits(deployment, { kind: "router", zone, uuid: row._uuid });
    const withdrawn = listRouterPorts(view, row)
      .flatMap(({ name }) => view.nbIndexes.switchPortByRouterPort.find(name))
      .find((port) => WITHDRAWN_KEY.has(port));
    return { zone, router: row.name, transits, ...(withdrawn && { withdrawnPort: withdrawn.name }) };
  });
  const { icNbIndexes, icSbIndexes } = deployment.ic;
  const isAlone = ({ transits }: UnattachedLearner) =>
    transits.every(
      (name) => icNbIndexes.transitSwitchByName.has(name) && icSbIndexes.portBySwitch.count(name) === 1,
    );
  if (paths.length === 0) return router !== null && learners.every(isAlone) ? (learners[0] ?? null) : null;
  const offered = new Set(paths.flatMap(({ transitSwitch }) => transitSwitch ?? []));
  if (offered.size === 0 || learners.some(({ transits }) => transits.some((name) => offered.has(name))))
    return null;
  if (router !== null) return learners[0] ?? null;
  // The query names only a zone. If exactly one of its routers is alone on its switch, name that router,
  // because it is probably on the wrong switch. The remaining routers belong to other tenants.
  const [only, ...others] = learners.filter((learner) => learner.transits.length > 0 && isAlone(learner));
  return only !== undefined && others.length === 0 ? only : { zone, router, transits: [] };
}
