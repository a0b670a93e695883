/** The typed writes of which an `ovn-nbctl` command in a fix consists. See ovn-nbctl(8). */

/** One change to a zone's NB. A property that does not apply to the verb is empty. */
export interface NbWrite {
  readonly verb: string;
  readonly table: string;
  /** The name or UUID of the row. */
  readonly record: string;
  readonly column: string;
  /** The key in a map, or else the element that is added or removed. */
  readonly key: string;
  /** The value of `set`, without quotes. */
  readonly value: string;
  /** The arguments of `ovn-nbctl` that make the change. */
  readonly words: readonly string[];
}

/** Builds a write whose first argument is a row, such as `lsp-del`. */
export function nbCommand(verb: string, args: readonly string[], options: readonly string[] = []): NbWrite {
  const words = [...options, verb, ...args];
  return { verb, table: "", record: args[0] ?? "", column: "", key: "", value: "", words };
}

/** @param text the value as `ovn-nbctl` reads it */
export function setColumn(
  table: string,
  record: string,
  column: string,
  value: string,
  text = quoteCtlValue(value),
): NbWrite {
  return { ...nbCommand("set", [table, record, `${column}=${text}`]), table, record, column, value };
}

export function setKey(table: string, record: string, column: string, key: string, value: string): NbWrite {
  return { ...setColumn(table, record, `${column}:${quoteCtlValue(key)}`, value), column, key };
}

/** Adds an element to a set, or removes an element or a key. */
export function changeElement(
  verb: "add" | "remove",
  table: string,
  record: string,
  column: string,
  key: string,
): NbWrite {
  return { ...nbCommand(verb, [table, record, column, quoteCtlValue(key)]), table, record, column, key };
}

export function clearColumn(table: string, record: string, column: string): NbWrite {
  return { ...nbCommand("clear", [table, record, column]), table, record, column };
}

export const setsOption = ({ verb, column }: NbWrite): boolean => verb === "set" && column === "options";

/** The key is the array itself, so the writes stay out of JSON output, and an edited copy of a command has none. */
const WRITES_BY_ARGV = new WeakMap<readonly string[], readonly NbWrite[]>();

/** Formats the command that makes the writes in one transaction. */
export function formatNbctlArgv(writes: readonly NbWrite[]): readonly string[] {
  const argv = ["ovn-nbctl", ...writes.flatMap(({ words }) => ["--", ...words]).slice(1)];
  WRITES_BY_ARGV.set(argv, writes);
  return argv;
}

/** Returns the writes of a result of `formatNbctlArgv`, and none for any other command. */
export function listNbWrites(argv: readonly string[]): readonly NbWrite[] {
  return WRITES_BY_ARGV.get(argv) ?? [];
}

/** Quotes a value for OVN utilities, but not for a shell. A plain word is left unquoted, unless it resembles an option. */
function quoteCtlValue(value: string): string {
  return /^[\w./][\w./-]*$/.test(value) ? value : JSON.stringify(value);
}
