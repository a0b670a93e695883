/** Traces all packets of an assertion, with one trace for each class that the lookups on their paths distinguish. */

import { describeCause } from "#analysis/paths/descriptions";
import type { PathCause } from "#analysis/paths/paths";
import { isFaultCause } from "#analysis/paths/paths";
import type { TracePacket } from "#analysis/routing/packet";
import type { Lookup, PacketPath, TraceState } from "#analysis/trace/index";
import { createNetworkEndpoint, traceRequest } from "#analysis/trace/index";
import { getFaultId } from "#core/model/diagnostics/faults";
import { joinKey } from "#core/model/index";
import { findAttachedSwitch } from "#core/model/routing/next-hops";
import type { Assertion } from "#core/model/transit/assertions";
import type { Address } from "#core/net/prefix";
import {
  formatAddress,
  formatPrefix,
  isHostPrefix,
  isSameAddress,
  parsePrefix,
  prefixContains,
} from "#core/net/prefix";
import { PORT_ROUTER_KEY } from "#core/schema/keys/index";
import { groupByKeys } from "#core/util/group-by";
import { reportProgress } from "#core/util/progress";
import { resolveNeighbor } from "#deployment/ports/neighbors";
import { EndGroup } from "../ends/end-groups.ts";
import type { LocatedNetwork, PathEnd } from "../ends/networks.ts";
import { describeAttachment, isConnected } from "../ends/networks.ts";
import { encodeAddress, encodePrefix, selectServices } from "../packets/encoding.ts";
import type { PacketSet, PacketSpace } from "../packets/packet-space.ts";
import { NO_PACKETS } from "../packets/packet-space.ts";
import { Partition } from "../packets/partition.ts";
import { isDestinationTranslation } from "../probes/filtered-paths.ts";
import type { ProbeResult } from "../probes/probes.ts";
import { formatTraceArguments, locateAddress, runProbe } from "../probes/probes.ts";
import type { Probe } from "../probes/traffic-classes.ts";
import { TrafficClassifier } from "../probes/traffic-classes.ts";
import type { Exposure, ForbiddenTarget } from "./arrivals.ts";
import { createExposureTest, hasUplink, judgeArrival, recordAddressLookups } from "./arrivals.ts";
import type { AssertionOutcome } from "./assertion-outcome.ts";
import {
  createUnknownOutcome,
  isProved,
  SATISFIED,
  selectWorstOutcome,
  UNDECIDED,
} from "./assertion-outcome.ts";
import { probeIsolation } from "./isolation.ts";
import type { AddressBlock, RouterLocation } from "./router-addresses.ts";
import { createUnassignedBlock } from "./router-addresses.ts";
import type { Translation } from "./translations.ts";
import { listTranslations } from "./translations.ts";

/** An end of an assertion, with all addresses that it stands for. */
export interface AssertedEnd extends RouterLocation {
  readonly blocks: readonly AddressBlock[];
}

/** Decides one request, and records the lookups on which the outcome depends. */
type RequestJudge = (
  source: LocatedNetwork,
  destination: LocatedNetwork,
  probe: Probe,
  lookups: Lookup[],
) => AssertionOutcome;

/** Yields an outcome for each class of the requests that must arrive, with their replies. */
export function traceRequiredTraffic(
  assertion: Assertion,
  from: AssertedEnd,
  to: AssertedEnd,
): Iterable<AssertionOutcome> {
  const clientRouters = listRouterUuids(from);
  const serverRouters = listRouterUuids(to);
  // A VIP is normally tested only on the ports that it accepts. If the assertion names both the VIP and a
  // port, that port is tested even if the VIP does not accept it.
  const isNamed = assertion.port !== undefined && assertion.to_prefix !== undefined && to.blocks.length === 1;
  return classifyRequests(
    groupBlocks(from.blocks),
    groupBlocks(isNamed ? to.blocks.map(acceptAllServices) : to.blocks),
    (space) => selectServices(space, assertion),
    (source, destination, probe, lookups) => {
      const checkEnd = (path: PacketPath, direction: "request" | "reply") =>
        direction === "request"
          ? (findOtherRouter(path, destination, serverRouters) ?? findMissingHost(path, to, assertion))
          : findOtherRouter(path, source, clientRouters);
      const result = runProbe(from.domain.deployment, source, destination, probe, lookups, checkEnd);
      return judgeRequiredRequest(result);
    },
  );
}

