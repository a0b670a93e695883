/** Traces one request and its replies, and selects the causes of the result. */

import type { PathCause, PathCrossing } from "#analysis/paths/paths";
import { getCauseKey } from "#analysis/paths/paths";
import { getEdgeNetworks } from "#analysis/routing/edge-networks";
import type { MatchRule } from "#analysis/routing/match-rules";
import type { TracePacket, TraceService } from "#analysis/routing/packet";
import { reversePacket } from "#analysis/routing/packet";
import type { Lookup, PacketPath, TraceEndpoint, TraceResult, TraceStep } from "#analysis/trace/index";
import { createNetworkEndpoint, tracePacket } from "#analysis/trace/index";
import { memoizeByIdentity, routerRef, switchPortRef } from "#core/model/index";
import { getRouterAddresses } from "#core/model/routing/next-hops";
import type { Address } from "#core/net/prefix";
import { formatAddress } from "#core/net/prefix";
import { reportProgress } from "#core/util/progress";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { DomainState } from "../ends/domains.ts";
import type { LocatedNetwork, PathEnd } from "../ends/networks.ts";
import { isConnected } from "../ends/networks.ts";
import { isRowOfPort } from "../ends/port-traits.ts";
import type { ShadowedHost } from "../ends/shadowed-hosts.ts";
import { explainShadowedHost, findDiversion } from "../ends/shadowed-hosts.ts";
import { findStoppedVip } from "../ends/stopped-vips.ts";
import { decodeAddress, encodeAddress } from "../packets/encoding.ts";
import { assessObstacle, assessReplyObstacle } from "./causes.ts";
import { mayRouteTo } from "./configured-routes.ts";
import { listCrossings, listLocalCrossings } from "./crossings.ts";
import type { Delivery } from "./deliveries.ts";
import { DELIVERIES, findDelivery } from "./deliveries.ts";
import { findBlockingFilter, isDestinationTranslation, mayReachNetwork } from "./filtered-paths.ts";
import type { Probe } from "./traffic-classes.ts";

/** The result of one request and its replies. */
export interface ProbeResult {
  /** Whether any branch delivers the request and its reply. */
  readonly works: boolean;
  /** The furthest progress of any branch of the request, regardless of the reply. Absent if all are stopped by intent. */
  readonly delivery?: Delivery;
  /** Whether a working branch is partly in a peer. */
  readonly usesPeer?: boolean;
  /** Whether the configuration stops all branches of the request before they depend on the destination's location. */
  readonly isStoppedAtSource?: boolean;
  /** The causes of the branches that fail or may fail. */
  readonly causes: readonly PathCause[];
  /** An unknown column that a working branch uses. The other members ignore it, and so do comparisons of two states. */
  readonly unknownColumn?: PathCause;
  /** The crossings of the branches that work, by a key that identifies the crossing. */
  readonly crossings: ReadonlyMap<string, PathCrossing>;
  /** If only some branches work, a key for the routes of all branches, which decide the branch of each flow. */
  readonly routes?: string;
  /** If only some branches work, whether some hosts are known to have no working branch. */
  readonly cutsOffHosts?: boolean;
  /** If a branch is unknown, a key for the next hops of all branches. Other next hops can lose the traffic. */
  readonly nexthops?: string;
  /** If a branch is unknown, the number of obstacles that may stop the traffic. `causes` has only the first ones. */
  readonly possibleDrops?: number;
  /** If only the comparison with an earlier state shows the failure, the result of the trace. */
  readonly traced?: ProbeResult;
  /** Set in the earlier of two states if the traffic is lost in the later one, where an assertion forbids it. */
  readonly isForbidden?: boolean;
}

function getServiceKey(service: TraceService | null): string {
  return service === null ? "ICMP" : `${service.protocol.toUpperCase()} port ${service.port}`;
}

/** Returns a cause if a VIP accepts a probe's protocol and port only in another state. */
function findClosedPort(network: LocatedNetwork, probe: Probe): PathCause | null {
  const { services } = network;
  const key = getServiceKey(probe.service);
  const isAccepted = services.length === 0 || services.some((accepted) => getServiceKey(accepted) === key);
  return isAccepted ? null : describeClosedPort(network, probe);
}

