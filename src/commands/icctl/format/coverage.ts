// The lines in which `status` and `doctor` state the evidence for their verdict.

import type { PathVerdict } from "#analysis/paths/paths";
import { PATH_VERDICTS } from "#analysis/paths/paths";
import type { LossCounts } from "#analysis/paths/summary";
import type { AssertionCounts } from "#analysis/reachability/index";
import { ASSERTION_STATES } from "#analysis/reachability/index";
import type { DeploymentStatus, ZoneStatus } from "#analysis/status/health";
import type { ComponentLiveness } from "#core/connection/component-liveness";
import { isOffline } from "#core/connection/component-liveness";
import { formatCountedNoun } from "#core/util/counted-noun";
import { toPrintable } from "#core/util/printable";
import { suggestCommand } from "#core/util/suggested-commands";
import { summarizeNames } from "#core/util/summarize-names";
import type { ActiveController } from "#deployment/liveness/liveness";
import { ABSENT_REASON } from "#deployment/state/database-dump";
import type { UnavailableDatabase } from "#deployment/state/deployment-state";
import type { SelectionOptions } from "./selection.ts";
import { formatFollowUp, hasSelection } from "./selection.ts";

/** The explanation of a result without any path. */
export const NO_PATHS_REASON =
  "No transit switch or router joins networks of one tenant and address family in two zones.";

/**
 * Returns a sentence with the number of paths that have each verdict.
 *
 * @example describePathCounts(status); // "Paths between zones: 2 unknown, 4 reachable; see ovn-icctl reachability."
 */
export function describePathCounts(
  { paths: all, hasLocalPaths }: Pick<DeploymentStatus, "paths" | "hasLocalPaths">,
  selection: SelectionOptions = {},
  waiting = 0,
): string {
  // `--zone` selects findings, but does not restrict the counts.
  const zones = selection.zone === undefined ? "zones" : "all zones";
  const label = `Paths ${hasLocalPaths ? "between and within" : "between"} ${zones}`;
  if (all === null) return `${label}: unknown.`;
  const counts = { ...all, broken: all.broken - waiting };
  const parts = [
    ...PATH_VERDICTS.filter((verdict) => counts[verdict] > 0).map(
      (verdict) => `${counts[verdict]} ${nameVerdict(verdict)}`,
    ),
    ...(waiting > 0 ? [`${waiting} waiting for sync`] : []),
  ];
  if (parts.length === 0) return `${label}: none. ${NO_PATHS_REASON}`;
  // In a whole deployment, some paths are usually blocked on purpose.
  const blocked = hasSelection(selection) ? counts.blocked : 0;
  const needsAttention = counts.broken + counts["partly-broken"] + counts.unknown + blocked > 0;
  return `${label}: ${parts.join(", ")}${needsAttention ? `; see ${formatFollowUp(["reachability"], selection)}` : ""}.`;
}

/** Returns the sentence that qualifies the path counts if IC-SB, which lists the peers, was not read. */
export function describeUnknownPeers({ paths, unavailable }: DeploymentStatus): string[] {
  const isPartial = paths !== null && unavailable.some(({ database }) => database === "icSb");
  return isPartial ? ["Paths to peers: unknown without IC-SB."] : [];
}

/**
 * Returns a sentence with the number of paths that have each grade, or none without a baseline or a monitor.
 *
 * @example describeLossCounts(counts); // ["Paths that worked earlier: 0 broken, 0 unknown, 1 narrowed, 0 retired."]
 */
export function describeLossCounts(counts: LossCounts | null | undefined): string[] {
  if (counts === undefined) return [];
  if (counts === null) return ["Paths that worked earlier: unknown."];
  const { closed, removed, unknown, narrowed, retired } = counts;
  const broken =
    closed + removed === 0 ? "0 broken" : `${closed + removed} broken (${closed} closed, ${removed} removed)`;
  return [
    `Paths that worked earlier: ${broken}, ${unknown} unknown, ${narrowed} narrowed, ${retired} retired.`,
  ];
}

/**
 * Returns a sentence that lists the components that could have failed without affecting the verdict, or null if
 * all components were tested.
 */
export function describeUntested(zones: readonly Pick<ZoneStatus, "liveness">[]): string | null {
  const all = zones.map(({ liveness }) => liveness);
  const gateways = all.flatMap((zone) => zone.gateways.map(({ liveness }) => liveness));
  if (all.some(({ controller }) => isOffline(controller)))
    return "Not tested: controllers, ovn-northd, gateways, database servers; run the command against the live databases.";
  const names = [
    ...(all.some(({ controller }) => isPassive(controller)) ? [nameController("ovn")] : []),
    ...(all.some(({ northd }) => isPassive(northd)) ? ["ovn-northd"] : []),
  ];
  const canProbe = names.length > 0 || gateways.some(isPassive);
  if (gateways.some(isUntestedGateway)) names.push("gateways");
  if (all.some(isSilentPeer)) names.push("the controllers of peers that did not respond");
  if (names.length === 0) return null;
  return `Not tested: ${names.join(", ")}; ${canProbe ? `run ${suggestCommand("status", "--probe")}` : `see ${suggestCommand("status", "-v")}`}.`;
}

