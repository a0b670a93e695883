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

test.each([
  [{ text: "az 1 binds 2 ports to gateway gw1" }, "gw1"],
  [{ text: "az 1 unbinds 1 port from gateway my gateway 2" }, "my gateway 2"],
  [{ text: "az 1 binds 2 ports to gateway gw1", gateway: "gw2" }, "gw2"],
  [{ text: "az 1 binds 2 ports to gateway gw1", kind: "nat" }, undefined],
])("the saved impact %j has the gateway %s", async (members, gateway) => {
  const file = join(createTempDirectory(), "plan.json");
  const entry = { kind: "gateway", zone: "az 1", items: [], ...members };
  writeFileSync(file, JSON.stringify({ ...PLAN, impact: [entry] }));
  expect((await readPlan(file, "apply")).impact).toEqual([{ ...entry, gateway }]);
});
