/** Decides whether any path needs the route, address family or gateway that a finding reports as missing. */

import type { PathGroup, PathNetwork } from "#analysis/paths/paths";
import { isBroken, isLocalPath, listEnds, splitByRouter } from "#analysis/paths/paths";
import { getDirectionKey, lacksRoute, mayWork } from "#analysis/paths/total-loss";
import { listTracedPaths } from "#analysis/reachability/index";
import { joinKey, memoizeByIdentity } from "#core/model/index";
import { groupByKeys } from "#core/util/group-by";
import { listLinkedRouters } from "#deployment/domains/local-parts";
import { listRowMembers } from "#deployment/domains/row-domains";
import { listConnectedZones } from "#deployment/ports/resolved-ports";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isPeer } from "#deployment/state/deployment-state";
import type { DoctorCheck } from "../model/check.ts";
import type { Detection } from "../model/doctor-finding.ts";

/**
 * Checks whether a finding reports a missing route, address family or gateway that no path needs. This
 * applies only to the checks that set `confirmedBy`.
 *
 * Returns false if the paths leave any doubt, for example if a connected zone was not read, or if one of the
 * finding's paths is broken or unknown.
 */
export function isUnconfirmed(
  deployment: DeploymentState,
  { confirmedBy }: DoctorCheck,
  { finding: { zone, rows }, family }: Detection,
): boolean {
  if (confirmedBy === undefined || zone === null || !deployment.loadedZones.has(zone)) return false;
  const others = listConnectedZones(deployment, zone);
  if (others.some(({ kind }) => kind === "unread")) return false;
  const members = rows.flatMap((row) => listRowMembers(deployment, row));
  const transits = members.flatMap((member) => (member.kind === "router" ? [] : member.name));
  const routers = members.flatMap((member) =>
    member.kind === "router" ? listLinkedRouters(deployment, member) : [],
  );
  const ends = routers.length === 0 ? [joinKey(zone)] : routers.map(({ name }) => joinKey(zone, name ?? ""));
  const concerned = [...new Set(ends)]
    .flatMap((end) => groupPathsByEnd(deployment).get(end) ?? [])
    .filter((group) => transits.length === 0 || group.transits.some((name) => transits.includes(name)));
  // The networks of a peer that advertises nothing are not known.
  if (concerned.length === 0) return !others.some(isPeer);
  const own = family === undefined ? concerned : selectFamily(concerned, family);
  // Without the IC databases, the analysis cannot attribute a missing route to a filter.
  const verdict = confirmedBy === "blocked" && !deployment.hasIc ? "not-connected" : confirmedBy;
  return !own.some(
    (group) =>
      isBroken(group.verdict) ||
      group.verdict === "unknown" ||
      group.verdict === "peer" ||
      lacksRoute(group, verdict),
  );
}

/**
 * Selects the paths of one address family. A pair of routers is omitted if it has paths in the other family
 * and all of them are blocked. Such routers, for example two tenants on a shared switch, are separated on
 * purpose.
 */
function selectFamily(groups: readonly PathGroup[], family: 4 | 6): PathGroup[] {
  const isOfFamily = ({ prefix }: PathNetwork) => prefix.includes(":") === (family === 6);
  const byDirection = groupByKeys(groups, ({ sources: [from], destinations: [to] }) => [
    getDirectionKey(from, to),
  ]);
  return [...byDirection.values()].flatMap((all) => {
    const others = all.filter(({ destinations }) => !destinations.some(isOfFamily));
    const isSeparated =
      others.length > 0 && others.every((group) => group.verdict === "blocked" && !mayWork(group));
    return isSeparated ? [] : all.filter(({ destinations }) => destinations.some(isOfFamily));
  });
}

/**
 * Groups the paths by the zones at their ends, and by those zones with their routers. A local path counts only if a
 * fault withholds its route, because two routers of one zone need not be connected.
 */
const groupPathsByEnd = memoizeByIdentity((deployment: DeploymentState) =>
  groupByKeys(listTracedPaths(deployment).filter(isEvidence).flatMap(splitByRouter), (group) =>
    listEnds(group).flatMap(({ zone, router }) => [joinKey(zone), joinKey(zone, router ?? "")]),
  ),
);

function isEvidence(group: PathGroup): boolean {
  return !isLocalPath(group) || lacksRoute(group, "broken");
}
