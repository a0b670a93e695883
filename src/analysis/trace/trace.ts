/** Simulates a request and its reply, using the database contents of all zones. No packets are sent. */

import type { RowRef } from "#core/model/index";
import type { Address } from "#core/net/prefix";
import { formatAddress, isMulticast, isSameAddress } from "#core/net/prefix";
import { groupByKeys } from "#core/util/group-by";
import { getOrCreate } from "#core/util/maps";
import { suggestArgv } from "#core/util/suggested-commands";
import type { ZoneComponent } from "#deployment/liveness/zone-components";
import type { DeploymentState, UnavailableDatabase } from "#deployment/state/deployment-state";
import { isPeer, listUnavailableDatabases } from "#deployment/state/deployment-state";
import { suggestFaultFixes } from "../faults/catalog.ts";
import type { TracePacket, TraceService } from "../routing/packet.ts";
import { reversePacket } from "../routing/packet.ts";
import type { TraceEndpoint } from "./endpoints/endpoints.ts";
import {
  listComponentObstacles,
  listFailedComponentsOnPath,
  listTunnelObstacles,
} from "./failed-components.ts";
import type { PeerOrigin } from "./peers.ts";
import { checkReplyAddresses } from "./replies.ts";
import { addMissedRoute } from "./stages/missed-routes.ts";
import { isolatesRouter } from "./stages/unsupported-settings.ts";
import { isColocated } from "./state/chassis-dependencies.ts";
import type { Lookup } from "./state/lookups.ts";
import { forgetReplyLookups, recordLookup } from "./state/lookups.ts";
import type { TraceObstacle, TraceStep } from "./state/steps.ts";
import type { NetworkTarget, TraceState } from "./state/trace-state.ts";
import type { ZoneSegment } from "./state/zone-segments.ts";
import type { TraceOrigin } from "./walk.ts";
import { traceFrom, traceReply } from "./walk.ts";

/**
 * The possible results of a trace. `ambiguous` means that only some paths reach the destination. `unknown`
 * means that the required information is unavailable or is not stored in the databases. `external` means that
 * the request leaves OVN for an address that no known port has; its delivery and the reply are not traced. `peer`
 * means that the part in the configured zones works, and that the rest is in a peer.
 */
export const TRACE_VERDICTS = [
  "reachable",
  "unreachable",
  "ambiguous",
  "unknown",
  "external",
  "peer",
] as const;
/** The result of a trace. `TRACE_VERDICTS` describes the values. */
export type TraceVerdict = (typeof TRACE_VERDICTS)[number];

/** One path that a packet can take. With ECMP or load balancers, a packet can have several paths. */
export interface PacketPath {
  readonly verdict: Exclude<TraceVerdict, "ambiguous">;
  readonly steps: readonly TraceStep[];
  /**
   * The problems on the path, in the order in which the packet encounters them. A later problem matters only
   * after the earlier problems are fixed.
   */
  readonly obstacles: readonly TraceObstacle[];
  /** The backend that a load balancer selected for the request. Absent without a load balancer. */
  readonly backend?: string;
  /** @internal The per-zone results, for cross-checking with ovn-trace(8). */
  readonly segments: readonly ZoneSegment[];
  /** @internal An unknown column on the path, which `verdict` ignores until `applyUnknownColumns` removes this member. */
  readonly unknownColumn?: TraceObstacle | undefined;
}

/** All paths of a request or of a reply. */
export interface TraceDirection {
  readonly verdict: TraceVerdict;
  readonly source: string;
  readonly destination: string;
  readonly paths: readonly PacketPath[];
}

/** The paths of a request and of its reply. */
export interface TraceResult {
  /** The worse of two verdicts: the request's verdict and the reply's verdict. */
  readonly verdict: TraceVerdict;
  readonly from: RowRef | null;
  readonly to: RowRef | null;
  /** The number of ports in other routing domains that have the target address. 0 unless `to` is null. */
  readonly foreignMatches: number;
  readonly forward: TraceDirection;
  /** The trace of the reply, even if the request is not delivered. It has no paths for a multicast group. */
  readonly return: TraceDirection;
  /** The components on the paths that are not working. */
  readonly failedComponents: readonly ZoneComponent[];
  readonly unavailable: readonly UnavailableDatabase[];
}

