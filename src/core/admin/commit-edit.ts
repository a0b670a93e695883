/** Making an edit, against others who write at the same time. */
import type { Replica } from "ovsdb-client-ts";
import { TimeoutError } from "ovsdb-client-ts";
import type { DatabaseName, Schemas } from "../model/index.ts";
import type { DatabaseEdit } from "./edit.ts";
import { PreconditionError } from "./edit.ts";

/** How often somebody else may have been quicker. */
const MAX_ATTEMPTS = 100;
/** Milliseconds that a server may take to tell of their rows. */
const UPDATE_WAIT_MS = 500;

/**
 * Makes an edit: again, if what it rests on has changed meanwhile.
 *
 * @param timeout milliseconds that the server has for an answer
 * @param isStillNeeded is asked before each try: somebody else may have done it. What it throws ends it.
 * @throws Refusal; OvsdbError if the server goes away for longer
 */
export async function commitEdit<D extends DatabaseName>(
  { prerequisite, fill }: DatabaseEdit<D>,
  replica: Replica<Schemas[D]>,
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
      const result = await transaction.commit({ timeout });
      if (result.status === "committed" || result.status === "unchanged") return;
      if (result.status === "unknown" && (await result.resolve({ timeout })) === "applied") return;
      if (result.status === "error") {
        const { message } = result.error;
        if (message === lastError) throw new PreconditionError(`the server refuses it: ${message}`);
        lastError = message;
      }
      // What others have written may not have arrived yet; or it was nothing that is followed.
      await replica.when(() => batches > seen, { timeout: UPDATE_WAIT_MS }).catch(ignoreTimeout);
    }
  } finally {
    unsubscribe();
  }
  throw new PreconditionError("others write the same rows all the time: try again later");
}

function ignoreTimeout(error: unknown): void {
  if (!(error instanceof TimeoutError)) throw error;
}
