// Checks the GitHub workflows statically. They can run only on GitHub.

import { execFile } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { ROOT } from "../harness/programs/built-programs.ts";
import { runProgram } from "../harness/programs/ic-daemon.ts";

const WORKFLOWS = join(ROOT, ".github/workflows");

test.each(readdirSync(WORKFLOWS))("%s passes actionlint and shellcheck", async (name) => {
  // actionlint silently skips the shell scripts if shellcheck is missing.
  await promisify(execFile)("shellcheck", ["--version"]);
  expect(await runProgram(["actionlint", join(WORKFLOWS, name)])).toMatchObject({ status: 0, stdout: "" });
});

test("every publishing job waits for the tests", () => {
  const { jobs }: { jobs: Record<string, { needs?: string | string[] }> } = parse(
    readFileSync(join(WORKFLOWS, "publish.yml"), "utf8"),
  );
  // Dependencies have no cycles, so all other jobs depend on the only job that has none.
  const initialJobs = Object.values(jobs).filter(({ needs = [] }) => needs.length === 0);
  expect(initialJobs).toMatchObject([{ uses: "./.github/workflows/test.yml" }]);
});
