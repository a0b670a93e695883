import { diagnoseChange, findInconsistentZones, isZoneRenamed } from "#analysis/doctor/index";
import { isLocalPath } from "#analysis/paths/paths";
import type { DomainFilter } from "#analysis/reachability/index";
import {
  analyzeReachability,
  dependsOnMovedPort,
  predictReachability,
  predictZoneChange,
  selectChangedDomains,
} from "#analysis/reachability/index";
import { SCHEMAS } from "#core/model/index";
import type { ForwardingDiff, ForwardingState } from "#core/sync/impact/forwarding-state";
import { diffForwarding } from "#core/sync/impact/forwarding-state";
import { summarizeImpact } from "#core/sync/impact/impact";
import type { Reconciler } from "#core/sync/plan/index";
import { RECONCILERS, ROUTE_RECONCILERS, usesUsableOnly } from "#core/sync/reconcilers/index";
import { yieldToIo } from "#core/util/event-loop";
import type { Problem } from "#core/util/problem";
import { suggestArgv } from "#core/util/suggested-commands";
import { restrictToDomains } from "#deployment/scope/select-domains";
import type { DomainSelector } from "#deployment/state/deployment-scope";
import { DeploymentState, isLoaded, isPeer, listDrainedZones } from "#deployment/state/deployment-state";
import { omitUnusedCopies, subtractWrites } from "../simulate/controller-writes.ts";
import { summarizeForwarding } from "../simulate/deployment-forwarding.ts";
import { describeEdit } from "../simulate/describe-edit.ts";
import { SimulatedDeployment } from "../simulate/simulated-deployment.ts";
import { simulateUndrain } from "../simulate/zone-drain.ts";
import { findAttachmentWarnings, findDownTunnelWarnings } from "./attachment-warnings.ts";
import type { ChangePlan, ChangeRequest, PlanStep } from "./change.ts";
import type { ComparedPaths } from "./closed-paths.ts";
import { findClosedPathErrors } from "./closed-paths.ts";
import { classifyComponents, listBusyComponents } from "./components.ts";
import { findDomainJoins } from "./domain-joins.ts";
import { planWithLimitations } from "./limitations.ts";
import { listConnections, summarizePathEffects } from "./path-effects.ts";
import { predictFailure } from "./predict-failure.ts";
import { findRecordedFaultErrors } from "./recorded-faults.ts";
import { describeAdoption, describeRemoval } from "./retired-zones.ts";
import { findRouterTrafficErrors } from "./router-traffic.ts";
import {
  createUnreadableZoneError,
  findDeletedInUseErrors,
  findMismatchErrors,
  findOtherIcNbErrors,
  listAffectedZones,
  listSuspendedZones,
} from "./validate.ts";

function createNotConvergingProblem(): Problem {
  return {
    zone: null,
    text: "the effect of the change is unknown, because the simulated controllers do not converge",
    hints: [{ argv: suggestArgv("doctor") }],
  };
}

/**
 * Simulates a change in all zones and validates the result.
 *
 * The result is compared with the unchanged state, which the controllers would reach without the change. Work
 * that a stopped controller has not done yet is therefore not attributed to the change.
 *
 * Planning can take longer than a server's inactivity probe, so the function yields to the event loop between its
 * phases. The writer lock would otherwise be lost in every attempt.
 *
 * @param unscoped must not change while the result is in use
 * @param scope the routing domains whose controllers and paths are simulated; default: all. The edits can read all rows.
 * @param muted see `ChangeOptions.mutedFindings`
 * @throws PreconditionError if an edit cannot be applied
 */
export function planChange(
  unscoped: DeploymentState,
  request: ChangeRequest,
  scope: DomainSelector | null = null,
  muted: readonly string[] = [],
): Promise<ChangePlan> {
  const errors = [...(request.errors ?? []), ...(request.findErrors?.(unscoped) ?? [])];
  return planWithLimitations(unscoped, (state) => planInState(state, { ...request, errors }, scope, muted));
}

