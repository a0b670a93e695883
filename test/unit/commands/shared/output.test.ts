import { Command } from "commander";
import { expect, test } from "vitest";
import { failOnOption } from "#commands/shared/output";

test.each([
  ["note", "note"],
  ["info", "note"],
  ["never", "never"],
])("--fail-on=%s selects %s", (word, failOn) => {
  const command = new Command().exitOverride().addOption(failOnOption());
  expect(command.parse([`--fail-on=${word}`], { from: "user" }).opts()).toEqual({ failOn });
});