function describeClosedPort({ zone, prefix }: LocatedNetwork, { service }: Probe): PathCause {
  const text = `${formatAddress(prefix)} does not accept ${getServiceKey(service)}`;
  return { verdict: "not-connected", cause: "no-service", zone, text, trace: null };
}

export function createFailure(...causes: readonly PathCause[]): ProbeResult {
  return { works: false, causes, crossings: new Map() };
}

/**
 * Returns a cause if the source's zone cannot route to a network because that zone uses the prefix itself, or
 * because the prefix is connected in several zones, as uplink and join networks are. The text omits the prefix,
 * because one result stands for all networks that the same zones share.
 */
function findSharedNetwork({ zone }: LocatedNetwork, network: LocatedNetwork): PathCause | null {
  const { localZones } = network;
  if (isConnected(network) ? localZones.length === 0 : !localZones.includes(zone)) return null;
  const text = `zones ${[network.zone, ...localZones].sort().join(", ")} use the same network locally`;
  return { verdict: "not-connected", cause: "shared-network", zone: null, text, trace: null };
}

/**
 * Returns a cause if a request or its reply would have no route to its network even if every fault were repaired. The
 * obstacles of such a probe belong to other paths, such as those of a tenant with an equal prefix.
 */
function findSeparation(
  source: LocatedNetwork,
  destination: LocatedNetwork,
  probe: Probe,
  lookups: Lookup[],
  traced?: TraceResult,
): PathCause | null {
  const zone = source.domain.deployment.loadedZones.get(source.zone);
  const check = (from: LocatedNetwork, to: LocatedNetwork, packet: TracePacket): PathCause | null => {
    if (zone === undefined || from.owner === null || to.owner === null) return null;
    const direction = packet.isReply ? traced?.return : traced?.forward;
    if (direction?.paths.some((path) => mayReachNetwork(path, to))) return null;
    lookups.push({ zone, packet, table: { kind: "advertisements" } });
    if (mayRouteTo(from, to, packet.destination)) return null;
    const row = routerRef(from.owner.router);
    const text = `router ${row.name} is not configured to route to ${to.key} of ${to.zone}/${to.owner.record}`;
    return { verdict: "not-connected", cause: "no-route", zone: from.zone, row, text, trace: null };
  };
  const request = { ...probe, isReply: false };
  const forward = check(source, destination, request);
  // A reply to an SNAT address does not need a route to the client's network.
  if (forward !== null || destination.kind === "service" || hasNatRules(source.domain)) return forward;
  return check(destination, source, reversePacket(request));
}

function hasNatRules({ routers, lostAttachments }: DomainState): boolean {
  return [...routers, ...lostAttachments].some(({ router }) => router.nat.length > 0);
}

/**
 * An additional check of where a branch ends. It returns the cause if the branch fails, and otherwise null.
 * Only assertions pass such a check to `runProbe`, which then also applies the ACLs of single hosts.
 */
type EndCheck = (path: PacketPath, direction: "request" | "reply") => Omit<PathCause, "trace"> | null;

