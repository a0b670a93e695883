// The driver that runs RBAC changes through the change pipeline. Their steps change the schema, so they cannot be
// simulated as edits.

import { createHash } from "node:crypto";
import type { Problem } from "#core/util/problem";
import { ProblemError } from "#core/util/problem";
import type {
  ChangeDriver,
  ChangeOptions,
  ChangeResult,
  PreparedPlan,
  Verification,
} from "../pipeline/index.ts";
import { acquireWriterLock, executeChange } from "../pipeline/index.ts";
import type { RbacConnection, RbacState } from "./database.ts";
import { readRbacStates } from "./database.ts";
import { parseListener } from "./probe-listener.ts";

/** One change. A plan can be interrupted after any step, and the steps that remain are planned again. */
export interface RbacStep {
  /** The name of the database in its schema, and its label in messages. */
  readonly database: { readonly name: string; readonly label: "IC-NB" | "IC-SB" };
  readonly action: "write-schema" | "convert" | "role" | "owners" | "option" | "listener";
  readonly description: string;
  /** @internal */
  apply(): Promise<void>;
}

/** The plan of `enableRbac` or `disableRbac`. */
export interface RbacPlan extends PreparedPlan<RbacStep> {
  /** The instructions for the operator after the change, as lines of text. */
  readonly nextSteps: readonly string[];
}

/** The steps in order, and the reasons to refuse them unless the change is forced. */
export type RbacSteps = Pick<RbacPlan, "steps" | "errors">;

/** The parts in which enabling and disabling RBAC differ. */
interface RbacChange extends Pick<RbacPlan, "nextSteps"> {
  plan(states: readonly RbacState[]): Promise<RbacSteps>;
  /** Returns the findings that the contents of the databases do not show. */
  verify?(states: readonly RbacState[]): Promise<Problem[]>;
}

/**
 * Runs a change on both IC databases.
 *
 * @throws ChangeError if the plan is refused or a step fails
 * @throws ProblemError if no plan can be made
 */
export async function applyRbacChange(
  connection: RbacConnection,
  change: RbacChange,
  options: ChangeOptions<RbacPlan>,
): Promise<ChangeResult<RbacPlan>> {
  const verify = async (): Promise<Verification> => {
    const findings = await findUnfinishedWork(change, await readRbacStates(connection));
    return { result: findings.length === 0 ? "verified" : "failed", impact: [], findings };
  };
  const driver: ChangeDriver<RbacPlan> = {
    canReplan: false,
    closedSignal: connection.pool?.closedSignal,
    async acquireLock(lockOptions) {
      // Report an unreachable or restricted server at once, instead of waiting for its lock.
      await readAsAdministrator(connection);
      const { timeout = connection.timeout } = options;
      return acquireWriterLock(connection.endpoints.icNb, { ...lockOptions, timeout, pool: connection.pool });
    },
    async prepare() {
      const planned = await change.plan(await readAsAdministrator(connection));
      return { ...planned, digest: computeDigest(planned), nextSteps: change.nextSteps };
    },
    async commit(step, confirmLock) {
      await confirmLock();
      try {
        await step.apply();
      } catch (error) {
        if (!(error instanceof ProblemError)) throw error;
        // A step can consist of several transactions.
        throw new ProblemError(error.message, { code: "outcome-unknown", cause: error, hints: error.hints });
      }
    },
    verify,
  };
  const result = await executeChange(driver, options);
  // If a dry run has no steps, verify it anyway, so that it reports a listener that does not work. This is
  // safe because verification writes nothing.
  const isUnverified = result.status === "unchanged" && result.verification === null;
  return isUnverified ? { ...result, verification: await verify() } : result;
}

/**
 * Omits the steps that set the owners of rows. OVN's controller can add a row without an owner at any time,
 * so these steps must neither change the digest nor count as unfinished during verification.
 */
const omitOwnerSteps = (steps: readonly RbacStep[]) => steps.filter(({ action }) => action !== "owners");

function computeDigest({ steps, errors }: RbacSteps): string {
  const described = omitOwnerSteps(steps).map(({ database, description }) => [database.label, description]);
  return createHash("sha256")
    .update(JSON.stringify([described, errors]))
    .digest("hex");
}

async function findUnfinishedWork(change: RbacChange, states: readonly RbacState[]): Promise<Problem[]> {
  const remaining = omitOwnerSteps((await change.plan(states)).steps).map(({ database, description }) => ({
    zone: null,
    text: `${database.label}: this step is still needed: ${description}`,
    hints: ["run the command again"],
  }));
  return remaining.length > 0 ? remaining : ((await change.verify?.(states)) ?? []);
}

async function readAsAdministrator(connection: RbacConnection): Promise<readonly RbacState[]> {
  const states = await readRbacStates(connection);
  for (const state of states) await requireAdministrator(state);
  return states;
}

/** Rejects a connection through a listener that is restricted, or that the change would restrict or remove. */
async function requireAdministrator({ database, remote, listeners }: RbacState): Promise<void> {
  const usesManagedListener = listeners.some(
    ({ isManaged, target }) =>
      isManaged && remote.startsWith("ssl:") && remote.endsWith(`:${parseListener(target)?.port}`),
  );
  if (!usesManagedListener && !(await database.isRestricted())) return;
  throw new ProblemError(
    `cannot configure RBAC in ${database.label}: ${remote} is a restricted listener for zones`,
    {
      code: "invalid-config",
      hints: [
        {
          parts: [
            "pass an unrestricted remote, such as the server's Unix socket, with ",
            { option: database.kind },
          ],
        },
      ],
    },
  );
}
