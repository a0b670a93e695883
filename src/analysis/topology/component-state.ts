/** The presentation of the state of a process, which the command line and the web UI share. */

import type { ComponentLiveness } from "#core/connection/component-liveness";

/** Names the state of a process. It is "not tested" if it shows no sign of a failure, but did not have to respond. */
export function nameComponentState(liveness: ComponentLiveness) {
  if (liveness.state === "not-working") return "not working";
  if (liveness.state === "working") return liveness.evidence === "response" ? "working" : "not tested";
  return liveness.isOffline || liveness.isUntestable ? "not tested" : "unknown";
}
