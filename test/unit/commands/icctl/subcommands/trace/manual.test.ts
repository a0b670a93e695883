import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { OPTION_CLASSES, splitNames } from "#core/schema/forwarding-settings";

test("the manual of trace names every unsupported option", () => {
  const manual = new URL(
    "../../../../../../src/commands/icctl/subcommands/trace/manual.mdoc",
    import.meta.url,
  );
  const words = new Set(readFileSync(manual, "utf8").split(/[\s=]/));
  const options = Object.values(OPTION_CLASSES).flatMap(({ unsupported }) => splitNames(unsupported));
  expect(options.filter((name) => !words.has(name))).toEqual([]);
});