/**
 * Traces a request and its reply. Returns null if the endpoints have no address family in common.
 * @param lookups receives the lookups on which the result depends
 * @param needsReply decides from the paths of the request whether the reply is traced; default: always
 */
export function tracePacket(
  deployment: DeploymentState,
  from: TraceEndpoint,
  to: TraceEndpoint,
  service: TraceService | null,
  lookups: Lookup[] = [],
  needsReply: (request: readonly PacketPath[]) => boolean = () => true,
): TraceResult | null {
  const pair = pickAddressPair(from.addresses, to.addresses);
  if (pair === null) return null;
  const [source, destination] = pair;
  const packet: TracePacket = { source, destination, service, isReply: false };
  const firstLookup = lookups.length;
  const requests = traceRequest(deployment, from, to, packet, lookups);
  const bySameReply = groupDeliveries(requests);
  const deliveries = [...bySameReply.keys()];
  const forward = summarizeDirection(packet, buildPacketPaths(deployment, requests, from, to));
  const reply = reversePacket(packet);
  // After SNAT, the real reply has another destination than the hypothetical one.
  const isGuess = requests.some(
    (request) => request.isGuess || !isSameAddress(request.packet.source, source),
  );
  const traceBack = () =>
    deliveries.length === 0
      ? traceHypotheticalReply(deployment, from, to, { packet: reply, lookups, isGuess })
      : [...bySameReply].flatMap(([request, group]) =>
          traceReplies(deployment, request, reply, locateClient(deployment, from, group, requests)),
        );
  const hasReply = needsReply(forward.paths);
  const back = hasReply ? traceBack() : [];
  // A hypothetical reply neither finds nor creates a connection, whichever protocol it has.
  if (!hasReply || deliveries.length === 0) forgetReplyLookups(lookups, firstLookup);
  const backward = summarizeDirection(
    reversePacket(deliveries[0]?.packet ?? packet),
    isMulticast(destination)
      ? []
      : buildPacketPaths(deployment, back, deliveries.length > 0 ? null : to, from),
  );
  return {
    verdict:
      forward.verdict === "external" && deliveries.length === 0
        ? "external"
        : worstVerdict(forward.verdict, backward.verdict),
    from: from.at?.row ?? null,
    to: to.at?.row ?? null,
    foreignMatches: to.foreignMatches ?? 0,
    forward,
    return: backward,
    failedComponents: listFailedComponentsOnPath(
      deployment,
      [...requests, ...back].flatMap(({ steps }) => steps),
      [from, to].flatMap(({ at }) => at?.zone ?? []),
    ),
    unavailable: listUnavailableDatabases(deployment),
  };
}

/** Makes the paths of a result unknown that are not known to fail and that depend on an unknown column. */
export function applyUnknownColumns<R extends TraceResult>(result: R): R {
  const apply = (direction: TraceDirection): TraceDirection => {
    const paths = direction.paths.map(({ unknownColumn, ...path }): PacketPath => {
      if (unknownColumn === undefined || path.verdict === "unreachable") return path;
      return { ...path, verdict: "unknown", obstacles: [...path.obstacles, unknownColumn].sort(byPosition) };
    });
    const isChanged = paths.some(({ verdict }, i) => verdict !== direction.paths[i]?.verdict);
    // The loss on some paths of an ambiguous result is a fault, which stays.
    return {
      ...direction,
      paths,
      verdict: isChanged ? worstVerdict(direction.verdict, "unknown") : direction.verdict,
    };
  };
  const [forward, back] = [apply(result.forward), apply(result.return)];
  const isChanged =
    forward.verdict !== result.forward.verdict ||
    (result.verdict !== "external" && back.verdict !== result.return.verdict);
  return {
    ...result,
    verdict: isChanged ? worstVerdict(result.verdict, "unknown") : result.verdict,
    forward,
    return: back,
  };
}

function byPosition(left: TraceObstacle, right: TraceObstacle): number {
  return left.after - right.after;
}

