/**
 * Withholds the fixes that need the operator's intent. A command that was not asked about specific traffic cannot
 * distinguish a mistake from a security boundary.
 */

import type { RowRef } from "#core/model/index";
import { getKeyEffect } from "#core/schema/keys/index";
import type { Fix } from "#core/util/problem";
import type { Severity } from "#core/util/severity";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { classifyFix } from "./fix-effects.ts";
import { addCondition, explainRouteFix, inspectionFix, showRowFix, traceFix } from "./fixes.ts";
import { addManifestCondition } from "./manifest-fixes.ts";
import type { NbWrite } from "./nb-writes.ts";
import { listNbWrites } from "./nb-writes.ts";
import { assessOpening } from "./route-openings.ts";
import { isUndoFix } from "./undo.ts";

/** A finding with its final severity. */
interface AssessedFinding {
  readonly severity: Severity;
  readonly fix: readonly Fix[];
  readonly rows?: readonly RowRef[];
  /** `trace` holds the arguments of the command that shows a broken path. */
  readonly paths?: { readonly trace: readonly string[] };
}

/**
 * Returns the commands that may be printed for a finding. No command may widen a filter, and only those for an error
 * may change forwarding. The commands of a fix can depend on each other, so either all or none are withheld. The
 * replacements show the row and its effect on traffic.
 */
export function gateFixes(deployment: DeploymentState, finding: AssessedFinding): readonly Fix[] {
  const { severity, fix, rows = [] } = finding;
  for (const command of fix) {
    // The baseline shows the intent for the traffic that an undo restores.
    if (isUndoFix(command)) continue;
    const write = classifyFix(deployment, command).find(
      ({ effect }) => effect === "widens-filter" || (effect === "changes-forwarding" && severity !== "error"),
    );
    if (write === undefined) continue;
    return [...showWrittenRow(command.zone, write, rows), suggestAnalysis(finding, write)];
  }
  return fix.map((command) =>
    isUndoFix(command)
      ? command
      : addManifestCondition(deployment, addExchangeCondition(deployment, command)),
  );
}

/** Adds a condition to a command that starts the exchange of routes in a zone, if some filters are too wide. */
function addExchangeCondition(deployment: DeploymentState, fix: Fix): Fix {
  const { zone, argv } = fix;
  if (zone === null) return fix;
  const [condition] = listNbWrites(argv)
    .filter(({ table, key }) => table === "NB_Global" && getKeyEffect(key) === "starts-exchange")
    .flatMap(
      ({ table, key, value }) =>
        assessOpening(deployment, { zone, table, uuid: "", key, value }).condition ?? [],
    );
  return condition === undefined ? fix : addCondition(fix, condition);
}

function showWrittenRow(zone: string | null, write: NbWrite, [cause]: readonly RowRef[]): Fix[] {
  const { table, record, column, key } = write;
  if (table === "") return cause === undefined ? [] : [showRowFix(zone, cause)];
  const row = column === "static_routes" ? ["Logical_Router_Static_Route", key] : [table, record];
  return [inspectionFix(zone, "ovn-nbctl", "list", ...row)];
}

function suggestAnalysis({ paths, rows = [] }: AssessedFinding, { key, column }: NbWrite): Fix {
  const isAboutRoutes = key.startsWith("ic-route-") || column === "static_routes";
  if (paths !== undefined || !isAboutRoutes) return traceFix(paths?.trace);
  return explainRouteFix(rows.find(({ table }) => table.endsWith("Route"))?.name);
}
