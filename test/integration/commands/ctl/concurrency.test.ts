// Checks serializability with twenty clients that modify the same few rows.
//
// Each command line has a unique comment, so the commit order can be read from the database log. The test
// replays the commands in that order on a model, which predicts each result and the final state. Lost
// updates, duplicate commits, false successes and spurious failures all contradict these predictions.
//
// OVSDB_TEST_FULL=1 runs 50 lines per client instead of 10.

import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { startStandalone, transact } from "#client/test/fixtures/index";
import { OVN_DATA_DIR } from "#client/test/fixtures/ovn-files";
import { readTransactionLog } from "#test/harness/databases/transaction-log";
import { runCtlInHost } from "#test/harness/programs/ic-daemon";
import { createRandom, pickRandom, SEED } from "#test/harness/random";
import { nbctl } from "./programs.ts";

const SHELLS = 20;
const full = process.env.OVSDB_TEST_FULL === "1";
const LINES = full ? 50 : 10;
const SHARED = ["s0", "s1", "s2"];

interface Switch {
  readonly external_ids: Set<string>;
  readonly other_config: Map<string, string>;
}

/** The transit switches by name. */
type Model = Map<string, Switch>;

interface Line {
  readonly id: string;
  readonly words: readonly string[];
  /**
   * Applies the command line to the model and returns whether the model changed. Throws if the model rejects
   * the command line.
   */
  run(model: Model): boolean;
}

class ExpectedError extends Error {}

interface ReportedOutcome {
  readonly line: Line;
  readonly started: number;
  readonly ended: number;
  readonly status: number | null;
  readonly stderr: string;
}

function find(model: Model, name: string, otherwise: string): Switch {
  const found = model.get(name);
  if (found === undefined) throw new ExpectedError(otherwise);
  return found;
}

function create(model: Model, name: string): true {
  model.set(name, { external_ids: new Set(), other_config: new Map() });
  return true;
}

const noRow = (name: string) => `no row "${name}" in table Transit_Switch`;

type LineFactory = (id: string, name: string, ownKeys: string[]) => Omit<Line, "id">;

const LINE_FACTORIES: readonly LineFactory[] = [
  (_, name) => ({
    words: ["ts-add", name],
    run: (model) => {
      if (model.has(name)) throw new ExpectedError(`${name}: a transit switch with this name already exists`);
      return create(model, name);
    },
  }),
  (_, name) => ({
    words: ["ts-del", name],
    run: (model) => {
      find(model, name, `${name}: switch name not found`);
      return model.delete(name);
    },
  }),
  (_, name) => ({
    words: ["--if-exists", "ts-del", name, "--", "ts-add", name],
    run: (model) => create(model, name),
  }),
  (id, name) => ({
    words: ["--may-exist", "ts-add", name, "--", "add", "Transit_Switch", name, "external_ids", `${id}=1`],
    run: (model) => {
      if (!model.has(name)) create(model, name);
      find(model, name, "").external_ids.add(id);
      return true;
    },
  }),
  (id, name) => ({
    words: ["set", "Transit_Switch", name, `external_ids:${id}=1`],
    run: (model) => {
      find(model, name, noRow(name)).external_ids.add(id);
      return true;
    },
  }),
  (id, _, ownKeys) => {
    ownKeys.push(id);
    return {
      words: ["add", "Transit_Switch", "common", "external_ids", `${id}=1`],
      run: (model) => {
        find(model, "common", noRow("common")).external_ids.add(id);
        return true;
      },
    };
  },
  (_, __, ownKeys) => {
    const key = ownKeys.shift() ?? "nothing";
    return {
      words: ["remove", "Transit_Switch", "common", "external_ids", key],
      run: (model) => find(model, "common", noRow("common")).external_ids.delete(key),
    };
  },
  (id) => ({
    words: ["set", "Transit_Switch", "common", `other_config:last=${id}`],
    run: (model) => {
      find(model, "common", noRow("common")).other_config.set("last", id);
      return true;
    },
  }),
  () => ({
    words: ["remove", "Transit_Switch", "common", "other_config", "last"],
    run: (model) => find(model, "common", noRow("common")).other_config.delete("last"),
  }),
];

async function runCommandLoop(number: number, remote: string, outcomes: ReportedOutcome[]): Promise<void> {
  const next = createRandom(SEED * 1000 + number);
  const ownKeys: string[] = [];
  for (let count = 0; count < LINES; count++) {
    const id = `shell${number}-${count}`;
    const kind = pickRandom(next, LINE_FACTORIES);
    const line = { id, ...kind(id, pickRandom(next, SHARED), ownKeys) };
    const started = Date.now();
    const { status, stderr } = await runCtlInHost("ovn-ic-nbctl", [
      `--db=${remote}`,
      ...line.words,
      "--",
      "comment",
      id,
    ]);
    outcomes.push({ line, started, ended: Date.now(), status, stderr });
  }
}

