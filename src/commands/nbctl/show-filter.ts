/**
 * Implements `show --filter`, which takes a comma-separated list of filters. `TEXT|TEXT...` applies to all
 * tables, and `TABLE(TEXT|TEXT...)` applies to one table. A row is shown if its output line contains any
 * TEXT, ignoring case. If no filter applies to a table, all rows of that table are shown.
 */
import type { DatabaseSchema } from "ovsdb-client-ts";
import { findTable } from "../ctl/lookup/index.ts";
import { CommandError } from "../shared/index.ts";

interface Filter {
  /** The name of the table to filter, or null if the filter applies to all tables. */
  readonly table: string | null;
  readonly texts: readonly string[];
}

/** Returns whether to show a row, given its table and output line. */
export type ShowFilter = (table: string, line: string) => boolean;

/**
 * Parses the value of `--filter`.
 *
 * @throws CommandError with the same message as in OVN 26.03.1.
 * @example parseShowFilter("Transit_Switch(ts1|ts2)", schema)("Transit_Switch", "Transit_Switch ts1"); // true
 */
export function parseShowFilter(text: string, schema: DatabaseSchema): ShowFilter {
  const filters = text
    .split(",")
    .filter((word) => word !== "")
    .map((word) => parseFilter(word, schema));
  return (table, line) => {
    const relevant = filters.filter((filter) => filter.table === null || filter.table === table);
    const folded = line.toLowerCase();
    return (
      relevant.length === 0 ||
      relevant.some(({ texts }) => texts.some((candidate) => folded.includes(candidate)))
    );
  };
}

function parseFilter(word: string, schema: DatabaseSchema): Filter {
  const open = word.indexOf("(");
  if (open === -1) return { table: null, texts: splitAlternatives(word) };
  if (!word.endsWith(")")) throw new CommandError("Malformed filter: missing closing ')'");
  return {
    table: findTable(schema, word.slice(0, open)).name,
    texts: splitAlternatives(word.slice(open + 1, -1)),
  };
}

function splitAlternatives(list: string): string[] {
  return list
    .toLowerCase()
    .split("|")
    .filter((text) => text !== "");
}
