import type { DoctorFinding } from "#analysis/topology/model";
import { formatCommandLine } from "#core/util/printable";
import { h } from "../util/dom.ts";

/** Renders the message for the operator of a peer. Returns null if no peer must act. */
export function renderContact(contact: DoctorFinding["contact"]): HTMLElement | null {
  if (contact === undefined) return null;
  return h(
    "p",
    { class: "command" },
    h("small", {}, `Contact the operator of ${contact.zone}, and send:`),
    h("code", {}, contact.message),
  );
}

/**
 * Renders a suggested command. The zone, host and condition come first, so that the user reads them before
 * the command.
 */
export function renderCommand(fix: DoctorFinding["fix"][number]): HTMLElement {
  const { zone, host, condition, isInspection } = fix;
  const context = [
    ...(zone === null ? [] : [`in zone ${zone}`]),
    ...(host === undefined ? [] : [`on ${host}`]),
    ...(condition === undefined ? [] : [`if ${condition}`]),
  ].join(", ");
  return h(
    "p",
    { class: "command" },
    context === "" ? null : h("small", {}, `${isInspection ? "Inspect" : "Run"} ${context}:`),
    h("code", {}, new Text(formatCommandLine(fix))),
  );
}
