// What pages say that commands print. `npx vitest run test/integration/docs -u` writes what they print now.

import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { runPageExamples } from "./run-examples.ts";

const PAGES = ["tutorial", "production", "operations", "troubleshooting", "migration", "scripting"].map(
  (name) => `docs/${name}.md`,
);

test.each(PAGES)("%s", { timeout: 600_000 }, async (page) => {
  const path = join(import.meta.dirname, "../../..", page);
  await expect(await runPageExamples(await readFile(path, "utf8"))).toMatchFileSnapshot(path);
});

test("a block that a shell can't read is named", async () => {
  await expect(runPageExamples("```sh\necho it's\n```\n")).rejects.toThrow("echo it's");
});
