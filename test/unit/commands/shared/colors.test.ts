import { describe, expect, it } from "vitest";
import { PLAIN_PALETTE, selectPalette } from "#commands/shared/colors";
import { formatTextTable } from "#commands/shared/format/table";

const terminal = (columns: number, env: NodeJS.ProcessEnv = { NO_COLOR: "1" }) =>
  selectPalette({ isTTY: true, columns }, env);

describe("selectPalette", () => {
  it("neither colors nor wraps a pipe", async () => {
    expect(await selectPalette({ isTTY: false, columns: 5 }, {})).toEqual(PLAIN_PALETTE);
  });

  it.each([{ NO_COLOR: "1" }, { TERM: "dumb" }])("wraps without colors for %j", async (env) => {
    const { heading, failed, wrap } = await terminal(8, env);
    expect(wrap(heading(failed("one two three")))).toBe("one two\nthree");
  });

  it("colors states and changes on a terminal", async () => {
    const palette = await terminal(80, { TERM: "xterm", NO_COLOR: "" });
    const colors = ["\u001b[32mx\u001b[39m", "\u001b[33mx\u001b[39m", "\u001b[31mx\u001b[39m"];
    expect([palette.healthy, palette.warning, palette.failed].map((style) => style("x"))).toEqual(colors);
    expect([palette.insert, palette.update, palette.delete].map((style) => style("x"))).toEqual(colors);
  });

  it("assumes 80 columns if the terminal reports 0", async () => {
    expect((await terminal(0)).columns).toBe(80);
  });
});

describe("wrap", () => {
  it.each([
    ["a long word", "row 0123456789abcdef is stale", "row\n  0123456789abcdef\n  is stale"],
    ["a code span", "try `ovn-nbctl lr-list x` first", "try\n  `ovn-nbctl lr-list x`\n  first"],
    ["a final command", "hint: ovn-icctl az drain 'a  b'", "hint:\n  ovn-icctl az drain 'a  b'"],
  ])("does not split %s", async (_, text, expected) => {
    expect((await terminal(14)).wrap(text, 2)).toBe(expected);
  });
});

describe("formatTextTable", () => {
  const head = ["ZONE", "STATE", "DETAILS"];
  const rows = [["東京都", "ok", "two gateways and four learned routes"]];

  it("aligns wide characters and wraps the last column", async () => {
    expect(formatTextTable(head, rows, await terminal(36)).split("\n")).toEqual([
      "ZONE    STATE  DETAILS",
      "東京都  ok     two gateways and four",
      "               learned routes",
      "",
    ]);
  });

  it("lays out a table of 300 rows like a table of 3 rows", async () => {
    const palette = await terminal(80, {});
    const format = (some: string[][]) =>
      formatTextTable(head, some, palette, new Map([["ok", palette.healthy]]))
        .split("\n")
        .slice(1, -1);
    const three = [...rows, ["az1", "ok", ""], ["az2", "", "no gateways"]];
    const repeat = <T>(items: T[]) => Array.from({ length: 100 }, () => items).flat();
    expect(format(repeat(three))).toEqual(repeat(format(three)));
  });

  it("moves the last column below the row on a narrow terminal", async () => {
    expect(formatTextTable(head, rows, await terminal(26))).toContain(
      "ok\n    two gateways and four\n    learned routes\n",
    );
  });

  it("colors state labels without shifting columns", async () => {
    const palette = await terminal(80, {});
    expect(formatTextTable(head, [["ok", "ok", "x"]], palette, new Map([["ok", palette.healthy]]))).toContain(
      "\nok    \u001b[32mok\u001b[39m     x\n",
    );
  });
});
