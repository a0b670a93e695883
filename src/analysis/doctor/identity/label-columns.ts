/** Returns `column=value` for each optional column that is set. */
export function labelColumns(
  columns: Readonly<Record<string, string | number | bigint | null | undefined>>,
): string[] {
  return Object.entries(columns).flatMap(([column, value]) => (value ? `${column}=${value}` : []));
}