async function planInState(
  original: DeploymentState,
  request: ChangeRequest,
  scope: DomainSelector | null,
  muted: readonly string[],
): Promise<ChangePlan> {
  const { edits, errors = [], warnings = [], retiredZones = [], confirmedZones = [] } = request;
  const { renames = [] } = request;
  const renaming = renames.length === 0 ? null : new SimulatedDeployment(original);
  const renameSteps = renaming === null ? [] : await simulateSteps(renaming, renames);
  const unscoped = renaming?.getState() ?? original;
  const editing = new SimulatedDeployment(unscoped, retiredZones);
  const steps = [...renameSteps, ...(await simulateSteps(editing, edits.slice(renames.length)))];
  if (steps.length === 0)
    return {
      steps,
      domainJoins: [],
      connections: [],
      impact: [],
      paths: [],
      hasLocalPaths: false,
      predictedFailure: null,
      unknownZones: [],
      errors: [],
      warnings,
      components: [],
      outcome: null,
    };

  await yieldToIo();
  const deployment = scope === null ? unscoped : restrictToDomains(unscoped, scope);
  const simulation =
    scope === null
      ? editing
      : new SimulatedDeployment(deployment, retiredZones, restrictToDomains(editing.getState(), scope).rows);
  const edited = simulation.getState();
  const suspended = listSuspendedZones(edited).filter(({ zone }) => confirmedZones.includes(zone ?? ""));
  const editErrors = [
    ...findOtherIcNbErrors(unscoped, [...retiredZones, ...confirmedZones]),
    ...findMismatchErrors(deployment, edited).filter(
      ({ zone }) => !suspended.some((other) => other.zone === zone),
    ),
    ...findDeletedInUseErrors(edited, steps),
  ];
  // The simulated states omit the databases of retired zones. The rows in those databases must not be counted
  // as removed.
  const remaining =
    retiredZones.length === 0
      ? deployment
      : new DeploymentState(deployment.dumps, deployment.rows, new Set(retiredZones));
  const current = await summarizeState(remaining);
  const attachmentWarnings = findAttachmentWarnings(deployment, edited);
  const unchanged = await simulateUnchanged(deployment, retiredZones, current);
  // Count the entries that the edits themselves delete. The comparison with `unchanged` misses a stale entry,
  // because the simulated controllers also delete it without the change. Yet that entry may still carry traffic.
  const deleted = unchanged.differs ? diffForwarding(current, await summarizeState(edited)).removed : [];

  // Routes that are up to date stay so when ports move, unless they depend on the gateways.
  const keepsRoutes =
    request.gatewayDrain &&
    !unchanged.differs &&
    ![...deployment.loadedZones.values()].some(({ view }) => usesUsableOnly(view));
  const reconcilers = RECONCILERS.filter(
    (reconciler) => !(keepsRoutes && ROUTE_RECONCILERS.includes(reconciler)),
  );
  const { converged, writes } = await convergeAfterSteps(simulation, steps, reconcilers);
  const after = simulation.getState();
  const forwarding = await summarizeState(after);

  const { added, removed } = diffForwarding(unchanged.forwarding, forwarding);
  const deletedDirectly = [...deleted].filter(([key]) => !forwarding.has(key));
  const work = omitUnusedCopies(after, {
    diff: { added, removed: new Map([...removed, ...deletedDirectly]) },
    writes: subtractWrites(writes, unchanged.writes),
  });
  const { diff } = work;
  // Most checks cannot see a zone that is disconnected from the IC databases. Restoring the IC databases
  // reveals the zone's existing problems, which must not prevent the recovery.
  const isIcOnly = steps.every(({ edit }) => edit.zone === null);
  const recovering = isIcOnly
    ? [...listDisconnectedZones(unscoped), ...listRecreatedZones(deployment, edited)]
    : [];
  // If the change retires a readable zone, compare with the current state. `unchanged.state` omits the
  // databases of that zone, so it lacks the paths that the zone is about to lose.
  const before = retiredZones.some((name) => deployment.loadedZones.has(name)) ? deployment : unchanged.state;
  await yieldToIo();
  const isMove = movesOnlyPorts(request, diff);
  // If a zone is retired, treat all domains as affected. The zone's rows do not change, so a comparison of
  // rows would miss that its databases are now omitted.
  const isAffected = retiredZones.length > 0 ? () => true : selectAffectedDomains(before, after, isMove);
  // The analysis matches networks by the name of their zone, and a name does not affect traffic.
  const predictPaths = () => {
    const removal = before === deployment && !unchanged.hasWork ? describeRemoval(retiredZones, diff) : null;
    const change = removal ?? describeAdoption([before, after], retiredZones);
    return change
      ? predictZoneChange(before, after, change)
      : predictReachability(before, after, isAffected, isMove);
  };
  const paths = converged && !isZoneRenamed(before, after) ? predictPaths() : null;
  const diagnosis = await diagnoseChange({
    current: deployment,
    unchanged: unchanged.state,
    before,
    earlier: unchanged.differs ? [deployment, unchanged.state].filter((state) => state !== before) : [],
    after,
    forwarding,
    diff,
    paths,
    recovering,
    isGatewayDrain: request.gatewayDrain !== undefined,
    isIcOnly,
    listWrites: ({ name }, database) =>
      work.writes.flatMap(({ zone, row }) =>
        zone === name && row.database === SCHEMAS[database].name ? row : [],
      ),
    isControllerOptional: (zone) => request.isOptional?.({ zone, kind: "controller" }) === true,
  });
  const routed = paths?.routed ?? [];
  // Moving ports to other gateways changes no link and no filter. It can join domains only if packets that
  // used to be lost now arrive.
  const mayJoin = !isMove || routed.some(({ wasDelivered }) => !wasDelivered);
  // A rename can give two tenants one owner, which must not authorize a join in the same change.
  const unrenamed =
    renaming &&
    (await simulateUnchanged(scope ? restrictToDomains(original, scope) : original, [], current)).state;
  let domainJoins = mayJoin ? findDomainJoins(unrenamed ?? unchanged.state, after, routed, recovering) : [];
  // If a zone is drained, look for joins as if it were undrained. A drain withdraws the zone's routes, which
  // has two misleading effects. It can hide a join until the undrain, which needs no waiver. It can also look
  // like a filter that separates tenants, so that the undrain itself would count as a join.
  const drained = listDrainedZones(before);
  const mayHideJoin = !request.gatewayDrain && listDrainedZones(after).some((zone) => drained.includes(zone));
  const undrained =
    paths !== null &&
    retiredZones.length === 0 &&
    drained.length > 0 &&
    (mayHideJoin || domainJoins.length > 0)
      ? await compareWithoutDrains([unrenamed ?? before, after], isAffected)
      : null;
  if (undrained) domainJoins = findDomainJoins(...undrained.states, undrained.paths.routed, recovering);
  const routerLosses = converged
    ? findRouterTrafficErrors([unchanged.state, after], diagnosis.refusedFaults)
    : [];
  const affected = listAffectedZones(deployment, steps, diff);
  const unknown = affected.filter((zone) => !isLoaded(zone) && !retiredZones.includes(zone.name));
  const busy = listBusyComponents(deployment, steps, work, request.awaitedControllers);
  return {
    steps,
    domainJoins,
    connections: paths === null ? [] : listConnections(paths),
    impact: summarizeImpact(diff, forwarding),
    paths: paths === null ? [] : summarizePathEffects(paths),
    hasLocalPaths: paths !== null && analyzeReachability(before).groups.some(isLocalPath),
    predictedFailure: predictFailure(unscoped, after, paths, diagnosis.errorCodes),
    unknownZones: unknown.map(({ name }) => name),
    errors: [
      ...errors,
      ...editErrors,
      ...(converged ? [] : [createNotConvergingProblem()]),
      ...diagnosis.errors,
      ...(request.gatewayDrain ? [] : routerLosses),
      ...(request.refusesClosedPaths && paths
        ? findClosedPathErrors({ states: [before, after], paths }, undrained, steps, diagnosis.refusedFaults)
        : []),
      ...findRecordedFaultErrors(unscoped, paths?.changes ?? [], muted),
      ...unknown.filter((zone) => request.requiresPeers || !isPeer(zone)).map(createUnreadableZoneError),
    ],
    warnings: [
      ...warnings,
      ...suspended,
      ...attachmentWarnings,
      ...findDownTunnelWarnings(deployment, after),
      ...diagnosis.warnings,
      // A drain must stay possible during an outage, and an undrain only restores the configured gateways.
      ...(request.gatewayDrain
        ? routerLosses.map(({ waiver: _, subjects: _subjects, ...problem }) => problem)
        : []),
    ],
    components: classifyComponents(deployment, busy, request, {
      affected: affected.map(({ name }) => name),
      diff,
    }),
    outcome: {
      steps,
      before: current,
      after: forwarding,
      ...work,
      ...(paths && { traced: after }),
      gatewayPorts: [...diff.removed.values()].flatMap(({ kind, name }) => (kind === "gateway" ? name : [])),
      listKnownProblems: diagnosis.listKnown,
      configuredRows: new Set(),
      retiredZones,
    },
  };
}

