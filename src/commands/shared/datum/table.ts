/** Formats tables according to `--format` and `--data` (ovs-vsctl(8), "Table Formatting Options"). */
import type { Datum } from "ovsdb-client-ts";
import type { DatumType } from "./format.ts";
import { formatBareDatum, formatDatum, formatJsonDatum } from "./format.ts";

/**
 * The output formatting options. If `cellFormat` is null, the default cell format for the selected table
 * format is used.
 */
export interface OutputStyle {
  format: "table" | "list" | "html" | "csv" | "json";
  cellFormat: "string" | "bare" | "json" | null;
  headings: boolean;
  pretty: boolean;
  /** Maximum column width of the "table" format, in bytes. 0 means no limit. */
  maxColumnWidth: number;
}

/** A column of a table, or a row's `_uuid`. */
export interface OutputColumn {
  readonly heading: string;
  readonly type: DatumType;
}

/** A table to be printed. */
export interface OutputTable {
  readonly columns: readonly OutputColumn[];
  readonly rows: readonly (readonly Datum[])[];
}

/**
 * Formats a table exactly as OVN's utilities do.
 *
 * @param first whether this is the first table in the output. Some formats separate tables with a blank line.
 * @example formatTable({ columns, rows }, style, true); // "name                : ts1
 * "
 */
export function formatTable(table: OutputTable, style: OutputStyle, first: boolean): string {
  const separator = first ? "" : "\n";
  switch (style.format) {
    case "table":
      return separator + formatColumns(table, style);
    case "list":
      return separator + formatList(table, style);
    case "csv":
      return separator + formatCsv(table, style);
    case "html":
      return formatHtml(table, style);
    case "json":
      return formatJson(table, style);
  }
}

type CellFormatter = (datum: Datum, type: DatumType) => string;

function selectCellFormatter(style: OutputStyle): CellFormatter {
  switch (style.cellFormat ?? "string") {
    case "bare":
      return formatBareDatum;
    case "json":
      return formatJsonDatum;
    default:
      return formatDatum;
  }
}

/**
 * Formats the cells of each row, and returns the results of `formatRow`. If a cell has the same value as the cell
 * above it, the formatted text is reused. `formatRow` must not keep or change its argument, which is reused too.
 */
function formatRows<R>(
  { columns, rows }: OutputTable,
  formatCell: (datum: Datum, type: DatumType, column: number) => string,
  formatRow: (texts: readonly string[]) => R,
): R[] {
  const results: R[] = [];
  const texts: string[] = [];
  let above: readonly Datum[] = [];
  for (const row of rows) {
    for (let i = 0; i < columns.length; i++) {
      const column = columns[i];
      const datum = row[i] ?? null;
      if (datum !== above[i] && column !== undefined) texts[i] = formatCell(datum, column.type, i);
    }
    above = row;
    results.push(formatRow(texts));
  }
  return results;
}

/**
 * Widths are measured in bytes, as in OVN's utilities. As a result, non-ASCII text is misaligned exactly as
 * it is in their output.
 */
function formatColumns(table: OutputTable, style: OutputStyle): string {
  const headings = table.columns.map(({ heading }) => heading);
  const body = formatRows(table, selectCellFormatter(style), (texts) => texts.slice());
  const lines = style.headings ? [headings, ...body] : body;
  const limit = style.maxColumnWidth === 0 ? Number.POSITIVE_INFINITY : style.maxColumnWidth;
  const widths = headings.map((heading, column) => {
    const widest = body.reduce((most, line) => Math.max(most, Buffer.byteLength(line[column] ?? "")), 0);
    return Math.max(style.headings ? heading.length : 0, Math.min(widest, limit));
  });
  const dashes = widths.map((width) => "-".repeat(width));
  if (style.headings) lines.splice(1, 0, dashes);
  return lines.map((line) => formatLine(line, widths)).join("");
}

function formatLine(line: readonly string[], widths: readonly number[]): string {
  const texts = line.map((text, column) => {
    const width = widths[column] ?? 0;
    const length = Buffer.byteLength(text);
    if (length <= width) return text + " ".repeat(width - length);
    const cut = Buffer.from(text).subarray(0, width);
    return cut.toString();
  });
  return `${trimTrailingSpaces(texts.join(" "))}\n`;
}

