/** Traces the probes of `gateway ping --watch`. The result depends on neither the records nor liveness. */

import { findBoundChassis } from "#core/model/gateways/chassis";
import { findPortSwitch, listSwitchPorts } from "#core/model/workloads/switch-ports";
import { pairEchoEndpoints } from "#core/net/echo-request";
import { toHostPrefix } from "#core/net/prefix";
import type { ActiveGateway } from "#deployment/gateways/tunnel-observations";
import { resolveZoneTransitPorts } from "#deployment/ports/resolved-ports";
import type { DeploymentState, LoadedZone } from "#deployment/state/deployment-state";
import { isLoaded, lacksTransits, withMemoization } from "#deployment/state/deployment-state";
import type { TraceState } from "./state/trace-state.ts";
import { traceFrom, traceReply } from "./walk.ts";

/**
 * Checks whether a gateway sends probes to another, and the configuration certainly drops each probe or its reply.
 * Returns false if a zone or a transit switch was not read, because its probes may pass.
 */
export function dropsAllProbes(deployment: DeploymentState, from: ActiveGateway, to: ActiveGateway): boolean {
  const { zone } = from;
  if (lacksTransits(deployment) || !isLoaded(zone) || !isLoaded(to.zone)) return false;
  return withMemoization(deployment, () => {
    let hasProbe = false;
    for (const { row, start } of listProbes(deployment, zone, from.name, to.name)) {
      const requests = traceFrom(deployment, { zone: zone.name, row }, start);
      if (!requests.every((request) => isUnanswered(deployment, request, row.port.name))) return false;
      hasProbe = true;
    }
    return hasProbe;
  });
}

/** Yields the requests that the watcher injects into the transit switches. See `findPingTargets`. */
function* listProbes(deployment: DeploymentState, zone: LoadedZone, from: string, to: string) {
  const { view } = zone;
  const chassis = view.sbIndexes.chassisByName.get(from) ?? null;
  for (const { active, switchPort: port, routerPort } of resolveZoneTransitPorts(deployment, zone)) {
    const ls = port && findPortSwitch(view, port);
    if (active !== from || !port || !ls || !routerPort) continue;
    const local = [[routerPort.mac, ...routerPort.networks].join(" ")];
    for (const { name, addresses } of listSwitchPorts(view, ls)) {
      if (findBoundChassis(view, name)?.name !== to) continue;
      for (const { source, destination } of pairEchoEndpoints(local, addresses)) {
        const packet = {
          source: toHostPrefix(source.address),
          destination: toHostPrefix(destination.address),
          service: null,
          isReply: false,
        };
        yield { row: { ls, port }, start: { packet, chassis, lookups: [], canCreateConnection: true } };
      }
    }
  }
}

/**
 * Checks whether a request is dropped, or its reply before it leaves the other zone for `port`. The watcher counts a
 * reply as it arrives from the tunnel, so a later drop does not explain a missing reply.
 */
function isUnanswered(deployment: DeploymentState, request: TraceState, port: string): boolean {
  if (request.obstacles.some(({ certain }) => certain)) return true;
  const replies = traceReply(deployment, request);
  const isDropped = ({ steps, obstacles }: TraceState) => {
    const exit = steps.findIndex((step) => step.kind === "transit" && step.port === port);
    return obstacles.some(({ certain, after }) => certain && (exit < 0 || after <= exit));
  };
  return replies.length > 0 && replies.every(isDropped);
}
