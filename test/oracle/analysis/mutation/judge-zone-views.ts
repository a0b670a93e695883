/** Judges a mutation from the view of each zone alone, for which the other zones are peers. */
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import type { PathCause, PathGroup, PathNetwork } from "#analysis/paths/paths";
import { getCauseKey, isBroken } from "#analysis/paths/paths";
import { analyzeReachability } from "#analysis/reachability/index";
import { memoizeByIdentity } from "#core/model/index";
import { parseAddress, parsePrefix, prefixContains } from "#core/net/prefix";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { listZoneViews } from "#test/harness/analysis/zone-view";
import type { PacketHost } from "#test/harness/packets/packet-oracle";
import { containsEnd, findUnnamedFlows, hasFlow, isReportedByStatus } from "./judge.ts";
import type { LimitName } from "./limits.ts";
import type { MutationInstance } from "./mutation.ts";
import type { HostlessPacket, WorkingFlow } from "./mutation-testbed.ts";

export interface ZoneViewResult {
  /** The claims of a view that neither the lost flows nor the view of all zones support. */
  readonly falseClaims: readonly string[];
  readonly excuses: readonly LimitName[];
  /** The number of path groups in all views. */
  readonly count: number;
}

/** A claim of a view that is not confirmed. It is false unless it has an excuse. */
interface UnconfirmedClaim {
  readonly text: string;
  readonly excuse: LimitName | null;
}

const getViews = memoizeByIdentity(listZoneViews);

export function judgeZoneViews(
  before: DeploymentState,
  after: DeploymentState,
  { kind, commands, chassisSettings = {} }: MutationInstance,
  lost: readonly WorkingFlow[],
  stopped: readonly HostlessPacket[],
): ZoneViewResult {
  const [mutated] = (commands[0] ?? Object.keys(chassisSettings).join()).split(/[.-]/);
  const blamed = new Set(listErrors(after).map(({ zone }) => zone));
  if (lost.length > 0) blamed.add(mutated ?? null);
  const claims = getViews(after).flatMap((view) =>
    [
      ...listUnconfirmedPaths(view, after, before, lost, stopped),
      ...listErrors(view)
        .filter(({ zone }) => !blamed.has(zone))
        .map(({ zone, code, text }) => ({ text: `error ${code} in ${zone}: ${text}`, excuse: null })),
    ].map(({ text, excuse }) => ({ text: `view of ${getZone(view)}: ${text}`, excuse })),
  );
  const excuses = claims.flatMap(({ excuse }) => excuse ?? []);
  const [old, own] = [before, after].map((state) =>
    getViews(state).find((view) => getZone(view) === mutated),
  );
  // One zone cannot find a fault that is unknown to all zones together. Other limits count those mutations.
  const isCertain = findUnnamedFlows(before, after, lost).unknown.length < lost.length;
  if (old && own && kind === "fault" && isCertain && !isReportedByStatus(old, own, lost))
    excuses.push("view-misses");
  const count = getViews(after).flatMap((view) => analyzeReachability(view).groups).length;
  return {
    count,
    falseClaims: claims.filter(({ excuse }) => excuse === null).map(({ text }) => text),
    excuses,
  };
}

/**
 * Returns a packet for each cause of the broken paths that only one zone's view has. That view takes every network of a
 * peer as a destination, including the addresses of its SNAT rules.
 */
export function listHostlessPackets(whole: DeploymentState, hosts: readonly PacketHost[]): HostlessPacket[] {
  const packets = new Map<string, HostlessPacket>();
  for (const group of getViews(whole).flatMap((view) => analyzeReachability(view).groups)) {
    const [cause] = group.causes;
    if (!isBroken(group.verdict) || !cause?.trace || listOverlappingGroups(whole, group).length > 0) continue;
    const sender = hosts.find(
      (host) => host.chassis !== null && group.sources.some((source) => containsEnd(source, host)),
    );
    const [zone = "", address = ""] = cause.trace[1]?.split(/[/%]/) ?? [];
    if (sender === undefined || parseAddress(address) === null) continue;
    packets.set(getCauseKey(cause), { sender, target: { zone, addresses: [address] } });
  }
  return [...packets.values()];
}

function listOverlappingGroups(whole: DeploymentState, { sources, destinations }: PathGroup): PathGroup[] {
  return analyzeReachability(whole).groups.filter(
    (wholeGroup) => overlaps(wholeGroup.sources, sources) && overlaps(wholeGroup.destinations, destinations),
  );
}

