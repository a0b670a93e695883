/**
 * The order in which a matrix says most: rows that are marked in the same columns lie together, and so do
 * such columns. Each goes to the mean place of what it is marked with, by turns, until nothing moves (the
 * barycentre method, by which layered graphs are drawn with few crossings).
 */

/** Rounds are few in practice; this ends those that would go on for ever. */
const MAX_ROUNDS = 12;

export interface MatrixOrder {
  /** Row numbers in their new order; without any mark they come last. */
  readonly rows: readonly number[];
  readonly columns: readonly number[];
}

/**
 * @param marks pairs of a row and a column, each once
 * @example arrange(2, 2, [[0, 1], [1, 0]]); // { rows: [0, 1], columns: [1, 0] }
 */
export function orderMatrix(
  rowCount: number,
  columnCount: number,
  marks: readonly (readonly [row: number, column: number])[],
): MatrixOrder {
  const columnsOf = buildAdjacency(rowCount, marks);
  const rowsOf = buildAdjacency(
    columnCount,
    marks.map(([row, column]) => [column, row] as const),
  );
  let rows = [...columnsOf.keys()];
  let columns = [...rowsOf.keys()];
  for (let round = 0; round < MAX_ROUNDS; round++) {
    const before = columns;
    columns = sortByBarycenter(columns, rowsOf, rows);
    rows = sortByBarycenter(rows, columnsOf, columns);
    if (columns.every((column, i) => column === before[i])) break;
  }
  return { rows, columns };
}

function buildAdjacency(count: number, pairs: readonly (readonly [number, number])[]): number[][] {
  const found = Array.from({ length: count }, (): number[] => []);
  for (const [one, other] of pairs) found[one]?.push(other);
  return found;
}

/** Those at the same place stay in their order. */
function sortByBarycenter(
  order: readonly number[],
  neighboursOf: readonly (readonly number[])[],
  others: readonly number[],
): number[] {
  const positions = new Map(others.map((other, position) => [other, position]));
  const means = neighboursOf.map((all) =>
    all.length === 0
      ? Number.POSITIVE_INFINITY
      : all.reduce((sum, one) => sum + (positions.get(one) ?? 0), 0) / all.length,
  );
  const meanOf = (one: number) => means[one] ?? 0;
  return order.toSorted((a, b) => (meanOf(a) === meanOf(b) ? 0 : meanOf(a) - meanOf(b)));
}
