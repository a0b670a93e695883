/** Parses and formats column values. */
export { compareElements, type DatumElement, datumToElements, elementsToDatum } from "./elements.ts";
export { formatAtom, formatDatum } from "./format.ts";
export { type DatumParseType, parseAtom, parseDatum, parseElements, type SymbolResolver } from "./parse.ts";
export { formatTable, type OutputColumn, type OutputStyle, type OutputTable } from "./table.ts";
export { readToken } from "./token.ts";
