/** Drains a zone whose controller can no longer withdraw its routes. */

import { isPresumedWorking } from "#core/connection/component-liveness";
import { normalizeRouteName } from "#core/model/index";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import type { Route } from "#core/schema/ic-sb";
import type { Problem } from "#core/util/problem";
import { suggestArgv } from "#core/util/suggested-commands";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { ChangeOptions, ChangeRequest, ChangeSession } from "../pipeline/index.ts";

function createRbacWarning(): Problem {
  return {
    zone: null,
    text: "with RBAC, withdrawing another zone's routes requires an administrator's credentials",
    hints: [{ text: "connect to the unrestricted listeners", argv: suggestArgv("rbac", "status") }],
  };
}

/**
 * Checks whether a zone's controller responds to a probe. The probe sends a challenge through OVSDB locks in
 * IC-SB, which writes nothing. Except in a dry run, it also increments `nb_ic_cfg`.
 */
export async function isControllerResponding(
  session: ChangeSession,
  zone: string,
  { dryRun, signal, timeout = session.timeout }: ChangeOptions,
): Promise<boolean> {
  // With no awaited work, a response to the challenge counts even if nb_ic_cfg is not acknowledged.
  const options = { timeout, signal, increment: !dryRun, zones: [zone], gateways: [], awaitedGateways: [] };
  const { zones } = await session.probe(options, true);
  return zones.some((probed) => probed.zone === zone && isPresumedWorking(probed.controller));
}

/** Plans the deletion of a zone's routes from IC-SB. The zone keeps its ports, tunnel keys and addresses. */
export function planRouteWithdrawal(
  { ic }: DeploymentState,
  zone: string,
  isResponding: boolean,
): ChangeRequest {
  const uuid = ic.icSbIndexes.zoneByName.get(zone)?._uuid;
  const isOwn = (route: Route) => route.availability_zone === uuid;
  const fill: DatabaseEdit<"icSb">["fill"] = (txn) => {
    for (const { _uuid } of [...txn.rows("Route")].filter(isOwn)) txn.delete("Route", _uuid);
  };
  const routes = [...ic.icSb.Route];
  const kept = new Set(routes.filter((route) => !isOwn(route)).map(describeDestination));
  const lost = [...new Set(routes.map(describeDestination))].filter((destination) => !kept.has(destination));
  const responding = {
    zone,
    text: "its controller responds through the IC databases, and would advertise the routes again",
    hints: [{ text: `run in ${zone}`, argv: suggestArgv("az", "drain", zone) }],
  };
  const silent = {
    zone,
    text: "a silent controller does not prove that the zone has stopped forwarding traffic",
  };
  return {
    edits: [{ database: "icSb", zone: null, fill }],
    errors: isResponding ? [responding] : [],
    warnings: [
      ...(isResponding ? [] : [silent]),
      ...(ic.hasRbac ? [createRbacWarning()] : []),
      ...lost.sort().map((destination) => ({ zone, text: `no other zone advertises ${destination}` })),
    ],
    retiredZones: [zone],
    // A failed component must not block the withdrawal. Its zone keeps the routes and loses no more traffic
    // than before, and the remaining zones can stop using them.
    isOptional: () => true,
  };
}

function describeDestination({ ip_prefix, transit_switch, route_table }: Route): string {
  const table = route_table === "" ? "" : ` in route table ${route_table}`;
  return `${normalizeRouteName(ip_prefix)} on ${transit_switch}${table}`;
}
