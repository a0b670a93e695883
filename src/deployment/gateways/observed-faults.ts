/** Derives one fault for each cause that the gateways' records show. */

import { createFaultId, getFaultId } from "#core/model/diagnostics/faults";
import type { GatewayCandidate, PortGateways } from "#core/model/gateways/gateways";
import {
  omitBypassed,
  outranksActive,
  predictFailover,
  resolvePortGateways,
} from "#core/model/gateways/gateways";
import type { ObservedFault } from "#core/model/gateways/observed-fault";
import { isCutOffFromHypervisors } from "#core/model/gateways/tunnel-record";
import { groupByKeys, joinKey } from "#core/model/index";
import { formatCountedNoun } from "#core/util/counted-noun";
import { selectDistinct } from "#core/util/group-by";
import { formatNameList } from "#core/util/summarize-names";
import { listLateHypervisors } from "../domains/late-hypervisors.ts";
import { listZoneTransitPorts } from "../ports/resolved-ports.ts";
import { isDatabaseDump } from "../state/database-dump.ts";
import type { DeploymentState } from "../state/deployment-state.ts";
import { isLoaded } from "../state/deployment-state.ts";
import { findDownGateway } from "./bypassed-gateways.ts";
import { listMoveFaults } from "./move-faults.ts";
import type { ActiveGateway, ObservedTunnel } from "./tunnel-observations.ts";
import { findLastRecord, listActiveGateways } from "./tunnel-observations.ts";
import { resolveTunnelBetween } from "./tunnels.ts";

/** Lists the faults that the current records show. Analyses call `listObservedFaults`. */
export function deriveObservedFaults(
  deployment: DeploymentState,
  tunnels: readonly ObservedTunnel[],
): ObservedFault[] {
  const up = tunnels.filter((tunnel) => tunnel.state === "up");
  const down = tunnels.filter((tunnel) => tunnel.state === "down" && !isShownByRows(deployment, tunnel));
  const small = up.filter(({ reports }) => reports.some(({ dropsLargePackets }) => dropsLargePackets));
  const intact = up.filter((tunnel) => !small.includes(tunnel));
  const outages = groupByCause(down, up, [
    (end) => hasFailed(deployment, end) || hasLostHypervisors(deployment, end),
    createIsolationTest(down, up),
    ({ zone }) => zone.kind === "unread" && !isDatabaseDump(zone.dumps.sb),
    isLastRecordedUp,
    // This comes last, because a dead far end can produce such a cause.
    (end, { reports }) => reports.some(({ reporter, cause }) => reporter === end && cause !== "no-reply"),
  ]).map((group) => toFault(deployment, "tunnel-down", group));
  // The other evidence shows that a gateway has stopped, which does not explain the loss of only large packets.
  const sizeLimits = groupByCause(small, intact, [createSeveralZonesTest(small, intact)]);
  const faults = [
    ...outages,
    ...sizeLimits.map((group) => toFault(deployment, "large-packets-lost", group)),
    ...listActiveGateways(deployment)
      .filter((gateway) => hasLostHypervisors(deployment, gateway))
      .map((gateway) => toBfdFault(gateway, outages)),
  ];
  // Whether a move is safe depends on the other faults.
  return faults.map((fault) => {
    const suspect = listActiveGateways(deployment).find(
      ({ zone, name }) => zone.name === fault.zone && name === fault.suspects[0]?.gateway,
    );
    return suspect ? { ...fault, moves: listMoves(deployment, suspect, faults) } : fault;
  });
}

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

/** Checks whether there is evidence against one end of a failed tunnel. */
type EvidenceTest = (end: ActiveGateway, tunnel: ObservedTunnel) => boolean;

/** Returns a test for a gateway whose tunnels to several zones have failed, and that has no working tunnel. */
function createSeveralZonesTest(
  failed: readonly ObservedTunnel[],
  working: readonly ObservedTunnel[],
): EvidenceTest {
  const reached = new Set(working.flatMap(({ ends }) => ends));
  const byEnd = groupByKeys(failed, ({ ends }) => ends);
  return (end) =>
    !reached.has(end) && new Set(byEnd.get(end)?.map((tunnel) => getOtherEnd(end, tunnel).zone)).size > 1;
}

/**
 * Returns a test for a gateway that is cut off from several zones. If the last records of all far ends still show
 * their tunnels as up, those gateways may have stopped together, so the remaining gateway is not a suspect.
 */
function createIsolationTest(down: readonly ObservedTunnel[], up: readonly ObservedTunnel[]): EvidenceTest {
  const hasLostSeveralZones = createSeveralZonesTest(down, up);
  const uncontested = new Set(
    down.flatMap((tunnel) =>
      tunnel.ends.filter((end) => !isLastRecordedUp(getOtherEnd(end, tunnel), tunnel)),
    ),
  );
  return (end, tunnel) => hasLostSeveralZones(end, tunnel) && uncontested.has(end);
}

/** A gateway that has died leaves its last record behind, whereas a running one records the failure too. */
function isLastRecordedUp(end: ActiveGateway, tunnel: ObservedTunnel): boolean {
  const { name } = getOtherEnd(end, tunnel);
  return findLastRecord(end)?.tunnels.find(({ gateway }) => gateway === name)?.state === "up";
}

function getOtherEnd(end: ActiveGateway, { ends: [near, far] }: ObservedTunnel): ActiveGateway {
  return end === near ? far : near;
}

/** A failed tunnel, with the first evidence that only one end has, and that end. */
interface JudgedTunnel extends ObservedTunnel {
  readonly evidence: EvidenceTest | undefined;
  readonly suspect: ActiveGateway | undefined;
}