function listRouterUuids(end: AssertedEnd): Set<string> {
  const locations = [end, ...end.blocks.map(({ network }) => network)];
  return new Set(locations.flatMap(({ owner }) => owner?.router._uuid ?? []));
}

/** Returns a cause if a branch ends at a network or a next hop of a router that does not belong to the destination. */
function findOtherRouter(
  { steps, obstacles }: PacketPath,
  destination: LocatedNetwork,
  routers: ReadonlySet<string>,
): Omit<PathCause, "trace"> | null {
  const hops = steps.filter((step) => step.kind === "router");
  const last = hops.at(-1);
  const isTranslated = steps.some(isDestinationTranslation);
  if (last === undefined || destination.owner === null) return null;
  // Any router on the switch of a connected network can deliver the packet, and the trace checks the switch.
  if (isConnected(destination) && !isTranslated) return null;
  const end = steps.findLast(({ kind, row }) => kind === "transit" || row.table === "Logical_Router");
  // A backend can be behind any router.
  if ((isTranslated ? hops : [end]).some((step) => step && routers.has(step.row.uuid))) return null;
  // The next hop of a less specific route or of a policy, such as a firewall, can still forward the packet.
  const isTakenOver = Number(last.route?.network.split("/")[1]) >= destination.prefix.length;
  if (obstacles.some(({ cause }) => cause !== "leaves-ovn" || !isTakenOver)) return null;
  const text = `router ${last.row.name} sends the packet to ${last.nexthop}, which is not behind ${destination.zone}/${destination.owner.record}`;
  return {
    verdict: "not-connected",
    cause: "no-path",
    zone: last.zone,
    row: last.route?.row ?? last.row,
    text,
  };
}

/**
 * Returns a cause if an assertion names one destination address, and no port on the last switch lists it. The
 * trace does not detect this, because it assumes a host at every address of a network.
 */
function findMissingHost(
  { steps }: PacketPath,
  { domain: { deployment } }: AssertedEnd,
  { to_prefix }: Assertion,
): Omit<PathCause, "trace"> | null {
  const host = parsePrefix(to_prefix ?? "");
  const hop = steps.findLast((step) => step.kind === "router");
  if (host === null || !isHostPrefix(host) || hop?.nexthop !== formatAddress(host)) return null;
  const { zone, row } = steps.at(-1) ?? hop;
  const view = deployment.loadedZones.get(zone)?.view;
  const ls = view?.nb.Logical_Switch.get(row.uuid);
  const state = view && ls && resolveNeighbor(deployment, view, ls, host).state;
  const text = `no port on switch ${row.name} has address ${hop.nexthop}`;
  if (state === "absent") return { verdict: "not-connected", cause: "no-neighbor", zone, row, text };
  return state === "unlisted" ? { verdict: "unknown", cause: "neighbor-unknown", zone, row, text } : null;
}

function judgeRequiredRequest({ causes, works, usesPeer, unknownColumn }: ProbeResult): AssertionOutcome {
  const certain = causes.find(({ verdict, cause }) => verdict !== "unknown" && cause !== "not-advertised");
  if (certain !== undefined) {
    const causedBy = isFaultCause(certain) ? [getFaultId(certain), ...(certain.causedBy ?? [])] : [];
    return { state: "violated", reason: describeCause(certain), causedBy };
  }
  const unknown = causes.find(({ verdict }) => verdict === "unknown");
  if (unknown !== undefined) return createUnknownOutcome(unknown);
  if (!works || usesPeer || causes.length > 0) return UNDECIDED;
  return unknownColumn ? { ...SATISFIED, unknownColumn } : SATISFIED;
}

/**
 * Yields an outcome for each class of the requests that must not arrive. They include the requests to each address
 * that NAT or a load balancer in the domain of either end translates to the destination.
 */
