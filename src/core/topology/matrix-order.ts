/**
 * Orders a matrix so that similar rows and columns are adjacent. Uses the barycenter heuristic from layered
 * graph drawing: sort each axis in turn by the mean position of its marks, until the order is stable.
 */

/** Stops inputs that oscillate. Most converge in a few rounds. */
const MAX_ROUNDS = 12;

export interface MatrixOrder {
  /** Row indexes in their new order. Rows without marks come last. */
  readonly rows: readonly number[];
  readonly columns: readonly number[];
}

/**
 * @param marks unique pairs of row and column
 * @example orderMatrix(2, 2, [[0, 1], [1, 0]]); // { rows: [0, 1], columns: [1, 0] }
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

/** Sorts by the mean position of the neighbors. Ties keep their order. */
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
