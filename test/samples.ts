/** Selects the cases that a run takes from a sampled table. Tests use `sampleCases` in `harness/combinations.ts`. */
import { spawnSync } from "node:child_process";
import { dirname, relative } from "node:path";

/** The number of leading digits of a commit ID that select a sample. */
const SAMPLE_DIGITS = 8;

/** The sample of a tree that is not under Git. */
const CONSTANT_SAMPLE = "0";

/**
 * Returns the variables from which the workers select their cases.
 *
 * @param requested the value of OVSDB_TEST_SAMPLE. It also applies to a named file, so that a failure can be repeated.
 * @param filters the paths on vitest's command line
 * @throws RangeError if `requested` is not a hexadecimal number
 */
export function chooseSample(root: string, requested: string | undefined, filters: readonly string[]) {
  if (requested !== undefined && !/^[\da-f]+$/i.test(requested))
    throw new RangeError(`invalid OVSDB_TEST_SAMPLE "${requested}": expected a commit ID or a number`);
  return {
    OVSDB_TEST_SAMPLE: (requested ?? readCommit(root) ?? CONSTANT_SAMPLE).slice(0, SAMPLE_DIGITS),
    OVSDB_TEST_WHOLE_TABLES: JSON.stringify(requested === undefined ? filters : []),
  };
}

function readCommit(root: string): string | undefined {
  const { status, stdout } = spawnSync("git", ["rev-parse", "HEAD"], { cwd: root, encoding: "utf8" });
  return status === 0 ? stdout : undefined;
}

/**
 * Checks whether one of vitest's filters selects a file itself, rather than a directory that contains it.
 *
 * @param file the path from the repository's root, which is the working directory
 */
export function isNamedFile(file: string, filters: readonly string[]): boolean {
  return filters.some((filter) => {
    // A filter is a path or a part of one, in any case, and can end with a line number.
    const text = filter.replace(/:\d+$/, "");
    const selects = (path: string) =>
      [text, relative(".", text)].some((part) => path.toLowerCase().includes(part.toLowerCase()));
    return selects(file) && !selects(`${dirname(file)}/`);
  });
}

/** Returns one in `interval` cases. Together, `interval` consecutive samples contain each case once. */
export function selectSample<T>(cases: readonly T[], sample: string, interval: number, offset: number): T[] {
  const shift = Number.parseInt(sample, 16) + offset;
  return cases.filter((_, index) => (index + shift) % interval === 0);
}
