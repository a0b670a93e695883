import { expect, test } from "vitest";
import { formatHint } from "#core/util/format-hint";
import type { Hint } from "#core/util/problem";

test.each<[string, Hint, string]>([
  ["a sentence", "choose another port", "choose another port"],
  ["a command", { argv: ["ovn-icctl", "status"] }, "ovn-icctl status"],
  [
    "a command with a space in an argument",
    { argv: ["ovn-nbctl", "lr-add", "a b"] },
    "ovn-nbctl lr-add 'a b'",
  ],
  [
    "an introduced command",
    { text: "check it", argv: ["ovn-icctl", "doctor"] },
    "check it: ovn-icctl doctor",
  ],
  [
    "the configured zones",
    { parts: ["check ", { option: "configuredZones" }] },
    "check the configured zones",
  ],
  [
    "a command with a placeholder",
    { argv: ["ls", "", "name=NAME", "NAME", "/a"], placeholders: ["NAME"] },
    "ls '' name=<NAME> <NAME>'' /a",
  ],
  ["an option", { parts: ["use ", { option: "force" }] }, "use the force option"],
  [
    "an option with values",
    { parts: ["use ", { option: "allow", values: ["IC0408"] }] },
    'use allow: ["IC0408"]',
  ],
])("formats %s as a hint", (_, hint, expected) => {
  expect(formatHint(hint)).toBe(expected);
});
