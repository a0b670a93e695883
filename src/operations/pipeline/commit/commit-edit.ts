import type { OvsSchema, Replica } from "ovsdb-client-ts";
import { TimeoutError } from "ovsdb-client-ts";
import { getTransactionComment } from "#core/connection/transaction-comment";
import { PERMISSION_ERROR } from "#core/model/rbac/index";
import { PreconditionError } from "#core/model/tables/database-edit";
import { suggestCommand } from "#core/util/suggested-commands";
import type { EditWrites } from "../simulate/simulate-edit.ts";

/** The maximum number of attempts to commit an edit that keeps conflicting with concurrent writes. */
const MAX_ATTEMPTS = 100;
/** How long to wait for the conflicting update before retrying. */
const UPDATE_WAIT_MS = 500;
function formatPermissionHint(): string {
  return `a zone's credentials cannot make this change; connect to the unrestricted listeners, which \`${suggestCommand("rbac", "status")}\` lists`;
}

/**
 * Commits an edit, retrying if the rows that it depends on change concurrently.
 *
 * @param timeout request timeout, in milliseconds
 * @param isStillNeeded called before each attempt; returning false or throwing stops the edit
 * @throws PreconditionError if the edit cannot be applied.
 * @throws OvsdbError if the server is unavailable for longer than `timeout`.
 */
export async function commitEdit<S extends OvsSchema>(
  { prerequisite, fill }: EditWrites<S>,
  replica: Replica<S>,
  timeout: number,
  isStillNeeded: () => Promise<boolean> = async () => true,
): Promise<void> {
  let batches = 0;
  const unsubscribe = replica.subscribe(() => {
    batches++;
  });
  try {
    let lastError: string | null = null;
    for (let tries = 0; tries < MAX_ATTEMPTS; tries++) {
      await replica.synced({ timeout });
      if (!(await isStillNeeded())) return;
      const seen = batches;
      const transaction = replica.transaction();
      prerequisite?.(transaction);
      fill(transaction);
      transaction.verifySkippedWrites();
      transaction.comment(getTransactionComment());
      const result = await transaction.commit({ timeout });
      if (result.status === "committed" || result.status === "unchanged") return;
      if (result.status === "unknown" && (await result.resolve({ timeout })) === "applied") return;
      if (result.status === "error") {
        const { message, error, details } = result.error;
        if (error === PERMISSION_ERROR)
          throw new PreconditionError(`permission denied: ${details ?? message}`, {
            code: "permission-denied",
            hints: [formatPermissionHint()],
          });
        if (message === lastError)
          throw new PreconditionError(`the server rejected the transaction: ${message}`, { code: "failed" });
        lastError = message;
      }
      // Wait until the replica receives the conflicting update. The wait times out if that update affected
      // only unmonitored rows.
      await replica.when(() => batches > seen, { timeout: UPDATE_WAIT_MS }).catch(ignoreTimeout);
    }
  } finally {
    unsubscribe();
  }
  throw new PreconditionError("too many conflicts with concurrent writes; try again later", {
    code: "conflict",
  });
}

function ignoreTimeout(error: unknown): void {
  if (!(error instanceof TimeoutError)) throw error;
}
