/** Limits how many commands of this process start at the same time. */

import { waitFor } from "../support/wait.ts";

/**
 * By default, sshd drops connections while 10 others are unauthenticated (`MaxStartups` in sshd_config(5)). The limit
 * covers all commands, because their arguments do not show whether they share a server or a jump host.
 */
const MAX_STARTING_COMMANDS = 8;

/**
 * How long a silent command keeps its slot. With a shorter time, slow logins would exceed the limit. With a longer
 * time, a host that hangs would delay the other commands more.
 */
const MAX_SLOT_HOLD_MS = 5000;

const slots = new Set<NodeJS.Timeout>();
/** The callbacks of the waiting commands, in order of arrival. */
const queue = new Set<() => void>();

/**
 * Waits for a free slot, and returns an idempotent function that releases it.
 *
 * @throws `signal.reason`
 */
export function acquireStartSlot(signal: AbortSignal | undefined): Promise<() => void> {
  return waitFor<() => void>(
    { signal },
    {
      listen(resolve) {
        const grant = () => resolve(occupySlot());
        if (slots.size < MAX_STARTING_COMMANDS) grant();
        else queue.add(grant);
        return () => queue.delete(grant);
      },
    },
  );
}

function occupySlot(): () => void {
  const release = () => {
    if (!slots.delete(expiry)) return;
    clearTimeout(expiry);
    const [grantNext] = queue;
    grantNext?.();
  };
  const expiry = setTimeout(release, MAX_SLOT_HOLD_MS);
  slots.add(expiry);
  return release;
}