/**
 * Traces the reply that a request would get if it were delivered, so that the result also shows the faults on the
 * return path.
 */
function traceHypotheticalReply(
  deployment: DeploymentState,
  from: TraceEndpoint,
  to: TraceEndpoint,
  start: Pick<TraceState, "packet" | "lookups" | "isGuess">,
): TraceState[] {
  return traceFrom(deployment, findOrigin(to, from), {
    ...start,
    isAnyHost: from.isAnyHost === true || to.isAnyHost === true,
    isHypothetical: true,
    target: from.target ?? null,
    addressee: getAddressee(from),
  });
}

/** Traces only a request, and returns the final state of each branch. The list is empty if the source has no location. */
export function traceRequest(
  deployment: DeploymentState,
  from: TraceEndpoint,
  to: TraceEndpoint,
  packet: TracePacket,
  lookups: Lookup[],
): TraceState[] {
  return traceFrom(deployment, findOrigin(from, to), {
    packet,
    lookups,
    isAnyHost: from.isAnyHost === true || to.isAnyHost === true,
    usesHostAcls: from.usesHostAcls === true,
    canCreateConnection: true,
    target: to.target ?? null,
    addressee: getAddressee(to),
  });
}

function findOrigin({ at, peer, target }: TraceEndpoint, other: TraceEndpoint): TraceOrigin | null {
  if (at !== null) return { zone: at.zone, row: at.row, requestPort: target?.network?.port };
  return peer === undefined || other.at === null ? null : { zone: other.at.zone, row: peer };
}

/** Returns the peer to whose port a packet was sent, or null. */
function findReceivingPeer({ deliveredTo: row, zone, steps }: TraceState): PeerOrigin | null {
  const port = row?.database === "icSb" ? zone.view.icSb.Port_Binding.get(row.uuid) : undefined;
  return port === undefined
    ? null
    : { zone: steps.findLast((step) => step.kind === "transit")?.to ?? "", ports: [port] };
}

function getAddressee({ at, target }: TraceEndpoint): RowRef | null {
  return target === undefined ? (at?.row ?? null) : null;
}

/** Picks the first source and destination addresses of the same family. */
function pickAddressPair(from: readonly Address[], to: readonly Address[]): [Address, Address] | null {
  for (const source of from) {
    const destination = to.find(({ family }) => family === source.family);
    if (destination !== undefined) return [source, destination];
  }
  return null;
}

/**
 * Traces the replies to a delivered request. A TCP server sends a SYN-ACK and then data. The data is traced
 * separately, because stateful NAT can translate the data packets even when the SYN-ACK is not translated.
 * @param expected the reply that the client accepts
 */
function traceReplies(
  deployment: DeploymentState,
  request: TraceState,
  expected: TracePacket,
  target: NetworkTarget | null,
): TraceState[] {
  const peer = findReceivingPeer(request);
  // If the request has returned to the peer that sent it, the reply need not leave that peer.
  const isGuess = request.isGuess || (peer !== null && peer.zone === request.steps[0]?.zone);
  const packet = reversePacket(request.packet);
  const send = (canCreateConnection: boolean) =>
    traceReply(deployment, request, { isGuess, target, canCreateConnection }, peer).map((reply) =>
      checkReplyAddresses(reply, expected, request),
    );
  const first = send(packet.service?.protocol === "udp");
  if (packet.service?.protocol !== "tcp") return first;
  const data = send(true);
  const countDropped = (branches: readonly TraceState[]) =>
    branches.filter(({ obstacles }) => obstacles.some(({ certain }) => certain)).length;
  const countDoubtful = (branches: readonly TraceState[]) =>
    branches.filter(({ obstacles }) => obstacles.length > 0).length;
  const extraDrops = countDropped(data) - countDropped(first);
  const isDataWorse = extraDrops === 0 ? countDoubtful(data) > countDoubtful(first) : extraDrops > 0;
  return isDataWorse ? data : first;
}

/**
 * Returns the client's network as the target of a reply. If only the requests from some chassis get this
 * reply, the target is restricted to those chassis.
 *
 * @param answered the branches among `requests` that get this reply
 */
