import type { CtlConnection } from "#analysis/fixes/fix-command";
import { addCtlOptions, commentOutAlternative, formatFixComment } from "#analysis/fixes/fix-command";
import type { DoctorFinding } from "#analysis/topology/model";
import { formatCommandLine } from "#core/util/printable";
import { h } from "../util/dom.ts";

/** Null in an exported file, which can be opened on a host where the same remote leads to another database. */
let connections: readonly CtlConnection[] | null = null;

/** Sets the monitor's databases, for the commands that are rendered from now on. */
export function setCtlConnections(current: readonly CtlConnection[]): void {
  connections = current;
}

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
 * the command. An alternative is a comment, because a selection can span several commands.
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
    h("code", {}, new Text(commentOutAlternative(fix, formatCommand(fix)))),
  );
}

/** In an exported file, a ctl command has a placeholder for its database, and a comment names the zone. */
function formatCommand(fix: DoctorFinding["fix"][number]): string {
  const command = addCtlOptions(
    fix,
    (database, zone) =>
      connections?.find((item) => item.database === database && item.zone === zone)?.options,
  );
  const isCtlCommand = command !== fix;
  return formatCommandLine(command) + (connections === null && isCtlCommand ? formatFixComment(fix) : "");
}
