/** Counts the states of `status` for the mutations that lose packets and for the others. No excuse applies. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Judgement } from "./judge-mutation.ts";
import type { Sample } from "./samples.ts";

const TITLES = { withoutBaseline: "without a baseline", withBaseline: "with a baseline" } as const;
const RUNS = ["withoutBaseline", "withBaseline"] as const;
/** From the best result for an outage to the worst. The reverse order applies without an outage. */
const STATES = ["failed", "degraded", "unknown", "healthy"] as const;
const ROWS = ["outage", "no outage"] as const;
const LABEL_WIDTH = 20;
const CELL_WIDTH = 10;

/** Formats the table without a baseline and the table with one. */
export function formatStateTables(judgements: readonly Pick<Judgement, "isOutage" | "states">[]): string {
  const formatRow = (label: string, cells: readonly (string | number)[]) =>
    `${label.padEnd(LABEL_WIDTH)}${cells.map((cell) => String(cell).padStart(CELL_WIDTH)).join("")}\n`;
  return RUNS.map((run) => {
    const rows = ROWS.map((label) => {
      const own = judgements.filter(({ isOutage }) => isOutage === (label === "outage"));
      const counts = STATES.map((state) => own.filter(({ states }) => states[run] === state).length);
      return formatRow(label, counts);
    });
    return formatRow(TITLES[run], STATES) + rows.join("");
  }).join("\n");
}

/**
 * Describes the cells that have gained a mutation from a better cell of their row, and the rows whose total differs.
 * Both arguments are results of `formatStateTables`.
 */
export function listWorseCells(committed: string, actual: string): string[] {
  const limits = parseRows(committed);
  return [...parseRows(actual)].flatMap(([row, cells]) => {
    const old = limits.get(row) ?? [];
    if (sumCells(cells) !== sumCells(old))
      return `${row}: ${sumCells(cells)} mutations, expected ${sumCells(old)}`;
    return cells.flatMap(({ state, count }, i) => {
      const limit = old[i]?.count ?? 0;
      const isWorse = count > limit && sumCells(cells.slice(i)) > sumCells(old.slice(i));
      return isWorse ? `${row}: ${count} ${state}, expected ${limit}` : [];
    });
  });
}

/** Reads the committed tables of a sample. */
export function readStateTables(sample: Sample): string {
  return readFileSync(getTablePath(sample), "utf8");
}

/** Lists the worse cells of a run. With OVSDB_TEST_UPDATE_TABLES=1, the run first replaces the committed tables. */
export function checkStateTables(sample: Sample, judgements: readonly Judgement[]): string[] {
  const actual = formatStateTables(judgements);
  if (process.env.OVSDB_TEST_UPDATE_TABLES === "1") writeFileSync(getTablePath(sample), actual);
  return listWorseCells(readStateTables(sample), actual);
}

function getTablePath({ name }: Sample): string {
  return join(import.meta.dirname, "tables", `${name}.txt`);
}

interface Cell {
  readonly state: (typeof STATES)[number];
  readonly count: number;
}

/** Returns the cells of each row, best first. The keys have the form "outage with a baseline". */
function parseRows(tables: string): Map<string, Cell[]> {
  const rows = new Map<string, Cell[]>();
  for (const table of tables.trim().split("\n\n")) {
    const [header, ...lines] = table.split("\n").map((line) => line.split(/ {2,}/));
    for (const [label, ...counts] of lines) {
      const cells = STATES.map((state, i) => ({ state, count: Number(counts[i]) }));
      rows.set(`${label} ${header?.[0]}`, label === "outage" ? cells : cells.reverse());
    }
  }
  return rows;
}

function sumCells(cells: readonly Cell[]): number {
  return cells.reduce((sum, { count }) => sum + count, 0);
}