/** @param lookups receives the lookups on which the result depends */
export function runProbe(
  deployment: DeploymentState,
  source: LocatedNetwork,
  destination: LocatedNetwork,
  probe: Probe,
  lookups: Lookup[] = [],
  checkEnd?: EndCheck,
): ProbeResult {
  reportProgress();
  const skipped = findSharedNetwork(source, destination) ?? findClosedPort(destination, probe);
  if (skipped !== null) return { ...createFailure(skipped), isStoppedAtSource: true };
  const faults = [source, destination].flatMap(({ fault }) => fault ?? []);
  if (faults.length > 0) {
    const separation =
      findSharedNetwork(destination, source) ?? findSeparation(source, destination, probe, lookups);
    if (separation !== null) return createFailure(separation);
    return createFailure(...faults.map((fault): PathCause => ({ ...fault, verdict: "broken", trace: null })));
  }
  const from = locateAddress(source, probe.source);
  const to = locateAddress(destination, probe.destination);
  const getArguments = () => formatTraceArguments(source, destination, probe);
  const assessRequest = memoizeByIdentity((path: PacketPath) => {
    const isTranslated = path.steps.some(isDestinationTranslation);
    const assessed = path.obstacles.map((obstacle) => assessObstacle(obstacle, destination, isTranslated));
    const filters = listBlockingFilters(path, destination, lookups, "request");
    const stray = checkEnd?.(path, "request");
    const diverted = findDiversion(path, listHostsAt(probe.to, probe.destination));
    const found = findCauses([...diverted, ...filters, ...assessed, ...(stray ? [stray] : [])], getArguments);
    // A request that no rule translates continues to the service's network, where no host has the address.
    const isClosed = found[0] === null && destination.kind === "service" && !isTranslated;
    return isClosed ? [describeClosedPort(destination, probe)] : found;
  });
  // If the configuration stops every branch of the request, the reply cannot affect the result and is not traced.
  const isStopped = (path: PacketPath) =>
    assessRequest(path).every((cause) => cause !== null && isIntended(cause));
  const complete = tracePacket(
    deployment,
    { ...from, usesHostAcls: checkEnd !== undefined },
    to,
    probe.service,
    lookups,
    (paths) => !paths.every(isStopped),
  );
  if (complete === null) return createFailure();
  const traced = omitLocalBackends(complete);
  // The route that a peer takes is inferred from the routers of the destination's zone.
  const isStoppedAtSource =
    source.peer === undefined &&
    traced.forward.paths.every((path) => !path.steps.some(seeksHost) && isStopped(path));
  const branches = traced.forward.paths.map(assessRequest);
  const requests = branches.flat();
  const deliveries = traced.forward.paths.map((path, i) => findDelivery(path, branches[i]?.[0], destination));
  const delivery = DELIVERIES.find((candidate) => deliveries.includes(candidate));
  // A reply to an SNAT address does not need a route to the client's network.
  const repliesToClient = traced.return.destination === traced.forward.source;
  const replyBranches = traced.return.paths
    .map((path) => [
      ...findDiversion(path, listHostsAt(probe.from, probe.source)),
      ...(repliesToClient ? listBlockingFilters(path, source, lookups, "reply") : []),
      ...path.obstacles.map((obstacle) => assessReplyObstacle(obstacle, source, traced)),
      ...[checkEnd?.(path, "reply") ?? []].flat(),
    ])
    .map((assessed) => findCauses(assessed, getArguments));
  const replies = replyBranches.flat();
  const isReplyLost = replies.length > 0 && replies.every((cause) => cause && isCertain(cause));
  const decisive = isReplyLost
    ? traced.forward.paths.flatMap((path) => omitPossibleDrops(path, assessRequest(path)))
    : requests;
  const causes = selectCauses(decisive, replies);
  const works = requests.includes(null) && replies.includes(null);
  // The replies to a shared network return only if the request is translated.
  const shared = causes.length === 0 ? null : findSharedNetwork(destination, source);
  if (shared !== null) return { ...createFailure(shared), delivery, isStoppedAtSource };
  const separation =
    works || causes.every(isIntended) ? null : findSeparation(source, destination, probe, lookups, traced);
  // A request that arrives is a leak even if its reply has no route.
  if (separation !== null) return { ...createFailure(separation), delivery };
  recordNamedRules(lookups, causes.filter(isFaultyPolicy));
  recordNamedNetwork(lookups, causes, source, "client");
  recordNamedNetwork(lookups, causes, destination, "server");
  const paths = [...traced.forward.paths, ...traced.return.paths];
  const working = works ? paths.filter(({ obstacles }) => obstacles.length === 0) : [];
  const column = working.find(({ unknownColumn }) => unknownColumn)?.unknownColumn;
  return {
    works,
    delivery,
    isStoppedAtSource,
    usesPeer: working.some(({ verdict }) => verdict === "peer"),
    causes,
    ...(column && {
      unknownColumn: { ...assessObstacle(column, destination, false), trace: getArguments() },
    }),
    crossings: new Map(
      working.flatMap(({ steps }) => [
        ...listCrossings(steps),
        ...(source.zone === destination.zone ? listLocalCrossings(deployment, steps) : []),
      ]),
    ),
    ...(works &&
      causes.length > 0 && {
        routes: paths.map(getRoutesKey).sort().join(),
        cutsOffHosts:
          causes.some(isCertain) && !hasSpareBackend(probe, paths, [...branches, ...replyBranches]),
      }),
    ...(causes.some(({ verdict }) => verdict === "unknown") && {
      nexthops: getNexthopsKey(paths),
      possibleDrops: countPossibleDrops(paths),
    }),
  };
}

