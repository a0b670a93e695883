import type { Integer, OvsSchema, Replica } from "ovsdb-client-ts";

/** Resolves when sb_ic_cfg reaches `value` (`--wait=sb`). */
export async function waitForSouthbound(
  replica: Replica<OvsSchema>,
  globalTable: string,
  value: Integer,
  change: () => Promise<void>,
): Promise<void> {
  while (!hasCaughtUp(replica, globalTable, value)) await change();
}

function hasCaughtUp(replica: Replica<OvsSchema>, globalTable: string, value: Integer): boolean {
  for (const row of replica.transaction().rows(globalTable)) {
    const reached = row.sb_ic_cfg;
    if ((typeof reached === "number" || typeof reached === "bigint") && reached >= value) return true;
  }
  return false;
}

/** Resolves when the replica's contents change, or when it resynchronizes after a reconnect. */
export function waitForReplicaChange(
  replica: Replica<OvsSchema>,
  signal: AbortSignal | undefined,
): Promise<void> {
  return new Promise((resolve, reject) => {
    let wasComplete = replica.complete;
    const stop = () => {
      unsubscribe();
      unsubscribeState();
      signal?.removeEventListener("abort", onAbort);
    };
    const done = () => {
      stop();
      replica.synced({ signal }).then(() => resolve(), reject);
    };
    const onAbort = () => {
      stop();
      reject(signal?.reason);
    };
    const unsubscribe = replica.subscribe(done);
    const unsubscribeState = replica.onStateChange(() => {
      if (wasComplete && !replica.complete) wasComplete = false;
      else done();
    });
    if (signal?.aborted === true) onAbort();
    else signal?.addEventListener("abort", onAbort);
  });
}
