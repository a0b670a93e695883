// Saved plans. A plan file is never executed directly. Instead, the command computes the plan again and
// checks that the new plan matches the saved plan.

import { parseJson } from "ovsdb-client-ts";
import { isJsonObject } from "ovsdb-client-ts/internal";
import { CommandError } from "#commands/shared/index";
import { readInputFile } from "../files/files.ts";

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
