import { spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { makeTempDirectory } from "#client/test/fixtures/index";
import { sampleOneMore } from "#test/harness/combinations";
import { ROOT } from "#test/harness/programs/built-programs";
import { chooseSample, isNamedFile, selectSample } from "#test/samples";

const FILE = "test/unit/analysis/doctor/checks.test.ts";

/** Returns a directory with a script that takes the place of Git, which `npm test` does not need. */
function createFakeGit(): string {
  const directory = makeTempDirectory();
  writeFileSync(join(directory, "git"), `#!/bin/sh\n[ "$*" = "rev-parse HEAD" ] && echo 0123abcd4567\n`, {
    mode: 0o755,
  });
  return directory;
}

test.each([3, 4, 8, 21])("%i consecutive samples contain each case once", (interval) => {
  const cases = [...Array(50).keys()];
  const samples = Array.from({ length: interval }, (_, i) => (0xfffffe00 + i).toString(16));
  const selected = samples.flatMap((sample) => selectSample(cases, sample, interval, 0));
  expect(selected.toSorted((a, b) => a - b)).toEqual(cases);
});

test("the offsets of one sample select different cases", () => {
  const selected = [0, 1, 2].flatMap((offset) => selectSample(["a", "b", "c"], "7", 3, offset));
  expect(selected.toSorted()).toEqual(["a", "b", "c"]);
});

test.each([
  [FILE, true],
  [join(ROOT, FILE), true],
  ["./test/unit/analysis/doctor/checks.test.ts:155", true],
  ["doctor/Checks", true],
  ["test/unit/analysis/doctor", false],
  ["./test/unit/", false],
  ["test", false],
  [".", false],
  ["test/unit/analysis/doctor/causes.test.ts", false],
])("the filter %s names the file: %s", (filter, expected) => {
  expect(isNamedFile(FILE, [filter])).toBe(expected);
});

test("a tree without Git has a constant sample", () => {
  expect(chooseSample(makeTempDirectory(), undefined, []).OVSDB_TEST_SAMPLE).toBe("0");
});

test("the commit selects the sample", ({ onTestFinished }) => {
  const directory = createFakeGit();
  vi.stubEnv("PATH", directory);
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(chooseSample(directory, undefined, []).OVSDB_TEST_SAMPLE).toBe("0123abcd");
});

test("a requested sample replaces the commit, and also applies to a named file", () => {
  expect(chooseSample(ROOT, "3", [FILE])).toEqual({ OVSDB_TEST_SAMPLE: "3", OVSDB_TEST_WHOLE_TABLES: "[]" });
  expect(JSON.parse(chooseSample(ROOT, undefined, [FILE]).OVSDB_TEST_WHOLE_TABLES)).toEqual([FILE]);
  expect(() => chooseSample(ROOT, "main", [])).toThrow(RangeError);
});

test("a whole table has its required cases first, and each case once", ({ onTestFinished }) => {
  vi.stubEnv("OVSDB_TEST_WHOLE_TABLES", JSON.stringify([import.meta.filename]));
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(sampleOneMore([[1], [2], [3]], [[2]])).toEqual([[2], [1], [3]]);
});

/**
 * Runs vitest with the variables and setup files of the project's configuration. Each of the two files in `tables/` has
 * a sampled table of four failing cases. Returns the sorted messages of the failures.
 */
function runFailingTables(filters: readonly string[], variables: NodeJS.ProcessEnv = {}) {
  const directory = makeTempDirectory();
  const table = `
    import { sampleCases } from "${ROOT}/test/harness/combinations.ts";
    test.each(sampleCases([0, 1, 2, 3]))("case %i", (n) => { throw new Error(\`failure \${n}\`); });`;
  mkdirSync(join(directory, "tables"));
  for (const name of ["first", "second"]) writeFileSync(join(directory, `tables/${name}.test.mjs`), table);
  const config = `
    import project from "${ROOT}/vitest.config.ts";
    const setupFiles = project.test.setupFiles.map((file) => "${ROOT}/" + file);
    export default { test: { globals: true, isolate: false, maxWorkers: 1, env: project.test.env, setupFiles } };`;
  writeFileSync(join(directory, "vitest.config.mjs"), config);
  const { stdout } = spawnSync(
    process.execPath,
    [join(ROOT, "node_modules/vitest/vitest.mjs"), "run", "--reporter=tap-flat", ...filters],
    { cwd: directory, encoding: "utf8", env: { PATH: createFakeGit(), ...variables } },
  );
  return Array.from(stdout.matchAll(/message: "(.*)"/g), ([, message]) => message).toSorted();
}

const WHOLE_TABLE = [0, 1, 2, 3].map((n) => `failure ${n}`);

test("a named file runs its whole table, and only a failure in a sample names the sample", () => {
  expect(runFailingTables(["tables/", "first.test.mjs"])).toEqual([
    "[OVSDB_TEST_SAMPLE=0123abcd] failure 3",
    ...WHOLE_TABLE,
  ]);
});

test("a run of all combinations ignores a requested sample", () => {
  const variables = { OVSDB_TEST_ALL_COMBINATIONS: "1", OVSDB_TEST_SAMPLE: "2" };
  expect(runFailingTables(["first.test.mjs"], variables)).toEqual(WHOLE_TABLE);
});
