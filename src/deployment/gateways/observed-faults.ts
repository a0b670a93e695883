/**
 * Derives one fault for each cause that the gateways' records show. The checks, the traces and the list of gateways
 * all use `listObservedFaults`, so a state from `omitObservedFaults` hides the records from all of them.
 */

import type { FaultId } from "#core/model/diagnostics/faults";
import { createFaultId, getFaultId } from "#core/model/diagnostics/faults";
import {
  omitBypassed,
  outranksActive,
  predictFailover,
  resolvePortGateways,
} from "#core/model/gateways/gateways";
import type { ObservedFault } from "#core/model/gateways/observed-fault";
import { isCutOffFromHypervisors } from "#core/model/gateways/tunnel-record";
import { groupByKeys, joinKey, memoizeByIdentity } from "#core/model/index";
import { formatCountedNoun } from "#core/util/counted-noun";
import { selectDistinct } from "#core/util/group-by";
import { formatNameList } from "#core/util/summarize-names";
import { listLateHypervisors } from "../domains/late-hypervisors.ts";
import { listZoneTransitPorts } from "../ports/resolved-ports.ts";
import type { DeploymentState } from "../state/deployment-state.ts";
import { isLoaded, isPeer } from "../state/deployment-state.ts";
import { findDownGateway } from "./bypassed-gateways.ts";
import type { ActiveGateway, ObservedTunnel } from "./tunnel-observations.ts";
import { findCurrentRecords, listActiveGateways, listObservedTunnels } from "./tunnel-observations.ts";
import { resolveTunnelBetween } from "./tunnels.ts";

/** Lists the faults that the current records show, including the muted ones. */
export const listObservedFaults = memoizeByIdentity((state: DeploymentState): readonly ObservedFault[] => {
  if (state.dumps.observedFaults !== undefined) return state.dumps.observedFaults;
  const deployment = state.withOptionalIc();
  if (findCurrentRecords(deployment).size === 0) return [];
  const tunnels = listObservedTunnels(deployment);
  const up = tunnels.filter((tunnel) => tunnel.state === "up");
  const down = tunnels.filter((tunnel) => tunnel.state === "down" && !isShownByRows(deployment, tunnel));
  const small = up.filter(({ reports }) => reports.some(({ dropsLargePackets }) => dropsLargePackets));
  const intact = up.filter((tunnel) => !small.includes(tunnel));
  const outages = groupByCause(down, up).map((group) => toFault(deployment, "tunnel-down", group));
  return [
    ...outages,
    ...groupByCause(small, intact).map((group) => toFault(deployment, "large-packets-lost", group)),
    ...listActiveGateways(deployment)
      .filter((gateway) => hasLostHypervisors(deployment, gateway))
      .map((gateway) => toBfdFault(deployment, gateway, outages)),
  ];
});

/** Returns a state in which the records show no fault, for a result that must follow from the configuration alone. */
export const omitObservedFaults = memoizeByIdentity((deployment: DeploymentState) =>
  listObservedFaults(deployment).length === 0 ? deployment : deployment.withObservedFaults([]),
);

/** Finds the fault that stops the packets between two gateways, unless it is muted. */
export function findTunnelOutage(deployment: DeploymentState, from: string, to: string) {
  const outages = indexOutages(deployment);
  return outages.size === 0 ? undefined : outages.get(from < to ? joinKey(from, to) : joinKey(to, from))?.[0];
}

const indexOutages = memoizeByIdentity((deployment: DeploymentState) =>
  groupByKeys(listObservedFaults(deployment), ({ kind, isMuted, tunnels }) =>
    kind === "tunnel-down" && !isMuted ? tunnels.map((pair) => joinKey(...pair)) : [],
  ),
);

/** Checks whether the databases show why a tunnel cannot work. The finding about those rows is then the only one. */
function isShownByRows(
  { ic }: DeploymentState,
  { ends: [near, far], transits, reports }: ObservedTunnel,
): boolean {
  // A key affects only its own switch, so it explains a tunnel only if a gateway has recorded that cause.
  const datapaths = reports.some(({ cause }) => cause === "key-too-large")
    ? transits.flatMap((name) => ic.icSbIndexes.datapathBySwitch.find(name))
    : [];
  const datapathKey = datapaths.reduce((largest, { tunnel_key: key }) => Math.max(largest, key), 0);
  const isUnusable = ({ zone, name }: ActiveGateway, to: ActiveGateway) =>
    isLoaded(zone) &&
    resolveTunnelBetween(zone.view, to.zone, { zone: zone.name, from: name, to: to.name, datapathKey })
      .state !== "usable";
  return isUnusable(near, far) || isUnusable(far, near);
}

/** The tunnels that have one cause, and the gateways at which it can be. */
interface TunnelGroup {
  readonly suspects: readonly [ActiveGateway, ...ActiveGateway[]];
  readonly tunnels: readonly ObservedTunnel[];
}

/**
 * Blames a gateway if several of its tunnels have failed and none works. Any other tunnel is a cause of its own.
 * If that blames several gateways and no tunnel works at all, the records cannot locate the fault.
 */