/**
 * Omits the backends that a request reaches without leaving the client's switch, because such a branch is not a path
 * between zones. If the VIP has no other backend, they remain, so that a working service does not appear to be lost.
 */
function omitLocalBackends(traced: TraceResult): TraceResult {
  const local = traced.forward.paths
    .filter(
      ({ steps }) =>
        steps.at(-1)?.kind === "delivery" &&
        !steps.some(({ kind }) => kind === "router" || kind === "transit"),
    )
    .flatMap(({ backend }) => backend ?? []);
  const isRemote = ({ backend }: PacketPath) => backend === undefined || !local.includes(backend);
  if (local.length === 0 || !traced.forward.paths.some(isRemote)) return traced;
  const omit = (direction: TraceResult["forward"]) => ({
    ...direction,
    paths: direction.paths.filter(isRemote),
  });
  return { ...traced, forward: omit(traced.forward), return: omit(traced.return) };
}

/**
 * Like `runProbe`, but also handles a VIP whose backends have stopped, a network that has lost its uplink, and a
 * shadowed VM, whose address is within another, more specific network.
 *
 * If the probe of such a VM fails, it is repeated with another address of the VM's network. If the
 * configuration stops that address on purpose, the shadowing is not reported, because separate tenants may
 * use nested prefixes.
 */
export function runPathProbe(
  deployment: DeploymentState,
  source: LocatedNetwork,
  destination: LocatedNetwork,
  probe: Probe,
  lookups: Lookup[],
): ProbeResult {
  const result = runProbe(deployment, source, destination, probe, lookups);
  const lostUplink = result.works || isUnknown(result) ? destination.lostUplink : undefined;
  const stopped = findStoppedVip(destination, probe.service) ?? lostUplink;
  if (stopped !== undefined) return { ...createFailure(stopped), traced: result };
  const hosts = [
    ...listHostsAt(probe.from, probe.source),
    ...listHostsAt(probe.to, probe.destination),
  ].filter(({ index }) => index === source.domain.index);
  if (hosts.length === 0 || result.causes.every(isIntended)) return result;
  const ordinary = {
    ...probe,
    source: avoidShadowedHost(probe.from, probe.source),
    destination: avoidShadowedHost(probe.to, probe.destination),
  };
  const other = runProbe(deployment, source, destination, ordinary, lookups);
  if (!other.works && other.causes.every(isIntended)) return { ...other, isStoppedAtSource: false };
  return { ...result, causes: result.causes.map((cause) => explainShadowedHost(cause, hosts)) };
}

function listHostsAt({ shadowed }: PathEnd, address: Address): readonly ShadowedHost[] {
  return shadowed?.get(encodeAddress(address)) ?? [];
}

/** Replaces the address of a shadowed VM with another address of its network, if there is one. */
function avoidShadowedHost(end: PathEnd, address: Address): Address {
  if (listHostsAt(end, address).length === 0) return address;
  const free = end.addresses
    .flatMap(({ first, last }) => [first, last])
    .find((candidate) => !end.shadowed?.has(candidate));
  return free === undefined ? address : decodeAddress(address.family, free);
}

/** Checks whether a step passes a packet to another zone, to another address, or to a host on a connected network. */
function seeksHost(step: TraceStep): boolean {
  if (step.kind === "router") return step.route?.kind === "connected";
  return step.kind === "transit" || isDestinationTranslation(step);
}

/** Returns the filter that blocks a branch, if there is one, and records that the result depends on the filters. */
function listBlockingFilters(
  path: PacketPath,
  target: LocatedNetwork,
  lookups: Lookup[],
  direction: "request" | "reply",
): Omit<PathCause, "trace">[] {
  const cause = findBlockingFilter(path, target);
  if (cause === null) return [];
  // The result now depends on the route filters, which can differ for other addresses. A trace that found a
  // route has not recorded that lookup, so add it here.
  recordDependency(
    lookups,
    { kind: "advertisements" },
    ({ packet }) => packet.isReply === (direction === "reply"),
  );
  return [cause];
}

/** Adds a lookup in `table` for the first IP packet that `matches` accepts. The lookups of ARP divide no traffic. */
function recordDependency(
  lookups: Lookup[],
  table: Lookup["table"],
  matches: (lookup: Lookup) => boolean,
): void {
  const lookup = lookups.find((candidate) => candidate.packet.isArp !== true && matches(candidate));
  if (lookup !== undefined) lookups.push({ ...lookup, table });
}