export function* traceForbiddenTraffic(
  assertion: Assertion,
  from: AssertedEnd,
  to: AssertedEnd,
): Iterable<AssertionOutcome> {
  if (from.blocks.length === 0) return;
  const { deployment } = from.domain;
  const findBlock = indexBlocks(to.blocks);
  const getExposure = createExposureTest(to);
  const switches = new Set(to.blocks.flatMap(listSwitchUuids));
  const translations = listTranslations(
    [from.domain, to.domain],
    (host) => findBlock(host) !== null,
    assertion,
  );
  const exposed = translations.filter((translation) => isExposedTranslation(translation, switches));
  const isExposedAlias = (address: Address) =>
    exposed.some((translation) => prefixContains(translation.address, address));
  const locateTarget = ({ packet }: TraceState, probe: Probe, isDirect: boolean): ForbiddenTarget => {
    const block = findBlock(packet.destination);
    const port = packet.service?.port;
    const isAssertedPort = [probe.service?.port, assertion.port ?? port].includes(port);
    const isTranslated = !isSameAddress(packet.destination, probe.destination);
    const isAlias = isExposedAlias(packet.destination) && (isTranslated || !isDirect);
    const exposure: Exposure = isAlias ? "open" : block === null ? "none" : getExposure(block);
    const isCovered = isDirect || (block !== null && isAssertedPort && isTranslated);
    return { owner: to.owner, switches, isCovered, exposure };
  };
  const createJudge =
    (isDirect: boolean): RequestJudge =>
    (source, destination, probe, lookups) => {
      const client = locateAddress(source, probe.source);
      const server = locateAddress(destination, probe.destination);
      const isTemplate = !isDirect && destination.prefix.length === 0;
      return probeIsolation(probe, assertion.protocol, lookups, (variant, own) => {
        const all = traceRequest(deployment, client, server, toPacket(variant), own);
        for (const branch of all) recordAddressLookups(branch, !isDirect && !isTemplate);
        // An untranslated packet for a NAT address or a VIP matters only if a host can have that address too.
        const isHostless = (branch: TraceState) =>
          isUntranslated(branch, probe) &&
          (!isDirect || (destination.kind === "service" && branch.deliveredTo === null));
        const branches = all.filter((branch) => branch === all[0] || !isHostless(branch));
        const outcomes = branches.map((branch) => {
          const target = locateTarget(branch, probe, isDirect);
          // A VIP that is a template can stand for any address, so requests to all addresses are traced. Only
          // the branches that may reach the template's load balancer matter.
          const isUnrelated = isTemplate && !branch.isGuess && target.exposure !== "open";
          if (isUnrelated) return SATISFIED;
          const outcome = judgeArrival(deployment, branch, target);
          const { unknownColumn } = branch;
          return isProved(outcome) && unknownColumn ? { ...outcome, unknownColumn } : outcome;
        });
        const obstacles = branches.flatMap((branch) => branch.obstacles);
        return { outcome: selectWorstOutcome(outcomes) ?? UNDECIDED, obstacles };
      });
    };
  const sources = groupBlocks(from.blocks);
  yield* classifyRequests(
    sources,
    groupBlocks(to.blocks.map(acceptAllServices), getExposure),
    (space) => selectServices(space, assertion),
    createJudge(true),
  );
  const byExposure = groupByKeys(translations, ({ address }) => [isExposedAlias(address)]);
  for (const own of byExposure.values())
    yield* classifyRequests(
      sources,
      groupBlocks(own.map(({ address }) => createUnassignedBlock(to, address, [encodePrefix(address)]))),
      (space, family) => selectTranslatedRequests(space, family, own),
      createJudge(false),
    );
}

function isUntranslated({ canCreateConnection, packet }: TraceState, { destination }: Probe): boolean {
  return !canCreateConnection && isSameAddress(packet.destination, destination);
}

function toPacket({ source, destination, service, header }: Probe): TracePacket {
  return { source, destination, service, header, isReply: false };
}

function listSwitchUuids({ network, port }: AddressBlock): string[] {
  const ls = network.owner && port && isConnected(network) && findAttachedSwitch(network.owner.view, port);
  return ls ? [ls._uuid] : [];
}

