import type { Integer, OvsSchema, Replica } from "ovsdb-client-ts";

/** Resolves when sb_ic_cfg reaches `value` (`--wait=sb`). */
export async function waitForSouthbound(
  replica: Replica<OvsSchema>,
  globalTable: string,
  value: Integer,
): Promise<void> {
  while (!hasCaughtUp(replica, globalTable, value)) await waitForReplicaChange(replica);
}

function hasCaughtUp(replica: Replica<OvsSchema>, globalTable: string, value: Integer): boolean {
  for (const row of replica.transaction().rows(globalTable)) {
    const reached = row.sb_ic_cfg;
    if ((typeof reached === "number" || typeof reached === "bigint") && reached >= value) return true;
  }
  return false;
}

/** Resolves when the replica's contents change, or when it resynchronizes after a reconnect. */
export function waitForReplicaChange(replica: Replica<OvsSchema>): Promise<void> {
  return new Promise((resolve, reject) => {
    let wasComplete = replica.complete;
    const done = () => {
      unsubscribe();
      unsubscribeState();
      replica.synced().then(() => resolve(), reject);
    };
    const unsubscribe = replica.subscribe(done);
    const unsubscribeState = replica.onStateChange(() => {
      if (wasComplete && !replica.complete) wasComplete = false;
      else done();
    });
  });
}
