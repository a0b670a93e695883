/** Completes the fix of a fault with the facts of the losses that the fault causes. */

import type { NbWrite } from "#analysis/fixes/nb-writes";
import { listNbWrites } from "#analysis/fixes/nb-writes";
import { isUndoFix } from "#analysis/fixes/undo";
import type { UsedAttachment } from "#analysis/reachability/index";
import { groupByKeys, selectDistinct } from "#core/util/group-by";
import type { Fix } from "#core/util/problem";
import type { DoctorFinding } from "../model/doctor-finding.ts";

/** The key of the attachments that lost paths used. It is a symbol, so that JSON output omits them. */
export const USED_ATTACHMENTS = Symbol("used attachments");

export interface LossEvidence {
  readonly [USED_ATTACHMENTS]?: readonly UsedAttachment[];
}

/** Returns the commands of a fault, followed by those undo commands of its losses that have another effect. */
export function mergeLossFixes({ fix, rows }: DoctorFinding, losses: readonly DoctorFinding[]): Fix[] {
  // An undo names a row by its UUID. The column has only one value that lets traffic pass.
  const isRedundant = ({ record, column }: NbWrite) =>
    column === "enabled" &&
    record === rows[0]?.uuid &&
    fix.some(({ argv }) => listNbWrites(argv).some((write) => write.column === column));
  const undo = losses
    .flatMap((loss) => loss.fix.filter(isUndoFix))
    .filter(({ argv }) => !listNbWrites(argv).every(isRedundant));
  return [...fix, ...selectDistinct(undo, ({ argv }) => argv.join())];
}

/**
 * Returns a function that names the former switch and router in the fix of a port that a lost path used. It searches
 * all `findings`, because one loss can involve the ports of several zones, each of which has its own finding.
 */
export function createFixCompleter(
  findings: readonly (DoctorFinding & LossEvidence)[],
): (finding: DoctorFinding) => DoctorFinding {
  const attachments = findings.flatMap((loss) => loss[USED_ATTACHMENTS] ?? []);
  const byPort = groupByKeys(attachments, ({ ports }) => ports.map(({ uuid }) => uuid));
  return (finding) => {
    const attachment = byPort.get(finding.rows[0]?.uuid ?? "")?.[0];
    if (attachment === undefined || !finding.fix.some(({ placeholders }) => placeholders)) return finding;
    return { ...finding, fix: finding.fix.map((command) => fillInNames(command, attachment)) };
  };
}

/** Replaces the placeholders for the transit switch and the router of an attachment with their former names. */
function fillInNames(fix: Fix, { zone, transit, router }: UsedAttachment): Fix {
  const { placeholders = [], ...command } = fix;
  const names = new Map<string, string>();
  if (placeholders.includes("SWITCH")) names.set("SWITCH", transit);
  if (placeholders.includes("ROUTER") && router) names.set(`${zone}/ROUTER`, `${zone}/${router}`);
  // No command has one of these placeholders together with another one.
  return names.size === 0 ? fix : { ...command, argv: fix.argv.map((word) => names.get(word) ?? word) };
}