/**
 * Restricts a result to the policies and ACLs that its causes name. Rules with the same effect otherwise share one
 * trace, which would name only the first of them.
 */
export function recordNamedRules(lookups: Lookup[], causes: readonly PathCause[]): void {
  const named = causes.flatMap(({ row }) => row?.uuid ?? []);
  if (named.length === 0) return;
  for (const { table, ...lookup } of [...lookups])
    if (table.kind === "rules" && table.rules.some(({ row }) => named.includes(row.uuid)))
      lookups.push({ ...lookup, table: { ...table, rules: separateRules(table.rules) } });
}

function isFaultyPolicy({ verdict, row }: PathCause): boolean {
  return verdict === "broken" && row?.table === "Logical_Router_Policy";
}

/**
 * Restricts a result to a network if a cause names one of its rows. Networks with equal traits otherwise share one
 * trace, which would name the rows of the first network for all of them.
 */
function recordNamedNetwork(
  lookups: Lookup[],
  causes: readonly PathCause[],
  { zone, owner, key }: LocatedNetwork,
  field: "client" | "server",
): void {
  if (causes.length === 0 || owner === null) return;
  const port = getEdgeNetworks(owner.view, owner.router).get(key)?.port;
  const isNamed = causes.some(({ row }) => port && row && isRowOfPort(owner.view, port, row.uuid));
  if (isNamed)
    recordDependency(lookups, { kind: "network", field, prefix: key }, (lookup) => lookup.zone.name === zone);
}

/** Gives each rule an effect of its own. */
const separateRules = memoizeByIdentity((rules: readonly MatchRule[]) =>
  rules.map((rule) => ({ ...rule, effect: rule.row.uuid })),
);

/**
 * Checks whether the hosts can avoid the failing branches. A branch is a class of chassis, an ECMP route or a backend.
 * A VM has only one chassis. The userspace datapath does not hash UDP ports, so all UDP traffic between two addresses
 * can use one ECMP route or backend (observed in 23.03.1). Only a TCP backend has an alternative: a new connection can
 * select another one, whose requests and replies must all arrive.
 *
 * @param paths the branches of the request and of the replies
 * @param causes the causes of each branch
 */
function hasSpareBackend(
  { service }: Probe,
  paths: readonly PacketPath[],
  causes: readonly (readonly (PathCause | null)[])[],
): boolean {
  if (service?.protocol !== "tcp") return false;
  const backends = paths.map(({ backend }) => backend);
  const failing = new Set(backends.filter((_, i) => causes[i]?.some((cause) => cause && isCertain(cause))));
  return !failing.has(undefined) && backends.some((backend) => backend && !failing.has(backend));
}

function getNexthopsKey(paths: readonly PacketPath[]): string {
  const nexthops = paths
    .flatMap(({ steps }) => steps)
    .flatMap((step) => (step.kind === "router" && step.route?.kind !== "connected" ? step.nexthop : []));
  return [...new Set(nexthops)].sort().join();
}

function countPossibleDrops(paths: readonly PacketPath[]): number {
  const uncertain = paths.flatMap(({ obstacles }) => obstacles).filter(({ certain }) => !certain);
  return new Set(uncertain.map(({ row, text }) => row?.uuid ?? text)).size;
}

function getRoutesKey({ steps }: PacketPath): string {
  return steps
    .flatMap((step) =>
      step.kind === "router"
        ? `${step.route?.network} ${step.route?.kind === "connected" ? "" : step.nexthop}`
        : [],
    )
    .join(" ");
}

/**
 * Ignores that a request may be dropped on its way to a destination whose replies are lost. A branch that ends
 * elsewhere remains unknown, because its replies were not traced.
 */
function omitPossibleDrops({ steps }: PacketPath, causes: readonly (PathCause | null)[]) {
  if (steps.at(-1)?.kind !== "delivery") return causes;
  return causes.map((cause) => (cause?.verdict === "unknown" ? null : cause));
}

