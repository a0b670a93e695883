// Saved plans. A plan file is never executed directly. Instead, the command computes the plan again and
// checks that the new plan matches the saved plan.

import { createHash } from "node:crypto";
import { isJsonObject, parseJson } from "ovsdb-client-ts";
import type { FleetState } from "#core/deployment/state/fleet-state";
import type { ChangePlan } from "#core/operations/pipeline/index";
import { getRowSignature } from "#core/operations/pipeline/index";
import { readInputFile } from "../files.ts";
import { CommandError } from "../index.ts";

/**
 * Returns a digest of everything that a reviewer approves: the rows, the impact and the errors. The digest
 * identifies the deployment by the UUID of the IC_NB_Global row, because the endpoint can vary in a cluster.
 */
export function computePlanDigest({ steps, impact, errors }: ChangePlan, { ic }: FleetState): string {
  const content = JSON.stringify([
    ic.icNb.IC_NB_Global.first()?._uuid,
    steps.map(({ edit, rows }) => [edit.database, edit.zone, rows.map(getRowSignature)]),
    impact,
    errors.map(({ zone, code, text }) => [zone, code ?? text]),
  ]);
  return createHash("sha256").update(content).digest("hex");
}

/**
 * Reads the digest of a plan that was saved with `--out`.
 *
 * @throws CommandError if the file does not contain a plan for this command
 */
export function readPlanDigest(file: string, command: string): string {
  const text = readInputFile(file).toString("utf8");
  const plan = (() => {
    try {
      return parseJson(text);
    } catch {
      return null;
    }
  })();
  if (!isJsonObject(plan) || typeof plan.digest !== "string")
    throw new CommandError(`${file}: not a plan file`, { hints: ["create one with --dry-run --out FILE"] });
  if (plan.command !== command)
    throw new CommandError(`${file}: the plan is for ovn-icctl ${String(plan.command)}, not ${command}`);
  return plan.digest;
}
