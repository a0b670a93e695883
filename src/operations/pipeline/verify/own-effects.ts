/**
 * Separates the effects of a change from those of other changes and of unrelated faults. Verification does not hold
 * the writer lock, and platforms never take it, so the databases can change in any way meanwhile.
 */

import type { DoctorFinding } from "#analysis/doctor/index";
import { findInconsistentZones } from "#analysis/doctor/index";
import { joinKey } from "#core/model/index";
import { ConflictError, PreconditionError } from "#core/model/tables/database-edit";
import type { ForwardingEntry } from "#core/sync/impact/forwarding-state";
import type { RowDescription } from "#core/sync/plan/index";
import { findConnectedRouterPort, listZoneTransitPorts } from "#deployment/ports/resolved-ports";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { PredictedOutcome } from "../plan/change.ts";
import { summarizeForwarding } from "../simulate/deployment-forwarding.ts";
import { describeEdit } from "../simulate/describe-edit.ts";
import { SimulatedDeployment } from "../simulate/simulated-deployment.ts";

/** Every attachment updates these rows, so a problem that names them can belong to any tenant. */
const SHARED_TABLES = new Set(["Transit_Switch", "Logical_Switch"]);

/** The rows, transit ports and transit switches that a change touches. */
export class ChangeFootprint {
  readonly #rows = new Set<string>();
  readonly #ports = new Set<string>();
  readonly #transits = new Set<string>();

  constructor(deployment: DeploymentState, { steps, diff }: PredictedOutcome) {
    for (const { edit, rows } of steps)
      for (const { table, name, action } of rows)
        if (action !== "update" || !SHARED_TABLES.has(table))
          this.#rows.add(joinKey(edit.zone ?? "", table, name));
    for (const { kind, zone, name, transitSwitch } of [...diff.added.values(), ...diff.removed.values()]) {
      if (kind === "port" || kind === "gateway") this.#ports.add(name);
      if (transitSwitch !== undefined) this.#transits.add(transitSwitch);
      // A change of priorities does not write the router port, but the findings about gateways name that row.
      const view = kind === "gateway" ? deployment.loadedZones.get(zone)?.view : undefined;
      const routerPort = view && findConnectedRouterPort(view, name);
      if (routerPort !== undefined) this.#rows.add(joinKey(zone, "Logical_Router_Port", routerPort.name));
    }
    // Also add the transit switches and routers to which the written rows apply. The predicted effects alone
    // would miss a loss of routes where the simulation has expected no effect.
    for (const { edit, rows } of steps)
      for (const transit of listConfiguredTransits(deployment, edit.zone, rows)) this.#transits.add(transit);
  }

  /** Checks whether a problem is about a row that the change has written, or a port that it has changed. */
  includesProblem({ zone, rows }: Pick<DoctorFinding, "zone" | "rows">): boolean {
    return rows.some(
      ({ database, table, name }) =>
        this.#ports.has(name) ||
        this.#rows.has(joinKey(database === "nb" || database === "sb" ? (zone ?? "") : "", table, name)),
    );
  }

  /** Checks whether an entry is the gateway of a changed port. The gateway can differ from the predicted one. */
  includesGateway({ kind, name }: ForwardingEntry): boolean {
    return kind === "gateway" && this.#ports.has(name);
  }

  /** Checks whether a route or NAT rule is on a transit switch or a router that the change affects. */
  includesRule({ zone, router, transitSwitch = "" }: ForwardingEntry): boolean {
    if (router === undefined) return false;
    return this.#transits.has(transitSwitch) || this.#rows.has(joinKey(zone, "Logical_Router", router));
  }
}

/** Lists the transit switches and transit routers to which the written rows of a zone's database apply. */
function listConfiguredTransits(
  deployment: DeploymentState,
  zoneName: string | null,
  rows: readonly RowDescription[],
): string[] {
  const zone = deployment.zones.get(zoneName);
  if (zone === undefined) return [];
  const uuids = new Set(rows.map(({ uuid }) => uuid));
  const isZoneWide = rows.some(({ table }) => table === "NB_Global");
  const isWritten = (row: { readonly _uuid: string } | undefined) =>
    row !== undefined && uuids.has(row._uuid);
  return listZoneTransitPorts(deployment, zone).flatMap(({ transit, router, routerPort, switchPort }) =>
    isZoneWide || [router, routerPort, switchPort].some(isWritten) ? transit : [],
  );
}

/**
 * Simulates the controllers again from the live state, and removes the expectations that no longer hold because
 * other changes have been committed since planning.
 *
 * @param live a snapshot of the databases
 * @returns `overwritten` if the change's own rows have been changed again. If the live state cannot be simulated,
 * the prediction is returned unchanged.
 */
export async function revisePrediction(
  live: DeploymentState,
  prediction: PredictedOutcome,
): Promise<PredictedOutcome | "overwritten"> {
  const { steps, after, diff, retiredZones } = prediction;
  const simulation = new SimulatedDeployment(live, retiredZones);
  // The controller of an inconsistent zone is not simulated, so its pending work would appear to be obsolete.
  const inconsistent = findInconsistentZones(simulation.getState());
  const zones = new Set([...diff.added.values(), ...diff.removed.values()].map(({ zone }) => zone));
  if ([...inconsistent.keys()].some((zone) => zones.has(zone))) return prediction;
  if (!(await simulation.converge()).converged) return prediction;

  const state = simulation.getState();
  const expected = summarizeForwarding(state);
  const ports = new Set([...expected.values()].flatMap(({ kind, name }) => (kind === "port" ? name : [])));
  const isUnreadable = (zone: string) => state.isUnloaded(zone) && !retiredZones.includes(zone);
  // Keep expecting a gateway entry as long as its port exists. This second simulation does not predict again
  // which gateway claims a port.
  const isExpected = ([key, { kind, name, zone }]: [string, ForwardingEntry]) =>
    kind === "gateway" ? ports.has(name) : expected.has(key) || isUnreadable(zone);
  const added = new Map([...diff.added].filter(isExpected));
  const removed = new Map(
    [...diff.removed].filter(
      ([key, { kind, zone }]) => kind === "gateway" || !expected.has(key) || isUnreadable(zone),
    ),
  );
  if (added.size < diff.added.size || removed.size < diff.removed.size) {
    const isOverwritten = await findOverwrite(new SimulatedDeployment(live), steps);
    if (isOverwritten !== false) return isOverwritten ? "overwritten" : prediction;
  }
  return {
    ...prediction,
    after: new Map([...after].filter(([key]) => expected.has(key))),
    diff: { added, removed },
  };
}

/** Checks whether a committed step would change rows again. Returns null if a step can no longer be applied. */
async function findOverwrite(
  simulation: SimulatedDeployment,
  steps: PredictedOutcome["steps"],
): Promise<boolean | null> {
  for (const { edit } of steps) {
    try {
      if (describeEdit(edit.database, await simulation.apply(edit)).length > 0) return true;
    } catch (error) {
      if (!(error instanceof PreconditionError)) throw error;
      // An edit can conflict with the results of its own change, such as the new port that uses a reserved address.
      if (!(error instanceof ConflictError)) return null;
    }
  }
  return false;
}
