/**
 * Refuses a change that closes working paths, as a typo in a filter does. Closing a leak between tenants is free, and
 * traffic that an `unreachable` assertion forbids is not a loss in the first place.
 */

import type { Refusal } from "#analysis/doctor/index";
import { uniqueNameOrUuid } from "#analysis/fixes/fixes";
import { describeCause, describePathCount, describePathSet } from "#analysis/paths/descriptions";
import type { PathCause, PathSet, ReachabilityChange } from "#analysis/paths/paths";
import { getNetworkKey, isFaultCause, listEndZones } from "#analysis/paths/paths";
import { countAllPaths, sortPathSets } from "#analysis/paths/summary";
import type { ClosedPaths, ComparedStates, PathPrediction } from "#analysis/reachability/index";
import type { FaultId } from "#core/model/diagnostics/faults";
import { getFaultId } from "#core/model/diagnostics/faults";
import { groupByKeys } from "#core/util/group-by";
import { getOrCreate } from "#core/util/maps";
import { compareNatural } from "#core/util/natural-order";
import type { RouterMember } from "#deployment/domains/routing-domains";
import { findRoutingDomain } from "#deployment/domains/routing-domains";
import { listRowMembers } from "#deployment/domains/row-domains";
import { findSharedTransit, isHub } from "#deployment/domains/shared-transits";
import { isDeclaredPair, listRouterOwners } from "#deployment/domains/tenant-intent";
import { findTenant } from "#deployment/domains/tenants";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { PlanStep } from "./change.ts";
import { areDisjoint } from "./domain-joins.ts";
import { getClosedPathsWaiver } from "./waivers.ts";

const HINT = "if that is intended, a manifest can assert that the stopped requests are unreachable";

/** A router or a zone that a waiver can name. */
interface EditedSubject {
  /** `ZONE/ROUTER`, or only the zone. */
  readonly name: string;
  readonly zone: string;
  readonly router?: RouterMember | undefined;
  /** The UUIDs of its edited rows. */
  readonly rows: Set<string>;
}

/**
 * Returns one error for each edited router or zone that closes paths.
 *
 * @param refusedFaults the faults that already refuse the change, with the waiver of their check
 */
export function findClosedPathErrors(
  states: ComparedStates,
  steps: readonly PlanStep[],
  { closed, changes }: PathPrediction,
  refusedFaults: ReadonlySet<FaultId>,
): Refusal[] {
  const isRefused = (cause: PathCause) =>
    isFaultCause(cause) && [getFaultId(cause), ...(cause.causedBy ?? [])].some((id) => refusedFaults.has(id));
  const lacksOnlyReplies = createReplyTest(changes);
  const unwanted = closed.filter(
    (paths) => !paths.causes.some(isRefused) && !lacksOnlyReplies(paths) && !isLeak(states, paths),
  );
  if (unwanted.length === 0) return [];
  const edited = listEditedSubjects(states[1], steps);
  const blamed = sortPathSets(unwanted).flatMap((paths) =>
    selectSubjects(states[1], edited, paths).map((subject) => ({ ...paths, subject })),
  );
  return [...groupByKeys(blamed, ({ subject }) => [subject.name])]
    .sort(([a], [b]) => compareNatural(a, b))
    .flatMap(([name, sets]) => {
      const [first] = sets;
      if (first === undefined) return [];
      const { zone, router } = first.subject;
      const reason = first.causes[0] === undefined ? "" : `: ${describeCause(first.causes[0])}`;
      return {
        zone,
        text: `${describePathCount(countAllPaths(sets), describePathSet(first))} would be closed${reason}`,
        hints: [HINT],
        waiver: getClosedPathsWaiver(name),
        ...(router && { subjects: { members: [router] } }),
      };
    });
}

/**
 * Returns a function that checks whether the same change isolates the reverse of all paths of a set. A filter that
 * stops the requests of one direction also stops the replies of the other. That direction cannot have an assertion of its
 * own, because its requests still arrive.
 */
