/**
 * Orders a matrix so that similar rows and columns are adjacent. The algorithm is the barycenter heuristic
 * from layered graph drawing. It alternates between sorting the rows and sorting the columns until the order
 * is stable. The sort key is the mean position of the non-empty cells.
 */

/** The maximum number of sorting rounds. Most inputs converge in a few rounds, but some oscillate forever. */
const MAX_ROUNDS = 12;

export interface MatrixOrder {
  /** The row indexes in their new order. Rows that have only empty cells come last. */
  readonly rows: readonly number[];
  readonly columns: readonly number[];
}

/**
 * Orders the rows and columns of a matrix so that similar rows, and similar columns, are adjacent.
 * @param marks the non-empty cells, as unique pairs of row index and column index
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
  for (const [index, other] of pairs) found[index]?.push(other);
  return found;
}

/**
 * Sorts rows (or columns) by the mean position of their non-empty cells. Items with equal means keep their
 * order.
 */
function sortByBarycenter(
  order: readonly number[],
  neighborsOf: readonly (readonly number[])[],
  others: readonly number[],
): number[] {
  const positions = new Map(others.map((other, position) => [other, position]));
  const means = neighborsOf.map((all) =>
    all.length === 0
      ? Number.POSITIVE_INFINITY
      : all.reduce((sum, neighbor) => sum + (positions.get(neighbor) ?? 0), 0) / all.length,
  );
  const meanOf = (index: number) => means[index] ?? 0;
  return order.toSorted((left, right) => (meanOf(left) === meanOf(right) ? 0 : meanOf(left) - meanOf(right)));
}