/** Applies edits, and returns the steps of those that change a row. */
async function simulateSteps(
  simulation: SimulatedDeployment,
  edits: ChangeRequest["edits"],
): Promise<PlanStep[]> {
  const steps: PlanStep[] = [];
  for (const edit of edits) {
    const simulated = await simulation.apply(edit);
    const rows = describeEdit(edit.database, simulated);
    if (rows.length > 0) steps.push({ edit, rows, simulated });
  }
  return steps;
}

/**
 * Runs the controllers after the steps of a plan. A step can edit a row that only a controller creates. Its
 * prerequisite then inserts a placeholder, which the controller replaces, so the step is applied again to the new row.
 */
export async function convergeAfterSteps(
  simulation: SimulatedDeployment,
  steps: readonly PlanStep[],
  reconcilers: readonly Reconciler[],
) {
  const result = await simulation.converge(reconcilers);
  const repeated = steps.filter(({ edit }) => edit.prerequisiteError !== undefined);
  if (!result.converged || repeated.length === 0) return result;
  for (const { edit } of repeated) await simulation.apply(edit);
  return simulation.converge(reconcilers);
}

/** Compares the paths of two states as they would be after the undrain of all zones. */
async function compareWithoutDrains(
  states: readonly [DeploymentState, DeploymentState],
  isAffected: DomainFilter,
): Promise<ComparedPaths> {
  const [before, after] = [await simulateUndrain(states[0]), await simulateUndrain(states[1])];
  // Pass the original states to `isAffected`. It compares rows, and would take the rows that the two
  // simulations have inserted for differences.
  const paths = predictReachability(before, after, (domain) =>
    isAffected({ ...domain, deployment: states[domain.index] ?? domain.deployment }),
  );
  return { states: [before, after], paths };
}

