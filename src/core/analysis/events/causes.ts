/** Determines why a route was removed, by evaluating the same rules as `explainRoute`. */

import type { FleetState, ZoneState } from "#core/deployment/state/fleet-state";
import { withMemoization } from "#core/deployment/state/fleet-state";
import { networkKey } from "#core/model/index";
import type { RuleResult } from "../explain/index.ts";
import {
  evaluateAdvertising,
  evaluateLearning,
  isWithinConfiguredAggregate,
  listFailedRules,
} from "../explain/index.ts";
import type { ResourceChange, ResourceDiff } from "./compare.ts";

export interface ChangeCause extends Pick<RuleResult, "decidedBy"> {
  /** A `ReasonCode`, or the error that made a database unavailable. */
  readonly reason?: string;
}

/** Finds why a route was removed. Returns null for other changes and if the cause is unknown. */
export function findChangeCause(
  fleet: FleetState,
  { kind, zone: name, change }: Pick<ResourceDiff, "kind" | "zone" | "change">,
  resource: ResourceChange,
): ChangeCause | null {
  const zone = fleet.zones.get(name ?? "");
  if (change !== "removed" || resource.prefix === undefined || zone === undefined || zone.view === null)
    return null;
  const network = networkKey(resource.prefix);
  if (kind === "advertised route")
    return withMemoization(fleet, () => explainWithdrawal(fleet, zone, network, resource));
  if (kind === "learned route")
    return withMemoization(fleet, () => explainLearnedRouteRemoval(fleet, zone, network, resource));
  return null;
}

function explainWithdrawal(
  fleet: FleetState,
  zone: ZoneState,
  network: string,
  { transitSwitch = "" }: ResourceChange,
): ChangeCause | null {
  const left = evaluateAdvertising(fleet, zone, network)
    .map(({ advertisement }) => advertisement)
    .filter((one) => one.transitSwitch === transitSwitch);
  if (left.length === 0) return { reason: "no-source" };
  return left.some(({ advertised }) => advertised !== null) ? null : findFirstRejection(left);
}

function explainLearnedRouteRemoval(
  fleet: FleetState,
  zone: ZoneState,
  network: string,
  { router }: ResourceChange,
): ChangeCause | null {
  const offered = fleet.ic.icSbIndexes.routeByNetwork
    .find(network)
    .filter((route) => route.availability_zone !== zone.row?._uuid);
  if (offered.length === 0) return { reason: isSuppressed(fleet, network) ? "aggregated" : "withdrawn" };
  const to = { zone: zone.name, router: router ?? null };
  return findFirstRejection(offered.flatMap((route) => evaluateLearning(fleet, zone, route, true, to)));
}

/** Checks whether a readable zone still has a network, but advertises an aggregate instead. */
function isSuppressed(fleet: FleetState, network: string): boolean {
  return (
    isWithinConfiguredAggregate(fleet, network) &&
    [...fleet.zones.values()]
      .flatMap((zone) => evaluateAdvertising(fleet, zone, network))
      .some(({ advertisement }) => advertisement.suppressedBy !== undefined)
  );
}

/**
 * Finds the first rule that rejects a route. The `controller` rule is ignored, because it cannot explain why
 * a route was removed. That rule fails only when the controller has not written the route yet.
 */
function findFirstRejection(
  results: readonly { readonly checks: readonly RuleResult[] }[],
): ChangeCause | null {
  const [stop] = results.flatMap(({ checks }) =>
    listFailedRules(checks).filter(({ rule }) => rule !== "controller"),
  );
  if (stop === undefined) return null;
  const { reason, decidedBy } = stop;
  return { reason, ...(decidedBy === undefined ? {} : { decidedBy }) };
}
