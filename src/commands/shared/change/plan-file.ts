// Saved plans. A file is never executed: the command plans again and requires the same result.

import { createHash } from "node:crypto";
import { isJsonObject, parseJson } from "ovsdb-client-ts";
import type { ChangePlan } from "#core/change/index";
import { getRowSignature } from "#core/change/index";
import type { FleetState } from "#core/state/fleet-state";
import { readInputFile } from "../files.ts";
import { CommandError } from "../index.ts";

/**
 * Returns a digest of everything that a reviewer approves: the rows, the impact and the errors. It identifies
 * the deployment by the UUID of its IC_NB_Global row, because the endpoint varies in a cluster.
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
 * Reads the digest of a plan that `--out` has saved.
 *
 * @throws CommandError if the file is not a plan of this command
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
    throw new CommandError(`${file}: not a plan file\nhint: create one with --dry-run --out FILE`);
  if (plan.command !== command)
    throw new CommandError(`${file}: the plan is for ovn-icctl ${String(plan.command)}, not ${command}`);
  return plan.digest;
}