/** Selects the routing domains whose paths a change can affect. */
function selectAffectedDomains(
  before: DeploymentState,
  after: DeploymentState,
  isMove: boolean,
): DomainFilter {
  return isMove ? (domain) => dependsOnMovedPort(domain, after) : selectChangedDomains(before, after);
}

/** Checks whether a change has no other effect on forwarding than binding ports to other gateways. */
function movesOnlyPorts({ gatewayDrain }: ChangeRequest, { added, removed }: ForwardingDiff): boolean {
  return (
    gatewayDrain !== undefined &&
    [...added.values(), ...removed.values()].every(({ kind }) => kind === "gateway")
  );
}

/** Returns the zones that have no port in IC-SB, or whose rows do not match the IC databases. */
function listDisconnectedZones(deployment: DeploymentState): string[] {
  const inconsistent = findInconsistentZones(deployment);
  return [...deployment.zones.values()].flatMap(({ name, row }) =>
    row === undefined || !deployment.ic.icSbIndexes.portByZone.has(row._uuid) || inconsistent.has(name)
      ? name
      : [],
  );
}

/** Returns the zones that a change adds to IC-SB. Unless such a zone is configured, `before` does not list it. */
function listRecreatedZones(before: DeploymentState, after: DeploymentState): string[] {
  return [...after.ic.icSb.Availability_Zone].flatMap(({ _uuid, name }) =>
    before.ic.icSb.Availability_Zone.get(_uuid) === undefined ? name : [],
  );
}

/**
 * Predicts the state that the controllers would reach without the change.
 *
 * @param current the forwarding entries of `deployment`, which are reused if the controllers have no work
 */
async function simulateUnchanged(
  deployment: DeploymentState,
  retiredZones: readonly string[],
  current: ForwardingState,
) {
  const simulation = new SimulatedDeployment(deployment, retiredZones);
  const { changed, writes } = await simulation.converge();
  const state = simulation.getState();
  const differs = changed || retiredZones.length > 0;
  return {
    state,
    writes,
    hasWork: changed,
    differs,
    forwarding: differs ? await summarizeState(state) : current,
  };
}

async function summarizeState(deployment: DeploymentState): Promise<ForwardingState> {
  await yieldToIo();
  return summarizeForwarding(deployment);
}
