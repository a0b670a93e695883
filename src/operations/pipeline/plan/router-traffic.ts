/**
 * Protects the traffic of a router that needs no transit. ovn-northd builds a router's NAT, load balancers and
 * redirections differently for none, one and several gateway ports, and a transit port is usually such a port.
 */

import type { Refusal } from "#analysis/doctor/index";
import type { ComparedStates, RouterLoss } from "#analysis/reachability/index";
import { findRouterLosses, withMemoizationInBoth } from "#analysis/reachability/index";
import type { FaultId } from "#core/model/diagnostics/faults";
import { createFaultId, getFaultId } from "#core/model/diagnostics/faults";
import { findRedirectChassis } from "#core/model/gateways/chassis";
import type { ZoneView } from "#core/model/index";
import { listGatewayPorts, listLoadBalancers } from "#core/model/index";
import { hasBehavior } from "#core/model/releases/releases";
import type { LogicalRouter } from "#core/schema/nb";
import { formatCountedNoun } from "#core/util/counted-noun";
import { groupByKeys, selectDistinct } from "#core/util/group-by";
import { formatNameList } from "#core/util/summarize-names";
import { getRouterTrafficWaiver } from "./waivers.ts";

const REDIRECTION_HINT =
  "ovn-northd redirects traffic to the gateway only while a router has one gateway port; attach a second router that " +
  "is peered with this one instead, or connect that switch to a physical network with a localnet port";

/**
 * Returns one error for each cause of a loss on a router whose gateway ports change.
 *
 * @param refusedFaults the faults that already refuse the change, with the waiver of their check
 */
export function findRouterTrafficErrors(
  states: ComparedStates,
  refusedFaults: ReadonlySet<FaultId>,
): Refusal[] {
  const [before, after] = states;
  const earlierZones = new Map(
    [...before.loadedZones].map(([name, zone]) => [before.getConfigIndex(name), zone]),
  );
  return withMemoizationInBoth(states, () =>
    [...after.loadedZones.values()].flatMap((zone) => {
      const earlier = earlierZones.get(after.getConfigIndex(zone.name));
      const isRefused = ({ flow: { rule }, obstacle }: RouterLoss) =>
        refusedFaults.has(getFaultId(obstacle)) ||
        (rule !== undefined && refusedFaults.has(createFaultId("not-translated", zone.name, rule.uuid)));
      return [...zone.view.nb.Logical_Router].flatMap((router) => {
        const old = earlier?.view.nb.Logical_Router.get(router._uuid);
        if (earlier === undefined || old === undefined) return [];
        const ports = listGatewayPorts(zone.view, router);
        const isResized = ports.length !== listGatewayPorts(earlier.view, old).length;
        if (!isResized && !movesLoadBalancers(earlier.view, zone.view, router)) return [];
        const losses = findRouterLosses(states, [earlier, zone], old).filter((loss) => !isRefused(loss));
        const byCause = groupByKeys(losses, ({ obstacle }) => [getFaultId(obstacle)]);
        return [...byCause.values()].flatMap((group) =>
          describeLosses(zone.name, router, isResized ? ports.length : null, group),
        );
      });
    }),
  );
}

/** Checks whether a gateway port moves on a router whose load balancers work on the chassis of only one such port. */
function movesLoadBalancers(before: ZoneView, after: ZoneView, router: LogicalRouter): boolean {
  const ports = listGatewayPorts(after, router);
  return (
    ports.length > 1 &&
    !hasBehavior(after, "load-balancer-on-all-gateway-ports") &&
    listLoadBalancers(after, router).length > 0 &&
    ports.some(
      ({ name }) => findRedirectChassis(before, name)?.name !== findRedirectChassis(after, name)?.name,
    )
  );
}

/** @param gatewayPorts the new number of gateway ports; null if a port only moves */
function describeLosses(
  zone: string,
  { name: router, _uuid: uuid }: LogicalRouter,
  gatewayPorts: number | null,
  losses: readonly RouterLoss[],
): Refusal[] {
  const obstacle = losses.find((loss) => loss.obstacle.certain)?.obstacle ?? losses[0]?.obstacle;
  if (obstacle === undefined) return [];
  const flows = selectDistinct(
    losses.map(({ flow: { from, to } }) => `${from.label} to ${to.label}`),
    (label) => label,
  );
  const change =
    gatewayPorts === null ? "after the move" : `with ${formatCountedNoun(gatewayPorts, "gateway port")}`;
  const text =
    `${change}, router ${router} ${obstacle.certain ? "would" : "may"} ` +
    `lose its own traffic (${formatNameList(flows)}): ${obstacle.text}`;
  const hints = obstacle.cause === "no-localnet-port" && (gatewayPorts ?? 0) > 1 ? [REDIRECTION_HINT] : [];
  const subjects = { members: [{ kind: "router", zone, uuid }] } as const;
  return [{ zone, text, hints, waiver: getRouterTrafficWaiver(zone, router), subjects }];
}
