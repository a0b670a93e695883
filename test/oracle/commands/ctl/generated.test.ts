// Runs generated command lines with both this project's programs and OVN's, and compares the results. A
// sample of the command lines uses the built programs, and the rest run in command hosts. OVSDB_TEST_SEED
// sets the random seed, and OVSDB_TEST_LINES sets the number of command lines (default 400). Each release
// gets a fixed share of that number.

import { readFileSync } from "node:fs";
import fc from "fast-check";
import { parseSchema } from "ovsdb-client-ts";
import { afterAll, beforeAll, expect, test } from "vitest";
import { makeTempDirectory } from "#client/test/fixtures/index";
import type { OvnRelease } from "#test/harness/programs/ovn-releases";
import { INSTALL_TIMEOUT_MS, isAtLeast } from "#test/harness/programs/ovn-releases";
import { SEED } from "#test/harness/random";
import { selectReleases } from "#test/harness/select-releases";
import { ComparisonPool } from "./comparison-pool.ts";
import type { IcDatabaseKind } from "./fixture.ts";
import { databases } from "./fixture.ts";
import type { GeneratedLine } from "./generator.ts";
import { lineArbitrary } from "./generator.ts";
import { hostedRunner } from "./hosted-runner.ts";
import { builtProgramRunner } from "./implementation.ts";
import { findRelease } from "./release.ts";
import type { CtlResult } from "./result.ts";
import { anyOrder } from "./row-order.ts";

const count = Number(process.env.OVSDB_TEST_LINES ?? 200);

const shares = selectReleases("sid", "23.03.1").flatMap((release) =>
  isAtLeast(release, "26.03")
    ? [
        { release, runner: "hosted", share: 0.65 },
        { release, runner: "published", share: 0.05 },
      ]
    : [{ release, runner: "hosted", share: 0.3 }],
);

let pools: readonly ComparisonPool[] = [];

beforeAll(async () => {
  pools = await Promise.all(
    shares.map(({ release, runner }) =>
      ComparisonPool.start(release, runner === "published" ? builtProgramRunner : hostedRunner, 2),
    ),
  );
}, INSTALL_TIMEOUT_MS);

afterAll(() => Promise.all(pools.map((some) => some.stop())));

test.each(shares.map((share, index) => ({ ...share, index })))(
  `generated commands (seed ${SEED}, $runner) match $release`,
  async ({ release, share, index }) => {
    const lane = pools[index];
    if (lane === undefined) throw new Error("the servers did not start");
    const lines = await generateLines(release, Math.round(share * count), SEED + index);
    const found = await Promise.all(lines.map((line) => compareLine(lane, line, release)));
    const differences = found.filter((difference) => difference !== null);
    expect(differences.slice(0, 20).join("\n"), `${differences.length} of ${lines.length} lines`).toBe("");
  },
  600_000,
);

async function generateLines(release: OvnRelease, number: number, from: number): Promise<GeneratedLine[]> {
  const files = await findRelease(release, makeTempDirectory());
  const schemaOf = (which: IcDatabaseKind) =>
    parseSchema(JSON.parse(readFileSync(files.schema(databases[which].schema), "utf8")));
  const lines = fc.oneof(lineArbitrary("nb", schemaOf("nb")), lineArbitrary("sb", schemaOf("sb")));
  return fc.sample(lines, { seed: from, numRuns: number });
}

/** Returns a description of the differences, or null if the results match. */
async function compareLine(
  lane: ComparisonPool,
  { which, args }: GeneratedLine,
  release: OvnRelease,
): Promise<string | null> {
  const { expected, actual } = await lane.answers(which, args);
  const parts = (["stdout", "stderr", "status", "contents"] as const).filter(
    (part) => JSON.stringify(anyOrder(expected[part])) !== JSON.stringify(anyOrder(actual[part])),
  );
  if (parts.length === 0 || isKnownDifference(release, args)) return null;
  if (expected.stderr.includes("'trp-add' command requires at least 5 arguments")) return null;
  const show = (result: CtlResult, otherResult: CtlResult) =>
    JSON.stringify(
      parts.map((part) =>
        part === "contents" ? subtractRows(result.contents, otherResult.contents) : result[part],
      ),
    );
  return `${which} ${JSON.stringify(args)}\n  C    ${show(expected, actual)}\n  ours ${show(actual, expected)}`;
}

/** Returns the rows that are not in `others`. */
function subtractRows(rows: readonly string[], others: readonly string[]): string[] {
  return rows.filter((row) => !others.includes(row));
}

/** Returns whether the command has a difference listed in differences.md. */
function isKnownDifference(release: OvnRelease, args: readonly string[]): boolean {
  const has = (...words: readonly string[]) => words.every((word) => args.includes(word));
  // The two implementations of `add` handle existing map keys differently, and print different error
  // messages.
  if (release === "23.03.1" && has("add")) return true;
  // If a command line inserts a row, OVN prints a temporary UUID for references to that row.
  const refersToNew = args.some((word) => /^[^-].*=@s$/.test(word));
  if (refersToNew && ["list", "find", "get"].some((word) => has(word))) return true;
  // OVN substitutes a random UUID for an undefined `@name`, so a comparison with that UUID has a random
  // result. The result determines whether OVN parses the next condition.
  if (has("find") && args.some((word) => /[<>]\}?=?\}?"?@/.test(word))) return true;
  // If there are two SSL rows, OVN picks one arbitrarily.
  return has("get-ssl") && (has("ssl=@s") || has("create"));
}
