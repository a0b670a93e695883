import { expect, test } from "vitest";
import { attachCommand } from "#commands/icctl/subcommands/attach/command";
import type { AttachOptions } from "#commands/icctl/subcommands/attach/options";
import { toAttachSettings } from "#commands/icctl/subcommands/attach/options";

function parseSettings(line: string) {
  const command = attachCommand()
    .exitOverride()
    .configureOutput({ writeErr: () => {} });
  command.parseOptions(line.split(" "));
  return toAttachSettings(command.opts<AttachOptions>());
}

test.each([
  ["--learn", "learn"],
  ["--advertise", "advertise"],
  ["--aggregate", "aggregate"],
  ["--address", "addresses"],
  ["--learn-tags", "learnTags"],
])("a repeated %s adds to the list", (option, key) => {
  expect(parseSettings(`${option} 10.1.0.0/16,10.2.0.0/16 ${option} 10.3.0.0/16`)).toHaveProperty(key, [
    "10.1.0.0/16",
    "10.2.0.0/16",
    "10.3.0.0/16",
  ]);
});

test("the keywords all and none remove a setting, and an omitted option is absent", () => {
  const settings = parseSettings("--learn all --aggregate none --tag none");
  expect(settings).toMatchObject({ learn: null, aggregate: null, tag: null });
  expect(settings).not.toHaveProperty("advertise");
});

test.each([
  ["--learn 10.0.0.0/8 --learn all", "cannot be combined"],
  ["--learn all --learn 10.0.0.0/8", "cannot be combined"],
  ["--learn-tags red,all", "cannot be combined"],
  ["--advertise 10.0.0.0/8,", "empty entry"],
])("%s fails with: %s", (line, message) => {
  expect(() => parseSettings(line)).toThrow(message);
});
