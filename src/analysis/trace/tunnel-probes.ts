/** Traces the probes of `gateway ping --watch`. The result depends on neither the records nor liveness. */

import type { Fault } from "#core/model/diagnostics/faults";
import { findBoundChassis } from "#core/model/gateways/chassis";
import { findPortSwitch, listSwitchPorts } from "#core/model/workloads/switch-ports";
import { pairEchoEndpoints } from "#core/net/echo-request";
import { toHostPrefix } from "#core/net/prefix";
import type { ActiveGateway } from "#deployment/gateways/tunnel-observations";
import { resolveZoneTransitPorts } from "#deployment/ports/resolved-ports";
import type { DeploymentState, LoadedZone } from "#deployment/state/deployment-state";
import { isLoaded, lacksTransits, withMemoization } from "#deployment/state/deployment-state";
import { getFaultCode } from "../faults/catalog.ts";
import type { TraceState } from "./state/trace-state.ts";
import { traceFrom, traceReply } from "./walk.ts";

/**
 * Checks whether a gateway sends probes to another, and the configuration certainly drops each probe or its reply.
 * Returns false if a zone or a transit switch was not read, because its probes may pass.
 */
export function dropsAllProbes(deployment: DeploymentState, from: ActiveGateway, to: ActiveGateway): boolean {
  return withMemoization(deployment, () => {
    let hasProbe = false;
    for (const drops of traceProbes(deployment, from, to)) {
      if (drops.length === 0) return false;
      hasProbe = true;
    }
    return hasProbe;
  });
}

/** Returns the first deliberate drop of a probe from one gateway to another, such as that of a policy or an ACL. */
export function findProbeRule(
  deployment: DeploymentState,
  from: ActiveGateway,
  to: ActiveGateway,
): Fault | undefined {
  return withMemoization(deployment, () => {
    for (const drops of traceProbes(deployment, from, to)) {
      const rule = drops.find(({ cause }) => getFaultCode(cause) === null);
      if (rule !== undefined) return rule;
    }
    return undefined;
  });
}

/** Yields the obstacles that leave each probe unanswered. The list is empty if the probe may get a reply. */
function* traceProbes(
  deployment: DeploymentState,
  from: ActiveGateway,
  to: ActiveGateway,
): Generator<readonly Fault[]> {
  const { zone } = from;
  if (lacksTransits(deployment) || !isLoaded(zone) || !isLoaded(to.zone)) return;
  for (const { row, start } of listProbes(deployment, zone, from.name, to.name))
    for (const request of traceFrom(deployment, { zone: zone.name, row }, start))
      yield listDrops(deployment, request, row.port.name);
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
 * Lists the obstacles that drop a request, or all of its replies before they leave the other zone for `port`. The
 * watcher counts a reply as it arrives from the tunnel, so a later drop does not explain a missing reply.
 */
function listDrops(deployment: DeploymentState, request: TraceState, port: string): Fault[] {
  const drop = request.obstacles.find(({ certain }) => certain);
  if (drop !== undefined) return [drop];
  const drops = traceReply(deployment, request).map(({ steps, obstacles }) => {
    const exit = steps.findIndex((step) => step.kind === "transit" && step.port === port);
    return obstacles.find(({ certain, after }) => certain && (exit < 0 || after <= exit));
  });
  return drops.every((own) => own !== undefined) ? drops : [];
}
