// Disables RBAC. The restricted listeners are removed first, because the conversion would drop their role
// and leave them unrestricted. The option is removed next, so that the conversion is not reported as a loss.

import type { JsonObject } from "ovsdb-client-ts";
import { reduceSchema } from "#core/model/rbac/index";
import { RBAC_ENABLED_OPTION } from "#core/schema/keys/index";
import { requireArguments } from "#core/util/arguments";
import { REAL_CLOCK } from "#core/util/clock";
import { interruptibleSleep } from "#core/util/interruptible-sleep";
import type { Problem } from "#core/util/problem";
import type { ChangeOptions, ChangeResult, ChangeSession } from "../pipeline/index.ts";
import { CHANGE_OPTIONS } from "../pipeline/index.ts";
import type { RbacPlan, RbacStep } from "./change.ts";
import { applyRbacChange } from "./change.ts";
import type { IcDatabase, Listener, RbacConnection, RbacState } from "./database.ts";
import { RBAC_CONNECTION } from "./database.ts";
import { isStock } from "./drift.ts";
import { readZoneAccess } from "./zones.ts";

/** Two of the intervals at which ovsdb-server updates `Connection.is_connected`. */
const MAX_CLIENT_WAIT_MS = 10_000;
const POLL_INTERVAL_MS = 250;

/**
 * Removes the restricted listeners and restores the stock schemas, like `ovn-icctl rbac disable`. The plan
 * has errors if zones still use the listeners.
 *
 * @throws ChangeError if the plan is refused or cannot be committed
 * @throws ProblemError if an IC database cannot be read, or is reached through a restricted listener
 * @example await disableRbac(session);
 */
export function disableRbac(
  session: ChangeSession,
  options?: ChangeOptions<RbacPlan>,
): Promise<ChangeResult<RbacPlan>>;
/** @internal RBAC uses no replicas, so the command opens no session. */
export function disableRbac(
  connection: RbacConnection,
  options?: ChangeOptions<RbacPlan>,
): Promise<ChangeResult<RbacPlan>>;
export async function disableRbac(
  connection: RbacConnection,
  options: ChangeOptions<RbacPlan> = {},
): Promise<ChangeResult<RbacPlan>> {
  requireArguments(arguments, { session: RBAC_CONNECTION, options: CHANGE_OPTIONS });
  const { force = false, timeout = connection.timeout } = options;
  const waitMs = force ? 0 : Math.min(timeout, MAX_CLIENT_WAIT_MS);
  const plan = async (states: readonly RbacState[]) => ({
    steps: [planListenerRemoval, planOptionRemoval, planConversion].flatMap((planStep) =>
      states.flatMap(planStep),
    ),
    errors: await waitForClientsToLeave(states, connection, waitMs),
  });
  const nextSteps = [
    "Remove --db-ic-nb-schema and --db-ic-sb-schema from the ovn-ctl options of every server.",
  ];
  return applyRbacChange(connection, { plan, nextSteps }, options);
}

/** Builds the transaction that removes listeners. The server deletes the rows that are no longer referenced. */
export function buildListenerRemoval(
  { globalTable }: IcDatabase,
  listeners: readonly Listener[],
): JsonObject[] {
  const uuids = ["set", listeners.map(({ uuid }) => ["uuid", uuid])];
  return [{ op: "mutate", table: globalTable, where: [], mutations: [["connections", "delete", uuids]] }];
}

const listZoneListeners = ({ listeners }: RbacState) =>
  listeners.filter(({ role, isManaged }) => role !== "" || isManaged);

function planListenerRemoval(state: RbacState): RbacStep[] {
  const { database } = state;
  return listZoneListeners(state).map((listener) => ({
    database,
    action: "listener",
    description: `remove listener ${listener.target}`,
    apply: () => database.commit(buildListenerRemoval(database, [listener])),
  }));
}

function planOptionRemoval({ database, hasOption }: RbacState): RbacStep[] {
  if (!hasOption) return [];
  const table = database.globalTable;
  const mutations = [["options", "delete", RBAC_ENABLED_OPTION.name]];
  const apply = () => database.commit([{ op: "mutate", table, where: [], mutations }]);
  return [
    { database, action: "option", description: `remove ${table} options:${RBAC_ENABLED_OPTION.name}`, apply },
  ];
}

function planConversion({ database, schema }: RbacState): RbacStep[] {
  if (isStock(schema)) return [];
  const description = `restore the stock schema ${schema.version}; all clients reload the database`;
  return [{ database, action: "convert", description, apply: () => database.convert(reduceSchema(schema)) }];
}

/** Returns the clients that remain after the servers and the controllers have had time to update their reports. */
async function waitForClientsToLeave(
  initial: readonly RbacState[],
  connection: RbacConnection,
  waitMs: number,
): Promise<Problem[]> {
  let problems: Problem[] = [];
  const wait = { name: "RBAC clients", timeout: waitMs, listPending: () => problems.map(({ text }) => text) };
  const readTime = (connection.pool?.clock ?? REAL_CLOCK).startWait(wait);
  const deadline = readTime() + waitMs;
  for (let states = initial; ; ) {
    problems = await findConnectedZones(states, connection);
    if (problems.length === 0 || readTime() >= deadline) return problems;
    await interruptibleSleep(POLL_INTERVAL_MS, connection.pool?.closedSignal);
    states = await Promise.all(states.map(({ database }) => database.read()));
  }
}

/** Finds the clients that would lose their connection when the listeners are removed. */
async function findConnectedZones(
  states: readonly RbacState[],
  connection: RbacConnection,
): Promise<Problem[]> {
  const affected = states.filter((state) => listZoneListeners(state).length > 0);
  if (affected.length === 0) return [];
  const hint = "connect the controllers to an unrestricted listener first";
  const connected = affected.flatMap((state) =>
    listZoneListeners(state)
      .filter(({ isConnected }) => isConnected)
      .map(({ target }) => ({
        zone: null,
        text: `${state.database.label}: ${target} has clients, which would be disconnected`,
        hints: [hint],
      })),
  );
  const isClustered = affected.some((state) => state.isClustered);
  const zones = await readZoneAccess(
    states.flatMap((state) => state.zones),
    connection,
  );
  return [
    ...connected,
    ...zones.flatMap(({ name: zone, connection: access, reason }): Problem[] => {
      if (access === "restricted")
        return [
          {
            zone,
            text: "the controller uses a restricted listener and would be disconnected",
            hints: [hint],
          },
        ];
      if (access === "unrestricted" || !isClustered) return [];
      const text = `the controller may use a restricted listener (${reason}), and clustered servers do not report their clients`;
      return [{ zone, text, hints: ["check the remotes of the zone's controller"] }];
    }),
  ];
}