/** The parts of a deployment for which a verdict has no evidence. */
interface UntestedParts {
  readonly peers: readonly string[];
  /** The zones whose untested components are counted. */
  readonly zones: readonly Pick<ZoneStatus, "liveness">[];
  /** Further phrases, such as "the underlay". */
  readonly others?: readonly string[];
  /** The tunnels. Those in an unknown state are named, with the command that tests them. */
  readonly tunnels?: DeploymentStatus["tunnels"];
  /** Whether to name all tunnels, instead of the first few. Default: false. */
  readonly verbose?: boolean;
}

const DROPPED_PROBES = "a policy, an ACL, a disabled port or a duplicate address drops the probes";

/**
 * Returns the line that replaces `describePeers` and `describeUntested` without `-v`, if any part was not tested. The
 * tunnels that are tested from one end only have a line of their own.
 *
 * @example summarizeUntested({ peers: ["az3"], zones }); // ["Not tested: peer az3, 5 components (use -v)."]
 */
export function summarizeUntested({
  peers,
  zones,
  others = [],
  tunnels = [],
  verbose,
}: UntestedParts): string[] {
  const components = zones.flatMap(({ liveness }) => [
    ...[liveness.controller, liveness.northd].filter(isUntested),
    ...liveness.gateways.filter((gateway) => isUntestedGateway(gateway.liveness)),
    ...(isSilentPeer(liveness) ? [liveness.controller] : []),
  ]);
  const parts = [
    ...(peers.length > 1 ? [`${peers.length} peers`] : summarizeNames("peer", peers)),
    ...(components.length > 0 ? [formatCountedNoun(components.length, "component")] : []),
    ...others,
  ];
  const describeTunnels = (wanted: "up" | "unknown", isDropped: boolean, advice: string) => {
    const names = tunnels
      .filter(({ state, dropsProbes = false }) => state === wanted && dropsProbes === isDropped)
      .map(({ gateways }) => gateways.join("/"));
    const lists =
      verbose && names.length > 1 ? [`tunnels ${names.join(", ")}`] : summarizeNames("tunnel", names);
    return lists.map((list) => `${list} (${advice})`);
  };
  const clauses = [
    ...(parts.length > 0 ? [`${parts.join(", ")} (use -v)`] : []),
    ...describeTunnels("unknown", false, `run ${suggestCommand("gateway", "ping", "--watch")}`),
    ...describeTunnels("unknown", true, DROPPED_PROBES),
  ];
  const oneSided = describeTunnels("up", true, `${DROPPED_PROBES} of the other end`);
  return [
    ...(clauses.length === 0 ? [] : [`Not tested: ${clauses.join(", ")}.`]),
    ...oneSided.map((clause) => `Tested from one end only: ${clause}.`),
  ].map((line) => toPrintable(line));
}

function isUntestedGateway(gateway: ComponentLiveness): boolean {
  return isPassive(gateway) || gateway.state === "unknown";
}

function isSilentPeer({ activeController, controller, northd }: ZoneStatus["liveness"]): boolean {
  return (
    activeController !== "cron" &&
    northd.state === "unknown" &&
    controller.state === "unknown" &&
    controller.isUntestable === true
  );
}

/** Returns a sentence with the number of assertions in each state, if there are any. */
export function describeAssertionCounts(counts: Partial<AssertionCounts> | undefined): string[] {
  const parts = ASSERTION_STATES.flatMap((state) =>
    counts?.[state]
      ? `${counts[state]} ${state === "undecided" ? "undecided without a peer's databases" : state}`
      : [],
  );
  return parts.length === 0 ? [] : [`Assertions: ${parts.join(", ")}.`];
}

/** Returns the phrase that follows a number of paths. */
export function nameVerdict(verdict: PathVerdict): string {
  return verdict === "peer" ? "working up to a peer" : verdict.replace("-", " ");
}

/** Returns the sentence about the part of the deployment that a command did not see, if there is one. */
export function describePeers(peers: readonly string[]): string[] {
  return summarizeNames("peer", peers).map((names) =>
    toPrintable(`Not checked: the NB and SB of ${names}; only IC-SB was used.`),
  );
}

/** Returns a clause about the IC databases if one of them is unavailable, and otherwise null. */
export function describeUnavailableIc(
  unavailable: readonly Pick<UnavailableDatabase, "zone" | "kind">[],
): string | null {
  const missing = unavailable.find(({ zone }) => zone === null);
  if (missing === undefined) return null;
  return missing.kind === "absent" ? `an IC database is ${ABSENT_REASON}` : "cannot read the IC databases";
}

/** Returns the name of a zone's active controller. */
export function nameController(active: ActiveController): string {
  return active === "ovn" ? "OVN's ovn-ic" : "controller";
}

function isPassive(liveness: ComponentLiveness): boolean {
  return liveness.state === "not-tested";
}

/** Checks whether a component did not have to respond, and shows no sign of a failure. */
function isUntested(liveness: ComponentLiveness): boolean {
  return isPassive(liveness) || isOffline(liveness);
}
