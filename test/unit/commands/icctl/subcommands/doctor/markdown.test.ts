import { expect, it } from "vitest";
import { renderMarkdown } from "#commands/icctl/subcommands/doctor/markdown";
import { selectPalette } from "#commands/shared/colors";

const terminal = (columns: number) => selectPalette({ isTTY: true, columns }, { NO_COLOR: "1" });

it("renderMarkdown reflows prose and leaves code unwrapped", async () => {
  const page = "# Title\n\nA **short**\nline & [more](x.md) <text>.\n\n- one two three four\n";
  const code = "    ovn-nbctl set NB_Global . name=az1\n";
  expect(renderMarkdown(page, await terminal(20))).toBe(
    "Title\n\n  A short line &\n  more <text>.\n\n  - one two three\n    four\n",
  );
  expect(renderMarkdown(code, await terminal(20))).toBe(code);
});