/** A snapshot of the model. It is valid from the timestamp `since` until the next snapshot. */
interface ModelSnapshot {
  readonly since: number;
  readonly model: Model;
}

function copy(model: Model): Model {
  return new Map(
    [...model].map(([name, { external_ids, other_config }]) => [
      name,
      { external_ids: new Set(external_ids), other_config: new Map(other_config) },
    ]),
  );
}

/** Predicts a line's result: "changes", "nothing to do", or the error message. */
function predictOutcome(line: Line, model: Model): string {
  try {
    return line.run(model) ? "changes" : "nothing to do";
  } catch (error) {
    if (error instanceof ExpectedError) return `ovn-ic-nbctl: ${error.message}\n`;
    throw error;
  }
}

/** Replays the committed lines on the model in order. */
function replay(committed: readonly (readonly [date: number, line: Line])[], begin: Model): ModelSnapshot[] {
  const snapshots: ModelSnapshot[] = [{ since: 0, model: begin }];
  let model = begin;
  for (const [since, line] of committed) {
    model = copy(model);
    expect(`${line.id}: ${predictOutcome(line, model)}`).toBe(`${line.id}: changes`);
    snapshots.push({ since, model });
  }
  return snapshots;
}

/**
 * Predicts the result of a command line for each database state that existed while the command was running.
 */
function listPossibleOutcomes(
  { line, started, ended }: ReportedOutcome,
  snapshots: readonly ModelSnapshot[],
): Set<string> {
  const during = snapshots.filter(
    ({ since }, index) => since <= ended + 1 && (snapshots[index + 1]?.since ?? Infinity) >= started - 1,
  );
  return new Set(during.map(({ model }) => predictOutcome(line, copy(model))));
}

async function readContents(remote: string): Promise<unknown> {
  const columns = ["name", "external_ids", "other_config"];
  const [result] = await transact(remote, "OVN_IC_Northbound", {
    op: "select",
    table: "Transit_Switch",
    where: [],
    columns,
  });
  return result;
}

/** Reads the server's state in the model's format. */
function toRows(model: Model): unknown {
  const map = (pairs: Iterable<readonly [string, string]>) => ["map", [...pairs].sort()];
  const rows = [...model].map(([name, { external_ids, other_config }]) => ({
    name,
    external_ids: map([...external_ids].map((key) => [key, "1"] as const)),
    other_config: map(other_config),
  }));
  return { rows: expect.toSatisfy((got: unknown) => hasSameRows(got, rows)) };
}

function hasSameRows(got: unknown, rows: readonly object[]): boolean {
  const sorted = (list: readonly unknown[]) =>
    list.map((row) => JSON.stringify(Object.entries(row ?? {}).sort())).sort();
  if (!Array.isArray(got)) return false;
  expect(sorted(got)).toEqual(sorted(rows));
  return true;
}

test(
  `${SHELLS} clients with ${LINES} lines each are serializable`,
  async () => {
    const server = await startStandalone({ schema: `${OVN_DATA_DIR}/ovn-ic-nb.ovsschema` });
    onTestFinished(() => server.stop());
    await nbctl(server.remote, "ts-add", "common");
    const outcomes: ReportedOutcome[] = [];
    await Promise.all(
      Array.from({ length: SHELLS }, (_, number) => runCommandLoop(number, server.remote, outcomes)),
    );

    const lines = new Map(outcomes.map(({ line }) => [line.id, line]));
    const history = readTransactionLog(join(server.dir, "s.db")).flatMap(({ date, comment }) => {
      const line = lines.get(/ -- comment (shell\d+-\d+)$/.exec(comment)?.[1] ?? "");
      return line === undefined ? [] : [[date, line] as const];
    });
    const ids = history.map(([, line]) => line.id);
    expect(ids.length, "no line was committed twice").toBe(new Set(ids).size);
    const committed = new Set(ids);

    const begin: Model = new Map();
    create(begin, "common");
    const snapshots = replay(history, begin);
    const counts = { changes: 0, nothing: 0, refused: 0 };
    for (const outcome of outcomes) {
      const { line, status, stderr } = outcome;
      if (status === 0 && committed.has(line.id)) {
        expect({ line: line.id, stderr }).toEqual({ line: line.id, stderr: "" });
        counts.changes += 1;
        continue;
      }
      expect(committed.has(line.id), `${line.words.join(" ")} failed and yet happened: ${stderr}`).toBe(
        false,
      );
      counts[status === 0 ? "nothing" : "refused"] += 1;
      const output = status === 0 ? "nothing to do" : stderr;
      expect([...listPossibleOutcomes(outcome, snapshots)], `${line.id} ${line.words.join(" ")}`).toContain(
        output,
      );
    }
    const last = snapshots.at(-1);
    expect(await readContents(server.remote)).toEqual(toRows(last?.model ?? new Map()));
    console.log(`${SHELLS} × ${LINES} lines: ${JSON.stringify(counts)}`);
    for (const count of Object.values(counts)) expect(count).toBeGreaterThan(0);
  },
  full ? 600_000 : 120_000,
);