function groupByCause(failed: readonly ObservedTunnel[], working: readonly ObservedTunnel[]): TunnelGroup[] {
  const reached = new Set(working.flatMap(({ ends }) => ends));
  const ofGateways = [...groupByKeys(failed, ({ ends }) => ends)]
    .filter(([gateway, tunnels]) => tunnels.length > 1 && !reached.has(gateway))
    .map(([gateway, tunnels]): TunnelGroup => ({ suspects: [gateway], tunnels }));
  const [first, ...more] = new Set(failed.flatMap(({ ends }) => ends));
  if (first !== undefined && ofGateways.length > 1 && working.length === 0)
    return [{ suspects: [first, ...more], tunnels: failed }];
  const explained = new Set(ofGateways.flatMap(({ tunnels }) => tunnels));
  const others = failed.filter((tunnel) => !explained.has(tunnel));
  return [...ofGateways, ...others.map((tunnel) => ({ suspects: tunnel.ends, tunnels: [tunnel] }))];
}

function toFault(
  deployment: DeploymentState,
  kind: "tunnel-down" | "large-packets-lost",
  { suspects, tunnels }: TunnelGroup,
): ObservedFault {
  const gateways = suspects.map(({ name }) => name);
  const reasons = selectDistinct(
    tunnels
      .flatMap(({ reports }) => reports)
      .flatMap(({ reporter: { zone, name }, cause }) =>
        cause ? { zone: zone.name, gateway: name, cause } : [],
      ),
    ({ gateway, cause }) => joinKey(gateway, cause),
  );
  const isDown = kind === "tunnel-down";
  const failed = isDown ? suspects.filter((gateway) => hasFailed(deployment, gateway)) : [];
  const moves = suspects.length > 2 ? [] : suspects.flatMap((gateway) => listMoves(deployment, gateway));
  // The strongest evidence selects the zone. Without any, the choice must not depend on the end that reports.
  const { zone } =
    failed[0] ??
    suspects.find(({ name }) =>
      reasons.some(({ gateway, cause }) => gateway === name && cause !== "no-reply"),
    ) ??
    suspects.find((gateway) => hasLostHypervisors(deployment, gateway)) ??
    suspects.find(({ name }) => moves.some(({ verb, from }) => verb === "undrain" && from === name)) ??
    suspects.find((gateway) => !isPeer(gateway.zone)) ??
    suspects[0];
  const others = tunnels.flatMap((tunnel) => tunnel.gateways.filter((name) => !gateways.includes(name)));
  const subject =
    suspects.length === 1
      ? `from gateway ${suspects[0].name} to ${formatNameList(others)}`
      : `between gateways ${suspects.length === 2 ? gateways.join(" and ") : formatNameList(gateways)}`;
  const text =
    tunnels.length > 1
      ? `the tunnels ${subject} ${isDown ? "are down" : "drop large packets"}`
      : `the tunnel ${subject} ${isDown ? "is down" : "drops large packets"}`;
  const causedBy: FaultId[] = failed.map((gateway) =>
    createFaultId("gateway-not-working", gateway.zone.name, gateway.name),
  );
  const id = getFaultId({ cause: "tunnel-down", zone: zone.name, text });
  const pairs = tunnels.map((tunnel) => tunnel.gateways);
  return { kind, id, zone: zone.name, gateways, tunnels: pairs, text, reasons, moves, causedBy };
}

function toBfdFault(
  deployment: DeploymentState,
  gateway: ActiveGateway,
  outages: readonly ObservedFault[],
): ObservedFault {
  const { name, zone, record } = gateway;
  const sessions = formatCountedNoun(record?.bfd.sessions ?? 0, "BFD session");
  const text = `gateway ${name} reaches no hypervisor (${sessions} down)`;
  const own = outages.filter((outage) => outage.zone === zone.name && outage.gateways.includes(name));
  return {
    kind: "hypervisors-unreachable",
    id: getFaultId({ cause: "tunnel-down", zone: zone.name, text }),
    zone: zone.name,
    gateways: [name],
    tunnels: [],
    text,
    reasons: [],
    moves: listMoves(deployment, gateway),
    causedBy: own.map(({ id }) => id),
  };
}

/** Checks whether all BFD sessions with hypervisors are down, unless enough hypervisors are known to be down. */
function hasLostHypervisors(deployment: DeploymentState, { zone, record }: ActiveGateway): boolean {
  if (record === undefined || !isCutOffFromHypervisors(record.bfd)) return false;
  return listLateHypervisors(deployment, zone).length < record.bfd.sessions;
}

function hasFailed(
  deployment: DeploymentState,
  { zone, name }: Pick<ActiveGateway, "zone" | "name">,
): boolean {
  return (
    zone.liveness.gateways.some(
      (gateway) => gateway.name === name && gateway.liveness.state === "not-working",
    ) || findDownGateway(deployment, zone.name, name) !== undefined
  );
}

/** Returns the undrain of each gateway from which a gateway took over, or else its drain if a standby is working. */
function listMoves(deployment: DeploymentState, { zone, name: from }: ActiveGateway): ObservedFault["moves"] {
  if (!isLoaded(zone)) return [];
  const ports = listZoneTransitPorts(deployment, zone).flatMap(({ active, routerPort }) =>
    active === from && routerPort ? resolvePortGateways(zone.view, routerPort) : [],
  );
  const predecessors = ports.flatMap((gateways) =>
    gateways.candidates.filter((own) => own.isDrained && outranksActive(own, gateways)),
  );
  const drained = [...new Set(predecessors.map(({ chassis }) => chassis))].sort();
  if (drained.length > 0) return drained.map((gateway) => ({ verb: "undrain", gateway, from }));
  const hasStandby = ports.some((gateways) => {
    const { standby, obstacle } = predictFailover(omitBypassed(gateways));
    return standby && !obstacle && !hasFailed(deployment, { zone, name: standby.chassis });
  });
  return hasStandby ? [{ verb: "drain", gateway: from, from }] : [];
}
