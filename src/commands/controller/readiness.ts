/** Decides when `--detach` returns, and when the daemon reports to systemd that it is ready. */

import { parseRemotes } from "ovsdb-client-ts/internal";
import { DATABASE_NAMES, findSwitchForTransitSwitch } from "#core/model/index";
import type { Controller } from "#core/sync/controller/index";
import type { Clock } from "#core/util/clock";
import { REAL_CLOCK } from "#core/util/clock";

/** The longest time for which a slow server or a large zone delays the caller. */
const READINESS_TIMEOUT_MS = 2000;

/**
 * Waits until the zone's NB has its transit switches, because scripts add their ports as soon as the daemon has
 * started. The wait also ends if the controller cannot write the switches, and at the timeout. Never rejects.
 *
 * Call this function before `controller.start()`.
 */
export function waitForTransitSwitches(
  controller: Controller,
  log: (text: string) => void,
  clock: Clock = REAL_CLOCK,
): Promise<void> {
  const abort = new AbortController();
  const listPending = () => controller.listUnavailableDatabases();
  const cancelTimer = clock.startTimer(
    { name: "readiness", timeout: READINESS_TIMEOUT_MS, listPending },
    () => {
      log(
        `transit switches not synchronized after ${READINESS_TIMEOUT_MS / 1000} s; continuing in the background`,
      );
      abort.abort();
    },
  );
  onConnectionFailure(controller, () => abort.abort());
  return controller.waitUntil(() => isReady(controller), abort.signal).then(cancelTimer, cancelTimer);
}

function isReady(controller: Controller): boolean {
  const { state, view } = controller;
  if (state === "connecting") return false;
  // A controller that has the lock remains a standby until its relays have caught up.
  if (state !== "active") return !controller.status.locked;
  if (controller.blockedReason !== null || controller.settled || controller.stuck) return true;
  return [...view.icNb.Transit_Switch].every(
    ({ name }) => findSwitchForTransitSwitch(view, name) !== undefined,
  );
}

/** Calls `listener` when every remote of a database has failed. One failure is normal if a remote is a follower. */
function onConnectionFailure({ connections, remotes }: Controller, listener: () => void): void {
  for (const name of DATABASE_NAMES) {
    const { session } = connections[name].client;
    const failed = new Set<string | null>();
    const unsubscribe = session.onStateChange((state) => {
      if (state === "up") unsubscribe();
      if (state !== "backoff" || session.lastError === null) return;
      if (failed.add(session.remote).size >= parseRemotes(remotes[name]).length) listener();
    });
  }
}
