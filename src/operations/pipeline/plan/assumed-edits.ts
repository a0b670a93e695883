/** Lets an operation plan a part of its change on the rows that the earlier part will leave. */
import type { DatabaseName } from "#core/model/index";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { restrictToDomains } from "#deployment/scope/select-domains";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { ChangeSession, OpenDatabase } from "../session/session.ts";
import { SimulatedDeployment } from "../simulate/simulated-deployment.ts";

type PlanningMember =
  "live" | "deployment" | "refresh" | "icNb" | "openZone" | "requireZone" | "suggestGateways";

/**
 * The part of a session from which edits are planned. `Extract` is needed because the published declarations omit the
 * internal members.
 */
export type PlanningSession = Pick<ChangeSession, Extract<keyof ChangeSession, PlanningMember>>;

/**
 * Returns a view of a session in which `edits` are applied to the deployment state and to each draft. `live`, and the
 * `replica` and `table` of an open database, still have the current rows. The session itself does not change.
 *
 * @throws PreconditionError if an edit cannot be applied
 */
export async function assumeEdits(
  session: PlanningSession,
  edits: readonly DatabaseEdit[],
): Promise<PlanningSession> {
  if (edits.length === 0) return session;
  const applyEdits = async (current: DeploymentState) => {
    const simulation = new SimulatedDeployment(current);
    for (const edit of edits) await simulation.apply(edit);
    return simulation.getState();
  };
  const open = <D extends DatabaseName>(database: D, zone: string | null, current: OpenDatabase<D>) => {
    const own = edits.filter((edit) => edit.database === database && edit.zone === zone);
    // The cast is safe because the edits are selected by their database.
    return withEditedDrafts<D>(current, own as unknown as DatabaseEdit<D>[]);
  };
  let state = await applyEdits(session.deployment());
  return {
    live: session.live,
    deployment: (scope = null) => (scope === null ? state : restrictToDomains(state, scope)),
    async refresh(added) {
      state = await applyEdits(await session.refresh(added));
      return state;
    },
    get icNb() {
      return open("icNb", null, session.icNb);
    },
    openZone: <D extends "nb" | "sb">(database: D, zone: string) =>
      open<D>(database, zone, session.openZone(database, zone)),
    requireZone: (...args) => session.requireZone(...args),
    suggestGateways: (...args) => session.suggestGateways(...args),
  };
}

function withEditedDrafts<D extends DatabaseName>(
  current: OpenDatabase<D>,
  edits: readonly DatabaseEdit<D>[],
): OpenDatabase<D> {
  return {
    get replica() {
      return current.replica;
    },
    remote: current.remote,
    serverSchema: current.serverSchema,
    table: (name) => current.table(name),
    draft() {
      const txn = current.draft();
      for (const edit of edits) edit.fill(txn);
      return txn;
    },
  };
}
