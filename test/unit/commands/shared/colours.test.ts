import type { WriteStream } from "node:tty";
import { describe, expect, it } from "vitest";
import { PLAIN_PALETTE, selectPalette } from "#commands/shared/colours";

describe("colours", () => {
  it.each([
    ["a file", { isTTY: false }, {}],
    ["NO_COLOR", { isTTY: true }, { NO_COLOR: "1" }],
    ["a dumb terminal", { isTTY: true }, { TERM: "dumb" }],
  ])("are disabled for %s", async (_, output, env) => {
    expect(await selectPalette(output as Pick<WriteStream, "isTTY">, env)).toBe(PLAIN_PALETTE);
  });

  it("are enabled on a terminal", async () => {
    const palette = await selectPalette({ isTTY: true }, { TERM: "xterm", NO_COLOR: "" });
    expect(palette.insert("new")).toBe("\u001b[32mnew\u001b[39m");
  });
});
