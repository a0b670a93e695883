// The last lines of the `npm test` output must be enough to diagnose a failure.
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { makeTempDirectory } from "#client/test/fixtures/index";
import { ROOT } from "#test/harness/programs/built-programs";

const run = (script: string, ...words: string[]) =>
  spawnSync(process.execPath, [join(ROOT, script), ...words], {
    encoding: "utf8",
    env: { NO_COLOR: "1", OVSDB_TEST_SAMPLE: "a1" },
  });

test("prints progress, the time per file, snapshot diffs, and errors outside tests with their sample", () => {
  const directory = makeTempDirectory();
  const report = join(directory, "report.json");
  const tests = `
    import { sampleCases } from "${ROOT}/test/harness/combinations.ts";
    test("page", () => expect("same\\nnow\\n").toMatchFileSnapshot("page.md"));
    test("good", () => {});
    describe.each(sampleCases(["lab"], 1))("%s", () => {
      beforeAll(() => { throw new Error("no server"); });
      test("never", () => {});
    });`;
  writeFileSync(join(directory, "page.md"), "same\nbefore\n");
  writeFileSync(join(directory, "some.test.mjs"), tests);
  writeFileSync(join(directory, "passing.test.mjs"), 'test("good", () => {});');
  const reporters = ["progress", "outcome"].map(
    (name) => `--reporter=${ROOT}/scripts/vitest/${name}-reporter.mjs`,
  );
  const options = ["--globals", "-r", directory, ...reporters, `--outputFile=${report}`];
  const vitest = run("node_modules/vitest/vitest.mjs", "run", ...options);
  expect(vitest.stdout).toContain("2 of 2 files\n");
  expect(vitest.stdout).toContain("some.test.mjs");
  expect(vitest.stdout).not.toContain("passing.test.mjs");
  expect(vitest.stderr).toContain("no server");

  const { stdout } = run("scripts/vitest/count-tests.mjs", report, String(vitest.status));
  expect(stdout).toMatch(/^== slowest files .*\n( +\d+\.\d s {2}(some|passing)\.test\.mjs\n){2}/);
  expect(stdout).toContain("some.test.mjs [OVSDB_TEST_SAMPLE=a1]\n  no server\n");
  expect(stdout).toContain("  - before\n  + now\n");
  expect(stdout).toMatch(/\n2 passed, 2 failed, 1 skipped\n$/);
});

test("counts a missing report and each failed check as failures", () => {
  const { stdout, status } = run(
    "scripts/vitest/count-tests.mjs",
    join(makeTempDirectory(), "none"),
    "0",
    "lint",
  );
  expect(status).toBe(1);
  expect(stdout).toMatch(/lint failed\nvitest failed.*\n0 passed, 2 failed\n$/);
});
