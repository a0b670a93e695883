import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { formatContactLines, formatFixLines, formatTransaction } from "#commands/icctl/format/shell-command";
import { PLAIN_PALETTE } from "#commands/shared/colors";
import { createTempDirectory } from "#test/harness/programs/ic-daemon";
import { PRINT_WORDS, readPrintedWords, SHELLS } from "#test/harness/programs/shell-words";

describe.each(SHELLS)("%s", (shell) => {
  test("reads back a transaction with -- inside a value", () => {
    const words = ["set", "note=left -- right", "--", "get", "x"];
    const text = formatTransaction({ zone: "az1", argv: [...PRINT_WORDS, ...words] });
    expect(text.split("\n")).toHaveLength(2);
    expect(readPrintedWords(shell, text)).toEqual(words);
  });

  test.each(["CHASSIS", "chassis=CHASSIS", 'key="a b:CHASSIS"'])(
    "runs no command that has the placeholder in %s",
    (word) => {
      const cwd = createTempDirectory();
      const file = join(cwd, "schema");
      writeFileSync(file, "kept");
      for (const argv of [
        ["echo", word],
        ["echo", word, file],
      ]) {
        const [line = ""] = formatFixLines({ zone: "az1", argv, placeholders: ["CHASSIS"] }, PLAIN_PALETTE);
        expect(line).toContain("<CHASSIS>");
        const { stdout, stderr } = spawnSync(shell, ["-c", line], { encoding: "utf8", cwd });
        expect([stdout, stderr === "", readFileSync(file, "utf8")]).toEqual(["", false, "kept"]);
      }
    },
  );

  test("runs neither an alternative, even with a line break, nor the message for a peer", () => {
    const alternative = { zone: "az1", argv: [...PRINT_WORDS, "a\n", "b"], isAlternative: true } as const;
    const block = [
      ...formatContactLines({ zone: "az2", message: "port $(echo c) is down" }, PLAIN_PALETTE),
      ...formatFixLines({ ...alternative, condition: "it is meant" }, PLAIN_PALETTE),
      ...formatFixLines({ zone: "az1", argv: [...PRINT_WORDS, "word"] }, PLAIN_PALETTE),
    ];
    expect(readPrintedWords(shell, block.join("\n"))).toEqual(["word"]);
  });

  test("does not evaluate a zone name even if comments are disabled", () => {
    const [line = ""] = formatFixLines({ zone: "$(exit 9); exit 9", argv: PRINT_WORDS }, PLAIN_PALETTE);
    expect(readPrintedWords(shell, line.replace("#", ""))).toEqual(["in", "$(exit 9); exit 9"]);
  });

  test("keeps a zone name with line breaks inside the comment", () => {
    const fix = { zone: "a\necho b\recho c\n", argv: [...PRINT_WORDS, "word"] };
    expect(readPrintedWords(shell, formatFixLines(fix, PLAIN_PALETTE).join("\n"))).toEqual(["word"]);
  });
});
