import { describe, expect, test } from "vitest";
import { formatFixLines, formatTransaction } from "#commands/icctl/shared/format/shell-command";
import { PLAIN_PALETTE } from "#commands/shared/colors";
import { PRINT_WORDS, readPrintedWords, SHELLS } from "#test/harness/programs/shell-words";

describe.each(SHELLS)("%s", (shell) => {
  test("reads back a transaction with -- inside a value", () => {
    const words = ["set", "note=left -- right", "--", "get", "x"];
    const text = formatTransaction({ zone: "az1", argv: [...PRINT_WORDS, ...words] });
    expect(text.split("\n")).toHaveLength(2);
    expect(readPrintedWords(shell, text)).toEqual(words);
  });

  test("does not evaluate a zone name even if comments are disabled", () => {
    const [line = ""] = formatFixLines({ zone: "$(exit 9); exit 9", argv: PRINT_WORDS }, PLAIN_PALETTE);
    expect(readPrintedWords(shell, line.replace("#", ""))).toEqual(["in", "$(exit 9); exit 9"]);
  });
});
