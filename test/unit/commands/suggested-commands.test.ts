import type { Command } from "commander";
import { afterEach, beforeEach, expect, test } from "vitest";
import { loadCommand, SUBCOMMANDS } from "#commands/icctl/subcommands";
import { setSuggestedSources, suggestArgv, suggestCommand } from "#core/util/suggested-commands";

beforeEach(() => setSuggestedSources(["a.snap", "b c.snap"]));
afterEach(() => setSuggestedSources([]));

test("a suggestion has --from exactly if its subcommand has that option and only reads", async () => {
  const check = (command: Command, words: readonly string[]) => {
    const has = (option: string) => command.options.some(({ long }) => long === option);
    // A suggested change is meant for the live databases. `doctor` writes only with --fix.
    const hasOption = has("--from") && (!has("--dry-run") || has("--fix"));
    if (hasOption || command.commands.length === 0)
      expect.soft(suggestArgv(...words).includes("--from=a.snap"), words.join(" ")).toBe(hasOption);
    for (const child of command.commands) check(child, [...words, child.name()]);
  };
  for (const [name, subcommand] of Object.entries(SUBCOMMANDS)) {
    const command = await loadCommand(subcommand);
    if (command !== undefined) check(command, [name]);
  }
});

test("a suggestion names each file, quoted for the shell", () => {
  expect(suggestCommand("doctor")).toBe("ovn-icctl doctor --from=a.snap '--from=b c.snap'");
});

test.each(["status --probe", "doctor --fix", "doctor --explain=IC0655"])("%s gets no --from", (line) =>
  expect(suggestCommand(...line.split(" "))).toBe(`ovn-icctl ${line}`),
);

test.each([
  ["status -v", true],
  ["doctor --switch=ts1", true],
  ["status --probe", false],
  ["doctor --explain IC0655", false],
  ["doctor unmute IC0655", false],
  ["reachability", false],
])("%s gets the URL and the token file of a monitor: %s", (line, isKept) => {
  setSuggestedSources(["https://monitor"], "token");
  const options = isKept ? " --from=https://monitor --http-token-file=token" : "";
  expect(suggestCommand(...line.split(" "))).toBe(`ovn-icctl ${line}${options}`);
});
