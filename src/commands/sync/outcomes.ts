// How a run of `ovn-ic sync` can end, and what is said of it.

import type { Controller } from "#core/controller/index";
import { DATABASE_NAMES, describeOrphans, SCHEMAS } from "#core/model/index";
import { describeProblem } from "#core/reconcile/index";
import { describeFormerZone, describeUnnamedZone, findFormerZone } from "#core/reconcilers/index";
import type { SyncReport } from "./format.ts";

export type SyncOutcome = Pick<SyncReport, "status" | "message">;

/** Why nothing works although nothing is left to be written; null if that isn't so. */
export function checkZoneParticipation({ view }: Controller): SyncOutcome | null {
  if (view.identity.name === "") return { status: "error", message: describeUnnamedZone(view).text };
  const held = describeOrphans(view);
  if (held !== null) return { status: "error", message: held.text };
  const former = findFormerZone(view);
  return former === null ? null : { status: "error", message: describeFormerZone(view, former).text };
}

/** Everything else is done, and more attempts would not change that. */
export function buildFailureOutcome(controller: Controller): SyncOutcome {
  const problems = controller.status.problems.map(describeProblem);
  return { status: "error", message: `can't be brought in order: ${problems.join("; ")}` };
}

/** Fires when a database can't be reached, however long one waits. */
export function signalOnPermanentFailure({ connections }: Controller): AbortSignal {
  const abort = new AbortController();
  for (const name of DATABASE_NAMES)
    connections[name].client.session.onStateChange(() => {
      if (connections[name].allRemotesUnusable) abort.abort();
    });
  return abort.signal;
}

/** @param when "" or after what. */
export function describeNotConnected(controller: Controller, written: boolean, when = ""): string {
  const unusable = listUnavailableDatabases(controller, ({ allRemotesUnusable: unusable }) => unusable);
  const names = unusable.length > 0 ? unusable : listUnavailableDatabases(controller);
  const rest = written ? "" : "; nothing was written";
  return `not connected${when}: ${names.join("; ")}${rest}`;
}

/** @param what ended the run: a time or a signal. */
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
    message: `still something to be written after ${what}${rest}`,
  };
}

type AnyConnection = Controller["connections"][(typeof DATABASE_NAMES)[number]];

/** The databases that are not there, or some of them, and what was said by the last attempt. */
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

/** Milliseconds of silence after which a server that does not answer is named. */
export const CONNECT_WARNING_DELAY_MS = 2000;

/** Names the databases that are waited for, if any are. */
export function reportUnavailableDatabases(controller: Controller, report: (text: string) => void): void {
  const names = listUnavailableDatabases(controller);
  if (names.length > 0) report(`waiting for ${names.join("; ")}`);
}
