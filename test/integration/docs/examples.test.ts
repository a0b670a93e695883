// Checks the command output shown in the documentation. Update it with `npx vitest run test/integration/docs
// -u`.

import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { runPageExamples } from "./run-examples.ts";

/** The guides with sandbox examples. `test/package/production.test.ts` runs the guides for real hosts. */
const PAGES = [
  "existing-deployment",
  "tutorial",
  "operations",
  "git",
  "gateways",
  "multi-tenant",
  "shared-switches",
  "monitoring",
  "troubleshooting",
  "installation",
  "synchronization",
  "scripting",
].map((name) => `docs/${name}.md`);

test.each(["README.md", ...PAGES])("%s", { timeout: 600_000 }, async (page) => {
  const path = join(import.meta.dirname, "../../..", page);
  await expect(await runPageExamples(await readFile(path, "utf8"))).toMatchFileSnapshot(path);
});

test("reports a block with a shell syntax error", async () => {
  await expect(runPageExamples("```sh\necho it's\n```\n")).rejects.toThrow("echo it's");
});