function locateClient(
  { loadedZones }: DeploymentState,
  { target }: TraceEndpoint,
  answered: readonly TraceState[],
  requests: readonly TraceState[],
): NetworkTarget | null {
  const senders = listSenders(answered);
  if (target === undefined || senders.length === listSenders(requests).length) return target ?? null;
  const byName = loadedZones.get(target.zone)?.view.sbIndexes.chassisByName;
  return { ...target, hostChassis: senders.map((name) => byName?.get(name) ?? null) };
}

/** Lists the names of the chassis on which some branches start. */
function listSenders(branches: readonly TraceState[]): (string | null)[] {
  return [
    ...new Set(branches.flatMap(({ steps: [first] }) => (first?.kind === "port" ? first.chassis : []))),
  ];
}

/** Groups the delivered branches of a request that produce the same reply. The key is the first branch of a group. */
function groupDeliveries(branches: readonly TraceState[]): Map<TraceState, TraceState[]> {
  const found = new Map<string, TraceState[]>();
  return groupByKeys(branches, (trace) => {
    const { deliveredTo, packet, connections, isGuess } = trace;
    if (deliveredTo === null) return [];
    const key = [
      deliveredTo.uuid,
      trace.requestPort?.name,
      formatAddress(packet.source),
      formatAddress(packet.destination),
      packet.service?.port,
      isGuess,
      ...connections.map(({ table }) => table),
    ].join();
    const isSame = (other: TraceState) =>
      (trace.target === null || isColocated(trace, "delivery", trace, other)) &&
      connections.every(({ location }, i) =>
        isColocated(trace, "connection", location, other.connections[i]?.location ?? location),
      );
    const similar = getOrCreate(found, key, () => []);
    const first = similar.find(isSame);
    if (first === undefined) similar.push(trace);
    return [first ?? trace];
  });
}

/**
 * Converts the final trace states to packet paths.
 * @param from the source endpoint; null for the paths of a reply, which start where the request was delivered
 */
function buildPacketPaths(
  deployment: DeploymentState,
  branches: readonly TraceState[],
  from: TraceEndpoint | null,
  to: TraceEndpoint,
): PacketPath[] {
  if (from !== null && findOrigin(from, to) === null) {
    const text = "no known port has the source address";
    return [
      toPacketPath({ steps: [], requestSteps: [], segments: [] }, [
        { cause: "address-unknown", certain: false, zone: null, after: 0, text },
      ]),
    ];
  }
  const finish = (trace: TraceState, obstacles: readonly TraceObstacle[]) => {
    const mustCross = !trace.packet.isReply && (to.at ?? to.peer ?? from?.at)?.zone !== from?.at?.zone;
    const found = obstacles.map((met) => {
      const isUnavoidable = trace.isGuess && mustCross && isolatesRouter(deployment, met);
      const obstacle = isUnavoidable ? { ...met, certain: true } : met;
      const fix = obstacle.fix ?? suggestFaultFixes(deployment, obstacle)[0];
      // An obstacle has one command, and `doctor` shows all alternatives.
      if (fix?.isAlternative) return { ...obstacle, fix: { zone: null, argv: suggestArgv("doctor") } };
      return fix === undefined ? obstacle : { ...obstacle, fix };
    });
    if (trace.deliveredTo === null) recordLookup(trace, { kind: "advertisements" });
    const failed = [
      ...listComponentObstacles(deployment, trace.steps),
      ...listTunnelObstacles(deployment, trace),
    ];
    const all = failed.length === 0 ? found : [...found, ...failed].sort(byPosition);
    const path = {
      ...toPacketPath(trace, all),
      ...(trace.unknownColumn && { unknownColumn: trace.unknownColumn }),
    };
    const isExternal =
      to.at === null &&
      to.peer === undefined &&
      !trace.packet.isReply &&
      path.obstacles.length === 1 &&
      found[0]?.cause === "leaves-ovn";
    const usesPeer = findReceivingPeer(trace) !== null || isPeer(deployment.zones.get(trace.steps[0]?.zone));
    if (usesPeer && path.verdict === "reachable") return { ...path, verdict: "peer" as const };
    return isExternal ? { ...path, verdict: "external" as const } : path;
  };
  return branches.map((trace) => {
    const { steps, obstacles, deliveredTo } = trace;
    const isMismatch = obstacles.some(({ cause }) => cause === "reply-mismatch");
    if (deliveredTo === null || isMismatch || isDeliveredTo(deployment, trace, to))
      return finish(trace, addMissedRoute(deployment, trace, to));
    const text = `delivered to ${deliveredTo.name} in zone ${trace.zone.name}, which has the same address as the destination`;
    const other = {
      cause: "duplicate-address",
      certain: !trace.isGuess,
      zone: trace.zone.name,
      after: steps.length,
      text,
      row: deliveredTo,
    } as const;
    return finish(trace, [...obstacles, other]);
  });
}

