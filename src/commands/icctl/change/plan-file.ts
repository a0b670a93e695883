// Saved plans. A plan file is never executed directly. Instead, the command computes the plan again and
// checks that the new plan matches the saved plan.

import { parseJson, stringifyJson } from "ovsdb-client-ts";
import { isJsonObject } from "ovsdb-client-ts/internal";
import { CommandError } from "#commands/shared/index";
import { JSON_OUTPUT_VERSION } from "#commands/shared/json-output";
import { INPUT_LIMITS } from "#core/util/input-limits";
import type { ApprovedPlan } from "#operations/pipeline/index";
import { nameInputFile, readInputText } from "../files/files.ts";

/**
 * Reads a plan that was saved with `--out`, from a file or from standard input.
 *
 * @throws CommandError if the file does not contain a plan for this command
 */
export async function readPlan(path: string, command: string): Promise<ApprovedPlan> {
  const file = nameInputFile(path);
  const text = await readInputText(path, INPUT_LIMITS.plan);
  const plan = (() => {
    try {
      return parseJson(text);
    } catch {
      return null;
    }
  })();
  const invalid = new CommandError(`${file}: not a plan file`, {
    hints: ["create one with --dry-run --out FILE"],
  });
  if (!isJsonObject(plan) || plan.version === undefined || plan.command === undefined) throw invalid;
  if (plan.version !== JSON_OUTPUT_VERSION)
    throw new CommandError(
      `${file}: unsupported plan version ${stringifyJson(plan.version)} (expected ${JSON_OUTPUT_VERSION})`,
      { hints: ["use the release that wrote the plan, or create the plan again with --dry-run --out FILE"] },
    );
  if (typeof plan.digest !== "string") throw invalid;
  if (plan.command !== command)
    throw new CommandError(`${file}: the plan is for ovn-icctl ${String(plan.command)}, not ${command}`);
  const { steps, impact, paths, errors } = plan;
  const isValid =
    isObjectList(steps) &&
    steps.every(({ rows }) => isObjectList(rows)) &&
    isObjectList(impact) &&
    impact.every(({ items, text }) => Array.isArray(items) && typeof text === "string") &&
    isObjectList(paths) &&
    isObjectList(errors);
  if (!isValid) throw invalid;
  // The cast is safe because all other values are only compared with those of the new plan.
  return { ...plan, impact: impact.map(addGateway) } as unknown as ApprovedPlan;
}

/**
 * Completes an impact that names its gateway only in its text, which version 1 allows. The pattern matches the texts
 * in such files, and must not follow changes to `summarizeImpact`.
 */
function addGateway(impact: Record<string, unknown>): Record<string, unknown> {
  if (impact.kind !== "gateway" || impact.gateway !== undefined) return impact;
  const description = String(impact.text).slice(`${impact.zone} `.length);
  const gateway = /^(?:binds \S+ ports? to|unbinds \S+ ports? from) gateway (.*)$/s.exec(description)?.[1];
  return { ...impact, gateway };
}

function isObjectList(value: unknown): value is Record<string, unknown>[] {
  return Array.isArray(value) && value.every(isJsonObject);
}