function listUnconfirmedPaths(
  view: DeploymentState,
  whole: DeploymentState,
  wholeBefore: DeploymentState,
  lost: readonly WorkingFlow[],
  stopped: readonly HostlessPacket[],
): UnconfirmedClaim[] {
  const claims = analyzeReachability(view)
    .groups.filter(({ verdict }) => isBroken(verdict) || verdict === "reachable")
    .map((group) => {
      const same = listOverlappingGroups(whole, group);
      const verdicts = same.map(({ verdict }) => verdict);
      // The view of all zones does not reach a local fault if a peer stops the traffic first.
      const isMasked =
        same.length > 0 &&
        same.every(({ causes }) =>
          causes.some(({ zone, verdict }) => verdict !== "unknown" && zone !== getZone(view)),
        );
      const isLost =
        verdicts.some(isBroken) ||
        lost.some((flow) => hasFlowOfPeer(group, flow)) ||
        stopped.some(({ sender, target }) => hasFlow(group, { client: sender, server: target }));
      return {
        ...group,
        verdicts: new Set(verdicts),
        isRefuted: same.some(
          (wholeGroup) => wholeGroup.verdict === "reachable" && contradicts(wholeGroup, group),
        ),
        isConfirmed: isLost && isBroken(group.verdict),
        isMasked: isMasked && isBroken(group.verdict),
      };
    });
  const confirmed = new Set(
    claims.flatMap(({ isConfirmed, isMasked, causes }) =>
      isConfirmed || isMasked ? causes.map(getCauseKey) : [],
    ),
  );
  const findExcuse = ({
    isMasked,
    isRefuted,
    verdicts,
    causes: [cause],
  }: (typeof claims)[number]): LimitName | null => {
    if (isMasked) return "view-masked";
    if (cause === undefined) return null;
    // A real fault also breaks the paths that the peer blocks, and those of its networks without VMs.
    if (confirmed.has(getCauseKey(cause)) && !isRefuted) return "view-same-cause";
    // A mutation can hide an earlier fault from the view of all zones: the path disappears, or becomes unknown earlier.
    const isHidden = [...verdicts].every((verdict) => verdict === "unknown");
    return isHidden && hasFault(wholeBefore, cause) ? "view-earlier-fault" : null;
  };
  return claims
    .filter(({ isConfirmed }) => !isConfirmed)
    .map((claim) => {
      const { sources, destinations, verdict, verdicts, causes } = claim;
      const text = `${sources[0]?.prefix} > ${destinations[0]?.prefix} is ${verdict} instead of [${[...verdicts].join()}] (${causes[0]?.text})`;
      return { text, excuse: findExcuse(claim) };
    });
}

/** Behind SNAT, a zone receives the requests of a peer from the translated address, and not from the client's own. */
function hasFlowOfPeer(group: PathGroup, flow: WorkingFlow): boolean {
  const client = { ...flow.client, addresses: [...flow.client.addresses, flow.arrivedFrom] };
  return hasFlow(group, { ...flow, client });
}

/** A partly broken aggregate can contain reachable networks. They contradict it only if they have its failing packet. */
function contradicts(reachable: PathGroup, { verdict, causes: [cause] }: PathGroup): boolean {
  if (verdict !== "partly-broken" || !cause?.trace) return true;
  const { trace } = cause;
  return [reachable.sources, reachable.destinations].every((networks, i) => {
    const address = parseAddress(trace[i]?.split(/[/%]/)[1] ?? "");
    const prefixes = networks.flatMap(({ prefix }) => parsePrefix(prefix) ?? []);
    return address === null || prefixes.some((prefix) => prefixContains(prefix, address));
  });
}

function hasFault(deployment: DeploymentState, cause: PathCause): boolean {
  return analyzeReachability(deployment).groups.some(({ causes }) =>
    causes.some(
      (otherCause) => isBroken(otherCause.verdict) && getCauseKey(otherCause) === getCauseKey(cause),
    ),
  );
}

/** A peer's network can be an aggregate, or belong to a zone behind the peer. */
function overlaps(first: readonly PathNetwork[], second: readonly PathNetwork[]): boolean {
  const parse = (networks: readonly PathNetwork[]) =>
    networks.flatMap(({ prefix }) => parsePrefix(prefix) ?? []);
  return parse(first).some((a) =>
    parse(second).some(
      (b) => (a.length === 0) === (b.length === 0) && (prefixContains(a, b) || prefixContains(b, a)),
    ),
  );
}

function listErrors(deployment: DeploymentState) {
  return runChecks(deployment, DOCTOR_CHECKS).findings.filter(({ severity }) => severity === "error");
}

function getZone({ dumps }: DeploymentState): string | null | undefined {
  return dumps.zones[0]?.name;
}
