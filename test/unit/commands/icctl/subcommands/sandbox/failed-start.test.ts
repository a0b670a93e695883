import { expect, test } from "vitest";
import { sandboxCommand } from "#commands/icctl/subcommands/sandbox/command";
import { formatFailureCode } from "#commands/icctl/subcommands/sandbox/failed-start";

test.each([
  ["--routes", true],
  ["--zone az1", true],
  ["--unknown value", true],
  ["--keep --zone az1 az2", true],
  ["--routes true", false],
  ["--zone=az1 true", false],
  ["--zone az1 -- true", false],
  ["--stop directory", false],
])("a failure of `sandbox %s` prints shell code: %s", (line, printsCode) => {
  expect(formatFailureCode(sandboxCommand(), line.split(" ")) !== undefined).toBe(printsCode);
});
