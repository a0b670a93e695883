// Decides the status of a pass from the state of its controller.

import { describeOrphans, summarizeMissingDatapaths } from "#core/model/index";
import type { ErrorCode } from "#core/util/error-code";
import type { Controller } from "../controller/index.ts";
import { describeProblem } from "../plan/index.ts";
import { describeNameMismatch } from "../plan/name-mismatch.ts";
import { describeFormerZone, describeUnnamedZone, findFormerZone } from "../reconcilers/index.ts";
import type { SyncResult } from "./result.ts";
import { describeMissingBindings } from "./wait-for-bindings.ts";

export interface SyncOutcome extends Pick<SyncResult, "status" | "message"> {
  /** Set if the pass throws a `SyncError`. */
  readonly code?: ErrorCode;
}

export function createErrorOutcome(code: ErrorCode, message: string): SyncOutcome {
  return { status: "error", code, message };
}

/** Returns the outcome of a pass whose controller is a standby, has no pending work, or cannot make progress. */
export function decideOutcome(controller: Controller): SyncOutcome {
  const { state, blockedReason } = controller;
  if (state === "standby")
    return blockedReason === null
      ? { status: "standby", message: "another controller is active for this zone" }
      : createErrorOutcome("invalid-config", blockedReason.text);
  const excluded = checkZoneParticipation(controller);
  if (excluded !== null) return excluded;
  if (!controller.settled)
    return createErrorOutcome("failed", `cannot reconcile: ${describeProblems(controller)}`);
  const { view } = controller;
  const waiting = view.restricted ? summarizeMissingDatapaths(view) : null;
  if (waiting !== null)
    return createErrorOutcome(
      "permission-denied",
      `no tunnel key is allocated for ${waiting}, and RBAC restricts this connection; run a controller on the unrestricted listeners`,
    );
  const message = describeMissingBindings(controller);
  return message === null ? { status: "in-sync" } : { status: "not-converged", message };
}

/**
 * Checks whether the zone is unable to take part in the interconnection even though no changes are pending.
 * For example, the zone may have no name. Returns the error, or null if there is no such problem.
 */
export function checkZoneParticipation({ view }: Controller): SyncOutcome | null {
  if (view.identity.name === "")
    return createErrorOutcome("failed-precondition", describeUnnamedZone(view).text);
  const held = describeNameMismatch(view) ?? describeOrphans(view);
  if (held !== null) return createErrorOutcome("failed-precondition", held.text);
  const former = findFormerZone(view);
  return former === null
    ? null
    : createErrorOutcome("failed-precondition", describeFormerZone(view, former).text);
}

/** Returns the outcome of a pass that has only unusable remotes for a database, such as relays. */
export function createUnusableRemoteOutcome(controller: Controller, hasWritten: boolean): SyncOutcome {
  return createErrorOutcome("invalid-config", describeNotConnected(controller, hasWritten, ""));
}

/**
 * Returns the outcome of an interrupted pass.
 *
 * @param cause the timeout or signal that ended the pass, such as "60 seconds"
 */
export function createInterruptedOutcome(
  controller: Controller,
  hasWritten: boolean,
  cause: string,
): SyncOutcome {
  // A database that is still sending its rows has no failure.
  const isUnreachable = Object.values(controller.connections).some(({ failure }) => failure !== null);
  if (controller.state === "connecting" && isUnreachable)
    return createErrorOutcome("unreachable", describeNotConnected(controller, hasWritten, ` after ${cause}`));
  const reason = describeProblems(controller) || controller.describeAwaitedDatabases();
  return {
    status: "not-converged",
    message: `changes still pending after ${cause}${reason ? `: ${reason}` : ""}`,
  };
}

function describeProblems({ status }: Controller): string {
  return status.problems.map(describeProblem).join("; ");
}

function describeNotConnected(controller: Controller, hasWritten: boolean, when: string): string {
  const rest = hasWritten ? "" : "; nothing was written";
  return `not connected${when}: ${controller.listUnavailableDatabases().join("; ")}${rest}`;
}
