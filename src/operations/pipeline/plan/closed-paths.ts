/**
 * Refuses a change that closes working paths, as a typo in a filter does. Closing a leak between tenants is free, and
 * traffic that an `unreachable` assertion forbids is not a loss in the first place.
 */

import type { Refusal } from "#analysis/doctor/index";
import { uniqueNameOrUuid } from "#analysis/fixes/fixes";
import { describeCause, describePathCount, describePathSet } from "#analysis/paths/descriptions";
import type { PathCause, PathNetwork, PathSet } from "#analysis/paths/paths";
import { getNetworkKey, isBroken, listEndZones, listFaultIds } from "#analysis/paths/paths";
import { countAllPaths, sortPathSets } from "#analysis/paths/summary";
import type { ClosedPaths, ComparedStates, PathPrediction } from "#analysis/reachability/index";
import type { FaultId } from "#core/model/diagnostics/faults";
import { groupByKeys, selectDistinct } from "#core/util/group-by";
import { getOrCreate } from "#core/util/maps";
import { compareNatural } from "#core/util/natural-order";
import type { RouterMember } from "#deployment/domains/routing-domains";
import { findRoutingDomain } from "#deployment/domains/routing-domains";
import { listRowMembers } from "#deployment/domains/row-domains";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { PlanStep } from "./change.ts";
import { isLeak } from "./closed-leaks.ts";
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

/** The paths of two states. */
export interface ComparedPaths {
  readonly states: ComparedStates;
  readonly paths: PathPrediction;
}

/**
 * Returns one error for each edited router or zone that closes paths.
 *
 * @param undrained the comparison as it would be without the drains of zones, which hide a typo until the undrain
 * @param refusedFaults the faults that already refuse the change, with the waiver of their check
 */
export function findClosedPathErrors(
  current: ComparedPaths,
  undrained: ComparedPaths | null,
  steps: readonly PlanStep[],
  refusedFaults: ReadonlySet<FaultId>,
): Refusal[] {
  const describe = (compared: ComparedPaths, when: string) =>
    describeClosedPaths(compared.states[1], steps, listUnwantedPaths(compared, refusedFaults), when);
  const errors = [...describe(current, ""), ...(undrained ? describe(undrained, " after the undrain") : [])];
  return selectDistinct(errors, ({ waiver = "" }) => waiver);
}

function listUnwantedPaths(
  { states, paths: { closed, changes } }: ComparedPaths,
  refusedFaults: ReadonlySet<FaultId>,
): ClosedPaths[] {
  const isRefused = (cause: PathCause) => listFaultIds(cause).some((id) => refusedFaults.has(id));
  // A filter that stops the requests of one direction also stops the replies of the other. That direction cannot have an
  // assertion of its own, because its requests still arrive.
  const isolated = changes.filter(({ effect }) => effect === "isolated");
  const lacksOnlyReplies = createCoverageTest(isolated.map(reverse), getNetworkKey);
  // The repair of a duplicate prefix returns its traffic to the other router.
  const repaired = changes.filter(({ effect, before }) => effect === "gained" && isBroken(before));
  const wasMisdirected = createCoverageTest(repaired, ({ prefix }) => prefix);
  return closed.filter(
    (paths) =>
      !(
        paths.causes.some(isRefused) ||
        lacksOnlyReplies(paths) ||
        wasMisdirected(paths) ||
        isLeak(states, paths)
      ),
  );
}

function reverse({ sources, destinations }: PathSet): PathSet {
  return { sources: destinations, destinations: sources };
}

/** Returns a function that checks whether `sets` have all paths of another set, if networks are compared by their keys. */
function createCoverageTest(
  sets: readonly PathSet[],
  getKey: (network: PathNetwork) => string,
): (paths: PathSet) => boolean {
  const indexed = sets.map(({ sources, destinations }) => ({
    sources,
    targets: new Set(destinations.map(getKey)),
  }));
  const bySource = groupByKeys(indexed, ({ sources }) => sources.map(getKey));
  return ({ sources, destinations }) =>
    sources.every((source) => {
      const candidates = bySource.get(getKey(source)) ?? [];
      return destinations.every((destination) =>
        candidates.some(({ targets }) => targets.has(getKey(destination))),
      );
    });
}

function describeClosedPaths(
  after: DeploymentState,
  steps: readonly PlanStep[],
  closed: readonly ClosedPaths[],
  when: string,
): Refusal[] {
  if (closed.length === 0) return [];
  const edited = listEditedSubjects(after, steps);
  const blamed = sortPathSets(closed).flatMap((paths) =>
    selectSubjects(after, edited, paths).map((subject) => ({ ...paths, subject })),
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
        text: `${describePathCount(countAllPaths(sets), describePathSet(first))} would be closed${when}${reason}`,
        hints: [HINT],
        waiver: getClosedPathsWaiver(name),
        ...(router && { subjects: { members: [router] } }),
      };
    });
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
