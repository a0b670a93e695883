/** Traces the probes of `gateway ping --watch`. The result depends on neither the records nor liveness. */

import type { Fault } from "#core/model/diagnostics/faults";
import { findBoundChassis } from "#core/model/gateways/chassis";
import { groupByKeys, joinKey, memoizeByIdentity } from "#core/model/index";
import { findPortSwitch, listSwitchPorts } from "#core/model/workloads/switch-ports";
import type { EchoEndpoint } from "#core/net/echo-request";
import { pairEchoEndpoints } from "#core/net/echo-request";
import { hostKeys } from "#core/net/port-addresses";
import { formatAddress, toHostPrefix } from "#core/net/prefix";
import { TRANSIT_SWITCH_KEY } from "#core/schema/keys/index";
import type { LogicalSwitch } from "#core/schema/nb";
import type { ActiveGateway } from "#deployment/gateways/tunnel-observations";
import { resolveZoneTransitPorts } from "#deployment/ports/resolved-ports";
import type { DeploymentState, LoadedZone } from "#deployment/state/deployment-state";
import { isLoaded, lacksTransits, withMemoization } from "#deployment/state/deployment-state";
import { getFaultCode } from "../faults/catalog.ts";
import type { TraceState } from "./state/trace-state.ts";
import { traceFrom, traceReply } from "./walk.ts";

/** The predicted result of a probe. */
interface ProbeOutcome {
  /** Whether a missing reply proves nothing about the tunnel. */
  readonly isInconclusive: boolean;
  /** The obstacles that leave the probe unanswered. */
  readonly drops: readonly Fault[];
}

/**
 * Checks whether a gateway sends probes to another, and each of them can be lost on a working tunnel: the configuration
 * certainly drops it or its reply, or one of its addresses is a duplicate. Returns false if a transit switch was not
 * read, because its probes may pass.
 */
export function dropsAllProbes(deployment: DeploymentState, from: ActiveGateway, to: ActiveGateway): boolean {
  return withMemoization(deployment, () => {
    let hasProbe = false;
    for (const { isInconclusive } of traceProbes(deployment, from, to)) {
      if (!isInconclusive) return false;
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
    for (const { drops } of traceProbes(deployment, from, to)) {
      const rule = drops.find(({ cause }) => getFaultCode(cause) === null);
      if (rule !== undefined) return rule;
    }
    return undefined;
  });
}

/** Yields the outcome of each probe. A probe to a zone that was not read is not traced, because it may pass. */
function* traceProbes(
  deployment: DeploymentState,
  from: ActiveGateway,
  to: ActiveGateway,
): Generator<ProbeOutcome> {
  const { zone } = from;
  if (lacksTransits(deployment) || !isLoaded(zone)) return;
  for (const { row, start, ends } of listProbes(deployment, zone, from.name, to.name)) {
    const isDuplicate = ends.some((end) => hasDuplicateAddress(deployment, row.ls, end));
    if (isDuplicate || !isLoaded(to.zone)) yield { isInconclusive: isDuplicate, drops: [] };
    else
      for (const request of traceFrom(deployment, { zone: zone.name, row }, start)) {
        const drops = listDrops(deployment, request, row.port.name);
        yield { isInconclusive: drops.length > 0, drops };
      }
  }
}

/** Checks whether several ports of a transit switch have an end's MAC or IP address. Any of them can get its packets. */
function hasDuplicateAddress(deployment: DeploymentState, ls: LogicalSwitch, end: EchoEndpoint): boolean {
  const [owners, transit] = [groupPortsByAddress(deployment), TRANSIT_SWITCH_KEY.get(ls) ?? ""];
  return hostKeys([end.mac, formatAddress(end.address)]).some(
    (key) => (owners.get(joinKey(transit, key))?.length ?? 0) > 1,
  );
}

/** Groups the ports by transit switch and address. Without IC-SB, only the ports of the zones that were read count. */
const groupPortsByAddress = memoizeByIdentity((deployment: DeploymentState) => {
  const ports = deployment.isAvailable("icSb")
    ? Array.from(deployment.ic.icSb.Port_Binding, (row) => ({
        transit: row.transit_switch,
        addresses: [row.address],
      }))
    : [...deployment.loadedZones.values()]
        .flatMap((zone) => [...resolveZoneTransitPorts(deployment, zone)])
        .flatMap(({ transit, routerPort: port }) =>
          port ? { transit, addresses: [port.mac, ...port.networks] } : [],
        );
  return groupByKeys(ports, ({ transit, addresses }) =>
    [...new Set(hostKeys(addresses))].map((key) => joinKey(transit, key)),
  );
});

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
        const start = { packet, chassis, lookups: [], canCreateConnection: true };
        yield { row: { ls, port }, start, ends: [source, destination] };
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