/** Removes trailing spaces. A regular expression would take quadratic time on long runs of spaces. */
function trimTrailingSpaces(text: string): string {
  let end = text.length;
  while (text[end - 1] === " ") end -= 1;
  return text.slice(0, end);
}

function formatList(table: OutputTable, style: OutputStyle): string {
  const heads = table.columns.map(({ heading }) => (style.headings ? `${heading.padEnd(20)}: ` : ""));
  const cell = selectCellFormatter(style);
  return formatRows(
    table,
    (datum, type, column) => `${heads[column]}${cell(datum, type)}\n`,
    (lines) => lines.join(""),
  ).join("\n");
}

function formatCsv(table: OutputTable, style: OutputStyle): string {
  const cell = selectCellFormatter(style);
  const line = (texts: readonly string[]) => `${texts.join(",")}\n`;
  const head = style.headings ? line(table.columns.map(({ heading }) => quoteCsv(heading))) : "";
  return head + formatRows(table, (datum, type) => quoteCsv(cell(datum, type)), line).join("");
}

function quoteCsv(text: string): string {
  return /[,\n"]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

function formatHtml(table: OutputTable, style: OutputStyle): string {
  const element = (name: string, text: string) => `    <${name}>${text}</${name}>\n`;
  const line = (elements: readonly string[]) => `  <tr>\n${elements.join("")}  </tr>\n`;
  const headings = table.columns.map(({ heading }) => heading);
  const head = style.headings ? line(headings.map((heading) => element("th", escapeHtml(heading)))) : "";
  const cell = selectCellFormatter(style);
  const formatCell = (datum: Datum, type: DatumType, column: number) => {
    const text = cell(datum, type);
    return element("td", headings[column] === "_uuid" ? formatUuidAnchor(text) : linkUuids(text));
  };
  return `<table border=1>\n${head}${formatRows(table, formatCell, line).join("")}</table>\n`;
}

const HTML_ENTITIES: Readonly<Record<string, string>> = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&quot;",
};

function escapeHtml(text: string): string {
  return text.replace(/[&<>"]/g, (character) => HTML_ENTITIES[character] ?? character);
}

/** Formats a row's UUID as an abbreviated link target. */
function formatUuidAnchor(text: string): string {
  return `<a name="${escapeHtml(text)}">${escapeHtml(text.slice(0, 8))}</a>`;
}

/** Escapes text, and converts each UUID in the text to a link. */
function linkUuids(text: string): string {
  return text
    .split(/([0-9a-fA-F]{8}(?:-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12})/)
    .map((part, index) => (index % 2 === 0 ? escapeHtml(part) : `<a href="#${part}">${part.slice(0, 8)}</a>`))
    .join("");
}

/** With `--pretty`, closing brackets stay on the last element's line, as in OVS. */
function formatJson(table: OutputTable, style: OutputStyle): string {
  const rows = formatRows(table, formatJsonDatum, (texts) => `[${texts.join(",")}]`);
  const headings = table.columns.map(({ heading }) => JSON.stringify(heading));
  const text = `{"data":[${rows.join(",")}],"headings":[${headings.join(",")}]}`;
  return `${style.pretty ? indentJson(text) : text}\n`;
}

const JSON_TOKEN = /"(?:[^"\\]|\\.)*"|[[\]{},:]|[^"[\]{},:]+/g;

function indentJson(text: string): string {
  let depth = 0;
  let result = "";
  let previous = "";
  for (const token of text.match(JSON_TOKEN) ?? []) {
    const newLine = () => `\n${"  ".repeat(depth)}`;
    if (token === "]" || token === "}") depth -= 1;
    else if (previous === "[" || previous === "{") result += newLine();
    result += token;
    if (token === "[" || token === "{") depth += 1;
    else if (token === ",") result += newLine();
    else if (token === ":") result += " ";
    previous = token;
  }
  return result;
}