/** Whether the packet reached the endpoint. Delivery to a router counts as delivery to any of its ports. */
function isDeliveredTo(
  { loadedZones }: DeploymentState,
  { zone, deliveredTo, packet, steps }: TraceState,
  { at, target }: TraceEndpoint,
): boolean {
  if (at === null || deliveredTo === null || deliveredTo.database === "icSb") return true;
  // A router can use its own address as a VIP, but drops the packets that DNAT would translate.
  const isBalanced =
    target === undefined && !packet.isReply && steps.some(({ kind }) => kind === "load-balancer");
  const owner = loadedZones.get(at.zone)?.view.nbIndexes.routerByPort.get(at.row.uuid)?._uuid ?? at.row.uuid;
  if (isBalanced && steps.some(({ kind, row }) => kind === "router" && row.uuid === owner)) return true;
  // Another router of the zone can have a network with the same prefix.
  if (target?.network?.kind === "connected" && deliveredTo.table === "Logical_Switch_Port") {
    const members: readonly string[] = zone.view.nb.Logical_Switch.get(at.row.uuid)?.ports ?? [];
    if (isSameAddress(packet.destination, target.address)) return members.includes(deliveredTo.uuid);
  }
  if (target !== undefined) return deliveredTo.table === "Logical_Switch" || at.zone === zone.name;
  const ports: readonly string[] = zone.view.nb.Logical_Router.get(deliveredTo.uuid)?.ports ?? [];
  return at.zone === zone.name && [deliveredTo.uuid, ...ports].includes(at.row.uuid);
}

function toPacketPath(
  { steps, requestSteps, segments }: Pick<TraceState, "steps" | "requestSteps" | "segments">,
  obstacles: readonly TraceObstacle[],
): PacketPath {
  const isCertain = obstacles.some(({ certain }) => certain);
  const verdict = isCertain ? "unreachable" : obstacles.length > 0 ? "unknown" : "reachable";
  const request = requestSteps.length > 0 ? requestSteps : steps;
  const backend = request.findLast((step) => step.kind === "load-balancer")?.to;
  return { verdict, steps, obstacles, ...(backend !== undefined && { backend }), segments };
}

function summarizeDirection(
  { source, destination }: TracePacket,
  paths: readonly PacketPath[],
): TraceDirection {
  const verdicts = new Set(paths.map(({ verdict }) => verdict));
  const verdict = combineVerdicts(verdicts);
  return { verdict, source: formatAddress(source), destination: formatAddress(destination), paths };
}

/** Combines the verdicts of alternative paths. The result is `unreachable` only if every path is. */
function combineVerdicts(verdicts: ReadonlySet<TraceVerdict>): TraceVerdict {
  if (!verdicts.has("unreachable") || verdicts.size === 1) return worstVerdict(...verdicts);
  const isForwarded = verdicts.has("reachable") || verdicts.has("external") || verdicts.has("peer");
  return isForwarded ? "ambiguous" : "unknown";
}

const VERDICTS_WORST_FIRST: readonly TraceVerdict[] = [
  "unreachable",
  "ambiguous",
  "unknown",
  "external",
  "peer",
  "reachable",
];

function worstVerdict(...verdicts: readonly TraceVerdict[]): TraceVerdict {
  return VERDICTS_WORST_FIRST.find((verdict) => verdicts.includes(verdict)) ?? "unknown";
}