/**
 * Groups the tunnels by their suspect. Those without one are grouped by their pair of zones, or form one group if no
 * tunnel works at all.
 *
 * @param tests the kinds of evidence, strongest first
 */
function groupByCause(
  failed: readonly ObservedTunnel[],
  working: readonly ObservedTunnel[],
  tests: readonly EvidenceTest[],
): JudgedTunnel[][] {
  const judged = failed.map((tunnel): JudgedTunnel => {
    const evidence = tests.find((test) => test(tunnel.ends[0], tunnel) !== test(tunnel.ends[1], tunnel));
    return { ...tunnel, evidence, suspect: tunnel.ends.find((end) => evidence?.(end, tunnel)) };
  });
  const getZonesKey = ({ ends }: ObservedTunnel) =>
    working.length === 0 ? "" : JSON.stringify(ends.map(({ zone }) => zone.name).sort());
  return [...groupByKeys(judged, (tunnel) => [tunnel.suspect ?? getZonesKey(tunnel)]).values()];
}

function toFault(
  deployment: DeploymentState,
  kind: "tunnel-down" | "large-packets-lost",
  tunnels: readonly JudgedTunnel[],
): ObservedFault {
  const suspect = tunnels[0]?.suspect;
  const ends = listActiveGateways(deployment).filter((end) => tunnels.some(({ ends }) => ends.includes(end)));
  const suspects = suspect ? [suspect] : ends;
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
  const others = ends.filter((end) => end !== suspect).map(({ name }) => name);
  const subject = suspect
    ? `from gateway ${suspect.name} to ${formatNameList(others)}`
    : `between gateways ${others.length === 2 ? others.join(" and ") : formatNameList(others)}`;
  let text =
    tunnels.length > 1
      ? `the tunnels ${subject} ${isDown ? "are down" : "drop large packets"}`
      : `the tunnel ${subject} ${isDown ? "is down" : "drops large packets"}`;
  if (!suspect) text += ` (zones ${formatNameList([...new Set(ends.map(({ zone }) => zone.name))].sort())})`;
  else if (tunnels.every(({ evidence }) => evidence === isLastRecordedUp))
    text += `; only the other end has recorded a failure, so ${suspect.name} or one of the two watchers may have stopped`;
  const causedBy = failed.map(({ zone, name }) => createFaultId("gateway-not-working", zone.name, name));
  const zone = suspect?.zone.name ?? null;
  return {
    kind,
    id: getFaultId({ cause: "tunnel-down", zone, text }),
    zone,
    suspects: suspects.map((end) => ({ zone: end.zone.name, gateway: end.name })),
    // The mute of a single tunnel must outlast a change of the evidence.
    gateways: (tunnels.length === 1 ? ends : suspects).map(({ name }) => name),
    tunnels: tunnels.map(({ gateways }) => gateways),
    text,
    reasons,
    moves: [],
    causedBy,
  };
}

function toBfdFault(gateway: ActiveGateway, outages: readonly ObservedFault[]): ObservedFault {
  const { name, zone, record } = gateway;
  const sessions = formatCountedNoun(record?.bfd.sessions ?? 0, "BFD session");
  const text = `gateway ${name} reaches no hypervisor (${sessions} down)`;
  const own = outages.filter(({ suspects }) => suspects.some((suspect) => suspect.gateway === name));
  return {
    kind: "hypervisors-unreachable",
    id: getFaultId({ cause: "tunnel-down", zone: zone.name, text }),
    zone: zone.name,
    suspects: [{ zone: zone.name, gateway: name }],
    gateways: [name],
    tunnels: [],
    text,
    reasons: [],
    moves: [],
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
function listMoves(
  deployment: DeploymentState,
  { zone, name: from }: ActiveGateway,
  faults: readonly ObservedFault[],
): ObservedFault["moves"] {
  if (!isLoaded(zone)) return [];
  const ports = listZoneTransitPorts(deployment, zone).flatMap(({ active, routerPort, transit }) =>
    active !== null && routerPort
      ? { active, transit, gateways: resolvePortGateways(zone.view, routerPort) }
      : [],
  );
  const own = ports.filter(({ active }) => active === from);
  const listBlocking = (selectTarget: (gateways: PortGateways) => GatewayCandidate | undefined) => {
    const blocking = ports.flatMap(({ active, transit, gateways }) => {
      const to = selectTarget(gateways)?.chassis;
      return to === undefined
        ? []
        : listMoveFaults(deployment, faults, { zone: zone.name, transit, from: active, to });
    });
    return [...new Set(blocking)].map(({ kind, gateways }) => ({ kind, gateways }));
  };
  const listPredecessors = (gateways: PortGateways) =>
    gateways.candidates.filter((candidate) => candidate.isDrained && outranksActive(candidate, gateways));
  const drained = new Set(
    own.flatMap(({ gateways }) => listPredecessors(gateways).map(({ chassis }) => chassis)),
  );
  if (drained.size > 0)
    return [...drained].sort().map((gateway) => ({
      verb: "undrain",
      gateway,
      from,
      blockedBy: listBlocking((gateways) =>
        listPredecessors(gateways).find(({ chassis }) => chassis === gateway),
      ),
    }));
  const hasStandby = own.some(({ gateways }) => {
    const { standby, obstacle } = predictFailover(omitBypassed(gateways));
    return standby && !obstacle && !hasFailed(deployment, { zone, name: standby.chassis });
  });
  if (!hasStandby) return [];
  const blockedBy = listBlocking((gateways) =>
    gateways.active === from ? predictFailover(omitBypassed(gateways)).standby : undefined,
  );
  return [{ verb: "drain", gateway: from, from, blockedBy }];
}