function createReplyTest(changes: readonly ReachabilityChange[]): (paths: PathSet) => boolean {
  const isolated = changes
    .filter(({ effect }) => effect === "isolated")
    .map(({ sources, destinations }) => ({ sources, targets: new Set(destinations.map(getNetworkKey)) }));
  const bySource = groupByKeys(isolated, ({ sources }) => sources.map(getNetworkKey));
  return ({ sources, destinations }) =>
    destinations.every((destination) => {
      const reverse = bySource.get(getNetworkKey(destination)) ?? [];
      return sources.every((source) => reverse.some(({ targets }) => targets.has(getNetworkKey(source))));
    });
}

/**
 * Checks whether paths cross a shared transit between different tenants or owners, and are not declared. The tenants
 * are those before the change, because a typo in a tag divides a tenant, and must not excuse itself. Only marking a
 * private transit as shared divides it on purpose.
 */
function isLeak([before, after]: ComparedStates, paths: ClosedPaths): boolean {
  const { from, to, sources, destinations, removedCrossings } = paths;
  const wasShared = removedCrossings.some(({ transit }) => findSharedTransit(before, transit) !== null);
  const isShared = wasShared || removedCrossings.some(({ transit }) => isHub(after, transit));
  if (from === null || to === null || !isShared) return false;
  const state = wasShared ? before : after;
  const areSeparate =
    findTenant(state, from) !== findTenant(state, to) ||
    areDisjoint(listRouterOwners(state, from), listRouterOwners(state, to));
  return areSeparate && !isDeclaredPair(after, [from, to], () => [...sources, ...destinations]);
}

/** Lists the routers whose rows the steps write, and the zones whose options they write. */
function listEditedSubjects(after: DeploymentState, steps: readonly PlanStep[]): EditedSubject[] {
  const subjects = new Map<string, EditedSubject>();
  for (const { edit, simulated } of steps) {
    const { name: zone, view } = after.loadedZones.get(edit.zone) ?? {};
    if (zone === undefined || view === undefined) continue;
    const listRows = (name: string, router?: RouterMember) =>
      getOrCreate(subjects, name, () => ({ name, zone, router, rows: new Set<string>() })).rows;
    const routers = view.nb.Logical_Router;
    for (const { table, uuid } of simulated.changes) {
      if (table === "NB_Global") listRows(zone).add(uuid);
      for (const member of listRowMembers(after, { database: edit.database, table, uuid, name: "" })) {
        if (member.kind !== "router") continue;
        const row = routers.get(member.uuid);
        if (row !== undefined) listRows(`${zone}/${uniqueNameOrUuid(row, routers)}`, member).add(uuid);
      }
    }
  }
  return [...subjects.values()];
}

/**
 * Selects the subjects whose waivers some paths need: those that the causes name, else those at the ends, else all in
 * the routing domain. If only IC-NB is edited there, the subject is the zone that stops the traffic.
 */
function selectSubjects(
  after: DeploymentState,
  edited: readonly EditedSubject[],
  paths: ClosedPaths,
): EditedSubject[] {
  const ends = [paths.from ?? [], paths.to ?? []].flat();
  const zones = listEndZones(paths);
  const domains = ends.map((end) => findRoutingDomain(after, end));
  const rules: ((subject: EditedSubject) => boolean)[] = [
    ({ rows }) => paths.causes.some(({ row }) => row !== undefined && rows.has(row.uuid)),
    ({ zone, router }) => (router ? ends.some(({ uuid }) => uuid === router.uuid) : zones.includes(zone)),
    ({ router }) => router === undefined || domains.includes(findRoutingDomain(after, router)),
  ];
  const rule = rules.find((candidate) => edited.some(candidate));
  if (rule !== undefined) return edited.filter(rule);
  const zone = paths.causes[0]?.zone ?? zones[0] ?? "";
  return [{ name: zone, zone, rows: new Set() }];
}
