/**
 * The state of one process or database.
 *
 * - `working`: the component responded during the probe.
 * - `not-tested`: it holds its lock and has acknowledged all earlier sequence numbers, but could be frozen.
 * - `not-working`: `text` is the cause.
 * - `unknown`: `text` is the reason, and `hint` states what is needed to find out.
 *
 * An `unknown` state can have these details:
 * - `isUntestable`: the probe succeeded, but the component offers no evidence. Another probe would have the
 *   same result.
 * - `isOffline`: the state was read from database files. The component counts as not tested.
 * - `cause`: the component responded to an earlier probe, but not to this one. That does not prove a failure.
 *
 * `text` is a phrase that follows the name of the component, as in "ovn-northd is stopped or paused".
 */
export type ComponentLiveness =
  | { readonly state: "working" | "not-tested"; readonly text: string }
  | { readonly state: "not-working"; readonly cause: LivenessCause; readonly text: string }
  | {
      readonly state: "unknown";
      readonly text: string;
      readonly hint: string;
      readonly cause?: "unresponsive";
      readonly isUntestable?: true;
      readonly isOffline?: true;
    };

/**
 * Why a component is not working.
 *
 * - `stopped`: no process holds its lock. It has exited, is paused, or cannot reach the zone's SB.
 * - `unresponsive`: it did not respond to a challenge or acknowledge a sequence number in time.
 * - `impaired`: it runs, but cannot do its work.
 */
export type LivenessCause = "stopped" | "unresponsive" | "impaired";

/** Checks whether a component is `working` or `not-tested`. */
export function isPresumedWorking(
  liveness: ComponentLiveness | null | undefined,
): liveness is Extract<ComponentLiveness, { state: "working" | "not-tested" }> {
  return liveness?.state === "working" || liveness?.state === "not-tested";
}

/** Checks whether a component has no evidence only because the state was read from database files. */
export function isOffline(liveness: ComponentLiveness): boolean {
  return liveness.state === "unknown" && liveness.isOffline === true;
}
