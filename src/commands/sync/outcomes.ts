import { DATABASE_NAMES, describeOrphans, SCHEMAS } from "#core/model/index";
import type { Controller } from "#core/sync/controller/index";
import { describeProblem } from "#core/sync/plan/index";
import { describeNameMismatch } from "#core/sync/plan/name-mismatch";
import { describeFormerZone, describeUnnamedZone, findFormerZone } from "#core/sync/reconcilers/index";
import type { SyncReport } from "./format.ts";

export type SyncOutcome = Pick<SyncReport, "status" | "message">;

/**
 * Checks whether the zone is unable to take part in the interconnection even though no changes are pending.
 * For example, the zone may have no name. Returns the error, or null if there is no such problem.
 */
export function checkZoneParticipation({ view }: Controller): SyncOutcome | null {
  if (view.identity.name === "") return { status: "error", message: describeUnnamedZone(view).text };
  const held = describeNameMismatch(view) ?? describeOrphans(view);
  if (held !== null) return { status: "error", message: held.text };
  const former = findFormerZone(view);
  return former === null ? null : { status: "error", message: describeFormerZone(view, former).text };
}

/** Builds the outcome of a run in which all remaining work items have failed permanently. */
export function buildFailureOutcome(controller: Controller): SyncOutcome {
  const problems = controller.status.problems.map(describeProblem);
  return { status: "error", message: `cannot reconcile: ${problems.join("; ")}` };
}

/** Returns a signal that aborts when a database connection fails with a non-retryable error. */
export function signalOnPermanentFailure({ connections }: Controller): AbortSignal {
  const abort = new AbortController();
  const check = () => {
    if (DATABASE_NAMES.some((name) => connections[name].allRemotesUnusable)) abort.abort();
  };
  for (const name of DATABASE_NAMES) connections[name].client.session.onStateChange(check);
  check();
  return abort.signal;
}

/**
 * Describes the databases that are not connected.
 *
 * @param when a suffix such as " after 30 s", or ""
 */
export function describeNotConnected(controller: Controller, written: boolean, when = ""): string {
  const unusable = listUnavailableDatabases(controller, ({ allRemotesUnusable: unusable }) => unusable);
  const names = unusable.length > 0 ? unusable : listUnavailableDatabases(controller);
  const rest = written ? "" : "; nothing was written";
  return `not connected${when}: ${names.join("; ")}${rest}`;
}

/**
 * Builds the outcome of an interrupted run.
 *
 * @param what the timeout or signal that ended the run
 */
export function buildNotConvergedOutcome(
  controller: Controller,
  written: boolean,
  what: string,
): SyncOutcome {
  if (controller.state === "connecting" && listUnavailableDatabases(controller).length > 0)
    return { status: "not-converged", message: describeNotConnected(controller, written, ` after ${what}`) };
  const problems = controller.status.problems.map(describeProblem);
  const rest = problems.length === 0 ? "" : `: ${problems.join("; ")}`;
  return {
    status: "not-converged",
    message: `changes still pending after ${what}${rest}`,
  };
}

type AnyConnection = Controller["connections"][(typeof DATABASE_NAMES)[number]];

/**
 * Lists the unavailable databases that are selected by the `which` parameter. Each entry includes the last
 * connection error.
 */
export function listUnavailableDatabases(
  { connections }: Controller,
  which = (_: AnyConnection) => true,
): string[] {
  const unavailable = DATABASE_NAMES.filter(
    (name) => !connections[name].replica.complete && which(connections[name]),
  );
  return unavailable.map((name) => {
    const { failure } = connections[name];
    return failure === null ? SCHEMAS[name].name : `${SCHEMAS[name].name} (${failure})`;
  });
}

/** The delay before unresponsive servers are reported. It allows for a healthy server one second away. */
export const CONNECT_WARNING_DELAY_MS = 8000;

/** If the controller is waiting for any databases, reports those databases. */
export function reportUnavailableDatabases(controller: Controller, report: (text: string) => void): void {
  const names = listUnavailableDatabases(controller);
  if (names.length > 0) report(`waiting for ${names.join("; ")}`);
}