/**
 * Checks whether a packet from a physical network may reach the assertion's destination through a NAT rule or
 * VIP. The rule's router needs an uplink. A rule is ignored if it can lead only to a host on another switch,
 * because another tenant can have a host with the same address.
 *
 * @param switches the UUIDs of the switches of the destination's connected networks
 */
function isExposedTranslation({ owner, address, host }: Translation, switches: ReadonlySet<string>): boolean {
  if (owner === null || !hasUplink(owner, address)) return false;
  if (host === null || switches.size === 0) return true;
  const { at, target } = createNetworkEndpoint(owner.zone, owner.view, owner.router, host);
  return (
    target.network?.kind !== "connected" || owner.router.policies.length > 0 || switches.has(at.row.uuid)
  );
}

function indexBlocks(blocks: readonly AddressBlock[]): (address: Address) => AddressBlock | null {
  const index = (family: 4 | 6) =>
    new Partition<AddressBlock | null>(
      blocks
        .filter(({ network }) => network.prefix.family === family)
        .flatMap((block) => block.addresses.map(({ first, last }) => ({ first, last, label: block }))),
      null,
    );
  const partitions = { 4: index(4), 6: index(6) };
  return (address) => partitions[address.family].find(encodeAddress(address)).label;
}

function acceptAllServices(block: AddressBlock): AddressBlock {
  return { ...block, network: { ...block.network, services: [] } };
}

/** Groups the blocks whose requests can share a trace. */
function groupBlocks(blocks: readonly AddressBlock[], describe = (_: AddressBlock) => ""): EndGroup[] {
  const groups = groupByKeys(blocks, (block) => {
    const { owner, peer, kind, prefix } = block.network;
    const router = owner?.router._uuid ?? PORT_ROUTER_KEY.get(peer?.ports[0]) ?? "";
    return [joinKey(router, block.role, kind, `${prefix.family} ${prefix.length === 0}`, describe(block))];
  });
  return [...groups.values()].flatMap((own) => {
    const ends = own.map(
      ({ network, addresses }): PathEnd => ({
        network: {
          zone: network.zone,
          router: network.owner?.router.name ?? null,
          prefix: formatPrefix(network.prefix),
        },
        states: [{ ...network, localZones: [] }],
        addresses,
        traits: describeAttachment(network),
      }),
    );
    return ends[0] === undefined ? [] : new EndGroup(ends[0], ends);
  });
}

/**
 * Divides the selected requests between each pair of groups into classes, and yields the outcomes that
 * `judge` gives them. Every selected request is in a class. A pair is traced only when its outcomes are needed.
 */
function* classifyRequests(
  sources: readonly EndGroup[],
  destinations: readonly EndGroup[],
  select: (space: PacketSpace, family: 4 | 6) => PacketSet,
  judge: RequestJudge,
): Iterable<AssertionOutcome> {
  const trace = (probe: Probe) => {
    reportProgress();
    const [source] = probe.from.states;
    const [destination] = probe.to.states;
    if (source === undefined || destination === undefined) throw new RangeError("a request has no network");
    const lookups: Lookup[] = [];
    const outcome = judge(source, destination, probe, lookups);
    return {
      result:
        outcome.reason || outcome.unknownColumn
          ? { trace: formatTraceArguments(source, destination, probe), ...outcome }
          : outcome,
      lookups: [{ domain: source.domain, lookups }],
      getKey: () => `${outcome.state} ${outcome.unknownColumn !== undefined}`,
    };
  };
  for (const [family, own] of groupByKeys(sources, ({ family }) => [family])) {
    const classifier = new TrafficClassifier(family);
    const selected = select(classifier.space, family);
    for (const from of own)
      for (const to of destinations.filter((group) => group.family === family))
        for (const { result } of classifier.classify(from, to, trace, selected)) yield result;
  }
}

function selectTranslatedRequests(space: PacketSpace, family: 4 | 6, translations: readonly Translation[]) {
  return translations
    .filter(({ address }) => address.family === family)
    .map((translation) =>
      space.intersect(
        space.fromIntervals("server", [encodePrefix(translation.address)]),
        selectServices(space, translation),
      ),
    )
    .reduce((sum, set) => space.unite(sum, set), NO_PACKETS);
}
