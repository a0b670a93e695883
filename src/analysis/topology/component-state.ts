/** The presentation of the state of a process, which the command line and the web UI share. */

import type { ComponentLiveness } from "#core/connection/component-liveness";

const STATE_NAMES = { working: "working", "not-tested": "not tested", "not-working": "not working" } as const;

/** Names the state of a process. It is "not tested" if it shows no sign of a failure, but did not have to respond. */
export function nameComponentState(liveness: ComponentLiveness) {
  if (liveness.state !== "unknown") return STATE_NAMES[liveness.state];
  return liveness.isOffline || liveness.isUntestable ? "not tested" : "unknown";
}
