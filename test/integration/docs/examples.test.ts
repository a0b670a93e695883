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

test("runs a block in a comment, and shows only the filtered output", async () => {
  const setUp = "<!--\n```sh\nlast=3\n```\n-->\n\n";
  const example = "<!-- filter: tail -n 2 -->\n```sh\nseq $last; echo warning >&2\n```\n\n```text\n";
  expect(await runPageExamples(`${setUp}${example}outdated\n\`\`\`\n`)).toBe(
    `${setUp}${example}3\nwarning\n\`\`\`\n`,
  );
});

test("reports a filter that finds nothing, with the unfiltered output", async () => {
  const page = "<!-- filter: grep Applied -->\n```sh\necho refused\n```\n\n```text\n```\n";
  await expect(runPageExamples(page)).rejects.toThrow("refused");
});