/** Selects the causes that affect traffic. Each list has a null entry for each branch that works. */
function selectCauses(
  requests: readonly (PathCause | null)[],
  replies: readonly (PathCause | null)[],
): PathCause[] {
  const forward = requests.filter((cause) => cause !== null);
  const back = replies.filter((cause) => cause !== null);
  // A fault loses no traffic if the configuration stops the traffic anyway.
  if (
    back.length === replies.length &&
    back.length > 0 &&
    back.every(isIntended) &&
    !forward.some(isIntended)
  )
    return back;
  const mayArrive = requests.some((cause) => cause === null || cause.verdict === "unknown");
  // A reply cannot start in a zone that was not read, which the request's cause already reports.
  return mayArrive ? [...forward, ...back.filter(({ cause }) => cause !== "address-unknown")] : forward;
}

/** Checks whether any branch of a probe has an unknown result. */
export function isUnknown({ causes }: ProbeResult): boolean {
  return causes.some(({ verdict }) => verdict === "unknown");
}

/** Checks whether any branch of a probe is known to fail. */
export function hasCertainFailure({ causes }: ProbeResult): boolean {
  return causes.some(isCertain);
}

function isCertain({ verdict }: PathCause): boolean {
  return verdict !== "unknown";
}

/** Checks whether the configuration stops the traffic on purpose. */
export function isIntended({ verdict }: Pick<PathCause, "verdict">): boolean {
  return verdict === "blocked" || verdict === "not-connected";
}

/**
 * Returns the cause that decides the verdict of a branch, followed by any faulty static routes that would
 * break the branch independently. Returns `[null]` if the branch works.
 */
function findCauses(
  all: readonly Omit<PathCause, "trace">[],
  getArguments: () => string[],
): (PathCause | null)[] {
  const faults = all.filter(({ verdict }) => verdict === "broken");
  // Differing gateways can be only a warning, so they must not hide another fault.
  const found =
    all.find(isIntended) ?? faults.find(({ cause }) => cause !== "gateways-differ") ?? faults[0] ?? all[0];
  if (found === undefined) return [null];
  // Most later obstacles can be effects of the first one, and are omitted. A faulty static route is a
  // separate fault, unless a missing route or a policy has diverted the packet to it.
  const isOnCourse =
    found.verdict === "broken" &&
    !all.some(({ cause }) => cause === "no-route" || cause === "policy-diverts");
  const routes = all.filter(
    (cause) =>
      cause !== found && cause.verdict === "broken" && cause.row?.table === "Logical_Router_Static_Route",
  );
  return [found, ...(isOnCourse ? routes : [])].map((cause) => ({ ...cause, trace: getArguments() }));
}

export function locateAddress(
  { zone, owner, host, peer, key }: LocatedNetwork,
  address: Address,
): TraceEndpoint {
  if (host !== undefined)
    return { at: { zone, row: switchPortRef(host.port) }, addresses: [address], isAnyHost: true };
  if (owner === null) return { at: null, addresses: [address], peer };
  const { view, router } = owner;
  return getRouterAddresses(view, router).has(formatAddress(address))
    ? { at: { zone, row: routerRef(router) }, addresses: [address] }
    : createNetworkEndpoint(zone, view, router, address, getEdgeNetworks(view, router).get(key));
}

export function formatTraceArguments(
  from: LocatedNetwork,
  to: LocatedNetwork,
  { source, destination, service }: Probe,
): string[] {
  const format = ({ zone, owner, host }: LocatedNetwork, address: Address) => {
    // Other tenants can use the same address.
    const scope = host?.port.name ?? owner?.record;
    return `${zone}/${formatAddress(address)}${scope === undefined ? "" : `%${scope}`}`;
  };
  return [
    format(from, source),
    format(to, destination),
    ...(service === null ? [] : [`--${service.protocol}=${service.port}`]),
  ];
}

/** Returns a key that is equal for equivalent results. */
export function getResultKey(result: ProbeResult): string {
  const { works, delivery, causes, crossings, routes, cutsOffHosts, nexthops, possibleDrops } = result;
  return JSON.stringify([
    works,
    delivery,
    [...new Set(causes.map(getCauseKey))].sort(),
    [...crossings.keys()].sort(),
    routes,
    cutsOffHosts,
    nexthops,
    possibleDrops,
    result.unknownColumn && getCauseKey(result.unknownColumn),
    result.traced && getResultKey(result.traced),
  ]);
}
