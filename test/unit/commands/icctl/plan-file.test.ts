// The validation of a saved plan.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readPlan } from "#commands/icctl/change/plan-file";
import { CommandError } from "#commands/shared/index";
import { createTempDirectory } from "#test/harness/programs/ic-daemon";

const PLAN = { version: 1, command: "apply", digest: "0a", steps: [], impact: [], paths: [], errors: [] };

test.each([undefined, null, 1])("a plan whose digest is %s is refused", async (digest) => {
  const file = join(createTempDirectory(), "plan.json");
  writeFileSync(file, JSON.stringify(PLAN));
  expect(await readPlan(file, "apply")).toEqual(PLAN);
  writeFileSync(file, JSON.stringify({ ...PLAN, digest }));
  await expect(readPlan(file, "apply")).rejects.toThrow(CommandError);
});
